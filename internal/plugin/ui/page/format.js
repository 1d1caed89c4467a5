// Times, sizes and small marks.
import { el } from "./dom.js";

/** @param {number} milliseconds */
function duration(milliseconds) {
  const minutes = Math.floor(milliseconds / 60_000);
  if (minutes < 1) return "<1m";
  if (minutes < 120) return `${minutes}m`;
  if (minutes < 48 * 60) return `${Math.floor(minutes / 60)}h`;
  return `${Math.floor(minutes / (24 * 60))}d`;
}

/**
 * Returns how long ago a time was, or nothing without a time.
 * @param {string | undefined} time
 */
export function age(time, suffix = "") {
  return time ? el("time", { datetime: time, title: time }, duration(Date.now() - Date.parse(time)) + suffix) : undefined;
}

/** @param {string} time */
export function expiry(time) {
  const left = Date.parse(time) - Date.now();
  return el("time", { datetime: time, title: time }, left < 0 ? "expired" : `${duration(left)} left`);
}

/**
 * Begins a text with a capital letter, unless the first word may be a name.
 * @param {string} text
 */
export function sentence(text) {
  return text.replace(/^(?!etcd|kubectl)[a-z](?=[a-z]*[:,]? )/, (letter) => letter.toUpperCase());
}

/** @param {number | undefined} bytes */
export function size(bytes) {
  return bytes ? `${(bytes / 2 ** 20).toFixed(1)} MiB` : "";
}

/**
 * Returns a text with the colour and the shape of a tone.
 * @param {string} tone
 * @param {string} text
 */
export function mark(tone, text) {
  return el("span", `mark ${tone}`, text);
}

/**
 * Returns a bar with a segment for each step. A text beside the bar must have the numbers.
 * @param {string} tone
 * @param {number} done
 * @param {number} all
 */
export function steps(tone, done, all) {
  const shown = Math.min(all, 9);
  const segments = Array.from({ length: shown }, (_, i) => el("i", (i + 1) * all <= done * shown ? "done" : ""));
  return el("span", { class: `steps ${tone}`, "aria-hidden": "true" }, ...segments);
}
