import { assertEquals } from "@std/assert";
import { defineScriptedClient, simulate } from "ovid/sim";
import account from "./account.ts";

// Lets the test pay in, as an operator would.
const funded = { ...account, fromClients: ["transfer", "credit"] };

const payer = defineScriptedClient({
  name: "payer",
  agents: { accounts: account },
  *run(client) {
    const [ann, bob] = [client.uuid(), client.uuid()];
    const transfer = (account: string, to: string, cents: number) =>
      client.ask("accounts", { type: "transfer", account, to, cents });
    yield* client.ask("accounts", { type: "credit", account: ann, cents: 100 });
    const answers = [
      yield* transfer(ann, bob, 70),
      yield* transfer(ann, bob, 31),
      yield* transfer(bob, ann, 71),
      yield* transfer(bob, ann, 70),
      yield* transfer(ann, bob, 100),
    ];
    assertEquals(answers.map(({ ok }) => ok), [true, false, false, true, true]);
  },
});

Deno.test("a transfer between shards neither loses nor makes money, whichever box crashes", async () => {
  const boxes = ["127.0.0.1:5001", "127.0.0.1:5002", "127.0.0.1:5003"];
  await simulate({
    agents: { accounts: { type: funded, boxes, shard: { by: "account", into: 2 } } },
    // Generated clients would pay into the same accounts.
    simulation: { scriptedClients: [payer], workload: { type: "generated", clients: [0, 0] } },
  }, { runs: 2 });
});
