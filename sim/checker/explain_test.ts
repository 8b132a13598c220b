import { assertEquals } from "@std/assert";
import { randomInteger, seededRandom } from "../../core/random.ts";
import type { Call } from "./history.ts";
import { checkLinearizable } from "./linearizable.ts";
import { counterModel, type Model } from "./model.ts";
import { slow } from "../../tests/rigs/slow.ts";

/** A counter as a user writes it, which tells nothing but `apply`. */
const ownCounter: Model<{ total: number }> = {
  initial: () => ({ total: 0 }),
  apply(state, operation) {
    const total = state.total + Object(operation).amount;
    return { state: { total }, result: { kind: "total", total } };
  },
  encode: JSON.stringify,
};

/** No counter, since it begins again at 1000. */
const dial: Model<{ total: number }> = {
  ...ownCounter,
  apply(state, operation) {
    const total = (state.total + Object(operation).amount) % 1000;
    return { state: { total }, result: { kind: "total", total } };
  },
};

/**
 * 35 additions, of which this share has no answer. Half of those have happened. With an even seed,
 * all overlap.
 */
function additions(
  model: typeof ownCounter,
  seed: number,
  lostShare: number,
  most: number,
): Call[] {
  const random = seededRandom(BigInt(seed));
  let state = model.initial();
  return Array.from({ length: 35 }, (_, index) => {
    const operation = { kind: "add", amount: randomInteger(random, 1, most) };
    const isLost = index < 34 && random() < lostShare;
    const applied = model.apply(state, operation);
    if (!isLost || random() < 0.5) state = applied.state;
    const atUs = 1000 + 10 * index;
    return {
      client: `c${index}`,
      operation,
      result: isLost ? undefined : applied.result,
      invokeUs: randomInteger(random, seed % 2 === 0 ? 0 : atUs - 60, seed % 2 === 0 ? 99 : atUs),
      returnUs: isLost ? undefined : atUs + randomInteger(random, 0, 30),
    };
  });
}

/** A tenth of what a simulated run may spend. */
const limits = { stepsMax: 500_000, configurationsMax: 50_000, shrinkStepsMax: 0 };

slow.test("checkLinearizable() decides 35 calls of a counter, however many overlap or have no answer", () => {
  for (const model of [counterModel, ownCounter] as Model<unknown>[]) {
    for (const [seed, lostShare] of [0, 0, 0.5, 0.5, 0.8, 0.8].entries()) {
      const right = additions(ownCounter, seed, lostShare, 9);
      const all = right.reduce((sum, { operation }) => sum + Object(operation).amount, 0);
      const tooMuch = { ...right[34] as Call, result: { kind: "total", total: all + 1 } };
      const kinds = [right, right.with(34, tooMuch)].map((calls) =>
        checkLinearizable(calls, model, limits).kind
      );
      assertEquals(kinds, ["linearizable", "not linearizable"], `seed ${seed}`);
    }
  }
});

Deno.test("checkLinearizable() explains many calls without an answer by a model that tells nothing", () => {
  assertEquals(checkLinearizable(additions(dial, 5, 0.5, 200), dial, limits).kind, "linearizable");
});
