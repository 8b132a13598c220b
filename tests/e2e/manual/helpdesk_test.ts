// The inbox of examples/helpdesk in Chromium, on three real boxes. Each step builds on those before it.

import { assertEquals, assertMatch } from "@std/assert";
import { cpSync } from "node:fs";
import type { Page } from "playwright-core";
import { eventually } from "../../eventually.ts";
import { browserTest, withPage } from "../shared/browser.ts";
import { projectPath, Running, Workspace } from "../shared/support.ts";
import { assertInSight, see } from "../web/console_page.ts";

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

/** Matches the ticket once no change is under way. */
const idle = "#ticket:not(:has([aria-disabled]))";

const click = (page: Page, name: string) => page.getByRole("button", { name }).first().click();
const send = (page: Page) => page.locator("#reply").getByRole("button", { name: "Reply" }).click();

async function open(page: Page, subject: string) {
  await click(page, subject);
  await see(page, "#subject:focus", subject);
}

async function suggested(address: string, subject: string) {
  const path = await mail(address, subject, "Mine too");
  await eventually(
    "a reply is suggested",
    async () => (await call(address, "GET", path)).suggestion,
  );
  return path;
}

async function keepsDraftsAndPlace(page: Page) {
  const draft = page.getByLabel("Your reply");
  for (const width of [360, 1280]) {
    await page.setViewportSize({ width, height: 600 });
    for (const subject of ["Invoice 20", "Invoice 4"]) {
      await open(page, subject);
      for (const where of ["#subject", "#solve"]) await assertInSight(page, where);
      await draft.fill(`On ${subject}`);
    }
    await click(page, "Next");
    await see(page, "#tickets :focus", "Invoice 2");
    await assertInSight(page, ":focus");
    await click(page, "Previous");
    await see(page, "#tickets :focus", "Printer jam");
    await assertInSight(page, ":focus");
  }
  await open(page, "Invoice 20");
  assertEquals(await draft.inputValue(), "On Invoice 20");
  await page.reload();
  await open(page, "Invoice 4");
  assertEquals(await draft.inputValue(), "On Invoice 4");
}

async function showsNewMail(page: Page, address: string) {
  await page.getByLabel("Search").fill("toner");
  await subjects(page, "0 0 0 0");
  await mail(address, "Toner", "It is empty");
  await open(page, "Toner");
  await page.getByLabel("Your reply").fill("Shake it");
  const more = { messageId: "m2", sentAt: Date.now(), from: "bob", subject: "", text: "Still" };
  await call(address, "POST", "mails", { ...more, thread: "bob@example.com/Toner" });
  await see(page, "#mails", "Still");
  assertEquals(await page.locator(":focus").inputValue(), "Shake it");
}

async function yieldsToColleagues(page: Page, address: string) {
  const path = await suggested(address, "Printer j");
  const replies = async () =>
    (await call(address, "GET", path)).mails.filter(({ from }) => !from).map(({ text }) => text);
  // The colleague's reply comes between the click and its request, so the page cannot know of it.
  const overtake = (route: string, text: string) =>
    page.route(`**/${route}`, async (route) => {
      await call(address, "POST", `${path}/replies`, { text });
      await route.continue();
    }, { times: 1 });
  await page.getByLabel("Search").fill("printer j");
  await click(page, "Printer j normal");
  await see(page, "#subject:focus", /^Printer j$/);
  await overtake("decision", "First");
  await click(page, "Approve");
  await see(page, "#error", "A colleague has just replied, so this reply was not sent");
  assertEquals(await replies(), ["First"]);
  await page.locator("#draft:focus").waitFor();

  await page.getByLabel("Your reply").fill("Mine");
  await overtake("replies", "Second");
  await send(page);
  await see(page, `${idle} #mails`, "Second");
  assertEquals(await replies(), ["First", "Second"]);
  await send(page);
  await see(page, `${idle} #mails`, "Mine");
  assertEquals(await replies(), ["First", "Second", "Mine"]);
}

async function explainsErrors(page: Page) {
  const before = await page.locator("#mails li").count();
  const refuses = async (text: string, error: RegExp) => {
    await page.getByLabel("Your reply").fill(text);
    await send(page);
    await see(page, `${idle} #error`, error);
  };
  for (const blank of ["", " \n "]) await refuses(blank, /^A reply cannot be blank$/);
  // The reply arrives, and a proxy loses the answer.
  await page.route("**/replies", async (route) => {
    await route.fetch();
    await route.fulfill({ status: 502, body: "<h1>Bad Gateway</h1>" });
  }, { times: 1 });
  await refuses("Once", /^The server does not answer$/);
  await send(page);
  await page.locator("#error").waitFor({ state: "hidden" });
  assertEquals(await page.locator("#mails li").count(), before + 1);

  await page.context().setOffline(true);
  await see(page, "#outage", /^The server does not answer$/);
  await page.context().setOffline(false);
  await page.locator("#outage").waitFor({ state: "hidden" });
  await page.getByLabel("Search").fill([...Array(33).keys()].join(" "));
  await see(page, "#outage", /^Search for fewer words$/);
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
    const first = await subjects(page, "22 22 0 0");
    assertEquals([first.length, ...first.slice(0, 2)], [20, "Printer jam", MARKUP]);
    await keepsDraftsAndPlace(page);
    await click(page, "Next");
    await page.locator("#next:disabled").waitFor();
    assertEquals((await subjects(page, "22 22 0 0")).length, 2);

    await page.getByLabel("Search").pressSequentially("printer cafe");
    assertEquals(await subjects(page, "1 1 0 0"), ["Printer jam"]);
    await open(page, "Printer jam");
    assertEquals(await page.locator("#mails p").textContent(), `Café ${MARKUP}`);
    assertEquals(await page.locator("img").count(), 0);
    await page.getByLabel("Your reply").fill("Open tray 2");
    await page.locator("#reply").getByRole("button", { name: "Reply" }).dblclick();
    await subjects(page, "1 0 1 0");
    await click(page, "Solve");
    assertEquals(await subjects(page, "0 0 0 1"), []);
    assertEquals((await call(acme, "GET", printer)).mails.length, 2);

    await suggested(acme, "Printer");
    await page.getByLabel("Search").fill("printer");
    await subjects(page, "1 1 0 1");
    await click(page, "Printer");
    await click(page, "Approve");
    await subjects(page, "1 0 1 1");
    assertMatch(await page.locator("#mails .reply").innerText(), /Open tray 2/);

    await page.getByLabel("Search").fill("");
    await page.getByLabel("vip").check();
    await page.getByLabel("bug").check();
    await page.locator("#tabs").getByText(/Solved/).click();
    await page.getByRole("button", { name: "Printer jam" }).waitFor();
    assertEquals(await subjects(page, "0 0 0 1"), ["Printer jam"]);

    await page.reload();
    await showsNewMail(page, acme);
    await yieldsToColleagues(page, acme);
    await explainsErrors(page);
  });

  assertEquals((await call(acme, "POST", "erasures", { person: "Ann@example.com" })).code, 200);
  const found = async (tenant: string) => (await call(tenant, "GET", "tickets?search=ann")).counts;
  assertEquals([await found(acme), await found(globex)], [[], [{ value: "open", count: 1 }]]);
});
