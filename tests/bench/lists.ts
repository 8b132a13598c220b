// What lists cost on one box, through the client, among few and among many entities.
//
//   pages   a filtered, ordered page beside steady writes, and the longest wait of a write beside a long count
//   index   a page of 100 at rest, and writes with two indexed fields and with none
//
// `deno run -A tests/bench/lists.ts [--only pages|index] [--sizes 10000,1000000] [--rounds 5] [--writes 1000]`

import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import { AgentClient } from "../../client/agent_client.ts";
import { seededRandom } from "../../core/random.ts";
import { median, round } from "./support.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";

const { values: flags } = parseArgs({
  args: Deno.args,
  options: {
    only: { type: "string" },
    sizes: { type: "string", default: "10000,1000000" },
    rounds: { type: "string", default: "5" },
    writes: { type: "string", default: "1000" },
  },
});
const [few, many] = flags.sizes.split(",").map(Number);
const [rounds, writesPerSecond] = [Number(flags.rounds), Number(flags.writes)];
if (
  ![few / 100, many / 100, rounds, writesPerSecond].every((each) =>
    Number.isInteger(each) && each > 0
  ) || ![undefined, "pages", "index"].includes(flags.only)
) {
  console.error(
    "Expected --only pages or index, two multiples of 100 in --sizes, and whole numbers from 1 in --rounds and --writes",
  );
  Deno.exit(2);
}

/** How long one round of pages lasts. It should include a flush of the steady writes. */
const roundMs = 5000;
const indexes = {
  "no index": "",
  "an index": "index: ({ status, customer }) => ({ status, customer }),",
  "a sortable index":
    'index: ({ status, customer, at }) => ({ status, customer, at }), sortable: ["at"],',
};
const wanted = { page: 2, writes: 0.7 };
const random = seededRandom(1n);

