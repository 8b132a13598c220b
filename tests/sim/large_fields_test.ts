// Large fields go through random edits, failed steps, restarts, failovers and rolling upgrades. Handlers always see what
// a plain model gives.

import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { messageOf } from "../../core/error.ts";
import { deriveSeed, pick, randomInteger, seededRandom } from "../../core/random.ts";
import { formatRequest } from "../../sim/workload/asker.ts";
import { boxes, ChangingCode } from "../rigs/changing_code.ts";
import { drawListEdit, editList } from "../rigs/list_edits.ts";
import { searchSize } from "../rigs/search_size.ts";
import { testSeed } from "../rigs/seed.ts";

/** Each version renames the list, drops its first item, and changes the others. */
const listName = (version: number) => `items${version}`;
function upgraded(state, from: number, to: number) {
  if (from === to) return state;
  const { [listName(from)]: items, ...rest } = state;
  const list = items.slice(1).map((item) => ({ ...item, id: item.id + 1 }));
  return upgraded({ ...rest, [listName(from + 1)]: list }, from + 1, to);
}

const itemOf = (id: number) => ({ id });

function updateOf(state, version: number, edit) {
  const name = listName(version);
  if (edit.kind === "fill") {
    const items = Array.from({ length: 70 }, (_, id) => itemOf(id));
    return { [name]: items, byId: Object.fromEntries(items.map((item) => [`k${item.id}`, item])) };
  }
  if (edit.place % 3 > 0) return { [name]: editList(state[name], edit, itemOf) };
  const { [`k${edit.place % 70}`]: _, ...kept } = state.byId;
  return { byId: { ...kept, [`k${edit.id % 90}`]: itemOf(edit.id) } };
}

const textOf = (state, version: number) => JSON.stringify([state[listName(version)], state.byId]);

function codeOf(version: number, isKeyed: boolean) {
  const item = z.object({ id: z.int() });
  return defineAgent({
    type: "code",
    version,
    ...isKeyed && { keyedBy: "key" },
    protocol: {
      edit: z.object({ key: z.string(), json: z.string() }),
      is: z.object({ json: z.string(), version: z.int() }),
    },
    requests: { edit: "is" },
    durable: z.object({
      [listName(version)]: z.array(item).default([]),
      byId: z.record(z.string(), item).default({}),
    }),
    upgrade: Object.fromEntries(
      Array.from(
        { length: version - 1 },
        (_, at) => [at + 2, (old) => upgraded(old, at + 1, at + 2)],
      ),
    ),
    on: {
      edit({ durable }, { json }, ctx) {
        for (const edit of JSON.parse(json)) {
          if (edit.kind === "throw") throw new Error("planned");
          ctx.update(updateOf(durable, version, edit));
        }
        ctx.answer({ type: "is", json: textOf(durable, version), version });
      },
    },
  });
}

/** Returns whether the agent has recorded an edit. */
function play(seed: bigint, { isReplicated, isKeyed, snapshots }, story: string[]): boolean {
  const random = seededRandom(seed);
  const upTo = (most: number) => randomInteger(random, 0, most);
  const own = isReplicated ? boxes : [boxes[0]];
  const place = isReplicated
    ? { boxes, consensus: pick(random, ["vr", "paxos"]) }
    : { box: own[0] };
  const types = { asks: ["edit"], answers: ["is"] };
  const grid = new ChangingCode(
    { it: { type: "code", ...place } },
    codeOf(1, isKeyed),
    types,
    seed,
    snapshots,
  );
  let hasEdits = false;
  grid.world.observe((event) => {
    hasEdits ||= JSON.stringify(event, (_, part) => typeof part === "bigint" ? 0 : part)
      .includes("pieces");
  });
  grid.world.runFor(1000);
  const keys = isKeyed ? ["a", "b"] : ["a"];
  const models = new Map(keys.map((key) => [key, { state: { items1: [], byId: {} }, version: 1 }]));
  const ask = (key: string, edits) => {
    story.push(`${key} ${JSON.stringify(edits)}`);
    const message = { type: "edit", key, json: JSON.stringify(edits) };
    if (edits.at(-1)?.kind === "throw") {
      const { length } = grid.noted("agent.faulted");
      grid.world.line("ann", formatRequest("it", message));
      const hasFailed = () => grid.noted("agent.faulted").length > length;
      grid.world.runUntil(hasFailed, { withinMs: 60_000, what: "the step to fail" });
      return grid.world.runFor(1000);
    }
    const answer = grid.ask("it", message, 60_000);
    const { version } = answer;
    let state = upgraded(models.get(key).state, models.get(key).version, version);
    for (const edit of edits) state = { ...state, ...updateOf(state, version, edit) };
    models.set(key, { state, version });
    assertEquals(answer.json, textOf(state, version));
  };
  let id = 100;
  const write = () => {
    for (let left = upTo(4); left > 0; left--) {
      const edits = Array.from({ length: 1 + upTo(2) }, () => drawListEdit(random, id++));
      ask(pick(random, keys), upTo(9) === 0 ? [...edits, { kind: "throw" }] : edits);
    }
  };
  for (const key of keys) ask(key, [{ kind: "fill" }]);
  for (let round = 0, version = 1; round < 4; round++) {
    version += upTo(1);
    for (const box of own) {
      write();
      story.push(`start ${box} with version ${version}`);
      if (upTo(2) === 0) grid.stop(box);
      grid.start(box, codeOf(version, isKeyed), pick(random, [5, 1000]));
    }
    write();
    if (isReplicated) grid.world.runFor(2000);
  }
  for (const key of keys) ask(key, []);
  assertEquals([...grid.noted("replicas.differ"), ...grid.noted("entity.outdated")], []);
  const failures = grid.world.failures.filter(({ fault }) => messageOf(fault?.error) !== "planned");
  assertEquals(failures, []);
  return hasEdits;
}

for (const isReplicated of [false, true]) {
  Deno.test(`edits of large fields give what a model gives on ${isReplicated ? "boxes" : "box"}`, () => {
    for (let run = 0; run < (isReplicated ? searchSize(4, 60) : searchSize(12, 200)); run++) {
      const setting = {
        isReplicated,
        isKeyed: run % 2 > 0,
        snapshots: run & 2 ? "often" : "never",
      };
      const name = `run ${run} of ${JSON.stringify(setting)}`;
      const story: string[] = [];
      try {
        assert(play(deriveSeed(BigInt(testSeed), name), setting, story), "no edit was recorded");
      } catch (cause) {
        const lines = [`OVID_SEED=${testSeed}, ${name}`, ...story, messageOf(cause)];
        throw new Error(lines.join("\n"), { cause });
      }
    }
  });
}
