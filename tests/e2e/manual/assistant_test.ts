// The chat of examples/workflows/assistant in a browser, with a model that the test can hold up.

import { assertEquals, assertMatch } from "@std/assert";
import { cpSync } from "node:fs";
import { respond } from "../../../examples/workflows/assistant/mock_model.ts";
import { eventually } from "../../eventually.ts";
import { browserTest, withPage } from "../shared/browser.ts";
import { freePorts, projectPath, Running, Workspace } from "../shared/support.ts";

const example = (file: string) => projectPath("examples", "workflows", "assistant", file);

browserTest(
  "the chat survives a reload in mid-stream, an approval, a stop and a cancel",
  async () => {
    using workspace = new Workspace();
    const [boxPort, port] = freePorts(2);
    const html = Deno.readTextFileSync(example("page.html")).replace(":8080", `:${port}`);
    let held = Promise.withResolvers<void>();
    let openRequests = 0;
    await using model = Deno.serve(
      { hostname: "127.0.0.1", port: 0, onListen() {} },
      (request, { completed }) => {
        if (request.method === "GET") {
          return new Response(html, { headers: { "Content-Type": "text/html" } });
        }
        openRequests++;
        completed.catch(() => {}).then(() => openRequests--);
        return respond(request, (token) => token === " Each" ? held.promise : undefined);
      },
    );
    const [origin, box] = [`http://127.0.0.1:${model.addr.port}`, `127.0.0.1:${boxPort}`];
    cpSync(example("."), workspace.path, { recursive: true });
    const agents = {
      assistant: { type: "./workflow.ts", activities: "./activities.ts", box },
      web: { type: "gateway", box, attrs: { port, expose: ["assistant"], origins: [origin] } },
    };
    Deno.writeTextFileSync(workspace.file("g.json"), JSON.stringify({ agents }));
    await using _box = new Running(["box", "g.json", box, "--supervised", "--new"], {
      cwd: workspace.path,
      env: { MODEL_URL: origin },
    });
    await withPage(origin, async (page) => {
      const press = (name: string) => page.getByRole("button", { name }).click();
      const say = (text: string) => page.getByLabel("Message").fill(text).then(() => press("Send"));
      const draft = page.locator("#draft", {
        hasText: /^I read 8000 requests, and 32 of them failed\.$/,
      });

      await say("Why do <b>checkouts</b> fail?");
      await draft.waitFor();
      await page.reload();
      await draft.waitFor();
      assertEquals(await page.locator(".user").allTextContents(), [
        "Why do <b>checkouts</b> fail?",
      ]);
      held.resolve();
      assertMatch(await page.locator(".assistant").nth(1).innerText(), /^I read 8000 .* team\?$/s);

      await say("Yes, please");
      await page.getByRole("button", { name: "Approve" }).waitFor();
      await page.reload();
      await press("Approve");
      await page.locator(".assistant", { hasText: "The team has the summary." }).waitFor();

      held = Promise.withResolvers();
      await say("A long pasted text. ".repeat(15_000));
      await draft.waitFor();
      await press("Stop");
      await page.getByText("You stopped this answer.").waitFor();
      await eventually("the end of the request to the model", () => openRequests === 0);

      const address = page.url();
      await Promise.all([page.waitForEvent("load"), press("New chat")]);
      await page.goto("about:blank");
      await page.goto(address);
      await page.getByText("This chat is cancelled.").waitFor();
      assertEquals(await page.locator(".user").count(), 3);
    });
  },
);
