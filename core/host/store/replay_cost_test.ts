import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { Accounts } from "../../../tests/rigs/stored.ts";
import { defineAgent } from "../../definitions/define.ts";

Deno.test("a replay does not compare the whole entity with its schema for each record", () => {
  const count = 200;
  let reads = 0;
  const agent = new Accounts(defineAgent({
    type: "list",
    keyedBy: "key",
    protocol: { add: z.object({ key: z.string() }) },
    durable: z.object({ items: z.array(z.object({ n: z.int() })).default([]) }),
    record: z.int(),
    apply({ items }, n) {
      items.push(new Proxy({ n }, { get: (item, name) => (reads++, Reflect.get(item, name)) }));
    },
    on: { add: (_state, _message, ctx) => ctx.append(1) },
  }));
  for (let sent = 0; sent < count; sent++) agent.deliver("peer", { type: "add", key: "a" });
  reads = 0;
  agent.restart();
  assert(reads < 10 * count, `${reads} reads`);
  assertEquals(agent.data.entities.get("a"), { items: Array(count).fill({ n: 1 }) });
});
