// `upgrade` beside `apply`: whatever a snapshot or a store has of the old records, the result is that of the last old state.

import { assert, assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { Accounts } from "../../../tests/rigs/stored.ts";
import { defineAgent } from "../../definitions/define.ts";
import { randomInteger, seededRandom } from "../../random.ts";
import { slow } from "../../../tests/rigs/slow.ts";
import { withApplied } from "./conversion.ts";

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
  "a field that follows from another and from a long collection": {
    durable: z.object({ title: text, fans: texts, banner: text }),
    upgrade: ({ title, fans }) => ({
      title,
      fans,
      banner: title === "t1" && fans.length > 18 ? "popular" : "",
    }),
    apply: (durable, fan) => void durable.fans.push(fan),
  },
  "both in one object": {
    durable: z.object({ page: z.object({ title: text, fans: texts }).prefault({}) }),
    upgrade: (page) => ({ page }),
    apply: (durable, fan) => void durable.page.fans.push(fan),
  },
};

for (const [what, next] of Object.entries(changes)) {
  slow.test(`upgrade() converts an agent that has apply: ${what}`, () => {
    for (let seed = 1n; seed <= 180n; seed++) {
      const random = seededRandom(seed);
      const limits = [null, {}, { rows: 1 }][Number(seed % 3n)];
      const agent = new Accounts(article(first), limits);
      const go = (change: unknown) => agent.deliver("ann", { type: "go", key: "k", change });
      for (let fan = 0; seed > 90n && fan < 20; fan++) go(`e${fan}`);
      for (let step = 0; step < 8; step++) {
        if (seed > 90n) go({ title: `t${randomInteger(random, 0, 2)}` });
        const all = [`f${step}`, `g${step}`, { title: `t${step % 2}` }, { fans: [] }, {
          fans: ["x"],
        }];
        go(all[randomInteger(random, 0, seed > 135n ? 2 : all.length - 1)]);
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

Deno.test("alternating older appends and updates give upgrade() a linear amount of work", () => {
  const [next] = Object.values(changes);
  const elementsFor = (pairs: number): number => {
    const agent = new Accounts(article(first), null);
    for (let pair = 0; pair < pairs; pair++) {
      for (const change of [`f${pair}`, { title: `t${pair >> 1}` }]) {
        agent.deliver("ann", { type: "go", key: "k", change });
      }
    }
    const expected = next.upgrade(structuredClone(agent.durable.get("k")));
    let elements = 0;
    const upgrade = (old) => (elements += old.fans.length, next.upgrade(old));
    agent.restart(article({ ...next, version: 2, upgrade }));
    assertEquals(agent.durable.get("k"), expected);
    return elements;
  };
  assert(elementsFor(1000) < 5 * elementsFor(250));
});

const applied = { old: { fans: ["ann"] }, state: { fans: ["ann", "bob"], count: 1 } };
const depthOf = (levels: number) => levels === 0 ? 0 : 1 + depthOf(levels - 1);

Deno.test("a stack that a handler has nearly filled does not change what upgrade() derives", () => {
  const upgrade = ({ fans }) => ({ fans, count: depthOf(100 * (fans.length - 1)) / 100 + 1 });
  // Tries at each depth, from the deepest one upwards, until a call returns.
  const atDeepest = () => {
    try {
      return atDeepest();
    } catch {
      return withApplied(applied, upgrade);
    }
  };
  const expected = withApplied(applied, upgrade);
  assertEquals(expected.state, { fans: ["ann", "bob"], count: 2 });
  assertEquals(atDeepest(), expected);
});

Deno.test("upgrade() may refuse a value of the new shape by recursing without end", () => {
  const upgrade = ({ fans }) => ({ fans, count: depthOf(1 - fans.length) + 1 });
  assertThrows(() => upgrade(applied.state), RangeError);
  assertEquals(withApplied(applied, upgrade), applied);
});
