import { assertEquals } from "@std/assert";
import { bootPuppets, mail } from "../../../tests/rigs/hosts.ts";
import { requestField } from "../../contract/tags.ts";
import { Interruption, setTimeLimits } from "../../contract/time_limit.ts";
import { requestTag } from "../../messages/retry.ts";

const lines = { a: { type: "puppet" }, b: { type: "puppet", box: "127.0.0.1:5001" } };

/** Boots agent `a` under a time limit, and returns the receivers of what one message makes it send. */
function receiversUnder(limit, from, fields = {}) {
  setTimeLimits({ ofAgent: () => limit, ofType: () => undefined });
  try {
    const host = bootPuppets(lines, { go() {} }, { isClient: (id) => id === "guest" });
    return host.step(0, [mail(from, "a", { type: "go", ...fields })]).sends.map(({ to }) => to);
  } finally {
    setTimeLimits(undefined);
  }
}

const interrupting = (optionsFor) => ({
  run(call, act) {
    if (call.kind !== "message") return act();
    throw new Interruption("too slow", optionsFor(call));
  },
});

for (const hasRun of [true, false]) {
  const fate = hasRun ? "interrupted" : "skipped";

  Deno.test(`only a client that will not retry is told that its message was ${fate} for now`, () => {
    const limit = interrupting(({ isSentOnce }) => ({ isFinal: isSentOnce, hasRun }));
    assertEquals(receiversUnder(limit, "guest"), ["guest"]);
    assertEquals(receiversUnder(limit, "guest", { id: 1 }), []);
    assertEquals(receiversUnder(limit, "guest", { [requestField]: requestTag(1, 1, 0) }), []);
    assertEquals(receiversUnder(limit, "b"), []);
  });

  Deno.test(`a client is told that its plain question was ${fate} for good`, () => {
    const limit = interrupting(() => ({ hasRun }));
    assertEquals(receiversUnder(limit, "guest", { id: 1 }), ["guest"]);
  });
}

Deno.test("a time limit learns of an agent's start before its first call", () => {
  const started = new Set();
  const wasStarted = new Set();
  receiversUnder({
    noteStart: (instance) => started.add(instance),
    run: ({ instance }) => void wasStarted.add(started.has(instance)),
  }, "b");
  assertEquals([...wasStarted], [true]);
});
