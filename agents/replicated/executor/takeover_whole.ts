// The takeover of an agent whose state is one value in memory. A ledger that is in stores is no part of it.
//
//   reading     The executor copies the state from the local replica, slice by slice.
//   building    It builds the agent from the copy.
//   upgrading   Only with newer code than the group's: it gives the group the upgraded state.

import { type Copy, endCopy, takeStep } from "../../../core/data/copy.ts";
import { isComplete, nextSlice, sliceData } from "../../../core/data/slices.ts";
import type { Host } from "../../../core/host/host.ts";
import { storedIn } from "../../../core/host/records/ledger.ts";
import type { AgentId } from "../../../core/id.ts";
import type { Infer } from "../../../core/schema/schema.ts";
import { versionOf } from "../log/journal.ts";
import { type journalResult, oldPartLength } from "../protocol.ts";
import {
  type ExecutorStep,
  type Reading,
  submitToGroup,
  type Upgrading,
} from "./executor_state.ts";
import { newInnerHost, rerouteAgent } from "./inner_host.ts";
import { runAgent } from "./takeover_store.ts";
import { sayBusy } from "./term_start.ts";

/** How often the rebuilding of the agent may pause before the executor lets its box do other work. */
const pausesAtOnce = 4;

type Slice = Infer<typeof journalResult>["slice"];

/** Adds a slice to the copy. All slices are of one state: only this executor can change it in its term, and has not begun. */
export function takeSlice(step: ExecutorStep, reading: Reading, slice: Slice): void {
  if (slice === undefined) return beginBuilding(step, undefined);
  for (const each of slice.steps) takeStep(reading.copy, each);
  if (slice.isLast) return beginBuilding(step, { version: slice.version, copy: reading.copy });
  reading.slices++;
  // A duplicate of this answer no longer counts.
  step.state.request++;
  step.state.takeover.reads = 0;
  pauseTakeover(step);
}

/** A whole copy of the durable state. */
interface Copied {
  readonly version: number;
  readonly copy: Copy;
}

export function beginBuilding(step: ExecutorStep, copied: Copied | undefined): void {
  const builder = rebuilt(newInnerHost(step), step.ctx.attrs.name, copied);
  step.state.phase = { status: "building", builder };
  buildAgent(step, builder);
}

function* rebuilt(host: Host, name: AgentId, copied?: Copied): Generator<void, Host> {
  const copy = copied && { version: copied.version, durable: yield* endCopy(copied.copy) };
  yield* host.rebuild(name, copy && { copy, records: [] });
  return host;
}

/** Builds the agent a little further, and starts it once it is whole. */
export function buildAgent(step: ExecutorStep, builder: Generator<void, Host>): void {
  const { state, ctx, inner } = step;
  let next = builder.next();
  for (let pauses = 1; !next.done && pauses < pausesAtOnce; pauses++) next = builder.next();
  if (!next.done) return pauseTakeover(step);
  const host = next.value;
  // The grid may have changed during the pauses.
  rerouteAgent(step, host);
  if (state.isClosed || state.takeover.groupVersion >= versionOf(inner)) {
    return runAgent(step, host);
  }
  const parts = encodeInParts(host.inspect(ctx.attrs.name)?.state);
  state.phase = { status: "upgrading", host, parts, offset: 0 };
  sendUpgrade(step, state.phase);
}

/** What is stored of an agent's state, as text, in parts that each fit in one operation of its journal. */
function* encodeInParts(state: object = {}): Upgrading["parts"] {
  const slices = sliceData(storedIn(state));
  let rest = "";
  while ((rest += nextSlice(slices, oldPartLength - rest.length)) !== "") {
    const text = rest.slice(0, oldPartLength);
    rest = rest.slice(oldPartLength);
    yield { text, isLast: rest === "" && isComplete(slices) };
  }
}

/** Gives the group the next part of the upgraded state, or starts the agent once the group has all of it. */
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
 * Resumes the takeover in the box's next step, and asks the other executors to wait. Otherwise no executor might ever finish:
 *
 * 1. Executor A copies a large state, which delays the heartbeats of the replica beside it.
 * 2. The replica beside B is elected. B takes over, which ends A's term, and begins to copy.
 * 3. The same happens to B.
 */
function pauseTakeover(step: ExecutorStep): void {
  step.ctx.setTimer("look", 0);
  sayBusy(step);
}
