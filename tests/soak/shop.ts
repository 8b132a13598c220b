// Kills the boxes of examples/shop in turn, and once all of them, while customers order and pay at a bank that fails 30 %
// of its calls. The units sold, paid and charged must be equal in the end, and no acknowledged order may be missing.
//
//   deno run -A tests/soak/shop.ts        50 kills under 8 customers
//   deno run -A tests/soak/shop.ts 10 4   10 kills under 4 customers
//
// Exit codes: 0 all was well, 1 something was not.

import { assert, assertEquals } from "@std/assert";
import { AgentClient } from "../../client/agent_client.ts";
import { randomInteger, seededRandom } from "../../core/random.ts";
import type { Charges } from "../../examples/shop/bank.ts";
import { serveBank } from "../../examples/shop/mock_bank.ts";
import { centsPerUnit, type default as order } from "../../examples/shop/order.ts";
import type stock from "../../examples/shop/stock.ts";
import type { Workspace } from "../e2e/shared/support.ts";
import { eventually } from "../eventually.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";

const deadlineMs = 300_000;
const items = ["tea", "jam", "oats"];

type Question =
  | {
    readonly type: "place";
    readonly order: string;
    readonly item: string;
    readonly units: number;
  }
  | { readonly type: "pay"; readonly order: string };

/** What the customers were told. */
class Customers {
  readonly orders = new Map<string, { readonly units: number; readonly status: string }>();
  isClosing = false;
  readonly #random = seededRandom(1n);
  #count = 0;

  constructor(readonly client: AgentClient<typeof order>, readonly gateway: string) {}

