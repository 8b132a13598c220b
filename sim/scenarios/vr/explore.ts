// The subject `vr` of `ovid explore`: a small grid of Viewstamped Replication, and its judge.

import { makeVrReplica } from "../../../agents/built_in_replicas.ts";
import { type VrRules, vrRules } from "../../../agents/vr/rules.ts";
import type { ReplicaState } from "../../../agents/vr/state.ts";
import type { Subject } from "../../explore/explore.ts";
import type { BoxStep } from "../../explore/state.ts";
import { groupSubject } from "../group/explore.ts";

/**
 * Rules without pre-votes: a replica replaces its primary as soon as it misses it. Safety does not
 * depend on pre-votes, and they would add too many states.
 */
export const impatientVr: VrRules = { ...vrRules, isMissedByQuorum: () => true };

/** What the judge of `vr` remembers. */
interface VrSeen {
  /**
   * The committed entries by op-number minus 1, each as the first replica committed it, with that
   * replica's view.
   */
  readonly committed: readonly { readonly entry: string; readonly view: number }[];
  /** The primary that began each view, and its log at that time. */
  readonly begun: Readonly<
    Record<number, { readonly agent: string; readonly log: readonly string[] }>
  >;
}

/**
 * The subject `vr`: one operation of one client at three replicas. All replicas commit the same, no
 * view has two primaries or begins without what was committed before it, and answered operations
 * were committed.
 */
export const vrSubject: Subject<VrSeen> = groupSubject(makeVrReplica({ rules: impatientVr }), {
  name: "vr",
  doc: "Three replicas of a counter, one operation of one client, one view change",
  seen: { committed: [], begun: {} },
  judge: judgeVr,
});

function judgeVr(seen: VrSeen, step: BoxStep, violated: (what: string) => never): VrSeen {
  const committed = [...seen.committed];
  const begun = { ...seen.begun };
  for (const [agent, { state }] of step.to.agents) {
    if (!("durable" in state) || !("commit" in state)) continue;
    // The cast is safe: in this grid only a replica has both `durable` and `commit`.
    const { durable, commit, view, status } = state as ReplicaState;
    const log = durable.log.map((entry) => JSON.stringify(entry));
    for (const [index, entry] of log.slice(0, commit).entries()) {
      const known = committed[index] ??= { entry, view };
      if (known.entry === entry) continue;
      violated(`${agent} commits ${entry} as op ${index + 1}, which was ${known.entry}`);
    }
    if (status !== "normal" || vrRules.primaryOf(durable.replicas, view) !== agent) continue;
    const first = begun[view] ??= { agent, log };
    if (first.agent !== agent) {
      violated(`${agent} and ${first.agent} are both primary in view ${view}`);
    }
  }
  // Section 4.2: what was committed in an earlier view is in the log of every later one, whichever
  // is seen first.
  for (const [view, { agent, log }] of Object.entries(begun)) {
    const lost = committed.findIndex((known, index) =>
      known.view < Number(view) && log[index] !== known.entry
    );
    if (lost < 0) continue;
    violated(`${agent} begins view ${view} without op ${lost + 1}, ${committed[lost]?.entry}`);
  }
  const isAnswered = step.outputs.some(({ output }) => JSON.stringify(output).includes("applied"));
  if (isAnswered && !committed.some(({ entry }) => JSON.parse(entry).command.kind === "apply")) {
    violated("the client has an answer to an operation that no replica has committed");
  }
  return { committed, begun };
}
