import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { mail, makeHost } from "../../../tests/rigs/hosts.ts";
import { requestField } from "../../contract/tags.ts";
import { defineAgent } from "../../definitions/define.ts";
import { generationLengthMax, RecentWrites } from "./recent_writes.ts";

Deno.test("RecentWrites is exact for recent keys, and never too low for those that it forgets", () => {
  const recent = new RecentWrites();
  const keyOf = (write: number) => `${write}`.padEnd(generationLengthMax / 10);
  for (let write = 1; write <= 100; write++) {
    recent.add(keyOf(write), write);
    for (let past = 1; past <= write; past++) {
      if (past > write - 10) assertEquals(recent.of(keyOf(past)), past);
      else assert(recent.of(keyOf(past)) >= past);
    }
  }
  assertEquals([recent.of(keyOf(1)), recent.of("unchanged")], [90, 90]);
});

const keyed = z.object({ key: z.string(), act: z.string().optional() });

function start(more = {}) {
  const cell = defineAgent({
    type: "cell",
    keyedBy: "key",
    protocol: { set: keyed, get: keyed, found: z.object({}), hint: z.object({}) },
    strict: false,
    queries: { get: "found" },
    durable: z.object({ count: z.int().default(0) }),
    ...more,
    on: {
      set({ durable }, { act }, ctx) {
        if (act === "delete") ctx.delete();
        else if (act !== "nothing") ctx.update({ count: durable.count + 1 });
        if (act === "throw") throw new Error("on purpose");
      },
      get(_state, { act }, ctx) {
        if (act === "before") ctx.sendTo(ctx.from, { type: "hint" });
        ctx.answer({ type: "found" });
        if (act === "after") ctx.sendTo(ctx.from, { type: "hint" });
        if (act === "throw") throw new Error("on purpose");
      },
    },
  });
  const agents = { cell: { type: "cell" }, peer: { type: "cell", box: "127.0.0.1:1" } };
  const host = makeHost(agents, [cell], { isClient: (id) => id === "client" });
  host.boot(0);
  let number = 0;
  /** Takes one step with calls such as "get a", and returns how many writes each send waits for. */
  function waits(...calls: string[]): number[] {
    const inputs = calls.map((call) => {
      const [type, key, act = "", from = "client"] = call.split(" ");
      const tag = type === "get" && { [requestField]: [++number, 0, 0] };
      return mail(from, "cell", { type, key, act, ...tag });
    });
    const { sends, releases = [] } = host.step(0, inputs);
    return sends.map((_, at) => releases.find(({ sends }) => sends > at)?.writes ?? host.writes);
  }
  for (const key of ["a", "b", "c"]) waits(`set ${key}`);
  return { waits, restart: () => host.replace(0, ["cell"], cell) };
}

Deno.test("host: a query waits for the latest write or deletion of its entity", () => {
  const { waits } = start();
  assertEquals(waits("get b", "get c", "get a", "get absent"), [2, 3, 1, 0]);
  assertEquals(waits("get a", "set a delete", "get a", "get b"), [1, 4, 2]);
});

Deno.test("host: the other mail of a query, and an answer to an agent, wait for all writes", () => {
  const { waits } = start();
  assertEquals(waits("get a before", "get a after", "get a - peer", "get a"), [3, 3, 1, 3, 3, 1]);
});

Deno.test("host: a failure waits for all writes, and a query waits for no write that was rolled back", () => {
  const { waits } = start();
  assertEquals(waits("get a throw", "get a"), [3, 1]);
  assertEquals(waits("set c throw", "get b", "get c"), [3, 2, 3]);
});

Deno.test("host: volatile state may follow from every write before its entity's last step", () => {
  assertEquals(start().waits("set a nothing", "get a"), [1]);
  const { waits } = start({ init: () => ({ seen: 0 }) });
  assertEquals(waits("set a nothing", "get a", "get b", "get b"), [3, 2, 2]);
});

Deno.test("host: under new code, a query waits for the writes of the old code", () => {
  const { waits, restart } = start();
  restart();
  assertEquals(waits("set b", "get c"), [3]);
});
