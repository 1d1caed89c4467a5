// Shows whether the data is current.
import { byId, el, update } from "./dom.js";
import { mark } from "./format.js";

const badge = byId("connection", HTMLElement);
const banner = byId("problem", HTMLElement);

/** @type {Date | undefined} */
let lastLive;

/** @param {string} problem why the data may be outdated, empty if the data is current */
export function showConnection(problem) {
  if (!problem) lastLive = new Date();
  update(badge, problem ? mark("bad", "Not live") : mark("good", "Live"));
  banner.hidden = !problem;
  const [first, ...more] = problem.split("\n");
  const shown = problem && lastLive && ` The page shows the state of ${lastLive.toLocaleString()}.`;
  update(banner, problem && el("b", {}, first), shown, more.length > 0 && el("span", "lines", `\n${more.join("\n")}`));
}
