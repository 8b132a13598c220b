// An agent whose `durable` is a schema gets later code: in rehearsals with faults, and on a real box.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { freePorts, ovid, Running, Workspace } from "../shared/support.ts";

/** A counter. `total` reads its total from the state `d`, and `add` raises it by `amount`. */
interface Code {
  readonly parts: string;
  readonly total: string;
  readonly add: string;
}

const first: Code = {
  parts: "durable: z.object({ n: int(0), zero: int(0), seen: z.set(z.int()).optional() })",
  total: "d.n + d.zero",
  add:
    "ctx.update({ n: d.n + amount }); amount % 2 ? ctx.update({ seen: new Set([amount]) }) : ctx.clear(`seen`)",
};
const assigning: Code = {
  ...first,
  parts: "durable: () => ({ n: 0, zero: 0 }), record: z.object({ n: z.int() }), " +
    "apply: (d, record) => void Object.assign(d, record)",
  add: "ctx.append({ n: d.n + amount })",
};
const grown: Code = {
  parts:
    "durable: z.object({ n: int(-7), zero: int(7), one: int(1), seen: z.set(z.int()).optional() })",
  total: "(d.n + d.zero) * d.one",
  add: "ctx.update({ n: d.n + amount })",
};
const converted: Code = {
  parts: "version: 2, durable: z.object({ n: int(0), zero: int(0), one: int(1) }), " +
    "upgrade: (old) => ({ n: 100 * (old.n + old.zero), zero: 0 })",
  total: "d.one * d.n / 100",
  add: "ctx.update({ n: d.n + 100 * amount })",
};

const applying = "record: z.int(), apply: (d, amount) => void d.odd.push(amount)";
const listing: Code = {
  parts: `durable: z.object({ n: int(0), odd: z.array(z.int()).default([]) }), ${applying}`,
  total: "d.odd.reduce((a, b) => a + b, d.n)",
  add: "amount % 2 ? ctx.append(amount) : ctx.update({ n: d.n + amount })",
};
const listingConverted: Code = {
  parts: `version: 2, durable: z.object({ cents: int(0), odd: z.array(z.int()).default([]) }), ` +
    `${applying}, upgrade: ({ n, odd }) => ({ cents: 100 * n, odd })`,
  total: "d.odd.reduce((a, b) => a + b, d.cents / 100)",
  add: "amount % 2 ? ctx.append(amount) : ctx.update({ cents: d.cents + 100 * amount })",
};

const simulation = {
  model: "counter",
  workload: {
    type: "mail",
    to: "counter",
    messages: [{
      message: { type: "add", key: "a", amount: "{amount}" },
      operation: { kind: "add", amount: "{amount}" },
      answers: { sum: { kind: "total", total: "{reply.total}" } },
    }],
  },
};

/** Writes the code and its grid into a folder, and returns the grid's path. */
function write(workspace: Workspace, code: Code, isKeyed: boolean, home: object): string {
  const source = `import { defineAgent } from "ovid";
    import { z } from "zod";
    const int = (initial) => z.int().default(initial);
    export default defineAgent({
      type: "sum", ${isKeyed ? 'keyedBy: "key",' : ""} ${code.parts},
      protocol: { add: z.object({ key: z.string(), amount: z.int() }), sum: z.object({ total: z.int() }) },
      requests: { add: "sum" },
      on: { add({ durable: d }, { amount }, ctx) { ${code.add}; ctx.answer({ type: "sum", total: ${code.total} }); } },
    });`;
  Deno.writeTextFileSync(workspace.file("sum.js"), source);
  const agents = { counter: { type: "./sum.js", ...home } };
  Deno.writeTextFileSync(workspace.file("grid.json"), JSON.stringify({ agents, simulation }));
  return workspace.file("grid.json");
}

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
const homes = [
  ["one box", false, { box: boxes[0] }],
  ["entities on one box", true, { box: boxes[0] }],
  ["three boxes", false, { boxes }],
  ["entities in shards", true, { boxes, shard: { by: "key", into: 2 } }],
] as const;
const changes = [
  ["a new field and other defaults", first, grown],
  ["a converted field", first, converted],
  ["a converted field beside apply", listing, listingConverted],
  ["a schema in place of Object.assign", assigning, {
    ...first,
    parts: `version: 2, ${first.parts}`,
  }],
] as const;

for (const [where, isKeyed, home] of homes) {
  for (const [what, before, after] of changes) {
    Deno.test(`a rehearsal passes with ${what}: ${where}`, async () => {
      using old = new Workspace();
      using next = new Workspace();
      const grids = [
        write(next, after, isKeyed, home),
        "--from",
        write(old, before, isKeyed, home),
      ];
      const args = ["sim", ...grids, "--seed", "1", "--runs", "12", "--jobs", "1"];
      const { code, stdout, stderr } = await ovid(args, { cwd: next.path });
      assertEquals(code, 0, stdout + stderr);
    });
  }
}

for (const sandbox of [false, true]) {
  Deno.test(`ovid check --data and a box read the entities of earlier code, sandbox: ${sandbox}`, async () => {
    using workspace = new Workspace();
    const [box, cwd] = [`127.0.0.1:${freePorts(1)[0]}`, workspace.path];
    for (const [index, code] of [assigning, grown, converted].entries()) {
      // A record of Object.assign does not hold the defaults, so they must stay.
      const same = { ...code, parts: code.parts.replace("int(7)", "int(0)") };
      const grid = write(workspace, same, true, { box, sandbox });
      if (index > 0) {
        const checked = await ovid(["check", grid, "--data", workspace.file(".ovid/grid")], {
          cwd,
        });
        assertEquals(checked.code, 0, checked.stdout + checked.stderr);
      }
      await using running = new Running(["box", grid, box, "--supervised"], { cwd });
      await running.up();
      const add = ['{"type":"add","key":"a","amount":1}', "--timeout", "60000"];
      const { stdout, stderr } = await ovid(["send", grid, "counter", ...add], { cwd });
      assertStringIncludes(stdout + stderr, `"total":${index + 1}`);
    }
  });
}
