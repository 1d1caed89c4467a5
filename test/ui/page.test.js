import assert from "node:assert/strict";
import { once } from "node:events";
import { get } from "node:http";
import { join } from "node:path";
import { after, test } from "node:test";
import { create, remove, setStatus, settings } from "./api.js";
import { accessibilityFaults, browser, eventually, withPage } from "./browser.js";
import { available, condition, controlPlane, event, machine, oldVersion, wait } from "./objects.js";
import { startPlugin } from "./plugin.js";

/** @import { Page } from "playwright-core" */

const plugin = await startPlugin("-A");
after(() => Promise.all([browser.close(), plugin.stop()]));

/** @type {(page: Page, selector: string, expected: string | RegExp) => Promise<void>} */
const shows = (page, selector, expected) => eventually(() => page.locator(selector).innerText(), expected);
/** @param {Page} page */
const names = (page) => page.locator("#rows a").allTextContents();
/** @param {Page} page */
const focused = (page) => page.evaluate(() => document.activeElement?.id || document.activeElement?.textContent);
/** @param {Page} page */
const scrolled = (page) => page.locator("#list").evaluate((list) => list.scrollTop);
const outage = { conditions: [condition("Available", "False", "NotAvailable", "no server responds")] };

test("filter and search narrow 1,000 clusters, and survive a reload", () =>
  withPage(plugin.url, async (page) => {
    await shows(page, "#count", "1,000 clusters");
    assert.equal(page.url(), `${plugin.url.origin}/#/`);
    const urgent = ["lisbon-02", "checkout-eu", "warehouse", "build-farm", "ledger-us"];
    assert.deepEqual((await names(page)).slice(0, 5), urgent);
    assert.match(
      await page.locator("#rows tr").nth(1).innerText(),
      /blocked.*v1\.35\.6 → v1\.36\.3\+rke2r1\s+1\/3\s+\d+\/\d+\s+1\s+has a slot\s*Machine checkout-eu-7xk2p is being drained.*\d+d left$/s,
    );
    const isCut = (/** @type {Element} */ cell) => cell.scrollHeight > cell.clientHeight;
    assert.equal(await page.locator("#rows td", { hasText: "shop/cart-0" }).evaluate(isCut), false);
    await page.locator("button", { hasText: "Need an operator 4" }).click();
    assert.deepEqual(await names(page), urgent.slice(0, 4));
    await page.locator("button", { hasText: "Held or paused 1" }).click();
    await shows(page, "#rows tr", /rollouts are held: end of the quarter; pending: the change of 3 servers/);
    await page.locator("button", { hasText: "Waiting" }).click();
    await page.locator("#search").fill("wave:2");
    assert.deepEqual(await names(page), ["reports"]);
    await shows(page, "#rows tr", /wave 2\s*the rollout waits/);
    await page.locator("#search").fill("WINDOW berlin");
    assert.deepEqual(await names(page), ["ledger-eu"]);
    await page.reload();
    await shows(page, "#count", "1 of 1,000 clusters");
    await page.locator("#namespace").selectOption("shop");
    await shows(page, "#empty", /No cluster matches/);
    await page.keyboard.press("Escape");
    await shows(page, "#count", "1,000 clusters");
  }));

test("the keyboard reaches a cluster, which has an address of its own", () =>
  withPage(plugin.url, async (page) => {
    await shows(page, "#count", "1,000 clusters");
    await page.keyboard.press("End");
    assert.equal(await focused(page), "turin-98");
    await page.keyboard.press("/");
    await page.keyboard.type("shop/check");
    for (const key of ["ArrowDown", "ArrowDown", "ArrowUp"]) await page.keyboard.press(key);
    assert.equal(await focused(page), "checkout-eu");
    await page.keyboard.press("Enter");
    await shows(page, "#details-title", "checkout-eu");
    await page.keyboard.press("Escape");
    assert.equal(await focused(page), "checkout-eu");
    assert.deepEqual(await names(page), ["checkout-eu", "checkout-us"]);
    await page.goBack();
    await page.reload();
    await shows(page, "#details-title", "checkout-eu");
    assert.equal(page.url(), `${plugin.url.origin}/#/shop/checkout-eu-cp`);
    await shows(page, ".wait", /shop\/cart-0.*disruption budget.*Needs an operator.*nodeDrainTimeoutSeconds/s);
    assert.match(String(await page.locator(".wait a").getAttribute("href")), /^https:.*\/operate\/stuck-drain\.md$/);
    await shows(page, "[aria-label=Servers]", /7xk2p.*Leaving, step 4 of 9.*cannot evict pod.*b9wq4.*Outdated: version/s);
    await shows(page, "[aria-label='etcd members']", /m3hzt-5f1c0a9e\s+Leader/);
    await shows(page, "[aria-label=Events]", /FailedDrainNode.*Waiting.*MachineCreated/s);
    assert.deepEqual(await page.locator("[aria-label=Snapshots] td:first-child").allTextContents(), [
      "checkout-eu-snapshot-1",
      "checkout-eu-snapshot-0",
    ]);
    await page.goBack();
    await shows(page, "#count", "2 of 1,000 clusters");
  }));

