// A replica's part in `ovid compact`. Its log has the text of every write, and its checkpoint an earlier state. So it
// takes a checkpoint that covers all that its group had acknowledged, and keeps no entry from before.

import type { CompactionPass } from "../../core/contract/compaction.ts";
import { entryOfData } from "../../core/grid/parts.ts";
import { checkpointIfDue } from "./execute.ts";
import { othersOf, type Step } from "./step.ts";

export function onCompact(step: Step, pass: CompactionPass): void {
  const { state: { supply, durable }, ctx: { self }, consensus, machine, store } = step;
  const position = consensus.position(step);
  const waits = (what: string, progress = 0) => pass.waits(`${self} waits ${what}`, progress);
  if (pass.phase === "expire") {
    if (machine.journal !== undefined) return;
    return pass.keeps(
      `${
        entryOfData(self)
      } remembers the last answer to each client, until that client writes again`,
    );
  }
  // A new leader may not have executed all that the last one acknowledged.
  const isLed = consensus.leads(step) ? consensus.isCurrent(step) : consensus.follows(step);
  if (pass.phase === "mark") {
    pass.positions.set(self, position);
    if (consensus.takesPart(step) && !isLed) waits("for a leader");
    return;
  }
  if (!consensus.takesPart(step)) {
    return position > 0 ? waits("to be a member of its group") : undefined;
  }
  const target = Math.max(...[self, ...othersOf(step)].map((id) => pass.positions.get(id) ?? 0));
  if (store?.incoming !== undefined) {
    return waits("for a copy of the store", store.incoming.entities.size);
  }
  if (position < target) return waits("to catch up", position);
  if (pass.phase === "catchUp" || durable.base >= target) return;
  if (!isLed || consensus.isBehind(step)) return waits("for a leader");
  supply.unwantedTo = Math.max(supply.unwantedTo ?? 0, target);
  checkpointIfDue(step, true);
  if (durable.base < target) {
    waits("for an audit, or for a replica that reads its log", durable.base);
  }
}
