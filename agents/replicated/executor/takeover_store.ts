// The end of a takeover: the agent runs on the local replica's store. Nothing in a store is copied or built.

import type { Host } from "../../../core/host/host.ts";
import { resign } from "./execution.ts";
import { hasOwnUpgrade } from "../../../core/host/records/upgrade_end.ts";
import { type ExecutorStep, storeOf, submitToGroup, versionField } from "./executor_state.ts";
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

/** Starts the agent, on the local replica's store if the group has stores. `host` has all that is not in them. */
export function runAgent(step: ExecutorStep, host: Host): void {
  const { state, state: { takeover: { ledger } }, ctx, rules } = step;
  const store = ledger !== undefined || state.stores === "used" ? storeOf(step) : undefined;
  // The store may have stopped since the state was copied, or have got the records of a later term.
  if (ledger !== undefined && (store?.position !== ledger || !store.canServe)) return resign(step);
  const overlay = store?.beginTerm(state.term);
  if (overlay !== undefined) host.instanceOf(ctx.attrs.name)?.runOn(overlay);
  if (state.isClosed && !rules.mayWrite(true)) stayClosed(step, { host, overlay });
  else startAgent(step, { host, overlay });
}
