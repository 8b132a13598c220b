// Installed packages run in their turn among the user's files, where they are, and with their own files.

import { assertEquals } from "@std/assert";
import { gridOf, Project, teller } from "../shared/packages_support.ts";
import { npmInstall } from "./typescript_support.ts";

const note = (name: string) => `(globalThis.order ??= []).push("${name}");`;

function packageOf(name: string, code: string, manifest = {}) {
  return {
    [`node_modules/${name}/package.json`]: { name, version: "1.0.0", ...manifest },
    [`node_modules/${name}/index.js`]: code,
  };
}

async function saidBy(files: object, head: string, expression: string): Promise<string> {
  using project = new Project().write({
    "package.json": { type: "module" },
    "grid.json": gridOf(),
    "a.ts": teller(head, expression),
    ...files,
  });
  return await project.said("grid.json");
}

const ordered = {
  ...packageOf("setup", note("setup")),
  ...packageOf("above", `${note("above")} exports.a = 1;`),
  ...packageOf("below", `${note("below")} exports.b = 1;`),
  "config.ts": `${note("config")} export {};`,
};

Deno.test("a package that is imported without names runs in its turn", async () => {
  const files = { ...ordered, "env.ts": `import "setup"; ${note("env")}` };
  const head = `import { a } from "above"; import "./config.ts"; import "./env.ts";
import { b } from "below"; void [a, b];`;
  assertEquals(await saidBy(files, head, "globalThis.order"), "above,config,setup,env,below");
});

Deno.test("so does an ES package that awaits", async () => {
  const slow = packageOf("slow", `await 0; ${note("slow")}`, { type: "module" });
  const head = 'import "./config.ts"; import "slow"; import "setup";';
  assertEquals(
    await saidBy({ ...ordered, ...slow }, head, "globalThis.order"),
    "config,slow,setup",
  );
});

Deno.test("a package that depends on zod, through another, gets the zod of the user's files", async () => {
  const files = {
    ...packageOf("outer", 'export * from "inner";', {
      type: "module",
      dependencies: { inner: "1" },
    }),
    ...packageOf("inner", 'export { z as its } from "zod";', {
      type: "module",
      peerDependencies: { zod: "4" },
    }),
  };
  assertEquals(await saidBy(files, 'import { its } from "outer";', "its === z"), "true");
});

Deno.test("real packages with an addon, a worker and a data file load", async () => {
  const head =
    `import { crc32 } from "@node-rs/crc32"; import figlet from "figlet"; import pino from "pino";
import { once } from "node:events";
const worker = pino.transport({ target: "pino/file", options: { destination: "out.log" } });
await once(worker, "ready"); pino(worker).info("logged"); worker.end(); await once(worker, "close");
const { msg } = JSON.parse(Deno.readTextFileSync("out.log").split("\\n")[0]);
const said = [crc32("a"), msg, figlet.textSync("I").split("\\n")[0].trim()];`;
  using project = new Project().write({
    "package.json": { type: "module" },
    "grid.json": gridOf(),
    "a.ts": teller(head, "said"),
  });
  await project.install(...npmInstall, "@node-rs/crc32@1.10.6", "figlet@1.8.0", "pino@9.14.0");
  assertEquals(await project.said("grid.json"), "3904355907,logged,___");
});
