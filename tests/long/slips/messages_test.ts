// What tsc says about common slips. For the commonest, its first error must begin with the cause. For
// the others, the last line must name the slip, or be one that docs/services/debugging.md explains.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { compile } from "./compile.ts";
import {
  caller,
  counter,
  declaredShop,
  generic,
  service,
  shop,
  steps,
  workflow,
} from "./programs.ts";

type Slip = readonly [
  program: string,
  right: string,
  wrong: string,
  says: string,
  lengthMax: number,
];

const total = 'ctx.answer({ type: "total", cents: durable.cents });';

const slips: readonly Slip[] = [
  [counter, "durable.total += amount;", "return { total: amount };", "Return nothing", 400],
  [counter, 'throw new Error("negative")', "return false", "Return nothing", 600],
  [service, total, 'ctx.answer({ type: "total" });', "Property 'cents' is missing", 260],
  [service, total, "ctx.answer({ cents: 1 });", "Property 'type' is missing", 520],
  [service, 'type: "total"', 'type: "totl"', `Did you mean '"total"'`, 100],
  [service, '"reserve", item', '"reserve"', "Property 'item' is missing", 280],
  [service, "{ paid: result.ok }", "{ payed: result.ok }", "'payed' does not exist", 250],
  [service, "{ paid: result.ok }", "{ paid: undefined }", "'undefined' is not assignable", 250],
  [service, 'setAlarm("expire"', 'setAlarm("expir"', "Declare this name in timers", 150],
  [service, 'setAlarm("expire"', 'setTimer("expire"', "or set strict: false", 500],
  [service, 'asks: { reserve: "reserved" },', "", "parameter of type 'never'", 120],
  [service, "get({ durable }, _,", "get({ durable },", "does not exist on type 'Received<", 250],
  [workflow, "yield* flow.signal", "flow.signal", "does not exist on type 'Task<", 100],
];

const counts = "cents: durable.cents, count: durable.lines.length";
const paid = '{ status: "paid", lines: [], cents: 0 }';
const payment = 'type: "pay", order: "a"';

/** The cause must be within the first 160 characters of an error that has at most three lines. */
const commonSlips:
  readonly (readonly [program: string, right: string | RegExp, wrong: string, cause: string])[] = [
    // An answer lacks a field.
    [shop, counts, "cents: 1", "The answer lacks the field count"],
    [shop, counts, "", "The answer lacks the field c"],
    [shop, paid, '{ status: "paid", lines: [] }', "The answer lacks the field cents"],
    [shop, ", cents: durable.cents })", " })", "The answer lacks the field cents"],
    [shop, "lines: [], cents", 'lines: [{ item: "a" }], cents', "lacks the field lines[].cents"],
    [caller, "return { left:", "return { lefd:", "The answer lacks the field left"],
    // An answer has a wrong type.
    [shop, "durable.lines.length", "durable.lines", "The answer has the wrong type in count"],
    [shop, paid, paid.replace("paid", "payed"), "The answer has the wrong type in status"],
    [shop, `{ ${counts} }`, "durable.cents", "The answer has the wrong type"],
    // A handler is async.
    [shop, "add({", "async add({", "A handler cannot be async. To await, use ctx.run"],
    [service, "pay({", "async pay({", "A handler cannot be async"],
    [shop, "charge({", "async charge({", "A handler cannot be async"],
    [shop, "expire: (", "expire: async (", "A handler cannot be async"],
    // A handler returns an answer that it cannot give.
    [shop, 'add: "total", ', "", "requests and queries declare no answer for it"],
    [service, 'ctx.answer({ type: "ok" });', 'return { type: "ok" };', "Use ctx.answer"],
    // The state is changed in place.
    [shop, 'ctx.clear("receipt")', "_state.durable.cents = 0", "it is a read-only property"],
    [
      shop,
      'ctx.clear("receipt")',
      "_state.durable.lines.pop()",
      "'pop' does not exist on type 'readonly",
    ],
    // An update does not fit the state.
    [shop, "receipt: result", "reciept: result", "'reciept' does not exist"],
    [
      shop,
      '"paid", receipt',
      '"payed", receipt',
      `'"payed"' is not assignable to type '"`,
    ],
    // A declaration is missing.
    [shop, /durable: z[^]*?\}\),\n {2}index[^]*/, "on: {} });", "write durable: z.object({})"],
    [shop, 'setAlarm("expire"', 'setAlarm("expir"', "Declare this name in timers"],
    [
      shop,
      'run("charge"',
      'run("chrage"',
      `'"chrage"' is not assignable to parameter of type '"charge"'`,
    ],
    // A service uses what a crash can undo.
    [shop, "setAlarm", "setTimer", "Use ask, answer and setAlarm"],
    // A client sends what the agent refuses.
    [shop, payment, payment.replace("pay", "refund"), "fromClients does not list"],
    [
      steps,
      'type: "start", key: "a", input: null',
      'type: "cancel", key: "a"',
      "fromClients does not list",
    ],
    [shop, payment, payment.replace("pay", "pya"), `'"pya"' is not assignable to type`],
    // A workflow is not the generator that it declares.
    [workflow, "yield* flow.signal", "yield flow.signal", "A step needs yield*"],
    [workflow, "*run(", "async *run(", "Write *run, without async"],
    [workflow, '"rejected"', "0", "The output has the wrong type"],
    [steps, "return taken", "return {}", "The output lacks the field seats"],
  ];

