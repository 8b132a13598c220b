import { assert, assertEquals, assertThrows } from "@std/assert";
import type { Json } from "../../core/data/data.ts";
import type { Call } from "./history.ts";
import { checkLinearizable, type Verdict, verdictLines } from "./linearizable.ts";
import { counterModel, kvModel, type Model } from "./model.ts";
import { isEqual } from "../../core/data/equal.ts";
import { slow } from "../../tests/rigs/slow.ts";

const stored = { kind: "stored" };

/** A call of a client of its own unless one is named. */
function call(
  operation: Json,
  result: Json | undefined,
  [invokeUs, returnUs]: readonly [number, number?],
  client = `c${invokeUs}`,
): Call {
  return { client, operation, result, invokeUs, returnUs };
}

function put(value: string, time: readonly [number, number?], key = "x", client?: string): Call {
  const result = time[1] === undefined ? undefined : stored;
  return call({ kind: "put", key, value }, result, time, client);
}

function get(value: string | null, time: readonly [number, number], key = "x", client?: string) {
  return call({ kind: "get", key }, { kind: "value", value }, time, client);
}

function kindOf(...calls: Call[]): Verdict["kind"] {
  return checkLinearizable(calls, kvModel).kind;
}

/**
 * This many concurrent puts, followed by a read of a value that no client put, or of one of them.
 */
function hard(width: number, found: string, key = "x"): Call[] {
  const puts = Array.from({ length: width }, (_, index) => [
    put(`${key}${index}`, [index, 1000 + index], key),
    call({ kind: "cas", key, expected: null, value: `${key}c${index}` }, stored, [index, 1000]),
    call({ kind: "delete", key }, { kind: "deleted", existed: true }, [index, 1000]),
  ]).flat();
  return [...puts, get(found, [2000, 2010], key)];
}

Deno.test("checkLinearizable() explains nothing, and what happened one after the other", () => {
  assertEquals(kindOf(), "linearizable");
  assertEquals(kindOf(get(null, [0, 1]), put("1", [2, 3]), get("1", [4, 5])), "linearizable");
  assertEquals(kindOf(put("1", [2, 3]), get("2", [4, 5])), "not linearizable");
});

Deno.test("checkLinearizable() keeps to the order of calls of which one was over before the other began", () => {
  const puts = [put("1", [0, 10]), put("2", [20, 30])];
  assertEquals(kindOf(...puts, get("2", [31, 40])), "linearizable");
  assertEquals(kindOf(...puts, get("1", [31, 40])), "not linearizable");
  // The second put may come after a read that overlaps it, but not after two reads and before the
  // first.
  assertEquals(kindOf(...puts, get("1", [25, 40])), "linearizable");
  assertEquals(kindOf(...puts, get("2", [21, 24]), get("1", [25, 40])), "not linearizable");
});

Deno.test("checkLinearizable() takes calls that touch for overlapping, unless one client made both", () => {
  const first = put("1", [0, 10], "x", "ann");
  assertEquals(kindOf(first, get(null, [10, 20], "x", "bob")), "linearizable");
  assertEquals(kindOf(first, get(null, [10, 20], "x", "ann")), "not linearizable");
  assertEquals(kindOf(first, get(null, [11, 20], "x", "bob")), "not linearizable");
});

Deno.test("checkLinearizable() lets a call without an answer happen at any time after it, or never", () => {
  const lost = put("1", [10]);
  assertEquals(kindOf(lost, get(null, [50, 60])), "linearizable");
  assertEquals(kindOf(lost, get(null, [50, 60]), get("1", [70, 80])), "linearizable");
  // It is not undone, does not happen twice, and not before it was asked for.
  assertEquals(kindOf(lost, get("1", [50, 60]), get(null, [70, 80])), "not linearizable");
  const between = [put("2", [55, 56]), get("2", [57, 58])];
  assertEquals(
    kindOf(lost, get("1", [50, 54]), ...between, get("1", [70, 80])),
    "not linearizable",
  );
  assertEquals(kindOf(get("1", [1, 9]), lost), "not linearizable");
});

Deno.test("checkLinearizable() checks each key for itself, and names the one that is wrong", () => {
  const right = [put("1", [0, 10], "x"), get("1", [20, 30], "x")];
  const wrong = [put("2", [0, 10], "y"), get(null, [20, 30], "y")];
  const verdict = checkLinearizable([...right, ...wrong], kvModel);
  assert(verdict.kind === "not linearizable");
  assertEquals([verdict.part, verdict.calls], ["y", 2]);
  assertEquals(verdict.clash, wrong);
});

