// What tsc says about common slips. The last line of its first error must name the slip, or be one
// that docs/services/debugging.md explains.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { compile } from "./compile.ts";
import { caller, counter, generic, service, workflow } from "./programs.ts";

type Slip = readonly [
  program: string,
  right: string,
  wrong: string,
  says: string,
  lengthMax: number,
];

const total = 'ctx.answer({ type: "total", cents: durable.cents });';

const slips: readonly Slip[] = [
  [service, 'ctx.answer({ type: "ok" });', 'return { type: "ok" };', "or in `on` the answer", 650],
  [service, "pay({", "async pay({", "To await, use ctx.run", 1350],
  // For a function with a block, the compiler's first line has only the shortened signatures.
  [caller, "return { left:", "return { lefd:", "Type '{ lefd: number; }'", 900],
  [counter, "durable.total += amount;", "return { total: amount };", "Return nothing", 400],
  [counter, 'throw new Error("negative")', "return false", "Return nothing", 600],
  [service, total, 'ctx.answer({ type: "total" });', "Property 'cents' is missing", 520],
  [service, total, "ctx.answer({ cents: 1 });", "Property 'type' is missing", 520],
  [service, 'type: "total"', 'type: "totl"', `Did you mean '"total"'`, 100],
  [service, '"reserve", item', '"reserve"', "Property 'item' is missing", 280],
  [service, "{ paid: result.ok }", "{ payed: result.ok }", "'payed' does not exist", 250],
  [service, "{ paid: result.ok }", "{ paid: undefined }", "'undefined' is not assignable", 250],
  [service, 'setAlarm("expire"', 'setAlarm("expir"', "Declare this name in timers", 150],
  [service, 'setAlarm("expire"', 'setTimer("expire"', "or set strict: false", 500],
  [service, 'asks: { reserve: "reserved" },', "", "parameter of type 'never'", 120],
  [service, "get({ durable }, _,", "get({ durable },", "does not exist on type 'Received<", 250],
  [workflow, "yield* flow.signal", "yield flow.signal", "Property 'waitsFor' is missing", 1400],
  [workflow, "yield* flow.signal", "flow.signal", "does not exist on type 'Task<", 100],
  [workflow, '"rejected"', "0", "not assignable to type 'RunResult<", 1300],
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

Deno.test("tsc names each planted slip, and accepts the programs without them", async () => {
  const right = [service, counter, workflow, generic, caller, ...accepted];
  const planted = slips.map(([program, before, after]) => program.replace(before, after));
  const misspelt = misspellings.map(([text, name, wrong]) =>
    caller.replace(text, text.replace(name, wrong))
  );
  const messages = await compile([...planted, ...misspelt, ...right]);
  assertEquals(messages.slice(slips.length + misspelt.length).flat(), []);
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
