import { assertEquals } from "@std/assert";
import { type OptionTable, validateOptions } from "./option_table.ts";

type Options = { timeoutMs?: number; queue?: { by: string; concurrency?: number } };

const table: OptionTable<Options> = { timeoutMs: true, queue: { by: true, concurrency: true } };

Deno.test("validateOptions() accepts known options, and none at all", () => {
  for (
    const options of [undefined, {}, { timeoutMs: 1, queue: undefined }, { queue: { by: "" } }]
  ) {
    assertEquals(validateOptions(options, table), undefined);
  }
  // @ts-expect-error: The table lacks an option.
  const _short: OptionTable<Options> = { timeoutMs: true };
});

Deno.test("validateOptions() names the first mistake, and what was probably meant", () => {
  const expected = "expected one of timeoutMs, queue";
  const mistakes: [unknown, string][] = [
    [{ timeout: 1 }, 'unknown option "timeout". Did you mean "timeoutMs"?'],
    [{ filter: undefined }, `unknown option "filter", ${expected}`],
    [{ constructor: {} }, `unknown option "constructor", ${expected}`],
    [JSON.parse('{ "__proto__": {} }'), `unknown option "__proto__", ${expected}`],
    [Object.create({ filter: 1 }), `unknown option "filter", ${expected}`],
    [
      { queue: { concurency: 2 } },
      'unknown option "queue.concurency". Did you mean "concurrency"?',
    ],
    [{ queue: 2 }, "queue is 2, expected an object"],
    [50, "options is 50, expected an object"],
    [null, "options is null, expected an object"],
    [[], "options is an array, expected an object"],
  ];
  for (const [options, problem] of mistakes) assertEquals(validateOptions(options, table), problem);
});
