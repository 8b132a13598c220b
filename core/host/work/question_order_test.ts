// Durable questions between two hosts, whose link is the test.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { defineAgent } from "../../definitions/define.ts";
import { defineWorkflow } from "../../workflow/define.ts";

const put = z.object({ key: z.string(), n: z.int(), how: z.enum(["wait", "throw"]).optional() });

let isMended = false;

const party = defineAgent({
  type: "party",
  keyedBy: "key",
  protocol: {
    begin: z.object({ key: z.string(), questions: z.array(z.any()), options: z.any().optional() }),
    put,
    peek: put,
    done: z.object({}),
  },
  strict: false,
  requests: { put: "done" },
  queries: { peek: "done" },
  asks: { put: "done", peek: "done" },
  routes: ["peer"],
  record: z.any(),
  durable: () => [],
  apply: (durable, record) => void durable.push(record),
  on: {
    begin(_state, { questions, options }, ctx) {
      for (const each of questions) {
        ctx.ask("peer", { type: "put", key: "x", ...each }, { durable: true, ...options });
      }
      if (options?.throws) throw new Error("changed its mind");
    },
    put(_state, { n, how }, ctx) {
      if (how === "throw" && !isMended) throw new Error("not yet");
      ctx.append(n);
      if (how === "wait") ctx.append(ctx.request);
      else ctx.answer({ type: "done" });
    },
    peek: (_state, { how }, ctx) => void (how ? ctx.request : ctx.answer({ type: "done" })),
  },
  onAnswer: { put() {}, peek() {} },
  onTimeout: { put() {} },
});

/** Two hosts that know each other's definitions. */
function linked(own = party, other = party) {
  isMended = false;
  let actions = 0;
  const [asker, receiver] = [[own, other], [other, own]].map(([own, other]) => {
    const stepper = new Stepper(own);
    stepper.options = { definitions: new Map([["own", own], ["other", other]]) };
    stepper.restart();
    return stepper;
  });
  const carry = (sent, into) =>
    sent.flatMap(({ to, ...message }) => to === "peer" ? into.deliver("peer", message) : []);
  /** Carries these copies and all that follow from them. Returns how many there were. */
  const settle = (sent): number => {
    let copies = 0;
    for (; sent.length > 0; sent = [...carry(carry(sent, receiver), asker), ...asker.advance(0)]) {
      copies += sent.length;
    }
    return copies;
  };
  return {
    asker,
    receiver,
    settle,
    ask: (questions, options = {}, key = "a") =>
      asker.deliver("ann", { type: "begin", key, questions, options }),
    /** Lets time pass, with the copies of each moment in reverse order. */
    pass(ms: number): number {
      let copies = 0;
      for (; ms > 0; ms -= 100) copies += settle(asker.advance(100).toReversed());
      return copies;
    },
    taken: (key = "x") => (receiver.durable.get(key) ?? []).filter(Number.isInteger),
    act: ({ "ovid.request": [number] }, action, value?) =>
      asker.deliver("ann", {
        type: "ovid.work",
        id: ++actions,
        work: `question ${number}`,
        action,
        ...value && { value },
      }),
  };
}

const numbers = (count: number) => Array.from({ length: count }, (_, n) => n);
const puts = (count: number, more = {}) => numbers(count).map((n) => ({ n, ...more }));

Deno.test("a question waits for the receipt of the one before it, and not for its answer", () => {
  const { ask, settle, taken } = linked();
  const sent = ask(puts(3, { how: "wait" }));
  assertEquals([sent.length, settle(sent), taken()], [1, 3, [0, 1, 2]]);
});

Deno.test("a question does not wait for those of another asker, or to another entity", () => {
  const { ask } = linked();
  assertEquals(ask([{ n: 0 }, { n: 1 }, { n: 2, key: "y" }]).map(({ n }) => n), [0, 2]);
  assertEquals(ask([{ n: 3 }], {}, "b").map(({ n }) => n), [3]);
});

Deno.test("a query keeps its place among the questions, also if its answer comes later", () => {
  const { ask, settle, taken } = linked();
  const sent = ask([{ n: 0 }, { type: "peek", n: 1, how: "wait" }, { n: 2 }]);
  assertEquals([sent.length, settle(sent), taken()], [1, 3, [0, 2]]);
});

Deno.test("thousands of questions keep their order through a restart, with one copy each", () => {
  const { asker, ask, pass, taken } = linked();
  ask(puts(2500));
  asker.restart();
  ask([{ n: 2500 }]);
  const copies = pass(3000);
  assertEquals(taken(), numbers(2501));
  assert(copies < 2510, `${copies} copies`);
});