  /** The gateway's box is killed too. Requests by HTTP are repeated with their keys until it is back. */
  async #ask(question: Question, byHttp: boolean): Promise<{ status: string }> {
    if (!byHttp) return await this.client.ask(question);
    const { type, ...fields } = question;
    const headers = { "content-type": "application/json", "idempotency-key": type };
    const request = { method: "POST", headers, body: JSON.stringify(fields) };
    return await eventually(`${type} of ${fields.order}`, async () => {
      const answer = await fetch(`${this.gateway}/orders/${type}`, request)
        .then(async (response) => ({ code: response.status, body: await response.json() }))
        .catch(() => undefined);
      if (answer === undefined || answer.code === 503) return false;
      assertEquals(answer.code, 200, JSON.stringify(answer.body));
      return answer.body;
    }, deadlineMs);
  }

  /** Places one order after the other, and pays for nine in ten. */
  async shop(byHttp: boolean): Promise<void> {
    while (!this.isClosing) {
      const order = `order ${++this.#count}`;
      const units = randomInteger(this.#random, 1, 9);
      const item = items[this.#count % items.length] ?? "";
      const pays = this.#random() < 0.9;
      const placed = await this.#ask({ type: "place", order, item, units }, byHttp);
      assertEquals(placed.status, "held", order);
      const { status } = pays ? await this.#ask({ type: "pay", order }, byHttp) : placed;
      this.orders.set(order, { units, status });
    }
  }

  unitsThatAre(status: string): number {
    return sum(this.orders.values().map((each) => each.status === status ? each.units : 0));
  }
}

const sum = (numbers: Iterable<number>) => [...numbers].reduce((a, b) => a + b, 0);

/** The shop while its customers order. */
export interface OpenShop {
  readonly workspace: Workspace;
  readonly boxes: readonly string[];
  readonly orders: AgentClient<typeof order>;
  /** Starts a box from `grid.json`. */
  start(box: string): Promise<void>;
  kill(box: string): Promise<void>;
  /** Waits for further orders, and returns how many there are. */
  goesOn(when: string): Promise<number>;
}

/** Runs the shop through so many kills of one box, and one of all. Throws unless its books agree. */
export function surviveShopping(
  { kills, customers, say = () => {} }: {
    readonly kills: number;
    readonly customers: number;
    readonly say?: (progress: string) => void;
  },
) {
  return shopDuring(customers, async ({ boxes, start, kill, goesOn }) => {
    for (let turn = 0; turn <= kills; turn++) {
      const isBlackout = turn === kills >> 1;
      const victims = boxes.filter((_, at) => isBlackout || at === turn % boxes.length);
      await Promise.all(victims.map(kill));
      if (!isBlackout) await goesOn(`without ${victims}`);
      await Promise.all(victims.map((box) => start(box)));
      say(`killed ${victims.join(", ")}; ${await goesOn(`with ${victims} again`)} orders`);
    }
  });
}

/** Runs the shop for so many customers until `disturb` is done. Throws unless its books agree. */
export async function shopDuring(count: number, disturb: (shop: OpenShop) => Promise<void>) {
  await using site = new RealBoxes({ boxes: [], supervised: true });
  const workspace = site.workspace.copy("examples", "shop");
  const file = workspace.file("grid.json");
  const grid = JSON.parse(Deno.readTextFileSync(file));
  grid.agents.stock.attrs.unitsOfEach = 1e9;
  Deno.writeTextFileSync(file, JSON.stringify(grid));
  const boxes: string[] = grid.agents.orders.boxes;

  const charges: Charges = new Map();
  const { addr } = site.adopt(serveBank(charges, 0, seededRandom(2n)));
  site.env = { BANK_URL: `http://127.0.0.1:${addr.port}` };
  const start = (box: string, ...flags: string[]) => site.startBox(box, ...flags).up();
  const kill = (box: string) => site.kill(box);
  await Promise.all(boxes.map((box) => start(box, "--new")));

  const orders = site.adopt(new AgentClient<typeof order>({ agent: "orders", boxes, deadlineMs }));
  const customers = new Customers(orders, `http://127.0.0.1:${grid.agents.web.attrs.port}`);
  // Half of them go through the gateway. The others must go on while its box is down.
  const shopping = Promise.all(
    Array.from({ length: count }, (_, index) => customers.shop(index % 2 === 1)),
  );
  const goesOn = async (when: string) => {
    const enough = customers.orders.size + 3 * count;
    const hasEnough = () => customers.orders.size >= enough;
    await Promise.race([shopping, eventually(`orders ${when}`, hasEnough, deadlineMs)]);
    return customers.orders.size;
  };
  await goesOn("at first");
  await disturb({ workspace, boxes, orders, start, kill, goesOn });
  customers.isClosing = true;
  await shopping;

  const stocks = site.adopt(new AgentClient<typeof stock>({ agent: "stock", boxes, deadlineMs }));
  return await audit(customers, stocks, charges);
}

/** Compares what the customers were told with the orders, the stock and the bank. */
async function audit(customers: Customers, stocks: AgentClient<typeof stock>, charges: Charges) {
  let held = 0;
  await Promise.all([...customers.orders].map(async ([order, told]) => {
    const { status } = await customers.client.ask({ type: "get", order });
    // A long run outlasts its first holds.
    if (status !== "expired" || told.status !== "held") assertEquals(status, told.status, order);
    if (status === "held") held += told.units;
  }));
  const sold = await eventually("the stock to settle", async () => {
    const all = await Promise.all(items.map((item) => stocks.ask({ type: "count", item })));
    return sum(all.map((each) => each.held)) <= held && { all };
  }, deadlineMs).then(({ all }) => sum(all.map((each) => each.sold)));
  const paid = customers.unitsThatAre("paid");
  const charged = sum(charges.values().map((each) => each.paid ? each.cents / centsPerUnit : 0));
  assertEquals({ sold, charged }, { sold: paid, charged: paid });
  assertEquals(new Set(charges.values().map(({ order }) => order)).size, charges.size);
  assert(paid > 0, "some orders are paid");
  return { orders: customers.orders.size, sold, paid, charged };
}

if (import.meta.main) {
  const [kills = 50, customers = 8] = Deno.args.map(Number);
  const books = await surviveShopping({ kills, customers, say: console.error });
  console.log(
    `${kills} kills and one of all boxes: ${books.orders} orders, none missing; ` +
      `units: ${books.sold} sold, ${books.paid} paid, ${books.charged} charged`,
  );
}