Deno.test("checkLinearizable() names the smallest clash, and what else could have helped", () => {
  const overwritten = put("1", [0, 10]);
  const last = put("2", [20, 30]);
  const stale = get("1", [60, 70]);
  const early = put("1", [5]);
  const fresh = get("2", [31, 40]);
  const noise = [put("7", [0, 6], "y"), put("3", [90, 99])];
  const verdict = checkLinearizable([overwritten, last, fresh, stale, ...noise], kvModel);
  assert(verdict.kind === "not linearizable");
  // Whatever was there before, no call brought the old value back between the two reads.
  assertEquals(verdict.clash, [fresh, stale]);
  assertEquals([verdict.isSmallest, verdict.premise, verdict.others], [true, "nothing", []]);
  assertEquals(kindOf(overwritten, last, stale, early), "linearizable");
});

Deno.test("checkLinearizable() names calls that are in a clash without their answers", () => {
  const swapped = call({ kind: "cas", key: "x", expected: "9", value: "1" }, undefined, [0]);
  const found = get("1", [5, 10]);
  const verdict = checkLinearizable([swapped, found], kvModel);
  assert(verdict.kind === "not linearizable");
  assertEquals([verdict.clash, verdict.others], [[found], [swapped]]);
});

Deno.test("checkLinearizable() does not leave a call out that helps once other answers are forgotten", () => {
  // A number that is set, or made larger by one, which answers the sum. Without its answer an
  // increment can follow anything, so that a lost `set` which could not help before it was
  // forgotten can help after that.
  const model: Model<number> = {
    initial: () => 0,
    encode: String,
    apply(state, operation) {
      if (operation === "read") return { state, result: state };
      const next = operation === "increment" ? state + 1 : Number(operation);
      return { state: next, result: next };
    },
    isRead: (operation) => operation === "read",
    passage(operation, result) {
      if (typeof operation === "number") return { from: "any", to: String(operation) };
      if (result === undefined) return operation === "read" ? { from: "some" } : { from: "any" };
      const from = Number(result) - (operation === "read" ? 0 : 1);
      return { from: { only: String(from) }, to: String(result) };
    },
  };
  const lost = call(5, undefined, [0]);
  const increment = call("increment", 1, [1, 5]);
  const read = call("read", 6, [7, 9]);
  const verdict = checkLinearizable([call("read", 0, [0, 1]), lost, increment, read], model);
  assert(verdict.kind === "not linearizable");
  assertEquals(verdict.clash, [increment, read]);
  assertEquals(checkLinearizable([lost, { ...increment, result: 6 }, read], model), {
    kind: "linearizable",
  });
});

Deno.test("checkLinearizable() begins with the initial state if fewer answers then contradict each other", () => {
  const lost = [put("1", [2]), put("2", [3])];
  const reads = [get("1", [10, 11]), get("2", [12, 13]), get("1", [14, 15])];
  // From any state, the first read is needed too: it shows that "1" was not there from the start.
  const verdict = checkLinearizable([get(null, [0, 1]), ...lost, ...reads], kvModel);
  assert(verdict.kind === "not linearizable");
  assertEquals([verdict.clash, verdict.premise], [reads, "initial state"]);
});

slow.test("checkLinearizable() uses the times of the other calls if fewer answers then contradict each other", () => {
  // The last addition counts twice. To try the 39 others in any order would take too long.
  let total = 0;
  const history = Array.from({ length: 40 }, (_, index) => {
    const amount = 1 + index ** 3;
    total += index < 39 ? amount : 2 * amount;
    return call({ kind: "add", amount }, { kind: "total", total }, [10 * index, 10 * index + 5]);
  });
  const explanationBy = (model: Model<string>) => {
    const verdict = checkLinearizable(history, model, { configurationsMax: 2000 });
    assert(verdict.kind === "not linearizable");
    return [verdict.clash, verdict.premise];
  };
  assertEquals(explanationBy({ ...counterModel, isSum: false }), [history.slice(-1), "times"]);
  // All the others together are too little, which needs no search.
  assertEquals(explanationBy(counterModel), [history.slice(-1), "initial state"]);
});

