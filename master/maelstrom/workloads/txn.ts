// Nodes run transactions over lists, or over registers. The two workloads differ only in what a key
// holds.

import type { Json } from "../../../core/data/data.ts";
import { type Random, randomInteger } from "../../../core/random.ts";
import { checkTransactions, type Datatype } from "../isolation/check.ts";
import { examineList } from "../isolation/lists.ts";
import { models } from "../isolation/models.ts";
import { examineRegister } from "../isolation/registers.ts";
import { type MaelstromWorkload, txnDefaults, type TxnOptions } from "../workload.ts";

export const txnListAppend: MaelstromWorkload = transactional(
  "Run transactions that read and append to lists",
  {
    verb: "append",
    // A list that was never appended to is null, or empty.
    valueOf: (answer) => answer === null ? [] : Array.isArray(answer) ? answer : undefined,
    examine: examineList,
  },
);

export const txnRwRegister: MaelstromWorkload = transactional(
  "Run transactions that read and write registers",
  {
    verb: "w",
    // A register that was never written is null; many Go programs say 0, which no transaction
    // writes.
    valueOf: (answer) => answer === 0 ? null : answer,
    examine: examineRegister,
  },
);

function transactional(doc: string, datatype: Datatype): MaelstromWorkload {
  return {
    doc,
    answers: { txn: { txn: "array" } },
    start({ random, txn: options = txnDefaults }) {
      const draw = stepDrawer(random, datatype.verb, options);
      return {
        model: options.models
          .map((name) => models.get(name)?.isPartial ? `${name} (checked in part)` : name).join(
            ", ",
          ),
        *client() {
          for (;;) {
            const length = randomInteger(random, 1, options.lengthMax);
            yield { type: "txn", txn: Array.from({ length }, draw) };
          }
        },
        check: (calls) =>
          options.models.values().map((model) => checkTransactions(calls, datatype, model))
            .find((found) => found !== undefined),
      };
    },
  };
}

/**
 * Returns a generator of random steps. As in Maelstrom, each key in use is twice as busy as the one
 * before it, and its values count from 1.
 */
function stepDrawer(random: Random, verb: string, options: TxnOptions): () => Json {
  const { keyCount, writesPerKeyMax } = options;
  const used = new Map<number, { readonly key: number; writes: number }>();
  let keys = keyCount;
  return () => {
    const halvings = Math.floor(-Math.log2(1 - random() * (1 - 2 ** -keyCount)));
    const place = Math.max(0, keyCount - 1 - halvings);
    let slot = used.get(place) ?? { key: place, writes: 0 };
    if (random() < 0.5) return ["r", slot.key, null];
    if (slot.writes === writesPerKeyMax) slot = { key: keys++, writes: 0 };
    used.set(place, slot);
    return [verb, slot.key, ++slot.writes];
  };
}