Deno.test("a question that its receiver throws for holds up later ones until it succeeds", () => {
  const { ask, settle, pass, taken } = linked();
  settle(ask([{ n: 0, how: "throw" }, { n: 1 }]));
  pass(2000);
  assertEquals(taken(), []);
  isMended = true;
  pass(5000);
  assertEquals(taken(), [0, 1]);
});

Deno.test("a held question holds up later ones until it is released", () => {
  const { asker, ask, act, settle, pass, taken } = linked();
  const [first] = ask(puts(2));
  act(first, "hold");
  asker.restart();
  assertEquals(pass(2000), 0);
  settle(act(first, "release"));
  pass(100);
  assertEquals(taken(), [0, 1]);
});

Deno.test("a question times out while it waits, and is then never sent", () => {
  const { asker, ask, pass, taken } = linked();
  ask([{ n: 0 }]);
  ask([{ n: 1 }], { timeoutMs: 50 });
  ask([{ n: 2 }]);
  asker.advance(50);
  pass(1000);
  assertEquals(taken(), [0, 2]);
});

Deno.test("the questions of a step that throws hold up no other", () => {
  const { ask, settle, taken } = linked();
  ask(puts(2), { throws: true });
  settle(ask([{ n: 5 }, { n: 6 }]));
  assertEquals(taken(), [5, 6]);
});

const endings = {
  "has timed out": ({ asker }) => asker.advance(1100),
  "was cancelled": ({ act }, copy) => act(copy, "cancel"),
  "was resolved": ({ act }, copy) => act(copy, "resolve", {}),
};

for (const [ending, end] of Object.entries(endings)) {
  for (const restarts of [false, true]) {
    Deno.test(`a late copy of a question that ${ending} is refused${restarts ? ", after restarts" : ""}`, () => {
      const link = linked();
      const { asker, receiver, ask, settle, taken } = link;
      // This open question keeps the later ones from being acknowledged.
      settle(ask([{ n: 9, key: "y", how: "wait" }], {}, "b"));
      const [late] = ask([{ n: 0 }], { timeoutMs: 1000 });
      const [other] = ask([{ n: 7 }], {}, "c");
      end(link, late);
      asker.advance(0);
      if (restarts) asker.restart();
      settle(ask([{ n: 1 }]).filter(({ n }) => n === 1));
      if (restarts) receiver.restart();
      settle([late, other]);
      assertEquals(taken(), [1, 7]);
    });
  }
}

for (const cancelsFirst of [false, true]) {
  Deno.test(`a parent that is cancelled ${cancelsFirst ? "before" : "after"} the start of its child fails ends`, () => {
    const plain = { input: z.null(), output: z.null() };
    const parent = defineWorkflow({
      ...plain,
      type: "parent",
      children: { peer: plain },
      run: (flow) => flow.child("peer", null),
    });
    const child = defineWorkflow({
      ...plain,
      type: "child",
      input: z.string(),
      run: (flow) => flow.sleep(1),
    });
    const { asker, settle, pass } = linked(parent, child);
    const started = asker.deliver("ann", { type: "start", id: 1, key: "k", input: null });
    if (!cancelsFirst) settle(started);
    settle(asker.deliver("ann", { type: "cancel", id: 2, key: "k" }));
    pass(3000);
    assertEquals(asker.durable.get("k").status, "cancelled");
  });
}

Deno.test("a durable question that would never be repeated or given up is refused", () => {
  const day = 86_400_000;
  const silent = [{ retryMs: Infinity }, { retryMs: day + 1 }, { retryMs: 1e15, timeoutMs: 1e12 }];
  for (const options of silent) {
    const { ask, asker } = linked();
    assertEquals(ask([{ n: 0 }], options).filter(({ type }) => type === "put"), []);
    assertMatch(String(asker.errors), /Set retryMs or timeoutMs to at most a day/);
  }
  for (const options of [{ retryMs: day }, { retryMs: Infinity, timeoutMs: 500 }]) {
    assertEquals(linked().ask([{ n: 0 }], options).length, 1);
  }
});

Deno.test("a stored question that was to be asked only once does not block its pair", () => {
  const { ask, asker, pass, taken } = linked();
  ask(puts(2), { retryMs: 77 });
  asker.image.records = asker.image.records.map((each) =>
    each.replace('"retryMs":77', '"retryMs":null')
  );
  asker.restart({ ...party });
  asker.advance(0);
  pass(1000);
  assertEquals(taken(), [0, 1]);
});
