// The last phases of a takeover, for an agent whose state is one value in memory. A ledger that is
// in the replicas' stores is not part of that value.
//
// - `building`: the executor copies the state from the local replica in slices, and builds the
//   agent from the copy.
// - `upgrading`, only if its code is newer than the group's version: it commits the upgraded state.

import { copyInSlices } from "../../../core/data/copy.ts";
import { isComplete, nextSlice, sliceData } from "../../../core/data/slices.ts";
import type { Host } from "../../../core/host/host.ts";
import { storedIn } from "../../../core/host/records/ledger.ts";
import type { AgentId } from "../../../core/id.ts";
import { type ReplicatedJournal, versionOf } from "../log/journal.ts";
import { partLength } from "../handover/protocol.ts";
import {
  type Building,
  type ExecutorStep,
  submitToGroup,
  type Upgrading,
} from "./executor_state.ts";
import { newInnerHost, rerouteAgent } from "./inner_host.ts";
import { runAgent, sayBusy } from "./term_start.ts";
import type { Data } from "../../../core/data/data.ts";
import { resign } from "./execution.ts";

/** How many slices of the build run in one step, before the executor yields to other work. */
const slicesPerStep = 4;

/**
 * Builds the agent from a copy of the journal state `source`, or from its initial state if `source`
 * is undefined.
 */
export function buildFromJournal(step: ExecutorStep, source: Building["source"]): void {
  const host = newInnerHost(step);
  const { name } = step.ctx.attrs;
  const builder = source === undefined ? rebuild(host, name) : copyAndRebuild(host, name, source);
  buildAgent(step, { status: "building", builder, source });
}

/**
 * Builds the agent from the state that a handover has brought. No replica shares that object, so it
 * needs no copy.
 */
export function buildFromArrival(step: ExecutorStep, durable: Data): void {
  const { ctx, inner: { version } } = step;
  const builder = rebuild(newInnerHost(step), ctx.attrs.name, { version, durable });
  buildAgent(step, { status: "building", builder });
}

type VersionedState = Pick<ReplicatedJournal, "version" | "durable">;

function* copyAndRebuild(host: Host, name: AgentId, source: VersionedState): Building["builder"] {
  const { version, durable = null } = source;
  return yield* rebuild(host, name, { version, durable: yield* copyInSlices(durable) });
}

function* rebuild(host: Host, name: AgentId, copy?: VersionedState): Building["builder"] {
  yield* host.rebuild(name, copy && { copy, records: [] });
  return host;
}

/** Runs the next slices of the build. When the build is done, starts the agent or its upgrade. */
export function buildAgent(step: ExecutorStep, phase: Building): void {
  const { state, ctx, inner } = step;
  const { builder, source } = phase;
  // The copy is consistent while the term is unchanged: only this executor may write in its term,
  // and it has not written yet.
  if (source !== undefined && source.term !== state.term) return resign(step);
  state.phase = phase;
  let next = builder.next();
  for (let pauses = 1; !next.done && pauses < slicesPerStep; pauses++) next = builder.next();
  if (!next.done) return pauseTakeover(step);
  const host = next.value;
  // The grid may have changed between the slices of the build.
  rerouteAgent(step, host);
  if (state.isClosed || state.takeover.groupVersion >= versionOf(inner)) {
    return runAgent(step, host);
  }
  const parts = encodeInParts(host.inspect(ctx.attrs.name)?.state);
  state.phase = { status: "upgrading", host, parts, offset: 0 };
  sendUpgrade(step, state.phase);
}

/** Encodes the stored part of an agent's state, in parts that each fit in one log operation. */
function* encodeInParts(state: object = {}): Upgrading["parts"] {
  const slices = sliceData(storedIn(state));
  let rest = "";
  while ((rest += nextSlice(slices, partLength - rest.length)) !== "") {
    const text = rest.slice(0, partLength);
    rest = rest.slice(partLength);
    yield { text, isLast: rest === "" && isComplete(slices) };
  }
}

/**
 * Gives the group the next part of the upgraded state, or starts the agent once the group has all
 * of it.
 */
export function sendUpgrade(step: ExecutorStep, phase: Upgrading): void {
  const { state: { term }, ctx, inner: { version } } = step;
  const part = phase.parts.next();
  if (part.done) {
    ctx.note("agent.upgraded", { version });
    return runAgent(step, phase.host);
  }
  submitToGroup(step, { kind: "upgrade", term, version, offset: phase.offset, ...part.value });
  phase.offset += part.value.text.length;
  sayBusy(step);
}

/**
 * Yields until the box's next step, and asks the other executors to wait. Without that request,
 * takeovers could livelock:
 *
 * 1. Executor A copies a large state, which delays the heartbeats of the replica beside it.
 * 2. The replica beside B is elected. B takes over, which ends A's term, and begins to copy.
 * 3. The same happens to B.
 */
function pauseTakeover(step: ExecutorStep): void {
  step.ctx.setTimer("look", 0);
  sayBusy(step);
}
