// The npm package with other tools than npm: Yarn, pnpm, jest, the compiler of a CommonJS project, and publint.

import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { fine, follow, freePorts, makeFolder, npmEnv, run } from "./support.ts";
import { installFlags } from "./npm_support.ts";

const tools = [
  "@yarnpkg/cli-dist@4.19.0",
  "pnpm@12.31.0",
  "jest@29.7.0",
  "typescript@5.9.3",
  "publint@0.3.25",
];

/** A native addon, and a transport of pino, which runs CommonJS in a worker. */
const packages = ["@node-rs/crc32@1.10.8", "pino@10.4.0"];
const logging = `import { once } from "node:events";
import { crc32 } from "@node-rs/crc32";
import pino from "pino";
const transport = pino.transport({ target: "pino/file", options: { destination: "log" } });
await once(transport, "ready");
pino(transport).info(String(crc32("a")));
transport.end();
export { default } from "./counter.ts";`;

const simulating = `const { simulate } = await import("ovid/sim");
await simulate("counter.json", { runs: 1 });`;

const jestTest = `const { AgentClient, GobbyClient } = require("ovid/client");
const { counter, locks } = require("./grid.json").agents;
test("asks an agent", async () => {
  const client = new AgentClient({ agent: "counter", boxes: [counter.box], deadlineMs: 60000 });
  expect(await client.ask(structuredClone({ type: "add", amount: 2 }))).toMatchObject({ total: 2 });
  await client.close();
}, 90000);
test("takes a lock", async () => {
  const client = new GobbyClient({ servers: { "locks/s1": locks.boxes[0] }, deadlineMs: 60000 });
  expect(await client.exclusive("job", () => 1)).toStrictEqual({ ran: true, result: 1 });
  await client.close();
}, 90000);`;

const typed = `import { GobbyClient } from "ovid/client";
// @ts-expect-error A value is text.
export const put = (gobby: GobbyClient) => gobby.put("next", 7);`;

async function project(files: Readonly<Record<string, string>>): Promise<string> {
  const cwd = await makeFolder();
  for (const [name, text] of Object.entries({ "package.json": "{}", ...files })) {
    await Deno.writeTextFile(join(cwd, name), text);
  }
  return cwd;
}

/** Installs the archive by Yarn or pnpm, and runs what needs Deno, the bundler, and the project's packages. */
async function tryInstaller(tool: string, archive: string, linker = ""): Promise<void> {
  const cwd = await project({
    "logging.ts": logging,
    "logging.json": '{ "a": { "type": "./logging.ts", "box": "127.0.0.1:1" } }',
    "simulating.mjs": simulating,
  });
  const registry = (await fine("npm", ["config", "get", "registry"], { cwd })).stdout.trim();
  const env = {
    ...npmEnv,
    YARN_NODE_LINKER: linker,
    YARN_NPM_REGISTRY_SERVER: registry,
    YARN_ENABLE_TELEMETRY: "0",
  };
  const call = (...args: string[]) => fine(tool, args, { cwd, env });
  await call("add", `ovid@file:${archive}`, ...packages);
  await call("ovid", "new", "agent", "counter", "--into=.");
  await call("ovid", "check", "counter.json");
  assertMatch((await call("ovid", "test")).stdout, /\| [1-9]\d* passed/);
  await call("exec", "node", "simulating.mjs");
  const check = ["ovid", "check", "logging.json", "--run-plugins"];
  if (linker === "pnp") {
    const { stderr } = await run(tool, check, { cwd, env });
    return assertStringIncludes(stderr, "yarn config set nodeLinker node-modules");
  }
  await call(...check);
  assertEquals(JSON.parse(await Deno.readTextFile(join(cwd, "log"))).msg, "3904355907");
}

/** Tries the archive with each tool, in steps of `test`. */
export async function tryTools(test: Deno.TestContext, archive: string): Promise<void> {
  const box = `127.0.0.1:${freePorts(1)[0]}`;
  const agents = { counter: { type: "./counter.ts", box }, locks: { type: "gobby", boxes: [box] } };
  const cwd = await project({
    "grid.json": JSON.stringify({ agents }),
    "client.test.js": jestTest,
    "typed.ts": typed,
  });
  await fine("npm", ["install", ...installFlags, archive, ...tools], { cwd });
  const bin = (name: string) => join(cwd, "node_modules/.bin", name);
  const call = (name: string, ...args: string[]) => fine(bin(name), args, { cwd });

  await test.step("publint finds nothing wrong in the archive", async () => {
    await call("publint", "run", "--strict", archive);
  });
  await test.step("a CommonJS project has the types of the client", async () => {
    for (const module of ["commonjs", "node16"]) {
      const options = ["--noEmit", "--strict", "--skipLibCheck", "--target", "es2022"];
      await call("tsc", ...options, "--module", module, "typed.ts");
    }
  });
  await test.step("plain jest uses the client", async () => {
    await call("ovid", "new", "agent", "counter", "--into=.");
    await using _box = follow(bin("ovid"), ["box", "grid.json", "--new"], cwd);
    // A test that fails leaves its client open, and jest would wait for that for ever.
    await fine(bin("jest"), ["client.test.js"], { cwd, timeoutMs: 200_000 });
  });
  await test.step("the examples load in node_modules", async () => {
    const args = ["check", "node_modules/ovid/examples/service/grid.json", "--run-plugins"];
    await fine(bin("ovid"), args, { cwd });
  });
  await test.step("pnpm installs and runs it", () => tryInstaller(bin("pnpm"), archive));
  for (const linker of ["node-modules", "pnp"]) {
    await test.step(`Yarn installs and runs it, with the linker ${linker}`, () =>
      tryInstaller(bin("yarn"), archive, linker));
  }
}
