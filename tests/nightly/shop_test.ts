// The simulation of examples/shop passes, and finds the mistakes that a newcomer may make in its source.

import { assertEquals, assertMatch } from "@std/assert";
import { simulateExample } from "./simulate_example.ts";

Deno.test("the simulation of the shop passes", async () => {
  const { code, printed } = await simulateExample("shop", 5);
  assertEquals(code, 0, printed);
});

const settle = '{ type: "settle", item, units, isSold: status === "paid" }';

/** A strict agent would refuse these calls. */
const withoutStrict = [["order.ts", "requests:", "strict: false, requests:"], [
  "order.ts",
  '"hold", item, units })',
  '"hold", item, units }, { durable: true })',
]] as const;

const mistakes = [{
  what: "a charge without the idempotency key",
  // As the mock bank does for a call without one.
  changes: [[
    "stand_in.ts",
    "charge(charges, idempotencyKey,",
    "charge(charges, `${charges.size}`,",
  ]],
  code: 10,
  says: /was charged twice/,
}, {
  what: "a timer in place of the alarm",
  changes: [
    [
      "order.ts",
      'ctx.setAlarm("expire", ctx.wallNow + holdMs)',
      'ctx.setTimer("expire", holdMs)',
    ],
    ["order.ts", "ctx.clearAlarm", "ctx.clearTimer"],
    ["order.ts", `${settle})`, `${settle}, { durable: true })`],
    ...withoutStrict,
  ],
  code: 11,
  says: /is still held/,
}, {
  what: "a plain send in place of the durable question",
  changes: [
    [
      "order.ts",
      `ctx.ask("stock", ${settle})`,
      `ctx.send("stock", ${settle})`,
    ],
    ["order.ts", "protocol: {", "protocol: { settle: stock.protocol.settle,"],
    ...withoutStrict,
  ],
  code: 11,
  says: /units: .* held/,
}] as const;

for (const { what, changes, code, says } of mistakes) {
  Deno.test(`the simulation of the shop finds ${what}`, async () => {
    const found = await simulateExample("shop", 100, changes);
    assertEquals(found.code, code, found.printed);
    assertMatch(found.printed, says);
    console.log(`${what}: ${found.printed.match(/^seed +\d+(?=,)/m)}`);
  });
}
