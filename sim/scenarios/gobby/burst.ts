// Checks concurrent calls of one Gobby client, which are batched into shared requests. They must
// take effect once each, in the order in which they were made, and one that is refused or abandoned
// must not affect the others.

import type { AskOutcome } from "../../../agents/gobby/protocol.ts";
import { randomInteger } from "../../../core/random.ts";
import type { Stage } from "../../search/scenario.ts";
import { type Asking, resultOf, type ScriptPart } from "./script_runner.ts";
import type { GobbyLog } from "./log.ts";

type Judging = Stage<never> & { readonly log: GobbyLog };

/** Makes several calls at once on a key that nothing else writes. Each put stores its own index. */
export function* burst(stage: Judging, key: string): ScriptPart<void> {
  const { random, count } = stage;
  const asks = Array.from({ length: randomInteger(random, 3, 8) }, (_, index): Asking => {
    const put = { kind: "put", key, value: String(index) };
    const turn = random();
    const ask = turn < 0.6 ? put : turn < 0.85 ? { kind: "get", key } : { ...put, ifRevision: 1 };
    return random() < 0.1 ? { ask, deadlineMs: randomInteger(random, 1, 30) } : { ask };
  });
  const outcomes: AskOutcome[] = [];
  yield { asks, outcomes };
  count("concurrent calls", asks.length);
  const problem = validateOutcomes(stage, key, asks, outcomes);
  if (problem === undefined) return;
  stage.violated(`${problem}: ${JSON.stringify(asks)} gave ${JSON.stringify(outcomes)}`);
}

function validateOutcomes(
  { log }: Judging,
  key: string,
  asks: readonly Asking[],
  outcomes: readonly AskOutcome[],
): string | undefined {
  const stored = log.of({ kind: "key", key, only: "keys" }, 1, Infinity)
    .flatMap((event) => event.kind === "keyStored" ? [Number(event.entry.value)] : []);
  if (stored.some((index, at) => index <= (stored[at - 1] ?? -1))) {
    return `concurrent puts took effect twice or out of order, as ${stored.join(", ")}`;
  }
  let acknowledged = -1;
  for (const [index, { ask }] of asks.entries()) {
    const outcome = outcomes[index];
    const result = resultOf(outcome);
    if (result?.kind === "entry") {
      const seen = Number(result.entry?.value ?? -1);
      if (seen < acknowledged || seen > index) return `call ${index} reads put ${seen}`;
    } else if (result !== undefined && (result.kind === "refused") !== ("ifRevision" in ask)) {
      return `call ${index} has the wrong result`;
    }
    const isKnown = outcome?.kind === "done" || outcome?.certain === true;
    if (isKnown && (result?.kind === "stored") !== stored.includes(index)) {
      return `the outcome of call ${index} is not what happened`;
    }
    if (result?.kind === "stored") acknowledged = index;
  }
  return undefined;
}