Deno.test("checkLinearizable() does not know what it has not the steps for", () => {
  const history = hard(6, "x3");
  assertEquals(checkLinearizable(history, kvModel).kind, "linearizable");
  const verdict = checkLinearizable(history, kvModel, { stepsMax: 20 });
  assert(verdict.kind === "unknown");
  assertEquals([verdict.limit, verdict.part, verdict.calls], ["stepsMax", "x", 19]);
});

Deno.test("checkLinearizable() does not know what it has not the memory for", () => {
  const verdict = checkLinearizable(hard(6, "x3"), kvModel, { configurationsMax: 3 });
  assert(verdict.kind === "unknown");
  assertEquals([verdict.limit, verdict.part, verdict.calls], ["configurationsMax", "x", 19]);
});

Deno.test("checkLinearizable() counts states as memory, where a model names none", () => {
  const sum: Model<number> = {
    initial: () => 0,
    apply: (state, operation) => ({ state: state + Number(operation), result: null }),
    encode: String,
  };
  const adds = Array.from({ length: 20 }, (_, bit) => call(2 ** bit, null, [bit, 100]));
  const all = call(0, null, [200, 201]);
  const limits = { configurationsMax: 30 };
  assertEquals(checkLinearizable([...adds, all], sum).kind, "linearizable");
  assertEquals(checkLinearizable([...adds, all], sum, limits).kind, "unknown");
});

Deno.test("checkLinearizable() counts long states as more memory than short ones", () => {
  const text: Model<string> = {
    initial: () => "",
    apply: (state, operation) => ({ state: state + String(operation), result: null }),
    encode: (state) => state,
  };
  const kindOfLines = (length: number) => {
    const appends = Array.from({ length: 6 }, (_, index) => String(index).repeat(length));
    const calls = appends.map((line, index) => call(line, null, [index, 100]));
    const wrong = call("", "other", [200, 201]);
    return checkLinearizable([...calls, wrong], text, { configurationsMax: 50_000 }).kind;
  };
  assertEquals(kindOfLines(1), "not linearizable");
  assertEquals(kindOfLines(1000), "unknown");
});

Deno.test("checkLinearizable() finds a clash in another part than the one that is too hard", () => {
  const wrong = [put("1", [0, 10], "y"), get(null, [20, 30], "y")];
  const verdict = checkLinearizable([...hard(6, "x3"), ...wrong], kvModel, { stepsMax: 40 });
  assert(verdict.kind === "not linearizable");
  assertEquals(verdict.part, "y");
});

Deno.test("checkLinearizable() leaves a clash as it was found if there are no steps for more", () => {
  const history = [put("1", [0, 10]), put("2", [20, 30]), get("2", [31, 39]), get("1", [40, 50])];
  const verdict = checkLinearizable(history, kvModel, { shrinkStepsMax: 0 });
  assert(verdict.kind === "not linearizable");
  assertEquals([verdict.clash.length, verdict.isSmallest], [4, false]);
});

Deno.test("checkLinearizable() looks for clashes in all hard parts on one budget", () => {
  const keys = Array.from({ length: 40 }, (_, index) => `k${index}`);
  const history = keys.flatMap((key) => hard(6, `${key}3`, key));
  let looks = 0;
  const counting: Model<string> = {
    ...kvModel,
    passage(operation, result) {
      looks++;
      return kvModel.passage?.(operation, result) ?? { from: "some" };
    },
  };
  const limits = { stepsMax: 1, shrinkStepsMax: 1 };
  assertEquals(checkLinearizable(history, counting, limits).kind, "unknown");
  // It looks three times at each call: to search, and for two kinds of suspicion. Then the budget
  // is spent.
  assert(looks < 4 * history.length, `${looks}`);
});

Deno.test("checkLinearizable() finds one addition that was carried out twice", () => {
  const add = (total: number, time: readonly [number, number]) =>
    call({ kind: "add", amount: 1 }, { kind: "total", total }, time);
  const right = [add(1, [0, 10]), add(2, [5, 20]), add(3, [30, 40])];
  assertEquals(checkLinearizable(right, counterModel).kind, "linearizable");
  const wrong = [add(1, [0, 10]), add(3, [5, 20]), add(4, [30, 40])];
  assertEquals(checkLinearizable(wrong, counterModel).kind, "not linearizable");
});

