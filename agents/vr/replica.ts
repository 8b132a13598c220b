// Viewstamped Replication as the protocol of a group. Begin to read here, with agents/group/replica.ts and the paper:
// the files beside this one follow it section by section.

import { requestTypes } from "../group/protocol.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { replicaAttrs } from "../group/attrs.ts";
import { drawElectionTimeout } from "../group/leader/election_timeout.ts";
import {
  announceEpoch,
  followsGrid,
  makeHandlers,
  type ReplicaSetup,
  unlessOverloaded,
} from "../group/replica.ts";
import { takeHeld } from "../group/requests.ts";
import type { ConsensusProtocol } from "../group/step.ts";
import {
  advance,
  checkpoint,
  onCommit,
  onElectionTimer,
  onExecute,
  onHeartbeat,
  onPauseEnd,
  onPrepare,
  onPrepareOk,
} from "./normal.ts";
import { vrProtocol } from "./protocol.ts";
import { enterEpoch, informOfEpoch, onEpochStarted, onStartEpoch } from "./reconfiguration.ts";
import { applyRecord } from "./records.ts";
import { onRecovery, onRecoveryResponse, onStart, sendRecovery } from "./recovery.ts";
import { type VrRules, vrRules } from "./rules.ts";
import { checkReplica, entryAt, newDurable, newVolatile, opNumber, recordSchema } from "./state.ts";
import { askForEpoch, askForState, catchUp, onFetch, onGetState } from "./state_transfer.ts";
import { isActingPrimary, primaryOf, sendToOthers, stampOf, type VrStep } from "./status.ts";
import {
  onDoViewChange,
  onLead,
  onNewState,
  onPreVote,
  onPreVoted,
  onStartView,
  onStartViewChange,
  sendVote,
  standForPrimary,
  startViewChange,
  startViewOf,
} from "./view_change.ts";
import { defineSystemAgent } from "../../core/host/system_agent.ts";

const vr: ConsensusProtocol<VrStep> = {
  name: "vr",
  members: ({ state }) => state.durable.replicas,
  stamp: stampOf,
  leader: (step) => primaryOf(step),
  leads: isActingPrimary,
  follows: (step) => step.state.status === "normal" && !isActingPrimary(step),
  isCurrent: ({ state }) => state.commit >= state.viewOp,
  position: ({ state }) => state.commit,
  positionOf: ({ state }, member) => state.acknowledged.get(member),
  isBehind: ({ state }) => state.transfer !== undefined || state.toExecute > 0,
  takesPart: ({ state: { status } }) => status !== "spare" && status !== "replaced",
  mayPropose,
  awaitsLeader(step) {
    const { status } = step.state;
    return status === "normal" ? isActingPrimary(step) : vr.takesPart(step);
  },
  checkpointOf({ state }) {
    const { op, application } = state.durable.checkpoint;
    return { position: op, application };
  },
  uncovered: ({ state }) => state.commit - state.durable.checkpoint.op,
  checkpoint,
  // Doubles after each view that did not last, so that a view can last even when links are slow.
  timeoutMs: ({ state, ctx }) => ctx.attrs.viewChangeMs * 2 ** Math.min(state.attempts, 6),
  onLeaderAlive(step) {
    if (step.state.status !== "normal") return;
    step.state.attempts = 0;
    drawElectionTimeout(step);
    announceEpoch(step);
  },
  resign: (step) => startViewChange(step, step.state.view + 1),
  askForPreVotes: (step) => sendToOthers(step, { type: "preVote", ...stampOf(step) }),
  // This replica has just reached a quorum; the next in turn may not be able to.
  startElection: standForPrimary,
  enterEpoch,
  informOfEpoch,
  followEpoch: askForEpoch,
  catchUp,
  lead: onLead,
  handOver: startViewOf,
  settle(step) {
    advance(step);
    if (step.state.held.size === 0) return;
    takeHeld(step);
    advance(step);
  },
};

/** Discards the entries that an abandoned transfer has staged, which may contain deleted data. */
function dropStaged(state: VrStep["state"], ctx: VrStep["ctx"]): void {
  if (state.status === "normal" && state.transfer === undefined && state.durable.staged?.length) {
    ctx.append({ kind: "stage", offset: 0, entries: [] });
  }
}

