import { assert, assertEquals } from "@std/assert";
import type { Json } from "../../core/data/data.ts";
import { randomInteger, seededRandom } from "../../core/random.ts";
import { compareAnswers, describeWrongAnswer, findWrongAnswer } from "./expected.ts";
import type { Call } from "./history.ts";
import { checkLinearizable } from "./linearizable.ts";
import { counterModel, kvModel, type Model } from "./model.ts";
import { slow } from "../../tests/rigs/slow.ts";

const total = (total: number) => ({ kind: "total", total });

function add(amount: number, invokeUs: number, returnUs?: number, answer = 0): Call {
  const result = returnUs === undefined ? undefined : total(answer);
  return { client: "ann", operation: { kind: "add", amount }, result, invokeUs, returnUs };
}

function wrongIn(history: readonly Call[], model: Model<string>, stepsMax?: number) {
  const verdict = checkLinearizable(history, model);
  if (verdict.kind !== "not linearizable") return undefined;
  return findWrongAnswer(history, model, verdict.clash, stepsMax);
}

Deno.test("findWrongAnswer() says what the total should have been", () => {
  const history = [add(2, 0, 1, 2), add(3, 2), add(4, 4, 5, 4)];
  const wrong = wrongIn(history, counterModel);
  assertEquals(wrong?.possible, [total(6), total(9)]);
  assertEquals(
    wrong && describeWrongAnswer(wrong),
    'For {"kind":"add","amount":4} of ann: expected total to be at least 6, got 4',
  );
  assertEquals(
    wrongIn(history, counterModel, 1)?.expected,
    "an answer that agrees with the other calls",
  );
});

Deno.test("findWrongAnswer() looks only at the key of the contradiction", () => {
  const call = (operation: Json, result: Json, at: number) => (
    { client: "ann", operation, result, invokeUs: at, returnUs: at + 1 }
  );
  const wrong = wrongIn([
    call({ kind: "put", key: "x", value: "1" }, { kind: "stored" }, 0),
    call({ kind: "put", key: "y", value: "2" }, { kind: "stored" }, 2),
    call({ kind: "get", key: "x" }, { kind: "value", value: null }, 4),
  ], kvModel);
  assertEquals([wrong?.expected, wrong?.seen], ['value to be "1"', "null"]);
});

slow.test("findWrongAnswer() lists exactly the answers that the checker would accept", () => {
  const random = seededRandom(1n);
  const draw = (most: number) => randomInteger(random, 0, most);
  let found = 0;
  for (let round = 0; round < 100; round++) {
    let sum = 0;
    const history = Array.from({ length: 5 }, (_, index) => {
      const [amount, at] = [1 + draw(2), 100 * index];
      sum += draw(5) === 0 ? 0 : amount;
      return add(amount, at, draw(3) === 0 ? undefined : at + 1 + index + 100 * draw(2), sum);
    });
    const wrong = wrongIn(history, counterModel);
    if (wrong === undefined) continue;
    found++;
    const untilUs = wrong.call.returnUs ?? 0;
    const answering = (result: Json) =>
      history.map((call) => {
        if (call === wrong.call) return { ...call, result };
        const isEarlier = (call.returnUs ?? 0) < untilUs;
        return isEarlier ? call : { ...call, result: undefined, returnUs: undefined };
      });
    const accepted = Array.from({ length: 16 }, (_, each) => total(each))
      .filter((result) => wrongIn(answering(result), counterModel) === undefined);
    assertEquals(new Set(wrong.possible), new Set(accepted));
  }
  assert(found > 30);
});

Deno.test("compareAnswers() names a field only if the answers differ in no other", () => {
  const expected = (possible: Json[], seen: Json) => compareAnswers(possible, seen).expected;
  assertEquals(expected([total(3), total(1)], total(4)), "total to be at most 3");
  assertEquals(expected([total(3), total(1)], total(2)), "total to be 1 or 3");
  assertEquals(expected([1, 2, 4, 6, 8], 5), "one of 5 values, of which 4 and 6 are nearest");
  assertEquals(expected([{ a: { b: 1 } }], { a: { b: 2 } }), "a.b to be 1");
  assertEquals(expected([{ a: 1, b: 1 }], { a: 2, b: 2 }), '{"a":1,"b":1}');
  assertEquals(expected([{ a: 1 }], {}), '{"a":1}');
  assertEquals(expected([..."abcdef"], "z"), '"a", "b", "c", "d" or one of 2 others');
});

Deno.test("compareAnswers() shows where two long values differ", () => {
  const long = (middle: string) => `${"x".repeat(200)}${middle}${"y".repeat(200)}`;
  const { expected, seen } = compareAnswers([long("ann")], long("bob"));
  assert(expected.includes("ann") && seen.includes("bob"), `${expected}, ${seen}`);
  assert(seen.length < 140);
});
