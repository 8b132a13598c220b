// How many calls a provider with a rate limit refuses, while examples/recipes/refunds pays back all tickets on three
// boxes. The provider allows 25 calls in any second. The leader is killed halfway.
// `deno run -A tests/bench/rate_limit.ts [TICKETS]`

import { setTimeout as delay } from "node:timers/promises";
import { assert, assertEquals } from "@std/assert";
import { AgentClient } from "../../client/agent_client.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";
import { LimitedProvider } from "../rigs/limited_provider.ts";

const count = Number(Deno.args[0] ?? 2000);
const concert = "gala";

await using provider = new LimitedProvider(25);
await using site = new RealBoxes({ supervised: true });
const boxes = site.addresses;
site.workspace.copyAsIs("examples", "recipes", "refunds");
site.writeFile(site.grid, {
  tickets: { type: "./ticket.ts", activities: "./provider.ts", boxes },
  refunds: { type: "./refunds.ts", activities: "./list.ts", boxes },
});
site.env = { PROVIDER_URL: provider.url, BOXES: boxes.join() };
site.startBoxes("--new");
await site.whole();
const [tickets, refunds] = ["tickets", "refunds"].map((agent) =>
  site.adopt(new AgentClient({ agent, boxes, deadlineMs: 120_000 }))
) as [AgentClient, AgentClient];
await Promise.all(
  Array.from(
    { length: count },
    (_, index) => tickets.ask({ type: "sell", ticket: `t${index}`, concert, cents: 900 }),
  ),
);

const since = performance.now();
const seconds = () => (performance.now() - since) / 1000;

async function reach(refunded: number): Promise<void> {
  while (provider.refunds.size < refunded) {
    assert(seconds() < 60 + count / 5, `only ${provider.refunds.size} refunds were made`);
    await Promise.race([delay(50), site.crash]);
  }
  console.log(`${seconds().toFixed(0)} s: ${refunded} refunded, ${provider.refused} refused`);
}

await refunds.ask({ type: "start", key: concert, input: { concert } });
await reach(Math.ceil(count / 4));
const leader = /^tickets +(\S+) +leads/m.exec(await site.whole())?.[1];
assert(leader !== undefined, "the tickets have a leader");
await reach(Math.ceil(count / 2));
await site.kill(leader);
console.log("killed the leader");
await reach(Math.ceil(3 * count / 4));
await reach(count);
const tookSeconds = seconds();

while (await tickets.count({ where: { status: "refunding" } }) > 0) await delay(50);
assertEquals(await tickets.count({ where: { status: "refunded" } }), count);
assertEquals((await refunds.ask({ type: "result", key: concert })).status, "done");
assert(provider.refunds.values().every(({ size }) => size === 1), "no ticket is refunded twice");
const share = provider.refused / provider.calls;
console.log(
  `${count} refunds in ${tookSeconds.toFixed(1)} s: ${provider.calls} calls, ` +
    `${provider.refused} refused (${(100 * share).toFixed(2)} %)`,
);
assert(share < 0.02, "under 2 % of the calls are refused");