test("a warning links to its runbook", () =>
  withPage(plugin.url, async (page) => {
    await page.locator("#rows a", { hasText: "build-farm" }).click();
    await shows(page, ".wait a", /^https:.*\/operate\/certificates\.md#/);
  }));

test("a stream of updates touches only its rows, and keeps focus and scroll position", () =>
  withPage(plugin.url, async (page) => {
    const planes = Array.from({ length: 10 }, (_, i) => controlPlane(`stores/zurich-${i}`));
    await Promise.all(planes.map(create));
    await shows(page, "#count", "1,010 clusters");
    await page.keyboard.press("End");
    const position = await scrolled(page);
    assert.ok(position > 10_000);
    const moved = await page.evaluateHandle(() => {
      const keys = new Set();
      const observer = new MutationObserver((all) => {
        for (const node of all.flatMap((change) => [...change.addedNodes])) keys.add(node instanceof HTMLElement && node.dataset.key);
      });
      observer.observe(document.querySelector("#rows") ?? document, { childList: true });
      return keys;
    });
    for (const [status, count] of /** @type {const} */ ([
      [outage, 14],
      [{ conditions: [available] }, 4],
      [outage, 14],
    ])) {
      await Promise.all(planes.map((plane) => setStatus(plane, status)));
      await eventually(() => page.title(), `(${count}) Drover`);
      assert.equal(await focused(page), "zurich-9");
      assert.equal(await scrolled(page), position);
      assert.equal((await names(page)).indexOf("zurich-9"), count === 4 ? 1009 : 10);
    }
    assert.deepEqual(await moved.evaluate((keys) => [...keys].filter((key) => !key.includes("zurich"))), []);
    await Promise.all(planes.map(remove));
    await shows(page, "#count", "1,000 clusters");
    assert.equal(await page.locator("#rows a:focus").count(), 1);
  }));

test("details are live, markup stays text, and a deleted cluster says so", () =>
  withPage(plugin.url, async (page) => {
    const markup = `<img src=x onerror="document.title='run'"><b id=injected>`;
    const plane = controlPlane("scratch/odd", {
      waits: [wait(markup, markup, 1, { blockers: [{ kind: "Node", name: markup, unblock: markup }] })],
      etcd: { members: [{ name: markup, role: "Voter", problem: markup }] },
    });
    plane.metadata.ownerReferences = [{ apiVersion: "cluster.x-k8s.io/v1beta2", kind: "Cluster", name: markup, uid: "1" }];
    await create(plane);
    await page.locator("#rows tr", { hasText: markup }).locator("td").nth(6).click();
    await shows(page, "#details-title", markup);
    await shows(page, ".wait h2", markup);
    assert.equal(await page.locator("main img, #injected").count(), 0);
    await remove(plane);
    await shows(page, "#cluster", /was deleted/);

    const again = controlPlane("scratch/odd", { observedGeneration: null });
    const owner = await create(again);
    await shows(page, ".facts", /Up-to-date\s*–/);
    await shows(page, "[aria-label=Servers]", /no Machines/);
    const change = JSON.stringify({ id: "1", step: "Switch", state: "Running", message: markup });
    const server = machine(owner, "odd-1", oldVersion, { annotations: { "rke2.controlplane.cluster.x-k8s.io/change": change } });
    /** @type {import("./api.js").Resource} */
    const restore = {
      kind: "RKE2Restore",
      metadata: { namespace: "scratch", name: "back" },
      spec: { clusterName: "odd", source: { file: "monday" } },
    };
    await Promise.all([server, restore, event(again, "Warning", "Odd", markup)].map(create));
    await shows(page, "[aria-label=Servers]", /Changing in place, step 4 of 4.*RKE2 restarts\s+<img src=x/s);
    await shows(page, "[aria-label=Events]", /<b id=injected>/);
    await shows(page, "[aria-label=Restores]", /back\s+Pending.*monday/s);
    assert.equal(await page.locator("main img, #injected").count(), 0);
    await Promise.all([again, server, restore].map(remove));
  }));

test("both versions of an upgrade are whole in a narrow window", () =>
  withPage(plugin.url, async (page) => {
    const plane = controlPlane("scratch/revision", { versions: [{ version: "v1.35.12+rke2r2", replicas: 3 }] });
    await create(plane);
    await page.locator("#search").fill("scratch/revision");
    await shows(page, "#rows", /v1\.35\.12\+rke2r2 → v1\.36\.3\+rke2r1/);
    const cell = page.locator("#rows td").nth(2);
    for (const width of [1360, 1000]) {
      await page.setViewportSize({ width, height: 800 });
      assert.ok(await cell.evaluate((td) => td.scrollWidth <= td.clientWidth));
    }
    await remove(plane);
  }));

test("a wrong token and a wrong Host get no data", async () => {
  const [response] = await once(get(plugin.url, { headers: { Host: `example.com:${plugin.url.port}` } }), "response");
  assert.equal(response.resume().statusCode, 403);
  await withPage(
    new URL("#token=WRONG", plugin.url),
    async (page) => {
      await shows(page, "#problem", /token is missing or wrong/);
      assert.deepEqual(await names(page), []);
      await page.goto(plugin.url.href);
      await shows(page, "#count", "1,000 clusters");
      // A wrong link does not log the other tabs out.
      await page.goto(new URL("#token=WRONG", plugin.url).href);
      await page.waitForResponse((r) => r.status() === 401);
      await page.reload();
      await shows(page, "#connection", "Live");
    },
    { expectedErrors: /401/ },
  );
});

test("with few permissions the rest works, and the page recovers from lost connections", async (t) => {
  const flags = ["-n", "shop", "--as", "viewer"];
  const first = await startPlugin(...flags);
  t.after(first.stop);
  await withPage(
    first.url,
    async (page) => {
      await shows(page, "#count", "5 clusters");
      await shows(page, "#scope", "management · namespace shop");
      await page.locator("#rows a").first().click();
      await shows(page, "[aria-label=Servers]", /You may not list machines in namespace shop/);
      await shows(page, "[aria-label=Events]", /You may not list events/);
      await shows(page, "[aria-label=Snapshots]", /checkout-eu-snapshot-1/);
      await page.keyboard.press("Escape");

      first.link.setUp(false);
      await shows(page, "#problem", /connection to the management cluster is lost/);
      const plane = controlPlane("shop/new");
      await create(plane);
      first.link.setUp(true);
      await shows(page, "#count", "6 clusters");
      await shows(page, "#connection", "Live");

      assert.equal(await first.stop(), 0);
      await shows(page, "#problem", /does not respond/);
      await shows(page, "#connection", "Not live");
      await remove(plane);
      const second = await startPlugin(...flags, "--port", first.url.port);
      t.after(second.stop);
      await shows(page, "#problem", /token is missing or wrong/);
      await (await page.context().newPage()).goto(second.url.href);
      await page.bringToFront();
      await shows(page, "#count", "5 clusters");
      assert.ok(await page.locator("#problem").isHidden());
    },
    { expectedErrors: /401|net::ERR_/ },
  );
});

test("both views are accessible and fit the window: light, dark and narrow", () =>
  withPage(plugin.url, async (page) => {
    for (const [look, colorScheme, width] of /** @type {const} */ ([
      ["light", "light", 1360],
      ["dark", "dark", 1360],
      ["medium", "dark", 960],
      ["narrow", "light", 390],
    ])) {
      await page.emulateMedia({ colorScheme });
      /** @type {(view: string, height: number) => Promise<void>} */
      const capture = async (view, height) => {
        await page.setViewportSize({ width, height });
        await page.screenshot({ path: join(process.env.UI_SCREENSHOTS ?? settings.folder, `${view}-${look}.png`) });
        assert.deepEqual(
          await page.$$eval(
            "html, #list, #details, #rows tr:nth-child(-n + 15) td:is(:nth-child(2), :nth-child(4), :nth-child(5), :nth-child(6))",
            (all) => all.filter((e) => e.scrollWidth > e.clientWidth).map((e) => e.id || e.textContent),
          ),
          [],
        );
      };
      await page.goto(`${plugin.url.origin}/#/`);
      await shows(page, "#count", "1,000 clusters");
      await page.locator(".bar").click();
      await capture("overview", 720);
      await page.locator("button", { hasText: "Need an operator" }).click();
      assert.deepEqual(await accessibilityFaults(page), []);
      await page.locator("#rows a", { hasText: "checkout-eu" }).click();
      await shows(page, "[aria-label=Servers]", /Leaving/);
      await capture("details", 1400);
      assert.deepEqual(await accessibilityFaults(page), []);
    }
  }));
