// `upgrade` beside `apply`: whatever a snapshot or a store has of the old records, the result is that of the last old state.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { Accounts } from "../tests/rigs/stored.ts";
import { defineAgent } from "./define.ts";
import { randomInteger, seededRandom } from "./random.ts";

const [text, texts] = [z.string().default(""), z.array(z.string()).default([])];

const article = (parts: object) =>
  defineAgent({
    type: "article",
    keyedBy: "key",
    protocol: { go: z.object({ key: z.string(), change: z.any() }) },
    record: z.string(),
    apply: (durable, fan) => void durable.fans.push(fan),
    on: {
      go: (_state, { change }, ctx) =>
        typeof change === "string" ? ctx.append(change) : ctx.update(change),
    },
    ...parts,
  } as never);

const first = { durable: z.object({ title: text, fans: texts }) };
const changes = {
  "a renamed field, and one that follows from the collection": {
    durable: z.object({ headline: text, fans: texts, early: z.int().default(0) }),
    upgrade: ({ title, fans }) => ({ headline: title, fans, early: fans.length }),
    apply: (durable, fan) => void durable.fans.push(fan),
  },
  "a renamed collection with other elements": {
    durable: z.object({ title: text, readers: z.array(z.object({ name: text })).default([]) }),
    upgrade(old) {
      const { title, fans } = first.durable.parse(old);
      return { title: `${title}!`, readers: fans.map((name) => ({ name })) };
    },
    apply: (durable, name) => void durable.readers.push({ name }),
  },
  "both in one object": {
    durable: z.object({ page: z.object({ title: text, fans: texts }).prefault({}) }),
    upgrade: (page) => ({ page }),
    apply: (durable, fan) => void durable.page.fans.push(fan),
  },
};

for (const [what, next] of Object.entries(changes)) {
  Deno.test(`upgrade() converts an agent that has apply: ${what}`, () => {
    for (let seed = 1n; seed <= 90n; seed++) {
      const random = seededRandom(seed);
      const limits = [null, {}, { rows: 1 }][Number(seed % 3n)];
      const agent = new Accounts(article(first), limits);
      const go = (change: unknown) => agent.deliver("ann", { type: "go", key: "k", change });
      for (let step = 0; step < 8; step++) {
        const all = [`f${step}`, `g${step}`, { title: `t${step % 2}` }, { fans: [] }, {
          fans: ["x"],
        }];
        go(all[randomInteger(random, 0, all.length - 1)]);
        if (randomInteger(random, 0, 9) === 0) agent[limits ? "checkpoint" : "compact"]();
      }
      const expected = next.upgrade(structuredClone(agent.durable.get("k")));
      agent.restart(article({ ...next, version: 2 }));
      assertEquals(agent.durable.get("k"), expected, `seed ${seed}`);
      go("late");
      next.apply(expected, "late");
      agent.restart(article({ ...next, version: 2 }));
      assertEquals([agent.durable.get("k"), agent.errors], [expected, []], `seed ${seed}`);
    }
  });
}
