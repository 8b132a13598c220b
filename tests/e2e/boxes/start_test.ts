// What a box takes from its surroundings when it starts, and how it ends if that is missing.

import {
  assert,
  assertEquals,
  assertRejects,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import { exists } from "../../../box/if_there.ts";
import { startGrid } from "../../../box/mod.ts";
import { eventually } from "../../eventually.ts";
import { Project } from "../shared/packages_support.ts";
import { freePorts, ovidCommand, Running } from "../shared/support.ts";

const [port, closed] = freePorts(2);
const box = `127.0.0.1:${port}`;
const token = "0123456789abcdef";

const agent = `
import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "job",
  protocol: { work: z.object({}), done: z.object({ result: z.string() }) },
  requests: { work: "done" },
  activities: { work: { input: z.null(), output: z.string(), attempts: 1 } },
  on: { work: (_state, _message, ctx) => void ctx.run("work", null) },
  onResult: { work: (_state, result, ctx) => ctx.answer({ type: "done", result: JSON.stringify(result) }) },
});`;

function service(): Project {
  const job = { type: "./agent.ts", activities: "./activities.ts", box };
  const web = {
    type: "gateway",
    box,
    attrs: { port: 0, expose: ["job"], token: { env: "JOB_TOKEN" } },
  };
  return new Project().write({
    "grid.json": { agents: { job, web } },
    "agent.ts": agent,
    "activities.ts": "export default { work: async () => process.env.FIRST + process.env.SECOND };",
    ".env": `JOB_TOKEN=${token}\nFIRST=file\nSECOND=" and file" # A comment.\n`,
  });
}

Deno.test("a box ends with the code of a wrong grid only if another start cannot help", async () => {
  const connect = `await Deno.connect({ hostname: "127.0.0.1", port: ${closed} });`;
  const stuck = `import { connect } from "node:net";
    await new Promise((done) => connect(${closed}, "127.0.0.1", done));`;
  for (
    const [file, text, code, words] of [
      ["activities.ts", connect, 1, "refused"],
      ["activities.ts", 'JSON.parse("<h1>503</h1>");', 1, "JSON"],
      ["activities.ts", `${connect} await import("absent");`, 1, "refused"],
      ["activities.ts", 'new URL("postgres://u:hunter2/x@db");', 1, "postgres://u:***@db"],
      ["activities.ts", stuck, 1, "still waits"],
      ["agent.ts", connect + agent, 1, "refused"],
      [".env", "", 1, "JOB_TOKEN is not set"],
      [".env", "JOB_TOKEN=hunter2", 1, "JOB_TOKEN has no valid token"],
      ["activities.ts", "const = 1;", 3, "activities.ts"],
      ["activities.ts", 'import "absent";', 3, "absent"],
      ["activities.ts", 'import { no } from "./agent.ts"; no();', 3, "does not provide"],
      ["activities.ts", "export default {};", 3, "default export"],
    ] as const
  ) {
    using project = service().write({ [file]: text });
    const { code: found, stderr } = await project.run("box", "grid.json", box);
    assertEquals(found, code, stderr);
    assertStringIncludes(stderr, words);
    assert(!stderr.includes("hunter2"));
  }
});

Deno.test("a box names the module that keeps it from starting", async () => {
  using project = service().write({
    "activities.ts": "await new Promise(() => setInterval(() => {}, 1000));",
  });
  await using running = project.start("box", "grid.json", box);
  await eventually("the warning", () => running.stderr.includes("activities.ts is still loading"));
});

Deno.test("startGrid() runs a grid beside itself, and its variables go before .env", async () => {
  using project = service();
  const { command, args } = ovidCommand([]);
  const file = project.file("grid.json");
  await using plain = await startGrid(file);
  await using other = await startGrid(file, {
    env: { FIRST: "given" },
    command: [command, ...args],
  });
  assertStringIncludes(
    `${(await plain.client("job").ask({ type: "work" })).result}`,
    "file and file",
  );
  await other.kill(box, "SIGTERM");
  await other.restart(box);
  const headers = { authorization: `Bearer ${token}` };
  const answer = await fetch(`${other.url("web")}/job/work`, { method: "POST", headers });
  assertStringIncludes(await answer.text(), "given and file");
  assertThrows(() => other.client("jobs"), Error, "the grid has job, web");
  await assertRejects(() => startGrid(file, { env: { JOB_TOKEN: "" } }), Error, "is not set");
  await assertRejects(
    () => startGrid(file, { command: [project.file("absent")] }),
    Error,
    "ENOENT",
  );
});

Deno.test("an exported folder has the packages that are declared, though no import names them", async () => {
  using project = service().write({
    ".env": "",
    "package.json": { type: "module", dependencies: { pictures: "1", theme: "1" } },
    "activities.ts": 'import word from "pictures"; export default { work: async () => word };',
    "node_modules/pictures/package.json": {
      name: "pictures",
      optionalDependencies: { "@a/engine": "1", absent: "1" },
    },
    "node_modules/pictures/index.js":
      'module.exports = ["@a/engine", "theme"].map((name) => require(name)).join();',
    "node_modules/@a/engine/package.json": { name: "@a/engine" },
    "node_modules/@a/engine/index.js": 'module.exports = "fast";',
    "node_modules/theme/package.json": { name: "theme" },
    "node_modules/theme/index.js": 'module.exports = "dark";',
  });
  using copy = new Project();
  assertStringIncludes(
    (await project.run("export", "kubernetes", "grid.json", "--insecure")).stderr,
    "pods will lack theme",
  );
  await project.fine("export", "folder", "grid.json", "--out", copy.file("out"));
  Deno.removeSync(project.file("node_modules"), { recursive: true });
  await using grid = await startGrid(copy.file("out/grid.json"), { env: { JOB_TOKEN: token } });
  assertStringIncludes(`${(await grid.client("job").ask({ type: "work" })).result}`, "fast,dark");
});

Deno.test("startGrid() leaves no data when its test is killed", async () => {
  using project = service().write({
    "killed.ts": `import { startGrid } from "${import.meta.resolve("../../../box/mod.ts")}";
      console.log((await startGrid(Deno.args[0])).folder);
      Deno.kill(Deno.pid, "SIGKILL");`,
  });
  await using test = Running.program(project.file("killed.ts"), [project.file("grid.json")]);
  await test.end();
  assertStringIncludes(test.stdout, "ovid-grid-", test.stderr);
  await eventually("the folder is deleted", () => !exists(test.stdout.trim()));
});
