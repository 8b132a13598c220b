// A server's part in `ovid compact`. Old values are in two places of the replicated state: in the history, and in the
// group's last answer to each server that has been the master. So the master drops the history (see `dropHistory`), and each
// other server gets a new last answer.

import type { CompactionPass } from "../../../core/contract/compaction.ts";
import { knownOwner } from "../../lease/lease.ts";
import type { ServerMessage } from "../protocol.ts";
import type { ServerStep } from "./state.ts";

export function onCompact({ state, ctx, lease }: ServerStep, pass: CompactionPass): void {
  if (pass.phase !== "expire") return;
  const ids = state.compaction?.ids ?? [];
  if (state.compaction === undefined || !ids.includes(pass.id)) {
    state.compaction = { ids: [pass.id, ...ids].slice(0, idsMax) };
  }
  const { compaction } = state;
  compaction.wantsDrop = state.phase !== "none" && !compaction.hasDropped;
  if (compaction.hasDropped) return;
  if (state.phase === "none") {
    if (compaction.isAnswered && knownOwner(lease).owner !== null) return;
    if (compaction.question === undefined) {
      const id = compaction.question = ++state.asked;
      ctx.sendTo(ctx.attrs.group, { type: "invoke", id, command: { kind: "checkEpoch" } });
    }
  }
  pass.waits(`${ctx.self} waits for its group to drop the history`);
}

/** How many commands that run at once a server tells apart. */
const idsMax = 16;

/** Takes the group's answer to the question of {@linkcode onCompact}, and ignores others. */
export function onCompactionResult(
  { state: { compaction } }: ServerStep,
  { id, outcome }: ServerMessage<"result">,
): void {
  if (compaction?.question !== id) return;
  if (outcome.kind === "epoch") compaction.isAnswered = true;
  else delete compaction.question;
}
