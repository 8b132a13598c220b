// Nodes keep a linearizable key-value store.

import type { Json } from "../../../core/data/data.ts";
import { randomInteger } from "../../../core/random.ts";
import { inOriginal, translate } from "../../../sim/checker/known_models.ts";
import { checkLinearizable, verdictLines } from "../../../sim/checker/linearizable.ts";
import type { MaelstromBody } from "../message.ts";
import { asked, type MaelstromWorkload } from "../workload.ts";

/**
 * How many keys are in use at a time, and how many requests each gets before a new one takes its
 * place.
 */
const keysMax = 3;
const requestsPerKey = 150;

export const linKv: MaelstromWorkload = {
  doc: "Keep a linearizable key-value store",
  answers: { read: { value: "any" }, write: {}, cas: {} },
  answerMsMax: 1000,
  start({ random }) {
    /** The last value of each key that a client has seen, which a cas uses as `from`. */
    const known = new Map<number, Json>();
    /** Values that a cas expects, but that no client writes. */
    const unwritten = new Set<Json>();
    let requests = 0;
    let values = 0;
    const draw = (): MaelstromBody & { readonly key: number } => {
      const key = Math.floor(requests++ / (keysMax * requestsPerKey)) * keysMax +
        randomInteger(random, 0, keysMax - 1);
      const kind = random();
      if (kind < 0.5) return { type: "read", key };
      if (kind < 0.72) return { type: "write", key, value: values++ };
      if (kind < 0.93 && known.has(key)) {
        return { type: "cas", key, from: known.get(key), to: values++ };
      }
      // Sometimes send a cas that must fail. Otherwise a node that ignores `from`, or creates a
      // missing key, would pass unless clients race.
      const from = values++;
      unwritten.add(from);
      return { type: "cas", key, from, to: values++ };
    };
    return {
      *client() {
        for (;;) {
          const request = draw();
          const reply = yield request;
          if (reply["type"] === "error") continue;
          known.set(request.key, reply["value"] ?? request["value"] ?? request["to"] ?? null);
        }
      },
      mustFail: (call) => unwritten.has(asked(call, "from")),
      check(history) {
        const { model, calls } = translate(history, "kv");
        const verdict = inOriginal(checkLinearizable([...calls.keys()], model), calls);
        if (verdict.kind === "linearizable") return undefined;
        const lines = verdictLines(verdict);
        if (verdict.kind === "unknown") return { kind: "unknown", lines, clash: [], others: [] };
        return { kind: "safety", lines, clash: verdict.clash, others: verdict.others };
      },
    };
  },
};
