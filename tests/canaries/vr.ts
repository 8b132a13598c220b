// Viewstamped Replication with one broken rule at a time: the mistakes of a well-known implementation, those that the
// paper warns of, and those that are easy to make. Each must be caught.

import { replicaAttrs } from "../../agents/group/attrs.ts";
import { makeVrClient, vrClient, vrClientRules } from "../../agents/group/client/client.ts";
import { builtInMachines } from "../../agents/machines.ts";
import { makeVrReplica, vrReplica } from "../../agents/built_in_replicas.ts";
import { type VrRules, vrRules } from "../../agents/vr/rules.ts";
import { opNumber, type ReplicaState } from "../../agents/vr/state.ts";
import type { ReplicaContext } from "../../agents/vr/status.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { lengths } from "../../core/data/lengths.ts";
import { leaseCanaries, mishearing } from "./group_lease.ts";
import { longLines } from "./long_lines.ts";
import { sharedCanaries } from "./shared_entry.ts";
import { vrScenario, vrScenarioOf } from "../../sim/scenarios/vr/scenario.ts";
import { type Canary, withLargeCheckpoints } from "./canary.ts";

const breaches: { readonly [name: string]: Partial<VrRules> } = {
  "a client table that forgets the request": {
    remember: (sessions, mark, result) =>
      vrRules.remember(sessions, { ...mark, request: mark.request - 1 }, result),
  },
  "a log of the view that was voted for last": { lastNormalAfterVote: (_lastNormal, view) => view },
  "a log cut one entry too late": {
    cutLog: (log, base, after) => log.slice(0, Math.max(0, after - base + 1)),
  },
  "a log cut one entry too early": {
    cutLog: (log, base, after) => log.slice(0, Math.max(0, after - base - 1)),
  },
  "state asked for in a view that is over": { requestedView: (_view, lastNormal) => lastNormal },
  "entries taken wherever they begin": { fitting: (_op, { entries }) => [...entries] },
  "a quorum that is half": { quorum: (size) => Math.ceil(size / 2) },
  "a vote that is not on disk": { voteRecord: () => undefined },
  "a recovered view that forgets the own vote": {
    recoveredView: (_own, answers) => Math.max(0, ...answers),
  },
  "a commit without a quorum": { committedOp: (held) => Math.max(...held) },
  "a client table lost in a view change": { sessionsAfterViewChange: () => new Map() },
  "a lease read without the lease": { holdsLease: () => true },
  "a reconfiguration without state transfer": { isComplete: () => true },
  "a replaced disk that passes for the old one": { firstIncarnation: () => 0 },
};

/**
 * A primary that has the others begin the next view when its box stops. It still serves its clients, but takes no part in
 * the group any more, and so does not hear of that view.
 */
const staying: AgentDefinition = {
  ...vrReplica,
  on: Object.fromEntries(
    Object.entries(vrReplica.on).map(([type, handler]) => [type, (state, message, ctx) => {
      const { toRedirect } = state as ReplicaState;
      if (toRedirect === undefined || type === "request") handler(state, message, ctx);
    }]),
  ),
  onStop(state, ctx) {
    const replica = state as ReplicaState;
    const { status, view, durable: { epoch, replicas } } = replica;
    const primary = ctx as ReplicaContext;
    if (status !== "normal" || vrRules.primaryOf(replicas, view) !== primary.self) return;
    replica.toRedirect = new Set();
    for (const { agent } of replicas) {
      if (agent === primary.self) continue;
      primary.sendTo(agent, { type: "startViewChange", epoch, view: view + 1 });
    }
  },
};

/** A primary whose PREPARE never waits for a step of its own, even if this step begins an epoch. */
const hasty: AgentDefinition = {
  ...vrReplica,
  init: (attrs, self) =>
    Object.defineProperty(vrReplica.init(attrs, self), "pausing", { get: () => false, set() {} }),
};

/** A replaced replica that counts those, too, that have begun an earlier epoch. */
const retiring: AgentDefinition = {
  ...vrReplica,
  init(attrs, self) {
    const state = vrReplica.init(attrs, self) as ReplicaState;
    state.epochStarted.clear = () => {};
    return state;
  },
};

