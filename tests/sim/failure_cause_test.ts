// The name and the code of the error that has failed an activity.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { NonRetryableError } from "../../core/contract/activity.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { causeOf } from "../../core/error.ts";
import { childTypes } from "../../core/workflow/protocol.ts";
import { rig } from "../../sim/rig/rig.ts";

const coded = (code: unknown): Error => Object.assign(new RangeError("no"), { code });

Deno.test("causeOf() redacts a code, but no word within a constant", () => {
  const redact = (text: string) => text.replace(/password/gi, "[DB]");
  assertEquals(
    ["INVALID_PASSWORD", "PasswordError", "password", "bad: password"]
      .map((code) => causeOf({ code }, redact)?.code),
    ["INVALID_PASSWORD", "PasswordError", "[DB]", "bad: [DB]"],
  );
});

Deno.test("causeOf() has the outer name and the first code, of any thrown value", () => {
  const circular = new Error("no");
  circular.cause = circular;
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  const cases = [
    [coded(402), { name: "RangeError", code: 402 }],
    [coded(NaN), { name: "RangeError" }],
    [new NonRetryableError("no", { cause: coded("E") }), { name: "NonRetryableError", code: "E" }],
    [{ code: "x".repeat(500), cause: coded(1) }, { code: "x".repeat(100) }],
    [circular, { name: "Error" }],
    [proxy, undefined],
    ["no", undefined],
    [null, undefined],
  ];
  for (const [thrown, cause] of cases) assertEquals(causeOf(thrown), cause);
});

/** What `onResult` gets after two failed attempts. */
function resultWith(requests: object): unknown {
  const payer = defineAgent({
    type: "payer",
    protocol: {
      pay: z.object({}),
      [childTypes.start]: z.object({}),
      [childTypes.answer]: z.object({}),
    },
    strict: false,
    requests,
    activities: { charge: { input: z.null(), output: z.null(), attempts: 2 } },
    record: z.string(),
    durable: () => ({ result: "" }),
    apply: (durable, result) => void (durable.result = result),
    on: { pay: (_state, _message, ctx) => void ctx.run("charge", null), [childTypes.start]() {} },
    onResult: { charge: (_state, result, ctx) => ctx.append(JSON.stringify(result)) },
  });
  const agent = rig(payer, { peers: ["ann"] });
  agent.deliver("ann", { type: "pay" });
  agent.fail("charge", coded("first"));
  agent.advance(5000);
  agent.fail("charge", coded("last"));
  return JSON.parse(agent.state.durable.result);
}

Deno.test("a failed result has the last attempt's cause, but only with the requests of a workflow", () => {
  const [result, cause] = [{ ok: false, error: "no" }, { name: "RangeError", code: "last" }];
  assertEquals(resultWith({}), result);
  assertEquals(resultWith({ [childTypes.start]: childTypes.answer }), { ...result, cause });
});
