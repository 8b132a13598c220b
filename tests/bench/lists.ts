// What an index costs on one box: a page of 100 among few and many entities, and writes with two indexed fields and with none.
// `deno run -A tests/bench/lists.ts [ENTITIES] [ROUNDS]`

import { AgentClient } from "../../client/agent_client.ts";
import { seededRandom } from "../../core/random.ts";
import { freePorts, Running, Workspace } from "../e2e/support.ts";
import { median, round } from "./support.ts";

const [many = 1_000_000, rounds = 5] = Deno.args.map(Number);
const few = 10_000;
const wanted = { page: 2, writes: 0.7 };
const random = seededRandom(1n);

const codeWith = (index: string) => `
import { defineAgent } from "ovid";
import { z } from "zod";
const fields = z.object({ status: z.string(), customer: z.string(), note: z.string() });
export default defineAgent({
  type: "order",
  keyedBy: "order",
  protocol: { set: fields.extend({ order: z.string() }), done: z.object({}) },
  requests: { set: "done" },
  record: fields,
  durable: () => ({ status: "new", customer: "", note: "" }),
  apply: (durable, record) => void Object.assign(durable, record),
  ${index}
  on: {
    set(_, { status, customer, note }, ctx) {
      ctx.append({ status, customer, note });
      ctx.answer({ type: "done" });
    },
  },
});`;

/** How often `call` ends in a second, with so many at once. */
async function rateOf(
  count: number,
  atOnce: number,
  call: (at: number) => Promise<unknown>,
): Promise<number> {
  const startedAt = performance.now();
  let next = 0;
  await Promise.all(Array.from({ length: atOnce }, async () => {
    while (next < count) await call(next++);
  }));
  return 1000 * count / (performance.now() - startedAt);
}

/** Each customer has 100 orders, which lie far apart. */
async function startShop(stack: AsyncDisposableStack, size: number, isIndexed: boolean) {
  const workspace = stack.use(new Workspace());
  const [grid, box] = [workspace.file("bench.json"), `127.0.0.1:${freePorts(1)[0]}`];
  Deno.writeTextFileSync(
    workspace.file("order.js"),
    codeWith(isIndexed ? "index: ({ status, customer }) => ({ status, customer })," : ""),
  );
  Deno.writeTextFileSync(grid, JSON.stringify({ orders: { type: "./order.js", box } }));
  stack.use(new Running(["box", grid, box, "--new", "--supervised"]));
  const client = stack.use(new AgentClient({ agent: "orders", boxes: [box], deadlineMs: 60_000 }));
  const draw = (count: number) => Math.floor(random() * count);
  const set = (at: number) =>
    client.ask({
      type: "set",
      order: `o${at}`,
      status: `s${draw(5)}`,
      customer: `c${at % (size / 100)}`,
      note: "x".repeat(200),
    });
  console.log(
    `${size} entities ${isIndexed ? "with" : "without"} an index: filled at ${
      round(await rateOf(size, 256, set))
    } a second`,
  );
  let added = size;
  return {
    pages: () =>
      rateOf(300, 1, async () => {
        const { entities } = await client.list({ where: { customer: `c${draw(size / 100)}` } });
        if (entities.length !== 100) throw new Error(`A page has ${entities.length} entities`);
      }),
    changes: () => rateOf(30_000, 64, () => set(draw(size))),
    additions: () => rateOf(30_000, 64, () => set(added++)),
  };
}

/** The median ratio of two rates. Their order alternates, and each store may finish its writes before the other begins. */
async function compare(what: string, both: readonly (() => Promise<number>)[]): Promise<number> {
  const rates: [number[], number[]] = [[], []];
  for (let count = 0; count < 2 * rounds; count++) {
    const at = [0, 1, 1, 0][count % 4];
    await new Promise((resolve) => setTimeout(resolve, 1000));
    rates[at].push(await both[at]());
  }
  const ratios = rates[0].map((rate, at) => rate / rates[1][at]);
  const [ratio, least, most] = [median(ratios), Math.min(...ratios), Math.max(...ratios)].map((
    each,
  ) => each.toFixed(2));
  console.log(
    `${what}: ${
      rates.map((each) => round(median(each))).join(" and ")
    } a second, ratio ${ratio} (${least} to ${most})`,
  );
  return median(ratios);
}

await using stack = new AsyncDisposableStack();
const [small, large] = [await startShop(stack, few, true), await startShop(stack, many, true)];
if (await compare(`pages among ${few} and ${many}`, [small.pages, large.pages]) > wanted.page) {
  Deno.exitCode = 1;
}
for (const [size, indexed] of [[few, small], [many, large]] as const) {
  const plain = await startShop(stack, size, false);
  for (const kind of ["changes", "additions"] as const) {
    const ratio = await compare(`${kind} among ${size}, with and without`, [
      indexed[kind],
      plain[kind],
    ]);
    if (ratio < wanted.writes) Deno.exitCode = 1;
  }
}
