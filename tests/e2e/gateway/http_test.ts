// The page about the device `http` and the example with Hono, as a reader would try them.

import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { AgentClient } from "../../../client/mod.ts";
import { createApp } from "../../../examples/hono/app.ts";
import type stock from "../../../examples/hono/stock.ts";
import { eventually } from "../../eventually.ts";
import { freePorts, ovid, projectPath, Running, Workspace } from "../shared/support.ts";

const blockOf = (page: string, language: string) =>
  page.split(`\`\`\`${language}\n`)[1]?.split("```")[0] ?? "";

/** Runs the commands of a page's console block, with the port that the server really has. */
async function tryCommands(page: string, port: string) {
  const lines = blockOf(page, "console").trim().split("\n");
  for (let at = 0; at < lines.length; at += 2) {
    const [, command = ""] = /^\$ (curl .*)$/.exec(lines[at] ?? "") ?? [];
    const args = ["-c", `${command.replace(/:80\d\d/, `:${port}`)} --noproxy '*'`];
    const { stdout } = await new Deno.Command("sh", { args }).output();
    assertEquals(new TextDecoder().decode(stdout).trim(), lines[at + 1], command);
  }
}

Deno.test("docs/reference/protocols/devices.md: the example passes ovid check, and serves again after a kill", async () => {
  const page = Deno.readTextFileSync(projectPath("docs/reference/protocols/devices.md")).split(
    " Serve a port\n",
  )[1] ?? "";
  using workspace = new Workspace();
  const cwd = workspace.path;
  const [real = 0] = freePorts(1);
  const grid = blockOf(page, "json").replace("8080", "0");
  Deno.writeTextFileSync(join(cwd, "echo.ts"), blockOf(page, "ts"));
  Deno.writeTextFileSync(join(cwd, "grid.json"), grid);
  Deno.writeTextFileSync(join(cwd, "wrong.json"), grid.replace('"port": 0', '"port": "any"'));
  Deno.writeTextFileSync(join(cwd, "own.json"), grid.replace('"box"', '"sandbox": true, "box"'));
  const check = (...args: string[]) => ovid(["check", ...args], { cwd });
  const [fine, wrong, ...sandboxed] = await Promise.all(
    [["grid.json"], ["wrong.json"], ["own.json"], ["grid.json", "--sandbox"]].map((args) =>
      check(...args)
    ),
  );
  assertEquals([fine?.code, fine?.stderr, fine?.stdout.includes("not checked")], [0, "", false]);
  assertStringIncludes(wrong?.stderr ?? "", "attrs.port");
  for (const { stderr } of sandboxed) assertStringIncludes(stderr, 'it has the device "http"');

  for (const _life of [1, 2]) {
    await using box = new Running(["box", "grid.json", `--port-offset=${real - 5000}`], { cwd });
    const listening = () => /http\.listening 127\.0\.0\.1:(\d+)/.exec(box.stderr)?.[1];
    await tryCommands(page, await eventually("it listens", listening));
    await box.up();
    assertStringIncludes(box.stderr, `listens on 127.0.0.1:${real},`);
    // Not only the process that supervises it.
    Deno.kill(Number(/process (\d+)/.exec(box.stderr)?.[1]), "SIGKILL");
  }
});

Deno.test("examples/hono: passes on keys, and has a status for each failure", async () => {
  using workspace = new Workspace().copy("examples", "hono");
  const file = join(workspace.path, "grid.json");
  await using box = new Running(["box", file]);
  await using server = Running.program(join(workspace.path, "main.ts"), ["0"]);
  await box.up();
  const port = await eventually(
    "it listens",
    () => /:(\d+)\//.exec(server.stdout + server.stderr)?.[1],
  );
  await tryCommands(Deno.readTextFileSync(join(workspace.path, "README.md")), port);

  const boxes = [JSON.parse(Deno.readTextFileSync(file)).agents.stock.box];
  const patch = async (deadlineMs: number, body: string, key = "b") => {
    await using client = new AgentClient<typeof stock>({ agent: "stock", boxes, deadlineMs });
    const init = { method: "PATCH", body, headers: { "Idempotency-Key": key } };
    const response = await createApp(client).request("/stock/tea", init);
    return `${response.status} ${await response.text()}`;
  };
  assertEquals(await patch(60_000, '{"by":5}', "a"), '200 {"units":5}');
  assertMatch(await patch(60_000, '{"by":4}', "a"), /^422 .*"certain":true/);
  assertMatch(await patch(60_000, '{"by":-6}'), /^409 /);
  for (const body of ["{", "null", '{"by":0.5}']) {
    assertMatch(await patch(60_000, body, "c"), /^400 /);
  }
  assertMatch(await patch(60_000, '{"by":1}', "k".repeat(257)), /^400 /);
  box.kill("SIGTERM");
  await box.end();
  // An earlier call with this key may have taken effect.
  assertEquals(
    await patch(50, '{"by":1}', "d"),
    '503 {"error":"The call has failed","certain":false}',
  );
});