const codeWith = (index: string) => `
import { defineAgent } from "ovid";
import { z } from "zod";
const fields = z.object({ status: z.string(), customer: z.string(), at: z.number(), note: z.string() });
export default defineAgent({
  type: "order",
  keyedBy: "order",
  protocol: { set: fields.extend({ order: z.string() }), done: z.object({}) },
  requests: { set: "done" },
  record: fields,
  durable: () => ({ status: "new", customer: "", at: 0, note: "" }),
  apply: (durable, record) => void Object.assign(durable, record),
  ${index}
  on: {
    set(_, { status, customer, at, note }, ctx) {
      ctx.append({ status, customer, at, note });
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
async function startShop(stack: AsyncDisposableStack, size: number, index: keyof typeof indexes) {
  const site = stack.use(new RealBoxes({ boxes: 1, supervised: true }));
  const [box = ""] = site.addresses;
  site.writeFile("order.js", codeWith(indexes[index]));
  site.writeFile(site.grid, { orders: { type: "./order.js", box } });
  site.startBoxes("--new");
  const client = stack.use(new AgentClient({ agent: "orders", boxes: [box], deadlineMs: 60_000 }));
  const draw = (count: number) => Math.floor(random() * count);
  const set = (at: number) =>
    client.ask({
      type: "set",
      order: `o${at}`,
      status: `s${draw(5)}`,
      customer: `c${at % (size / 100)}`,
      at: 1_800_000_000_000 + at,
      note: "x".repeat(200),
    });
  let shownAt = performance.now();
  const fillRate = await rateOf(size, 512, (at) => {
    if (performance.now() > shownAt + 10_000) {
      shownAt = performance.now();
      console.log(`  filling: ${at} of ${size}`);
    }
    return set(at);
  });
  console.log(`${size} entities with ${index}: filled at ${round(fillRate)} a second`);
  const filters = {
    customer: () => ({ customer: `c${draw(size / 100)}` }),
    "status and time": () => ({
      status: `s${draw(5)}`,
      at: { lt: 1_800_000_000_000 + size - draw(size / 2) },
    }),
  };
  let added = size;
  return {
    size,
    write: () => set(draw(size)),
    async newest(filter: keyof typeof filters) {
      const { entities } = await client.list({
        where: filters[filter](),
        orderBy: { at: "desc" },
        limit: 20,
      });
      if (entities.length !== 20) throw new Error(`A page has ${entities.length} entities`);
    },
    async count() {
      const total = (await client.countBy("status")).reduce((sum, { count }) => sum + count, 0);
      if (total !== size) throw new Error(`The count is ${total}, expected ${size}`);
    },
    pages: () =>
      rateOf(300, 1, async () => {
        const { entities } = await client.list({ where: { customer: `c${draw(size / 100)}` } });
        if (entities.length !== 100) throw new Error(`A page has ${entities.length} entities`);
      }),
    changes: () => rateOf(50_000, 64, () => set(draw(size))),
    additions: () => rateOf(50_000, 64, () => set(added++)),
  };
}

/** The median ratio of two rates. Their order alternates, and each store may finish its writes before the other begins. */
async function compare(what: string, both: readonly (() => Promise<number>)[]): Promise<number> {
  const rates: [number[], number[]] = [[], []];
  for (let count = 0; count < 2 * rounds; count++) {
    const at = [0, 1, 1, 0][count % 4];
    await delay(1000);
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

/** Repeats `read` for a round, and at least once. Writes begin at a fixed rate meanwhile, however long each of them waits. */
async function besideWrites(write: () => Promise<unknown>, read: () => Promise<unknown>) {
  const startedAt = performance.now();
  const elapsedMs = () => performance.now() - startedAt;
  const waits: Promise<number>[] = [];
  const timer = setInterval(() => {
    const sentMs = elapsedMs();
    while (waits.length < sentMs * writesPerSecond / 1000) {
      waits.push(write().then(() => elapsedMs() - sentMs));
    }
  }, 2);
  let reads = 0;
  try {
    for (; elapsedMs() < roundMs; reads++) await read();
  } finally {
    clearInterval(timer);
  }
  const readMs = elapsedMs() / reads;
  return { readMs, waitMsMax: (await Promise.all(waits)).reduce((a, b) => Math.max(a, b), 0) };
}

async function measurePages(): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const shops = [
    await startShop(stack, few, "a sortable index"),
    await startShop(stack, many, "a sortable index"),
  ];
  for (const filter of ["customer", "status and time"] as const) {
    // The smaller box has run less, and its cold code would flatter the ratio.
    for (const shop of shops) await besideWrites(shop.write, () => shop.newest(filter));
    const ratio = await compare(
      `the newest 20 by ${filter}, among ${few} and ${many}, beside ${writesPerSecond} writes a second`,
      shops.map((shop) => async () => {
        const { readMs, waitMsMax } = await besideWrites(shop.write, () => shop.newest(filter));
        console.log(
          `  among ${shop.size}: ${readMs.toFixed(2)} ms a page; a write waited at most ${
            round(waitMsMax)
          } ms`,
        );
        return 1000 / readMs;
      }),
    );
    if (ratio > wanted.page) Deno.exitCode = 1;
  }
  for (const { size, write, count } of shops) {
    const { readMs, waitMsMax } = await besideWrites(write, count);
    const alone = await besideWrites(write, () => delay(readMs));
    console.log(
      `countBy of ${size}: ${round(readMs)} ms; a write waited at most ${
        round(waitMsMax)
      } ms, and ${round(alone.waitMsMax)} ms without it`,
    );
  }
}

async function measureIndex(): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const [small, large] = [
    await startShop(stack, few, "an index"),
    await startShop(stack, many, "an index"),
  ];
  if (await compare(`pages among ${few} and ${many}`, [small.pages, large.pages]) > wanted.page) {
    Deno.exitCode = 1;
  }
  for (const [size, indexed] of [[few, small], [many, large]] as const) {
    const plain = await startShop(stack, size, "no index");
    for (const kind of ["changes", "additions"] as const) {
      const ratio = await compare(`${kind} among ${size}, with and without`, [
        indexed[kind],
        plain[kind],
      ]);
      if (ratio < wanted.writes) Deno.exitCode = 1;
    }
  }
}

if (flags.only !== "index") await measurePages();
if (flags.only !== "pages") await measureIndex();
