import { assertEquals } from "@std/assert";
import { z } from "zod";
import { fc } from "../../../tests/rigs/fast_check.ts";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { defineAgent } from "../../definitions/define.ts";
import { requestLimits } from "./retention.ts";
import { MapStores } from "../store/map_store.ts";

const day = requestLimits.keepMs;
const year = 365 * day;

const counter = defineAgent({
  type: "counter",
  keyedBy: "name",
  protocol: { add: z.object({ name: z.string() }), total: z.object({ total: z.int() }) },
  requests: { add: "total" },
  record: z.null(),
  durable: () => ({ total: 0 }),
  apply: (durable) => void durable.total++,
  on: {
    add({ durable }, _message, ctx) {
      ctx.append(null);
      ctx.answer({ type: "total", total: durable.total });
    },
  },
});

for (const place of ["in memory", "in a store"]) {
  const start = () => {
    const storage = place === "in memory" ? undefined : { stores: new MapStores() };
    const agent = new Stepper(counter, {}, storage);
    /** The first request of a caller, for a counter of its own: how often it has run, or why it is refused. */
    const ask = (name: string, more = {}) => {
      const [answer] = agent.request(name, 1, { type: "add", name }, more);
      return answer?.code ?? answer?.total;
    };
    let others = 0;
    const serveOthers = (more = {}) =>
      assertEquals([ask(`c${others++}`, more), ask(`c${others++}`, { ...more, key: "k" })], [1, 1]);
    const restart = () => {
      if (storage === undefined) agent.compact();
      else agent.checkpoint();
      agent.restart();
    };
    return { agent, ask, serveOthers, restart };
  };

  Deno.test(`${place}: a compaction drops answers at the time that it has named, and no earlier`, () => {
    for (const looksEarly of [false, true]) {
      const { agent, ask, serveOthers, restart } = start();
      const until = agent.wallNow + 2 * day;
      const times = (at?: number) => [...agent.pass("expire", at).kept.values()];
      serveOthers();
      agent.advance(day - 1);
      const sent = { at: agent.wallNow };
      const repeat = () => [ask("ann", sent), ask("key", { ...sent, key: "k" })];
      assertEquals([repeat(), times()], [[1, 1], [until, until]]);
      agent.advance(day);
      if (looksEarly) assertEquals([times(), repeat()], [[until, until], [1, 1]]);
      agent.advance(1);
      restart();
      assertEquals(times(agent.wallNow - day).length, 2, "the operator's clock disagrees");
      assertEquals(times(), []);
      agent.advance(1000);
      assertEquals(agent.pass("truncate").waits, []);
      for (const { rows } of agent.host.stored.keys()) assertEquals(rows.keys("answer", "", 1), []);
      assertEquals(repeat(), ["tooOld", "tooOld"]);
      serveOthers();
    }
  });

  Deno.test(`${place}: keys and sessions expire, and new callers are served, after a clock was ahead`, () => {
    for (const daysAhead of [0, 1, 3]) {
      const { agent, ask, serveOthers, restart } = start();
      const pass = (days: number) => {
        for (let half = 0; half < 2 * days; half++) {
          agent.advance(day / 2);
          restart();
          serveOthers();
        }
      };
      agent.wallNow += year;
      serveOthers();
      pass(daysAhead);
      const ahead = { at: agent.wallNow };
      ask("ann", ahead);
      agent.wallNow -= year;
      const right = { at: agent.wallNow - 5 };
      assertEquals([ask("bob", right), ask("key", { key: "k" }), ask("ann", ahead)], [1, 1, 1]);
      assertEquals(agent.request("ann", 2, { type: "add", name: "ann" })[0]?.total, 2);
      pass(2);
      assertEquals([ask("bob", right), ask("ann", ahead)], ["tooOld", "clockAhead"]);
      assertEquals(ask("key", { key: "k" }), 2);
    }
  });

  Deno.test(`${place}: callers with right clocks are served while that of the agent is wrong`, () => {
    for (const offMs of [year, day, -day / 4, -year]) {
      const { agent, ask, serveOthers, restart } = start();
      const at = agent.wallNow;
      if (offMs < 0) serveOthers();
      for (const _ of [1, 2, 3]) {
        agent.wallNow += offMs;
        serveOthers({ at });
        assertEquals(ask("key", { key: "k", at }), 1);
        restart();
      }
    }
  });

  Deno.test(`${place}: a key lasts one or two days, however the clock jumps`, () => {
    const hour = fc.record({ offDays: fc.integer({ min: -9, max: 9 }), restarts: fc.boolean() });
    const hours = fc.array(hour, { minLength: 24, maxLength: 24 });
    const property = fc.property(fc.nat(day), hours, (ageMs, hours) => {
      const { agent, ask, serveOthers, restart } = start();
      serveOthers();
      agent.advance(ageMs);
      for (const expected of [1, undefined]) {
        for (const { offDays, restarts } of hours) {
          agent.wallNow += offDays * day;
          serveOthers();
          if (expected !== undefined) assertEquals(ask("key", { key: "k" }), expected);
          if (restarts) restart();
          serveOthers();
          agent.advance(day / 24);
        }
      }
      serveOthers();
      assertEquals(ask("key", { key: "k" }), 2);
    });
    fc.assert(property, { numRuns: 10 });
  });
}
