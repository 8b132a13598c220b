// The inbox of examples/helpdesk in Chromium, on three real boxes. Each step builds on those before it.

import { assertEquals, assertMatch } from "@std/assert";
import { cpSync } from "node:fs";
import type { Page } from "playwright-core";
import { eventually } from "../../eventually.ts";
import { browserTest, withPage } from "../shared/browser.ts";
import { projectPath, Running, Workspace } from "../shared/support.ts";

const MARKUP = '<img src="x" onerror="alert(1)"> & "more"';

/** Calls the routes as the tenant whose inbox is at `address`. */
async function call(address: string, method: string, path: string, body?: object) {
  const { origin, hash } = new URL(address);
  const response = await fetch(`${origin}/api/${path}`, {
    method,
    headers: { Authorization: `Bearer ${hash.slice(1)}` },
    body: body === undefined ? null : JSON.stringify(body),
  });
  return { code: response.status, ...await response.json() };
}

async function mail(address: string, subject: string, text: string, from = "bob@example.com") {
  const body = { messageId: `${from}/${subject}`, sentAt: Date.now(), from, subject, text };
  const { code, ticket } = await call(address, "POST", "mails", body);
  assertEquals(code, 200);
  return `tickets/${ticket}`;
}

/** Waits until the tabs have these counts, and returns the subjects of the page. */
async function subjects(page: Page, counts: string) {
  const shown = async () => (await page.locator("#tabs b").allTextContents()).join(" ");
  await eventually(`the tabs count ${counts}`, async () => await shown() === counts);
  return (await page.locator("#tickets button").allInnerTexts()).map((row) => row.split("\n")[0]);
}

browserTest("examples/helpdesk serves each tenant's inbox", async () => {
  using workspace = new Workspace().copy("examples", "helpdesk");
  cpSync(projectPath("examples", "helpdesk", "web"), workspace.file("web"), { recursive: true });
  await using boxes = new Running(["box", workspace.file("grid.json"), "--new"]);
  await boxes.up();
  await using server = Running.program(workspace.file("web/main.ts"), ["0"]);
  await eventually("it prints both inboxes", () => server.stdout.includes("globex: "));
  const [acme = "", globex = ""] = server.stdout.match(/http\S+/g) ?? [];

  const printer = await mail(acme, "Printer jam", `Café ${MARKUP}`, "ann@example.com");
  await call(acme, "PATCH", printer, { priority: 3, tags: ["vip", "bug"] });
  for (let number = 1; number <= 20; number++) await mail(acme, `Invoice ${number}`, "Wrong sum");
  await mail(acme, MARKUP, "Hello");
  await mail(globex, "Printer jam", "Café of Globex", "ann@example.com");

  // A tenant cannot reach another's ticket, and bad input is refused.
  const refused = await Promise.all([
    call(globex, "GET", printer),
    call(globex, "PATCH", printer, { status: "solved" }),
    call(globex, "POST", `${printer}/replies`, { text: "Hello" }),
    call(`${acme}x`, "GET", "tickets"),
    call(acme, "PATCH", printer, { tenant: "globex" }),
    call(acme, "GET", "tickets?after=nonsense"),
    call(acme, "GET", `tickets?search=${[...Array(33).keys()].join("+")}`),
  ]);
  assertEquals(refused.map(({ code }) => code), [404, 404, 404, 401, 400, 400, 400]);

  await withPage(acme, async (page) => {
    const click = (name: string) => page.getByRole("button", { name }).first().click();
    const first = await subjects(page, "22 22 0 0");
    assertEquals([first.length, ...first.slice(0, 2)], [20, "Printer jam", MARKUP]);
    await click("Next");
    await page.locator("#next:disabled").waitFor();
    assertEquals((await subjects(page, "22 22 0 0")).length, 2);

    await page.getByLabel("Search").pressSequentially("printer cafe");
    assertEquals(await subjects(page, "1 1 0 0"), ["Printer jam"]);
    await click("Printer jam");
    assertEquals(await page.locator("#mails p").textContent(), `Café ${MARKUP}`);
    assertEquals(await page.locator("img").count(), 0);
    await page.getByLabel("Your reply").fill("Open tray 2");
    await page.locator("#reply").getByRole("button", { name: "Reply" }).dblclick();
    await subjects(page, "1 0 1 0");
    await click("Solve");
    assertEquals(await subjects(page, "0 0 0 1"), []);
    assertEquals((await call(acme, "GET", printer)).mails.length, 2);

    const again = await mail(acme, "Printer", "Mine too");
    await eventually(
      "a reply is suggested",
      async () => (await call(acme, "GET", again)).suggestion,
    );
    await page.getByLabel("Search").fill("printer");
    await subjects(page, "1 1 0 1");
    await click("Printer");
    await click("Approve");
    await subjects(page, "1 0 1 1");
    assertMatch(await page.locator("#mails .reply").innerText(), /Open tray 2/);

    await page.getByLabel("Search").fill("");
    await page.getByLabel("vip").check();
    await page.getByLabel("bug").check();
    await page.locator("#tabs").getByText(/Solved/).click();
    await page.getByRole("button", { name: "Printer jam" }).waitFor();
    assertEquals(await subjects(page, "0 0 0 1"), ["Printer jam"]);
  });

  assertEquals((await call(acme, "POST", "erasures", { person: "Ann@example.com" })).code, 200);
  const found = async (tenant: string) => (await call(tenant, "GET", "tickets?search=ann")).counts;
  assertEquals([await found(acme), await found(globex)], [[], [{ value: "open", count: 1 }]]);
});
