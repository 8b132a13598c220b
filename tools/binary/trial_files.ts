// The project that the build's trial runs. Its packages are written here, so that the trial needs no network. They find
// their files as bcrypt does, and start a worker as pino's transports do.

import { join, toFileUrl } from "@std/path";

const packages = {
  "node_modules/common/package.json": '{"name":"common","version":"1.0.0"}',
  "node_modules/common/word.txt": "dirname",
  "node_modules/common/word.json": '"require"',
  "node_modules/common/index.js": `const { Worker } = require("node:worker_threads");
exports.words = async () => {
  const worker = new Worker(require.resolve("./worker.js"));
  const [said] = await require("node:events").once(worker, "message");
  await worker.terminate();
  return [
    require("node:fs").readFileSync(__dirname + "/word.txt", "utf8"),
    require(__filename.replace(/index.js$/, "word.json")),
    said,
  ];
};`,
  "node_modules/common/worker.js":
    'require("node:worker_threads").parentPort.postMessage(require("dependency"));',
  "node_modules/dependency/package.json": '{"name":"dependency","version":"1.0.0"}',
  "node_modules/dependency/index.js": 'module.exports = "worker";',
  "node_modules/modern/package.json":
    '{"name":"modern","version":"1.0.0","type":"module","exports":"./index.js"}',
  "node_modules/modern/word.js": 'export default "meta";',
  "node_modules/modern/index.js":
    'export const word = async () => (await import(new URL("word.js", import.meta.url).href)).default;',
};

/** What the activity returns if its packages work. */
export const activityResult = "dirname require worker meta";

const activities = `import { words } from "common"; import { word } from "modern";
export default { call: async (): Promise<string> => [...await words(), await word()].join(" ") };`;

/** An agent that prints the result of an activity, and ends its grid. */
const caller = `import { defineAgent } from "ovid"; import { z } from "zod";
export default defineAgent({
  type: "caller", protocol: {}, on: {}, devices: ["terminal"], onDevice: { terminal() {} },
  activities: { call: { input: z.null(), output: z.string(), attempts: 1 } },
  start: (_state, ctx) => void ctx.run("call", null),
  onResult: {
    call(_state, { value, error }, ctx) {
      ctx.output("terminal", { type: "print", text: value ?? error });
      ctx.stop();
    },
  },
});`;

/** An agent with entities, and therefore with a store. */
const tally = `import { defineAgent } from "ovid"; import { z } from "zod";
export default defineAgent({
  type: "tally", keyedBy: "name", requests: { add: "total" },
  protocol: { add: z.object({ name: z.string(), amount: z.int() }), total: z.object({ total: z.int() }) },
  durable: z.object({ total: z.int().default(0) }),
  on: {
    add({ durable }, { amount }, ctx) {
      ctx.update({ total: durable.total + amount });
      ctx.answer({ type: "total", total: durable.total });
    },
  },
});`;

/** A plugin that loads only if it cannot import `file`. The runtime of `deno compile` has a module loader of its own. */
function confined(file: string): string {
  return `import { defineAgent } from "ovid";
const url = new URL(${JSON.stringify(toFileUrl(file).href)});
if (await import(url.href, { with: { type: "json" } }).catch(() => false)) {
  throw new Error("a plugin in a sandbox can read files");
}
export default defineAgent({ type: "confined", protocol: {}, on: {} });`;
}

/** The files by their paths below `folder`. Each grid has one box, at the address `box`. */
export function trialFiles(folder: string, box: string): Record<string, string> {
  const grid = (name: string, more = {}) =>
    JSON.stringify({ [name]: { type: `./${name}.ts`, box, ...more } });
  return {
    ...packages,
    "calls.ts": activities,
    "caller.ts": caller,
    "caller.json": grid("caller", { activities: "./calls.ts" }),
    "tally.ts": tally,
    "tally.json": grid("tally"),
    "confined.ts": confined(join(folder, "tally.json")),
    "confined.json": grid("confined"),
  };
}
