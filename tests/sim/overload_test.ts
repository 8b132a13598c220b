// A grid whose handlers cost 10 ms each, under more work than it can do. The canaries run the same on boxes without a
// budget of time, which must collapse.

import { assert, assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { asNew } from "../../agents/new_group.ts";
import { builtIns } from "../../agents/registry.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { SimulatedHttp } from "../../sim/world/devices/http.ts";
import { World } from "../../sim/world/world.ts";
import { costlyTill } from "../rigs/costly_till.ts";

const handlerMs = 10;
const capacity = 1000 / handlerMs;
const patienceMs = 2000;

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"] as const;
const homes = {
  "one box": { box: boxes[0] },
  "three boxes": { boxes },
  "three boxes with Paxos": { boxes, consensus: "paxos" },
  "shards": { boxes, shard: { by: "key", into: 2 } },
};

type Exchange = ReturnType<SimulatedHttp["request"]>;

/** Asks the till for 200 quotes at once. */
const buyer = defineAgent({
  type: "buyer",
  protocol: {
    buy: z.object({ durable: z.boolean() }),
    quote: z.object({ key: z.string() }),
    total: z.object({ count: z.int() }),
  },
  strict: false,
  requests: { buy: "total" },
  routes: ["till"],
  asks: { quote: "total" },
  durable: z.object({ count: z.int().default(0) }),
  on: {
    buy(_state, { durable }, ctx) {
      for (let index = 0; index < 200; index++) {
        ctx.ask("till", { type: "quote", key: "a" }, { durable });
      }
    },
  },
  onAnswer: {
    quote({ durable }, _answers, ctx) {
      ctx.update({ count: durable.count + 1 });
      if (durable.count === 200) ctx.answer({ type: "total", count: durable.count });
    },
  },
});

interface ShopOptions {
  readonly hasBudget?: boolean;
  readonly gateway?: { readonly queueMs?: number };
  readonly buyerHome?: object;
}

class Shop {
  readonly world: World;
  readonly events: string[] = [];
  /** How many costly handlers have run. */
  handled = 0;
  readonly #http: SimulatedHttp;
  #spentUs = 0;

  constructor(home: object, options: ShopOptions = {}) {
    const { hasBudget = true, gateway = { queueMs: 750 }, buyerHome } = options;
    const buyers = {
      ...buyerHome && { user: { type: "buyer", routes: { till: ["till"] }, ...buyerHome } },
    };
    const expose = ["till", "other", ...Object.keys(buyers)];
    const attrs = { port: 8080, expose, timeoutMs: 30_000, ...gateway };
    const till = { type: "till", ...home };
    // Agents get their leaders in the order of their names. With two between them, `other` and `till` share the first box.
    const between = "shard" in home ? {} : { second: till, third: till };
    const agents = {
      till,
      other: till,
      ...between,
      ...buyers,
      web: { type: "gateway", box: "127.0.0.1:4", attrs },
    };
    const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
    assert(grid !== undefined);
    const code = costlyTill(() => {
      this.handled++;
      this.#spentUs += 1000 * handlerMs;
    });
    const definitions = withParts(new Map([...builtIns, ["till", code], ["buyer", buyer]]), grid);
    const world = this.world = new World({
      waitsOnOpenLinks: true,
      grid: asNew(grid, definitions),
      laterGrid: grid,
      definitions,
      seed: 1n,
      allowFaults: true,
    });
    this.#http = new SimulatedHttp(world);
    world.burden({
      stepUs: () => this.#takeSpentUs(),
      ...hasBudget && { spentUs: () => this.#spentUs },
      transmitUs: () => 0,
      queueUsMax: Infinity,
      scale: (grid) => grid,
    });
    world.start();
    // Each shard moves to its preferred box within 10 s.
    world.runFor(12_000);
    world.observe((event) => event.kind === "note" && void this.events.push(event.note.event));
  }

  #takeSpentUs(): number {
    const us = this.#spentUs;
    this.#spentUs = 0;
    return us;
  }

  post(path: string, body: object, more = {}): Exchange {
    const headers = { host: "localhost", "content-type": "application/json", ...more };
    return this.#http.request("web", { method: "POST", path, headers, body: JSON.stringify(body) });
  }

  hangUp(exchanges: readonly Exchange[]): void {
    for (const each of exchanges) if (each.state === "open") this.#http.leave("web", each);
  }

  finish(exchanges: readonly Exchange[]): void {
    while (exchanges.some(({ state }) => state === "open")) this.world.runFor(100);
  }

  count(key: string): number {
    const exchange = this.post("/till/look", { key });
    this.finish([exchange]);
    return Object(exchange.json).count;
  }

  /** Sells at each rate for a second, beside ten calls to the other agent. Counts the timely answers to each second's calls. */
  offer(
    rates: readonly number[],
    { hangsUp = false } = {},
  ): { sales: Exchange[]; good: number[]; goodOfOther: number } {
    const ticks: { own: Exchange[]; other: Exchange }[] = [];
    const good = rates.map(() => 0);
    let goodOfOther = 0;
    const lag = patienceMs / 100;
    for (let tick = 0; tick < 10 * rates.length + lag; tick++) {
      const length = (rates[Math.floor(tick / 10)] ?? 0) / 10;
      const own = Array.from({ length }, () => this.post("/till/sell", { key: "a" }));
      ticks.push({ own, other: this.post("/other/look", { key: "a" }) });
      const due = ticks[tick - lag];
      if (due !== undefined) {
        good[Math.floor((tick - lag) / 10)] += due.own.filter(isOk).length;
        goodOfOther += Number(isOk(due.other));
        if (hangsUp) this.hangUp(due.own);
      }
      this.world.runFor(100);
    }
    return { sales: ticks.flatMap(({ own }) => own), good, goodOfOther };
  }

  assertNoElection(): void {
    const elections = this.events.filter((event) =>
      ["vr.view_change.started", "paxos.scout"].includes(event)
    );
    assertEquals(elections, [], "an election has begun");
  }
}

const isOk = ({ answer }: Exchange): boolean => answer?.status === 200;

function surviveCallers(shop: Shop): void {
  const waiting = shop.post("/till/wait", { key: "a", ms: 6500 });
  const { sales, good, goodOfOther } = shop.offer(
    [3, 3, 3, 3, 3, 3, 3, 0.5].map((factor) => factor * capacity),
  );
  assert(
    Math.min(...good.slice(2, 7)) >= 0.7 * capacity && good[7] >= 0.45 * capacity,
    `goodput fell: ${good}`,
  );
  assertEquals(goodOfOther, 80);
  shop.assertNoElection();
  assert(isOk(waiting), "the refusal of a repetition does not end a call that has taken effect");
  for (const { answer, json } of sales.filter((each) => !isOk(each))) {
    const { code, certain } = Object(json);
    assertEquals([answer?.status, answer?.headers?.["retry-after"], code, certain], [
      503,
      "1",
      "overloaded",
      true,
    ]);
  }
  assertEquals(shop.count("a"), sales.filter(isOk).length);
  assert(shop.events.includes("agent.overloaded"));
}

function surviveAlarms(shop: Shop): void {
  shop.post("/till/plan", { key: "b", renewals: 200, inMs: 300 });
  shop.post("/till/plan", { key: "bad", renewals: 50, inMs: 300 });
  const rates = Array(7).fill(0.3 * capacity);
  const { good } = shop.offer(rates);
  shop.assertNoElection();
  assertEquals([good, shop.count("b")], [rates, 200]);
}

for (const [where, home] of Object.entries(homes)) {
  Deno.test(`an agent on ${where} keeps its goodput at three times its capacity`, () =>
    surviveCallers(new Shop(home)));

  Deno.test(`an agent on ${where} serves callers beside a backlog of alarms, of which some throw`, () =>
    surviveAlarms(new Shop(home)));

  Deno.test(`a busy box of an agent on ${where} may stand still for half a second`, () => {
    const shop = new Shop(home);
    const sales = Array.from({ length: 200 }, (_, at) => shop.post("/till/sell", { key: `${at}` }));
    shop.world.runFor(500);
    shop.world.pause(boxes[0]);
    shop.world.runFor(500);
    shop.world.resume(boxes[0]);
    shop.finish(sales);
    shop.assertNoElection();
  });

  Deno.test(`an agent on ${where} refuses in time the calls that were repeated during a pause`, () => {
    const shop = new Shop(home);
    const sell = () => shop.post("/till/sell", { key: "a" });
    const first = Array.from({ length: 600 }, sell);
    shop.world.runFor(300);
    const own = "box" in home ? [home.box] : boxes;
    for (const box of own) shop.world.pause(box);
    shop.world.runFor(700);
    for (const box of own) shop.world.resume(box);
    const { sales } = shop.offer([2 * capacity, 2 * capacity]);
    assertEquals(first.filter(({ state }) => state === "open").length, 0);
    shop.finish(sales);
    assertEquals(shop.count("a"), [...first, ...sales].filter(isOk).length);
  });

  Deno.test(`a burst for an agent on ${where} waits in order, and is not repeated`, () => {
    const shop = new Shop(home);
    const sales = Array.from({ length: 300 }, () => shop.post("/till/sell", { key: "a" }));
    shop.finish(sales);
    assertEquals(sales.map(({ json }) => Object(json).count), sales.map((_, index) => index + 1));
    assert(!shop.events.includes("request.repeated"));
  });
}

/** Keeps two seconds' worth of calls open, and expects an answer to each. */
function importRows(shop: Shop, meanwhile = () => {}): void {
  const sales: Exchange[] = [];
  while (sales.length < 600) {
    const open = sales.filter(({ state }) => state === "open");
    if (open.length < 2 * capacity) sales.push(shop.post("/till/sell", { key: "a" }));
    else {
      meanwhile();
      shop.world.runFor(50);
    }
  }
  shop.finish(sales);
  assertEquals(sales.filter(isOk).length, 600);
}

Deno.test("without queueMs, a steady queue is answered in full", () =>
  importRows(new Shop(homes["one box"], { gateway: {} })));

Deno.test("without queueMs, an import succeeds beside a killed client and a few that hang up", () => {
  const shop = new Shop(homes["one box"], { gateway: {} });
  const sell = () => shop.post("/till/sell", { key: "a" });
  const impatient = [Array.from({ length: 300 }, sell)];
  importRows(shop, () => {
    impatient.push([sell()]);
    shop.hangUp(impatient.at(-10) ?? []);
  });
});

for (const where of ["one box", "three boxes", "shards"] as const) {
  Deno.test(`without queueMs, hang-ups start early refusals that end with the overload, on ${where}`, () => {
    const shop = new Shop(homes[where], { gateway: {} });
    const { good } = shop.offer(Array(12).fill(3 * capacity), { hangsUp: true });
    assert(Math.min(...good.slice(5)) >= 0.7 * capacity, `goodput fell: ${good}`);
    importRows(shop);
  });
}

for (const where of ["one box", "three boxes"] as const) {
  for (const durable of [true, false]) {
    const kind = durable ? "durable" : "volatile";
    Deno.test(`repeated ${kind} questions add little work for an agent on ${where}`, () => {
      const buyerHome = where === "one box" ? { box: boxes[1] } : { boxes };
      const shop = new Shop(homes[where], { buyerHome });
      const purchase = shop.post("/user/buy", { durable });
      shop.world.runFor(10_000);
      assertEquals(purchase.json, { count: 200 });
      assert(shop.handled <= 230, `200 questions ran ${shop.handled} handlers`);
    });
  }
}

Deno.test("no call that is refused as certain takes effect, though the leader crashes under overload", () => {
  const shop = new Shop(homes["three boxes"]);
  const sales: Exchange[] = [];
  for (let index = 0; index < 1500; index++) {
    if (index === 700) shop.world.crash(boxes[0]);
    const headers = index % 10 === 0 ? { "idempotency-key": `${index}` } : {};
    sales.push(shop.post("/till/sell", { key: "a" }, headers));
    shop.world.runFor(4);
  }
  shop.finish(sales);
  for (const [index, sale] of sales.entries()) {
    if (!isOk(sale)) assertEquals(Object(sale.json).certain, index % 10 !== 0);
  }
  assert(!sales.every(isOk));
  assertEquals(shop.count("a"), sales.filter(isOk).length);
});

Deno.test("canary: without a budget, too many callers make goodput collapse", () => {
  assertThrows(
    () => surviveCallers(new Shop(homes["one box"], { hasBudget: false })),
    Error,
    "goodput fell",
  );
});

Deno.test("canary: without a budget, a backlog of alarms causes an election", () => {
  assertThrows(
    () => surviveAlarms(new Shop(homes["three boxes"], { hasBudget: false })),
    Error,
    "an election",
  );
});
