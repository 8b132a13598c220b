// All workloads, by the names that Maelstrom gives them.

import { identityOf } from "../message.ts";
import { answered, asked, fateOf, finding, type MaelstromWorkload, nodeOf } from "../workload.ts";
import { gCounter, pnCounter } from "./counters.ts";
import { broadcast, gSet } from "./gathering.ts";
import { kafka } from "./kafka.ts";
import { linKv } from "./lin_kv.ts";
import { txnListAppend, txnRwRegister } from "./txn.ts";
import { randomInteger } from "../../../core/random.ts";
import type { Call } from "../../../sim/checker/history.ts";
import { isEqual } from "../../../core/data/equal.ts";

export const echo: MaelstromWorkload = {
  doc: "Answer with the text that was sent",
  answers: { echo: { echo: "any" } },
  // Maelstrom counts an error or a timeout as a wrong echo.
  isAlwaysAvailable: true,
  start: ({ random }) => ({
    *client() {
      for (;;) yield { type: "echo", echo: `Please echo ${randomInteger(random, 0, 127)}` };
    },
    check(calls) {
      const wrong = calls.find((call) =>
        fateOf(call) === "done" && !isEqual(asked(call, "echo"), answered(call, "echo"))
      );
      if (wrong === undefined) return undefined;
      return finding("safety", `${nodeOf(wrong)} has not echoed what it was sent`, [wrong]);
    },
  }),
};

export const uniqueIds: MaelstromWorkload = {
  doc: "Make ids that no other node makes, and that are never repeated",
  answers: { generate: { id: "any" } },
  start: () => ({
    *client() {
      for (;;) yield { type: "generate" };
    },
    check(calls) {
      const seen = new Map<string, Call>();
      for (const call of calls) {
        if (fateOf(call) !== "done") continue;
        const id = identityOf(answered(call, "id"));
        const first = seen.get(id);
        if (first !== undefined) {
          return finding("safety", `The id ${id} was given out twice`, [first, call]);
        }
        seen.set(id, call);
      }
      return undefined;
    },
  }),
};

export const workloads: ReadonlyMap<string, MaelstromWorkload> = new Map([
  ["echo", echo],
  ["unique-ids", uniqueIds],
  ["broadcast", broadcast],
  ["g-set", gSet],
  ["g-counter", gCounter],
  ["pn-counter", pnCounter],
  ["lin-kv", linKv],
  ["kafka", kafka],
  ["txn-rw-register", txnRwRegister],
  ["txn-list-append", txnListAppend],
]);