/** The agent type `vr_replica` for the given machines. */
export function defineVrReplica(options: ReplicaSetup<VrRules>): AgentDefinition {
  const { rules = vrRules, machines } = options;
  const handlers = makeHandlers(vr, rules, options);
  const { machineOf, stepOf, open, inEpoch, asMember, alone, onClient, onStop, status } = handlers;
  return defineSystemAgent({
    type: "vr_replica",
    version: 1,
    replica: "vr",
    doc:
      "Keeps a machine, such as kv, together with other replicas: as long as a majority of them runs and is " +
      "connected, no operation is lost, and all agree.",
    attrs: replicaAttrs(machines),
    protocol: vrProtocol,
    timers: [
      "prepare",
      "execute",
      "heartbeat",
      "patience",
      "resend",
      "fetch",
      "store",
      "round",
    ],
    // PREPARE need not wait for the primary's disk: its own vote counts only in the commit-number of a later message.
    early: ["prepare"],
    // The answer to getState shows how far a replica is. It changes nothing.
    fromClients: [...requestTypes, "getState"],
    record: recordSchema,
    durable(attrs) {
      const machine = machineOf(attrs.machine);
      return newDurable(machine.name, machine.initial(), attrs.replicas);
    },
    apply(durable, record) {
      applyRecord(durable, record, handlers.machineFor(durable), rules);
    },
    init: newVolatile,
    prepare: (state) => handlers.prepare(state, state.durable.log),
    start: (state, ctx, why) => open(onStart)(state, why, ctx),
    on: {
      ...onClient,
      ...handlers.onMember,
      prepare: asMember(unlessOverloaded(onPrepare)),
      prepareOk: asMember(onPrepareOk),
      commit: asMember(onCommit),
      preVote: asMember(onPreVote),
      preVoted: asMember(onPreVoted),
      startViewChange: asMember(onStartViewChange),
      doViewChange: asMember(onDoViewChange),
      startView: asMember(onStartView),
      recovery: asMember(onRecovery),
      recoveryResponse: asMember(onRecoveryResponse),
      getState: inEpoch(onGetState),
      newState: inEpoch(unlessOverloaded(onNewState)),
      startEpoch: open(onStartEpoch),
      epochStarted: inEpoch(onEpochStarted),
    },
    onTimer: {
      prepare: (state, ctx) => onPauseEnd(stepOf(state, ctx)),
      execute: alone(onExecute),
      heartbeat: (state, ctx) => onHeartbeat(stepOf(state, ctx)),
      patience: alone(onElectionTimer),
      resend: alone(onResend),
      fetch: alone(onFetch),
      store: handlers.onStoreTimer,
      round: handlers.onRoundTimer,
    },
    onStop,
    status,
    check: checkReplica,
  }, {
    ...followsGrid(),
    readAlone: handlers.readAlone,
    compact(state, ctx, pass) {
      dropStaged(state, ctx);
      handlers.onCompact(state, ctx, pass);
    },
  });
}

/**
 * Whether this replica may accept requests: it is the primary, it has executed everything that its predecessors may
 * have answered, and no reconfiguration is under way, after which section 7.1 accepts no more requests.
 */
function mayPropose(step: VrStep): boolean {
  const { state } = step;
  if (!isActingPrimary(step) || state.commit < state.viewOp) return false;
  const top = opNumber(state.durable);
  const latest = state.queue.at(-1)?.entry ??
    (top > state.commit ? entryAt(state.durable, top) : undefined);
  return latest?.command?.kind !== "reconfigure";
}

/** Resends messages that were not answered. */
function onResend(step: VrStep): void {
  const { state, ctx } = step;
  const isRepeated = state.status === "viewChange" || state.status === "replaced";
  // A transfer has a longer wait of its own.
  if (state.transfer !== undefined) askForState(step);
  else if (isRepeated) ctx.setTimer("resend", ctx.attrs.resendMs);
  switch (state.status) {
    case "recovering":
      return sendRecovery(step);
    case "viewChange":
      sendToOthers(step, { type: "startViewChange", ...stampOf(step) });
      return sendVote(step);
    case "replaced":
      return announceEpoch(step);
  }
}
