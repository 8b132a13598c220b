// A real box keeps its data from other users, and the secrets of its environment out of its errors.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { eventually } from "../../eventually.ts";
import { Project } from "../shared/packages_support.ts";
import { freePorts } from "../shared/support.ts";

const [port, closed] = freePorts(2);
const box = `127.0.0.1:${port}`;

const agent = `
import { defineAgent } from "ovid";
import { z } from "zod";
const output = z.number({ error: ({ input }) => "found " + input });
export default defineAgent({
  type: "job",
  keyedBy: "job",
  protocol: { work: z.object({ job: z.string() }), done: z.object({ result: z.string() }) },
  requests: { work: "done" },
  durable: z.object({}),
  activities: {
    call: { input: z.null(), output, attempts: 1 },
    unusable: { input: z.null(), output },
  },
  on: { work(_state, _message, ctx) { ctx.run("call", null); ctx.run("unusable", null); } },
  onResult: {
    call: (_state, result, ctx) => ctx.answer({ type: "done", result: JSON.stringify(result) }),
    unusable() {},
  },
});`;

const activities = `
const { MAPS, MAPS_PORT } = process.env;
export default {
  async call() {
    Deno.writeTextFileSync("own.txt", "");
    Promise.reject(new AggregateError([new Error(MAPS)], "stray", { cause: new Error(MAPS) }));
    await fetch("http://127.0.0.1:" + MAPS_PORT + "/" + encodeURIComponent(MAPS) + "?sig=hunter3");
  },
  unusable: async () => MAPS,
};`;

/** The files below a path; with `isOpen`, only those that other users can reach. */
function filesIn(path: string, { isOpen = false } = {}): string[] {
  const { mode, isFile } = Deno.statSync(path);
  if (isOpen && (Number(mode) & 0o077) === 0) return [];
  if (isFile) return [path];
  return [...Deno.readDirSync(path)].flatMap(({ name }) => filesIn(join(path, name), { isOpen }));
}

Deno.test("data and logs are private, and errors have no secrets", {
  ignore: Deno.build.os === "windows",
}, async () => {
  const job = { type: "./agent.ts", activities: "./activities.ts", box };
  const home = `.ovid/grid/127.0.0.1_${port}`;
  const old = [`${home}/journal/a`, `${home}/set-aside/a/b`, ".ovid/grid/gone/files/a"];
  using project = new Project().write({
    "grid.json": { agents: { apart: job, inside: { ...job, activitiesInBox: true } } },
    "agent.ts": agent,
    "activities.ts": activities,
    ".env": `MAPS=hunter2/+key\nMAPS_PORT=${closed}\n`,
    ...Object.fromEntries(old.map((path) => [path, "customer"])),
  });
  const at = (path: string) => project.file(path);
  const having = (text: string, options = {}) =>
    [".ovid", "log", "saved"].flatMap((path) => filesIn(at(path), options))
      .filter((file) => Deno.readTextFileSync(file).includes(text));
  const run = async (...args: string[]) => {
    const { code, stdout, stderr } = await project.run(...args);
    assertEquals(code, 0, stderr);
    return stdout;
  };
  const modeOf = (path: string) => Deno.statSync(at(path)).mode;
  const homeMode = modeOf(home);
  {
    await using running = project.start("box", "grid.json", box, "--log", "log");
    for (const name of ["apart", "inside"]) {
      const work = '{"type":"work","job":"customer"}';
      await project.run("status", "grid.json", box, "--ready", "--wait", "30000");
      assertStringIncludes(await run("send", "grid.json", name, work), `:${closed}/[MAPS]?sig=***`);
    }
    for (const text of ["stray: [MAPS]", "found [MAPS]"]) {
      await eventually(text, () => running.stderr.split(text).length > 2);
    }
    await run("backup", "grid.json", "saved");
    assert(!running.stderr.includes("hunter"), running.stderr);
  }
  assertEquals(having("hunter"), []);
  assertEquals(having("customer", { isOpen: true }), []);
  assertEquals([modeOf("own.txt"), modeOf(home)], [modeOf("agent.ts"), homeMode]);

  Deno.removeSync(at(".ovid"), { recursive: true });
  await run("restore", "grid.json", "saved");
  assert(having("customer").some((file) => file.startsWith(at(home))));
  assertEquals(having("customer", { isOpen: true }), []);
});
