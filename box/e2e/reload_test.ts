import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { loadGrid } from "../../admin/load.ts";
import { startBox } from "../../admin/start/start.ts";
import { AgentClient } from "../../client/agent_client.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { seededRandom } from "../../core/random.ts";
import { freePorts } from "../../tests/ports.ts";
import { temporary } from "../../tests/rigs/embedded.ts";

/** What an author may edit, each with its choices. */
const choices = {
  type: ["node", "member"],
  ballot: [1, "1"],
  field: ["count", "total"],
  version: [1, 2],
  upgrades: [false, true],
  isKeyed: [false, true],
};

function codeOf({ type, ballot, field, version, upgrades, isKeyed }) {
  return defineAgent({
    type,
    version,
    ...isKeyed && { keyedBy: "user", index: (durable) => ({ sum: durable[field] }) },
    ...upgrades && version > 1 && { upgrade: (old) => ({ [field]: old.count ?? old.total }) },
    protocol: { add: z.object({ user: z.string() }), has: z.object({ sum: z.int() }) },
    requests: { add: "has" },
    record: z.object({ ballot: z.literal(ballot) }),
    durable: () => ({ [field]: 0 }),
    apply: (durable) => void durable[field]++,
    on: {
      add({ durable }, _, ctx) {
        ctx.append({ ballot });
        ctx.answer({ type: "has", sum: durable[field] });
      },
    },
  });
}

function newSite() {
  const folder = temporary();
  const box = `127.0.0.1:${freePorts(1)[0]}`;
  let isNew = true;
  return {
    async start(code) {
      const content = { agents: { it: { type: code.type, box } } };
      const definitions = [codeOf(code)];
      const grid = await loadGrid(folder.file("grid.json"), { definitions, content });
      const options = { isNew, join: false, useSecret: false };
      isNew = false;
      const running = await startBox(grid, box, options);
      return {
        reload: (next) => running.box.replace(code.type, { definition: codeOf(next) }),
        /** Ends the box without the snapshot of a graceful stop. */
        crash: () => running.box.close().then(() => running.ended),
      };
    },
    async add() {
      await using client = new AgentClient({ agent: "it", boxes: [box] });
      return (await client.ask({ type: "add", user: "ann" })).sum;
    },
    [Symbol.dispose]: () => folder[Symbol.dispose](),
  };
}

Deno.test("the code that runs after any reload starts again after a crash, with all its data", async () => {
  const random = seededRandom(167n);
  const pick = (list) => list[Math.floor(random() * list.length)];
  const verdicts = new Set();
  for (const isKeyed of choices.isKeyed) {
    using site = newSite();
    let code = { type: "node", ballot: 1, field: "count", version: 1, upgrades: true, isKeyed };
    let box = await site.start(code);
    let sum = 0;
    for (const name of [...Object.keys(choices), ...Object.keys(choices)]) {
      const next = { ...code, [name]: pick(choices[name].filter((each) => each !== code[name])) };
      assertEquals(await site.add(), ++sum);
      const isTaken = await box.reload(next).then(() => true, () => false);
      verdicts.add(`${name} ${isTaken}`);
      if (isTaken) code = next;
      assertEquals(await site.add(), ++sum, `after the edit of ${name}`);
      await box.crash();
      box = await site.start(code);
    }
    assertEquals(await site.add(), ++sum);
    await box.crash();
  }
  for (const verdict of ["ballot true", "version true", "type false", "isKeyed false"]) {
    assert(verdicts.has(verdict), verdict);
  }
});

Deno.test("an agent that was renamed by a reload before it stored anything starts again", async () => {
  using site = newSite();
  const code = { type: "node", ballot: 1, field: "count", version: 1 };
  let box = await site.start(code);
  await box.reload({ ...code, type: "member" });
  assertEquals(await site.add(), 1);
  await box.crash();
  box = await site.start({ ...code, type: "member" });
  assertEquals(await site.add(), 2);
  await box.crash();
});
