// Whatever the agents of a box do, and however slow its disk is: nothing leaves before the records that its sender knows
// of are on disk, and what an agent says keeps its order. Each message lists the records that its sender knows of.

import { assert } from "@std/assert";
import { fc } from "../rigs/fast_check.ts";
import { z } from "zod";
import { finish } from "../../core/data/capture.ts";
import { CommitPath } from "../../core/host/commit.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import type { Append, Batch } from "../../core/messages/envelope.ts";
import { type AgentId, agentId } from "../../core/id.ts";
import { boxB, mail, makeHost } from "../rigs/hosts.ts";
import { slow } from "../rigs/slow.ts";

/** How many records of each agent the sender knows of, and how many words were said before. */
const words = z.object({ known: z.record(z.string(), z.int()), number: z.int() });

let said = 0;

const gossip = defineAgent({
  type: "gossip",
  doc: "Does what the letters of a message say. It knows what the senders of its messages knew.",
  protocol: { act: words.extend({ acts: z.string() }), late: words, soon: words },
  early: ["soon"],
  routes: ["next", "far"],
  devices: ["console"],
  record: z.object({}),
  durable: () => ({ written: 0 }),
  apply: (durable) => void durable.written++,
  init: () => ({ heard: {} as Record<string, number> }),
  on: {
    act({ heard, durable }, { acts, known }, ctx) {
      for (const [agent, count] of Object.entries(known)) {
        heard[agent] = Math.max(count, heard[agent] ?? 0);
      }
      const before = durable.written;
      for (const [index, act] of [...acts].entries()) {
        // What leaves early promises nothing about the records of its own handler.
        const own = act === "s" ? before : durable.written;
        const words = { known: { ...heard, [ctx.self]: own }, number: ++said };
        if (act === "w") ctx.append({});
        if (act === "l") ctx.send("far", { type: "late", ...words });
        if (act === "s") ctx.send("far", { type: "soon", ...words });
        if (act === "p") ctx.output("console", { type: "print", text: JSON.stringify(words) });
        // The next agent does the rest, too.
        if (act === "n") ctx.send("next", { type: "act", ...words, acts: acts.slice(index + 1) });
        if (act === "e") ctx.stop();
        if (act === "x") throw new Error("it was told to throw");
      }
    },
  },
});

const agents = ["a", "b", "c"].map(agentId);

type Event = readonly (readonly [to: string, acts: string])[] | "sync" | "carry" | AgentId;

const letters = fc.string({ unit: fc.constantFrom(..."wwwlllssppnnnex"), maxLength: 5 });
const events = fc.array(
  fc.oneof<fc.MaybeWeightedArbitrary<Event>[]>(
    { weight: 6, arbitrary: fc.array(fc.tuple(fc.constantFrom(...agents), letters)) },
    { weight: 3, arbitrary: fc.constantFrom("sync", "carry") },
    { weight: 1, arbitrary: fc.constantFrom(...agents) },
  ),
  { maxLength: 20 },
);

/** Runs the agents on one box. Throws if one of their messages leaves too early, or behind a later one. */
function live(happens: readonly Event[]): void {
  const routes = (next: string) => ({ next: { [next]: 1 }, far: { far: 1 } });
  const host = makeHost(
    {
      a: { type: "gossip", routes: routes("b") },
      b: { type: "gossip", routes: routes("c") },
      c: { type: "gossip", routes: routes("a") },
      far: { type: "gossip", box: boxB },
    },
    [gossip],
    { stepMailMax: 4 },
  );
  const records: Append[] = [];
  let [syncing, synced] = [0, 0];
  const faulted: AgentId[] = [];
  /** The number of the last words of each agent, to others and to its console. */
  const last = new Map<string, number>();
  const recordsOf = (agent: string, end?: number) =>
    records.slice(0, end).filter((each) => each.agent === agent).map(({ record }) => record);
  const hear = (from: AgentId, way: string, message: unknown) => {
    const { known, number } = words.parse(message);
    for (const [agent, count] of Object.entries(known)) {
      const { length } = recordsOf(agent, synced);
      assert(count <= length, `${from} knew ${count} records of ${agent}, ${length} are on disk`);
    }
    assert(number > (last.get(from + way) ?? 0), `${from} had said something later before`);
    last.set(from + way, number);
  };
  const path = new CommitPath({
    journal: { bytesSinceSnapshot: 0, snapshotBytes: 0 },
    append: (appends) => void records.push(...appends),
    sync: () => void (syncing = records.length),
    ...{ now: () => 0, reaches: (ms) => ms, setWakeUp() {}, note() {}, fault() {} },
    send: ({ from, message }) => hear(from, "mail", message),
    output: ({ agent, output: { output } }) =>
      hear(agent, "console", JSON.parse("text" in output ? output.text : "")),
    ended: (agent) => void last.set(`${agent}mail`, Infinity).set(`${agent}console`, Infinity),
    rebuild: (agent) => void faulted.push(agent),
    compact: () => {},
  }, { compactBytes: Infinity });
  const take = (batch: Batch) => {
    path.take(batch);
    if (batch.busy) take(host.step(0, []));
  };
  const sync = () => {
    if (syncing > synced) {
      synced = syncing;
      path.synced();
    }
    for (const agent of faulted.splice(0)) {
      finish(host.rebuild(agent, { records: recordsOf(agent) }));
      path.rebuilt(agent);
      take(host.revive(0, agent));
    }
  };
  take(host.boot(0));
  for (const event of happens) {
    if (event === "sync") sync();
    else if (event === "carry") {
      host.countWrite();
      const appends = [{ agent: agentId("sandboxed"), record: "{}" }];
      path.take({ appends, sends: [], outputs: [], endings: [], notes: [], faults: [] });
    } else if (typeof event === "string") {
      if (host.inspect(event)?.status === "running") take(host.replace(0, [event], gossip));
    } else {
      const told = { type: "act", known: {}, number: 0 };
      take(host.step(0, event.map(([to, acts]) => mail("far", to, { ...told, acts }))));
    }
  }
  while (path.isBusy) sync();
  assert(path.held === 0, "everything has left");
}

slow.test("CommitPath lets out what follows from records on disk, and keeps the order of each agent", () => {
  fc.assert(fc.property(events, live), { numRuns: 2000 });
});
