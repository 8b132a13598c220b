// The takeover of an agent whose entities are in stores. Nothing is copied or built: it runs on the local replica's store.

import { assert } from "../../../core/error.ts";
import { hasOwnUpgrade } from "../../../core/host/records/upgrade_end.ts";
import { type ExecutorStep, storeOf, submitToGroup, versionField } from "./executor_state.ts";
import { newInnerHost } from "./inner_host.ts";
import { startAgent, stayClosed } from "./term_start.ts";

/** Logs the entry that raises the group's version, and moves to the stores any entities that are still in memory. */
export function upgradeStore(step: ExecutorStep): void {
  const { state, ctx, inner: { version } } = step;
  state.phase = { status: "upgradingStore" };
  if (state.takeover.groupVersion < version) ctx.note("agent.upgraded", { version });
  const hasUpgrade = state.takeover.groupVersion < version && hasOwnUpgrade(step.inner);
  submitToGroup(step, {
    kind: "store",
    term: state.term,
    ...versionField(step),
    ...hasUpgrade && { hasUpgrade },
  });
}

export function runOnStore(step: ExecutorStep): void {
  const { state, ctx, rules } = step;
  const overlay = storeOf(step)?.beginTerm(state.term);
  assert(overlay !== undefined, "the replica that has just answered has a store");
  const host = newInnerHost(step);
  host.instanceOf(ctx.attrs.name)?.runOn(overlay);
  if (state.isClosed && !rules.mayWrite(true)) stayClosed(step, { host, overlay });
  else startAgent(step, { host, overlay });
}
