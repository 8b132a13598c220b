// Subscriptions under the simulator's own clients and checks, as `ovid sim` runs them.

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../mod.ts";
import { defineScriptedClient, simulate, SimulationError } from "../../sim/mod.ts";
import { homes } from "../rigs/gateway_site.ts";
import { ChangeLog } from "../../core/host/collections/change_log.ts";

const key = z.string();
const hour = 3_600_000;

const board = defineAgent({
  type: "board",
  keyedBy: "key",
  protocol: {
    post: z.object({ key, text: z.string() }),
    edit: z.object({ key, note: z.int().min(1).max(5), text: z.string() }),
    trim: z.object({ key }),
    drop: z.object({ key }),
    remind: z.object({ key }),
    promised: z.object({}),
  },
  requests: { post: null, edit: null, trim: null, drop: null, remind: null },
  durable: z.object({ count: z.int().default(0) }),
  rows: { notes: { schema: z.object({ text: z.string() }), feed: true } },
  timers: ["remind"],
  on: {
    post: (_, { text }, { rows }) => void rows.notes.add({ text }),
    edit: (_, { note, text }, { rows }) => rows.notes.put(note, { text }),
    trim: (_, __, { rows }) => void rows.notes.delete({ lt: rows.notes.count() }),
    drop: (_, __, ctx) => ctx.delete(),
    remind(_, __, ctx) {
      ctx.setAlarm("remind", ctx.wallNow + hour);
      ctx.publish({ type: "promised" });
    },
  },
  onTimer: {
    remind({ durable }, ctx) {
      ctx.update({ count: durable.count + 1 });
      ctx.rows.notes.add({ text: `reminder ${durable.count}` });
      if (durable.count < 2) ctx.setAlarm("remind", ctx.wallNow + hour);
    },
  },
});

const gridOf = (home = homes["one box"], simulation = {}) => (
  { agents: { boards: { type: board, ...home } }, simulation }
);

for (const [where, home] of Object.entries(homes)) {
  Deno.test(`the readers of a feed end with the stored rows: ${where}`, async () => {
    const { reached } = await simulate(gridOf(home), { runs: 2 });
    assert(reached["feeds checked"] > 0 && reached["feed changes"] > 0);
  });
}

/** Each breaks the reading of a log, and has what the checker must say. */
const canaries = {
  "skips a change": [
    (sound, start) =>
      sound(start).toArray().filter((_, at, all) => at > 0 || all.length === 1).values(),
    /has had all changes, but/,
  ],
  "repeats a change": [
    (sound, start) =>
      sound(sound(start).next().done ? start : { ...start, count: start.count && start.count - 1 }),
    /gets a change twice/,
  ],
  "holds a change back": [
    (sound, start) => sound(start).filter(([, { count }]) => count < 2),
    /a reader of boards rows "notes" does not catch up/,
  ],
};

for (const [what, [broken, report]] of Object.entries(canaries)) {
  Deno.test(`canary: the readers of a feed notice a log that ${what}`, async () => {
    const sound = ChangeLog.prototype.after;
    ChangeLog.prototype.after = function (start) {
      return broken(sound.bind(this), start);
    };
    try {
      const failing = () => simulate(gridOf(), { runs: 30, shrink: false });
      assertMatch((await assertRejects(failing, SimulationError)).message, report);
    } finally {
      ChangeLog.prototype.after = sound;
    }
  });
}

function runScript(run, home?: object, options = {}) {
  const scriptedClients = [defineScriptedClient({ name: "reader", run })];
  const simulation = { scriptedClients, workload: { type: "generated", clients: [0, 0] } };
  return simulate(gridOf(home, simulation), { runs: 3, shrink: false, ...options });
}

Deno.test("a scripted client follows rows, and resumes from a cursor", async () => {
  const { reached } = await runScript(function* (client) {
    const notes = { rows: "notes", key: `of ${client.name}` };
    const post = (text) => client.ask("boards", { type: "post", key: notes.key, text });
    const events = yield* client.subscribe("boards", notes);
    yield* post("first");
    const { cursor, ...first } = yield* events.next();
    assertEquals(first, { type: "row", key: notes.key, id: 1, row: { text: "first" } });
    events.close();
    yield* post("second");
    const resumed = yield* client.subscribe("boards", { ...notes, after: cursor });
    assertEquals((yield* resumed.next()).row, { text: "second" });
  }, homes.shards);
  assert(reached["scripted.reader.ended"] > 0);
});

Deno.test("time is skipped to the event that a scripted client awaits, and no further", async () => {
  const { reached } = await runScript(
    function* (client) {
      const key = `of ${client.name}`;
      const events = yield* client.subscribe("boards", { key });
      const notes = yield* client.subscribe("boards", { rows: "notes", key });
      yield* client.ask("boards", { type: "remind", key });
      const askedAt = client.wallNow;
      assertEquals(yield* events.next(), { type: "promised" });
      assertEquals((yield* notes.next()).row, { text: "reminder 1" });
      assertEquals(Math.round((client.wallNow - askedAt) / hour), 1);
    },
    homes["three boxes"],
    { without: "all" },
  );
  assert(reached["scripted.reader.ended"] > 0);
});

Deno.test("a scripted client learns what is wrong with its subscription", async () => {
  const mistakes = [
    [{ rows: "note", key: "a" }, /Cannot subscribe to boards: .*note/],
    [{ row: "notes" }, /client.subscribe: .*row/],
    [{ after: "x" }, /only "rows" and "emitted" can be resumed/],
    [{ rows: "notes", key: "a" }, /a subscription that it has closed/],
  ];
  for (const [options, report] of mistakes) {
    const failing = () =>
      runScript(
        function* (client) {
          const events = yield* client.subscribe("boards", options);
          events.close();
          yield* events.next();
        },
        undefined,
        { without: "all" },
      );
    assertMatch((await assertRejects(failing, SimulationError)).message, report);
  }
});
