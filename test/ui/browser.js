// Chromium, and the checks that apply to every page.
import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import axe from "axe-core";
import { chromium } from "playwright-core";
import { settings } from "./api.js";

/** @import { BrowserContextOptions, Page } from "playwright-core" */

/** Only a page that never shows the expected content runs into this limit. */
const patience = Number(process.env.UI_PATIENCE_SECONDS ?? 180) * 1000;

export const browser = await chromium.launch({
  executablePath: settings.chromium,
  chromiumSandbox: process.getuid?.() !== 0,
  args: [
    "--disable-gpu",
    "--disable-lcd-text",
    "--disable-quic",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
  ],
  timeout: patience,
});

/**
 * Runs a test in a new profile. The test fails for an error in the console, and for a request to another origin.
 * @param {URL} url
 * @param {(page: Page) => Promise<void>} run
 * @param {BrowserContextOptions & { expectedErrors?: RegExp }} options
 */
export async function withPage(url, run, { expectedErrors, ...options } = {}) {
  const context = await browser.newContext({ viewport: { width: 1360, height: 720 }, ...options });
  /** @type {string[]} */
  const faults = [];
  context.setDefaultTimeout(patience);
  context.on("weberror", (error) => faults.push(String(error.error())));
  context.on("console", (message) => {
    if (message.type() === "error" && !expectedErrors?.test(message.text())) faults.push(message.text());
  });
  context.on("request", (request) => {
    if (new URL(request.url()).origin !== url.origin) faults.push(`request to ${request.url()}`);
  });
  try {
    const page = await context.newPage();
    await page.goto(url.href);
    await run(page);
    assert.deepEqual(await context.cookies(), []);
  } finally {
    await context.close();
    assert.deepEqual(faults, []);
  }
}

/**
 * Waits until a function returns a value, or a text that matches a pattern.
 * @param {() => Promise<unknown>} get
 * @param {unknown} expected
 */
export async function eventually(get, expected) {
  for (const end = Date.now() + patience; ; await setTimeout(100)) {
    const value = await get();
    if (expected instanceof RegExp ? expected.test(String(value)) : isDeepStrictEqual(value, expected)) return;
    if (Date.now() > end) assert.deepEqual(value, expected);
  }
}

/**
 * Returns what axe-core finds wrong, for example too little contrast.
 * @param {Page} page
 */
export async function accessibilityFaults(page) {
  await page.evaluate(axe.source);
  /** @type {axe.AxeResults} */
  const { violations } = await page.evaluate("axe.run()");
  return violations.map((v) => `${v.id}: ${v.nodes[0]?.html} ${v.nodes[0]?.failureSummary}`);
}
