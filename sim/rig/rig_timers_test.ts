import { assert, assertEquals, assertLess, assertThrows } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { randomInteger, seededRandom } from "../../core/random.ts";
import { rig } from "./rig.ts";

const dayMs = 86_400_000;

/** A ticket asks a question, may run an activity, sets an alarm, and publishes what happens. */
const ticket = defineAgent({
  type: "ticket",
  keyedBy: "ticket",
  strict: false,
  protocol: {
    open: z.object({
      ticket: z.string(),
      dueMs: z.number(),
      timeoutMs: z.number().optional(),
      to: z.string().default("audit"),
      durable: z.boolean().default(true),
      mails: z.boolean().default(false),
    }),
    note: z.object({ ticket: z.string() }),
    ok: z.object({}),
    seen: z.object({ what: z.string(), at: z.number() }),
  },
  requests: { open: "ok", note: "ok" },
  asks: { note: "ok" },
  activities: { mail: { input: z.null(), output: z.null(), concurrency: 2 } },
  timers: ["due"],
  durable: z.object({}),
  on: {
    open(_, { ticket, dueMs, timeoutMs, to, durable, mails }, ctx) {
      const options = { durable, ...timeoutMs !== undefined && { timeoutMs } };
      ctx.ask(to, { type: "note", ticket: `note of ${ticket}` }, options);
      if (mails) ctx.run("mail", null);
      ctx.setAlarm("due", ctx.wallNow + dueMs);
      ctx.answer({ type: "ok" });
    },
    note: (_, __, ctx) => ctx.setAlarm("due", ctx.wallNow + 1000 * dayMs),
  },
  onAnswer: {
    note: (_, __, ctx) => ctx.publish({ type: "seen", what: "answer", at: ctx.wallNow }),
  },
  onTimeout: {
    note: (_, __, ctx) => ctx.publish({ type: "seen", what: "timeout", at: ctx.wallNow }),
  },
  onResult: { mail: (_, __, ctx) => ctx.publish({ type: "seen", what: "mail", at: ctx.wallNow }) },
  onTimer: { due: (_, ctx) => ctx.publish({ type: "seen", what: "alarm", at: ctx.wallNow }) },
});

const start = () => rig(ticket, { wallNow: Date.UTC(2027, 0) });
type Tickets = ReturnType<typeof start>;
const questionsOf = ({ sent }: Tickets) => sent.filter(({ to }) => to === "audit");
const seenBy = ({ published }: Tickets) =>
  published.map(({ event }) => `${event.what} ${event.at}`);

Deno.test("Rig.advance(): fires each alarm and timeout at its time, whatever is open", () => {
  for (let seed = 1n; seed <= 12n; seed++) {
    const random = seededRandom(seed);
    const tickets = start();
    const expected: [what: string, at: number][] = [];
    const count = randomInteger(random, 1, 30);
    let asked = 0;
    for (let index = 0; index < count; index++) {
      const dueMs = randomInteger(random, 1, 400 * dayMs);
      const timeoutMs = random() < 0.5 ? randomInteger(random, 1, 20 * dayMs) : undefined;
      const to = random() < 0.2 ? "ticket" : "audit";
      const durable = to === "ticket" || random() < 0.7;
      const fields = { dueMs, to, durable, mails: random() < 0.3, ...timeoutMs && { timeoutMs } };
      tickets.request("web", { type: "open", ticket: `t${index}`, ...fields });
      if (to === "audit") asked++;
      expected.push(["alarm", tickets.wallNow + dueMs]);
      if (timeoutMs) expected.push(["timeout", tickets.wallNow + timeoutMs]);
      tickets.advance(randomInteger(random, 60_001, dayMs));
    }
    expected.sort(([, a], [, b]) => a - b);
    // Half of the seeds stop at each due time, and the others go to the last at once.
    for (const [, at] of seed % 2n === 0n ? expected : expected.slice(-1)) {
      tickets.advance(Math.max(0, at - tickets.wallNow));
      const due = expected.filter(([, each]) => each <= tickets.wallNow);
      assertEquals(seenBy(tickets), due.map((each) => each.join(" ")), `seed ${seed}`);
    }
    assertEquals(questionsOf(tickets).length, asked);
  }
});

Deno.test("Rig.advance(): leaves questions and attempts open for the test to end", () => {
  const tickets = start();
  tickets.request("web", { type: "open", ticket: "t", dueMs: dayMs, mails: true });
  tickets.advance(3650 * dayMs);
  assertLess(tickets.take().notes.length, 1000);
  tickets.advance(dayMs);
  assertEquals(questionsOf(tickets).length, 1);
  tickets.answer(questionsOf(tickets)[0], { type: "ok" });
  tickets.finish("mail", null);
  assertEquals(seenBy(tickets), [`answer ${tickets.wallNow}`, `mail ${tickets.wallNow}`]);
});

Deno.test("Rig.advance(): shows the repetitions of a question for a minute in all", () => {
  const tickets = start();
  tickets.request("web", { type: "open", ticket: "t", dueMs: dayMs });
  tickets.advance(150);
  assertEquals(questionsOf(tickets).length, 2);
  for (let minutes = 0; minutes < 1440; minutes++) tickets.advance(60_000);
  assertEquals([questionsOf(tickets).length, tickets.take().published?.length], [2, 1]);
  tickets.advance(10_000);
  assert(questionsOf(tickets).length > 2);
});

Deno.test("Rig.advance(): names a timer that fires without end", () => {
  const agent = rig(defineAgent({
    type: "spinner",
    protocol: {},
    timers: ["beat"],
    start: (_, ctx) => ctx.setTimer("beat", 1),
    on: {},
    onTimer: { beat: (_, ctx) => ctx.setTimer("beat", 1) },
  }));
  assertThrows(() => agent.advance(dayMs), Error, 'its timer "beat" fires without end');
});