Deno.test("checkLinearizable() refuses times that cannot be", () => {
  for (const time of [[10, 9], [-1, 5], [0.5, 2], [1, 2.5]] as const) {
    assertThrows(() => checkLinearizable([put("1", time)], kvModel), RangeError, "expected whole");
  }
});

Deno.test("verdictLines() says in words what was found", () => {
  assertEquals(verdictLines({ kind: "linearizable" }), ["The history is linearizable"]);
  assertEquals(
    verdictLines({
      kind: "unknown",
      part: "x",
      calls: 9,
      explainedAnswers: 4,
      limit: "stepsMax",
    }),
    [
      'Cannot tell whether the history is linearizable: 9 calls on "x" reached the limit of stepsMax; the first ' +
      "4 answers are fine",
    ],
  );
});

Deno.test("verdictLines() lists the calls of a clash, and the last of the others", () => {
  const clash = [put("1", [0, 10]), get(null, [20, 30])];
  const others = Array.from({ length: 12 }, (_, index) => put("2", [index]));
  const verdict: Verdict = {
    kind: "not linearizable",
    explainedAnswers: 0,
    part: "",
    calls: 14,
    premise: "initial state",
    clash,
    others,
    isSmallest: true,
  };
  const lines = verdictLines(verdict);
  assertEquals(lines.slice(0, 5), [
    "The history is not linearizable: no order of these 14 calls gives these answers",
    "These 2 answers cannot both be right:",
    '  c0  0.000..0.010 ms  {"kind":"put","key":"x","value":"1"}  {"kind":"stored"}',
    '  c20  0.020..0.030 ms  {"kind":"get","key":"x"}  {"kind":"value","value":null}',
    "The other calls do not explain it, in any order:",
  ]);
  assertEquals(lines.length, 16);
  assertEquals(lines[5], '  c2  0.002.. ms  {"kind":"put","key":"x","value":"2"}  no answer');
  assertEquals(lines.at(-1), "  and 2 before them");
  assertEquals(
    verdictLines({ ...verdict, others: [], isSmallest: false })[1],
    "Some of these 2 answers contradict each other:",
  );
  assertEquals(
    verdictLines({ ...verdict, clash: clash.slice(1) })[1],
    "This answer cannot be right:",
  );
  assertEquals(
    verdictLines({ ...verdict, premise: "times" })[4],
    "The other calls do not explain it, whatever they answered:",
  );
});

Deno.test("isEqual() tells a key from an inherited property, and ignores undefined ones", () => {
  const pairs: [Json, Json, boolean][] = [
    [{}, { constructor: 1 }, false],
    [{}, { toString: undefined }, true],
    [{ a: 1, constructor: 1 }, { constructor: 1, a: 1 }, true],
  ];
  for (const [a, b, wanted] of pairs) {
    assertEquals([isEqual(a, b), isEqual(b, a)], [wanted, wanted], JSON.stringify([a, b]));
  }
});

Deno.test("checkLinearizable() names the model if that fails, and the operation", () => {
  const strict: Model<boolean> = {
    initial: () => false,
    apply(isHeld, operation) {
      if (isHeld) throw new Error("it is held");
      return { state: operation === "acquire", result: "ok" };
    },
    encode: String,
  };
  const twice = [call("acquire", "ok", [0, 1]), call("acquire", "ok", [2, 3])];
  assertThrows(
    () => checkLinearizable(twice, strict),
    Error,
    'The model fails at "acquire": it is held at ',
  );
});

Deno.test("checkLinearizable() notices a model that changes states in place", () => {
  const hasty: Model<Json[]> = {
    initial: () => [],
    apply(list, operation) {
      list.push(operation);
      return { state: list, result: "ok" };
    },
    encode: (list) => JSON.stringify(list),
  };
  assertThrows(
    () => checkLinearizable([call("a", "ok", [0, 1])], hasty),
    Error,
    'The model fails at "a": it changed the state in place',
  );
});

Deno.test("verdictLines() lists only the last ten answers of a contradiction that is not made small", () => {
  const puts = Array.from({ length: 14 }, (_, at) => put(`${at}`, [10 * at, 10 * at + 5]));
  const history = [...puts, get("0", [200, 210])];
  const lines = verdictLines(checkLinearizable(history, kvModel, { shrinkStepsMax: 0 }));
  assertEquals([lines.length, lines.at(-1)], [13, "  and 5 before them"]);
});