/** A replica that takes these messages of an earlier view for messages of its own. */
function timeless(type: string): AgentDefinition {
  return mishearing<ReplicaState>(
    vrReplica,
    [type],
    (message, { view, durable: { replicas } }) => {
      const sent = Number(message["view"]);
      // Other checks notice that the primary is another.
      const isAlike = vrRules.primaryOf(replicas, sent) === vrRules.primaryOf(replicas, view);
      return sent < view && isAlike ? { ...message, view } : message;
    },
  );
}

/** A replica that takes a part of the log of an earlier view for a part of the one that it fetches. */
const undiscerning = mishearing<ReplicaState>(vrReplica, ["newState"], (message, { transfer }) => {
  if (transfer?.want !== "view" || Number(message["view"]) >= transfer.view) return message;
  return { ...message, view: transfer.view, lastNormal: transfer.lastNormal };
});

/** Mistakes that only mail from several views ago shows: the fault `straggler`. */
const lateCanaries: readonly Canary[] = Object.entries({
  "an acknowledgement of an earlier view": timeless("prepareOk"),
  "a vote for an earlier view": timeless("doViewChange"),
  "the start of an earlier view": timeless("startView"),
  "a fetched log of an earlier view": undiscerning,
}).map(([name, replica]) => ({ name, scenario: vrScenarioOf(replica), verdict: "safety" }));

/** A replica that executes its whole log in one step, fills its votes with it, and learns nothing from delays. */
const unbounded: AgentDefinition = {
  ...vrReplica,
  attrs: replicaAttrs(builtInMachines)
    .transform((attrs) => ({ ...attrs, partLength: lengths.part })),
  init: (attrs, self) =>
    Object.defineProperty(vrReplica.init(attrs, self), "delay", {
      get: () => ({ ms: 0, at: 0 }),
      set() {},
    }),
};

export const vrCanaries: readonly Canary[] = [
  {
    // Few views change with pre-votes, and only some of these changes are wrong. Without pre-votes a group is still safe,
    // but one broken link may keep it from electing a primary.
    name: "a log chosen by its length alone",
    scenario: vrScenarioOf(makeVrReplica({
      rules: {
        ...vrRules,
        isMissed: () => true,
        chooseLog: (votes) => [...votes].sort(([, a], [, b]) => b.op - a.op)[0]?.[0],
      },
    })),
    verdict: "safety",
  },
  ...Object.entries(breaches).map(([name, breach]) => ({
    name,
    scenario: vrScenarioOf(makeVrReplica({ rules: { ...vrRules, ...breach } })),
  })),
  {
    name: "a checkpoint that changes while it is encoded",
    scenario: withLargeCheckpoints(
      vrScenarioOf(makeVrReplica({ rules: { ...vrRules, mayCheckpoint: () => true } })),
    ),
  },
  {
    // The client is part of the mistake: one that checks more than the number asks again, and is answered.
    name: "a reply to any client with the same number",
    scenario: vrScenarioOf(
      makeVrReplica({ rules: { ...vrRules, replyKey: ({ request }) => String(request) } }),
      makeVrClient({
        ...vrClientRules,
        isAnswer: (reply, { request }) => reply.request === request,
      }),
    ),
  },
  { name: "a primary that hands over and goes on", scenario: vrScenarioOf(staying) },
  { name: "a PREPARE sent before its epoch is on disk", scenario: vrScenarioOf(hasty) },
  { name: "a replaced replica that retires too early", scenario: vrScenarioOf(retiring) },
  {
    name: "an acknowledgement taken for one of the whole log",
    scenario: vrScenarioOf(
      mishearing<ReplicaState>(
        vrReplica,
        ["prepareOk"],
        (message, { durable }) => ({ ...message, op: opNumber(durable) }),
      ),
    ),
  },
  ...lateCanaries,
  {
    name: "votes and steps that grow with the log",
    scenario: vrScenarioOf(unbounded),
    verdict: "liveness",
  },
  ...sharedCanaries((breach) => vrScenarioOf(makeVrReplica({ rules: { ...vrRules, ...breach } }))),
  ...leaseCanaries(vrReplica, vrScenarioOf, {
    promises: ["prepareOk"],
    elections: ["startViewChange", "doViewChange"],
  }),
  { name: "replies before the sync", scenario: { ...vrScenario, sendBeforeSync: true } },
  longLines(vrScenarioOf(makeVrReplica(), vrClient, makeVrReplica())),
];
