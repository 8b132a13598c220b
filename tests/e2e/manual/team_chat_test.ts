// The page of examples/team_chat in Chromium, on three real boxes.

import { assertEquals } from "@std/assert";
import { cpSync } from "node:fs";
import type { Page } from "playwright-core";
import { eventually } from "../../eventually.ts";
import { browserTest, withPage } from "../shared/browser.ts";
import { projectPath, Running, Workspace } from "../shared/support.ts";
import { see } from "../web/console_page.ts";

const MARKUP = '<img src="x" onerror="alert(1)"> & "more"';
const ANSWER =
  "ai: I have used no tool. A real model would now go on, word by word, for quite a while.";

async function register(page: Page, name: string, button: string) {
  await page.getByLabel("User").fill(`acme/${name}`);
  await page.getByLabel("Mail").fill(`${name}@example.com`);
  await page.getByRole("button", { name: button }).click();
}

async function say(page: Page, text: string) {
  await page.getByLabel("Message", { exact: true }).fill(text);
  await page.keyboard.press("Enter");
}

const messagesOn = (page: Page) =>
  page.locator("#messages li").evaluateAll((all) =>
    all.map((item) => item.firstChild?.textContent)
  );

const DRAFT = "ai: I have used no tool.…";

const seeLast = (page: Page, text: string) =>
  eventually(text, async () => (await messagesOn(page)).at(-1) === text);

/** Makes the model stop after its first sentence. The result lets it go on. */
function holdModel(workspace: Workspace): () => void {
  const [file, gate] = [workspace.file("activities.ts"), workspace.file("gate")];
  const wait = `while (word === " tool." && !existsSync(${JSON.stringify(gate)})) $&\n$&`;
  const source = Deno.readTextFileSync(file).replace(/await sleep\(.*/, wait);
  Deno.writeTextFileSync(file, `import { existsSync } from "node:fs";\n${source}`);
  return () => Deno.writeTextFileSync(gate, "");
}

browserTest(
  "examples/team_chat lets two users chat through failovers, and a reload in mid-answer",
  async () => {
    using workspace = new Workspace().copy("examples", "team_chat");
    for (const folder of ["web", "sim"]) {
      cpSync(projectPath("examples", "team_chat", folder), workspace.file(folder), {
        recursive: true,
      });
    }
    const releaseModel = holdModel(workspace);
    const grid = workspace.file("grid.json");
    const addresses = JSON.parse(Deno.readTextFileSync(grid)).agents.channels.boxes;
    await using running = new AsyncDisposableStack();
    const start = (at, ...flags) =>
      running.use(new Running(["box", grid, addresses[at], ...flags]));
    const boxes = addresses.map((_, at) => start(at, "--new"));
    await Promise.all(boxes.map((box) => box.up()));
    const server = running.use(Running.program(workspace.file("web/main.ts"), ["0"]));
    const address = await server.until("an address", () => /http\S+/.exec(server.stdout)?.[0]);

    await withPage(address, async (ann) => {
      await register(ann, "ann", "Found a workspace");
      await say(ann, MARKUP);
      await register(ann, "bob", "Invite");
      await see(ann, "#link", "/login/");
      await withPage(await ann.locator("#link").innerText(), async (bob) => {
        await see(bob, "#messages", MARKUP);
        assertEquals(await bob.locator("img").count(), 0);
        await see(bob, "#online", "acme/ann");

        // One of the three boxes leads.
        for (const [at, box] of boxes.entries()) {
          await box[Symbol.asyncDispose]();
          await say(bob, `without box ${at}`);
          await see(ann, "#messages", `without box ${at}`);
          await start(at).up();
          await say(ann, `with box ${at}`);
          await see(bob, "#messages", `with box ${at}`);
        }

        await say(ann, "@ai hello");
        await seeLast(bob, DRAFT);
        await bob.reload();
        await seeLast(bob, DRAFT);
        releaseModel();
        await seeLast(bob, ANSWER);

        await say(ann, "@ai ticket");
        await see(bob, "#messages", "May I file the ticket");
        assertEquals(await bob.getByRole("button", { name: "approve" }).count(), 0);
        await ann.getByRole("button", { name: "approve" }).click();
        for (const page of [ann, bob]) {
          await see(page, "#messages", /The tool says: T-.*a while\.(?!…)/);
        }
        assertEquals(await messagesOn(ann), await messagesOn(bob));
        assertEquals((await messagesOn(ann)).length, 11);

        const statusOf = (page: Page, path: string, body?: object) =>
          page.evaluate(
            async ([path, body]) =>
              (await fetch(path, body && { method: "POST", body: JSON.stringify(body) })).status,
            [path, body],
          );
        assertEquals(await statusOf(ann, "/api/c/secret/join", { isPrivate: true }), 200);
        const refused = await Promise.all([
          statusOf(bob, "/api/c/secret/join", {}),
          statusOf(bob, "/api/c/secret/messages"),
          statusOf(bob, "/api/c/secret/changes"),
          statusOf(bob, "/api/c/secret/post", { text: "Hi", user: "acme/ann" }),
          statusOf(bob, "/api/c/general/post", { text: 7 }),
          statusOf(bob, "/found", { user: "acme/eve", email: "eve@example.com" }),
        ]);
        assertEquals(refused, [403, 403, 403, 403, 400, 409]);

        assertEquals(await statusOf(bob, "/api/erase", {}), 200);
        await eventually(
          "Bob's messages are gone",
          async () => !(await messagesOn(ann)).join().includes("acme/bob"),
        );
        assertEquals(await statusOf(bob, "/api/sidebar"), 401);
      });
    });
  },
);