const commonest = [
  ...commonSlips,
  ...commonSlips.filter(([program, right]) => program === shop && right !== 'add: "total", ')
    .map(([, ...slip]) => [declaredShop, ...slip] as const),
];

/** Misspelt names in the program `caller`. The first line of the first error must have the name. */
const misspellings: readonly (readonly [right: string, name: string, misspelt: string])[] = [
  ['"stock", { type: "get", item: "tea"', "stock", "stok"],
  ['type: "get", item: "tea"', "get", "gett"],
  ['item: "tea"', "item", "itme"],
  ['"stock", { type: "get", item: "jar"', "stock", "stok"],
  ['"stock", { type: "take"', "stock", "stok"],
  ['type: "take", item', "take", "tace"],
  ['item: "cup"', "item", "itme"],
  ["const { left } = yield*", "left", "lefd"],
  ['"stock.get": (', "stock", "stok"],
  ['"prices.get": (', "get", "gett"],
  ["answer.left", "left", "lefd"],
  ["({ left: 0 })", "left", "lefd"],
];

/** Slips that only a running handler shows. */
const accepted: readonly string[] = [
  service.replace(total, 'ctx.answer({ type: "ok" });'),
  service.replace('ctx.answer({ type: "state"', "ctx.update({ paid: true }); $&"),
];

/** A test lets its client send more than the agent's own `fromClients`. */
const widened = shop.replace(payment, payment.replace("pay", "refund"))
  .replace("Promise<z.infer<typeof view>>", "Promise<unknown>")
  .replace("<typeof order>", "<typeof open>") +
  'const open = { ...order, fromClients: ["add", "refund"] };';

Deno.test("tsc names each planted slip, and accepts the programs without them", async () => {
  const right = [
    service,
    counter,
    workflow,
    generic,
    caller,
    shop,
    declaredShop,
    steps,
    widened,
    ...accepted,
  ];
  const planted = slips.map(([program, before, after]) => program.replace(before, after));
  const misspelt = misspellings.map(([text, name, wrong]) =>
    caller.replace(text, text.replace(name, wrong))
  );
  const common = commonest.map(([program, before, after]) => program.replace(before, after));
  const messages = await compile([...planted, ...misspelt, ...right, ...common]);
  const ofCommon = messages.splice(-common.length);
  assertEquals(messages.slice(slips.length + misspelt.length).flat(), []);
  const unclear = commonest.flatMap(([, , wrong, cause], at) => {
    const [first = ""] = ofCommon[at] ?? [];
    const isShort = first.split("\n").length <= 3 && first.length <= 750;
    return isShort && first.slice(0, 160).includes(cause) ? [] : `${wrong}: ${first}`;
  });
  assertEquals(unclear, []);
  for (const [at, [text, , wrong]] of misspellings.entries()) {
    const [first = ""] = messages[slips.length + at] ?? [];
    assertStringIncludes(first.split("\n")[0] ?? "", wrong, `${text}: ${first}`);
  }
  for (const [at, [, , wrong, says, lengthMax]] of slips.entries()) {
    const [first = ""] = messages[at] ?? [];
    assertStringIncludes(first.split("\n").at(-1) ?? "", says, `${wrong}: ${first}`);
    assert(first.length <= lengthMax, `${wrong}: ${first.length} characters in ${first}`);
  }
});
