// A run with few keys still has entities in different shards.

import { assertEquals, assertRejects } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { simulate } from "../../sim/mod.ts";

function walletsOf(durable: boolean) {
  const key = z.string();
  const type = defineAgent({
    type: "wallet",
    keyedBy: "key",
    protocol: { pay: z.object({ key, to: key }), credit: z.object({ key }), ok: z.object({}) },
    strict: false,
    requests: { pay: "ok", credit: "ok" },
    asks: { credit: "ok" },
    durable: z.object({}),
    on: {
      pay: (_, { to }, ctx) => void ctx.askTo(ctx.self, { type: "credit", key: to }, { durable }),
      credit: (_, __, ctx) => ctx.answer({ type: "ok" }),
    },
    onAnswer: { credit: (_, __, ctx) => ctx.answer({ type: "ok" }) },
  });
  const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
  const messages = [{ message: { type: "pay", key: "key1", to: "{key}" } }];
  return {
    agents: { wallets: { type, boxes, shard: { by: "key", into: 2 } } },
    simulation: { workload: { type: "mail", to: "wallets", messages } },
  };
}

Deno.test("a few seeds find a plain question to another shard, and pass a durable one", async () => {
  await assertRejects(
    () => simulate(walletsOf(false), { runs: 6, shrink: false }),
    Error,
    "has no answer",
  );
  assertEquals((await simulate(walletsOf(true), { runs: 6 })).runs, 6);
});
