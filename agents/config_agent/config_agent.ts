// The config agent of a box: the agent that takes it from one version of its grid to the next (see core/grid/change.ts). It
// stores and sends nothing until the first change or lost disk. This file is the wiring: agreement.ts decides which change is next, and
// progress.ts carries it through its stages. The box does the rest when its config agent tells it to enter one.

import {
  configAgentType,
  entering,
  isConfigAgent,
  isFinished,
  standingBy,
} from "../../core/grid/change.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import {
  awaitOutcome,
  fingerprintAt,
  onAccept,
  onAccepted,
  onOutbid,
  onPrepare,
  onPromise,
  propose,
  proposeAgain,
} from "./agreement.ts";
import { adopt, enter, finishTask, onPosition, tell, tellAnew, tellMs } from "./progress.ts";
import {
  type ConfigAgent,
  configAgentAttrs,
  type ConfigAgentContext,
  configAgentProtocol,
  type ConfigAgentRecord,
  configAgentRecord,
  type ConfigVolatile,
  type Stored,
} from "./protocol.ts";
import { defineSystemAgent } from "../../core/host/system_agent.ts";
import {
  abstains,
  awaitedBy,
  excuse,
  latestVoteOf,
  onLostDisk,
  onReport,
  recall,
} from "./recall.ts";

function applyRecord(stored: Stored, { stage, done = [], ...fields }: ConfigAgentRecord): void {
  if (fields.progress !== undefined) {
    // These were for the change that is now agreed, or for an earlier one.
    delete stored.promised;
    delete stored.vote;
  }
  Object.assign(stored, fields);
  if (stage !== undefined && stored.progress) stored.progress = { ...stored.progress, stage, done };
}

function start(state: ConfigAgent, ctx: ConfigAgentContext): void {
  const { edited } = ctx.attrs;
  const { progress } = state.durable;
  if (edited && progress && isFinished(progress)) {
    const { from, earlier } = progress.change;
    const older = earlier.includes(from.fingerprint) ? earlier : [...earlier, from.fingerprint];
    const change = { ...progress.change, from: edited, to: edited, earlier: older };
    if (progress.change.to.fingerprint !== edited.fingerprint) {
      ctx.append({ progress: { ...progress, change } });
    }
  }
  if (progress !== undefined) enter(state, ctx);
  if (state.durable.vote !== undefined) awaitOutcome(ctx);
  recall(state, ctx);
}

function report(state: ConfigAgent, ctx: ConfigAgentContext): void {
  const { progress, disk, promised } = state.durable;
  const pending = (state.proposal ?? state.durable.vote)?.change.id;
  const vote = latestVoteOf(state);
  ctx.reply({
    type: "ovid.report",
    report: {
      fingerprint: fingerprintAt(state, ctx),
      hasEntered: progress === undefined || state.hasEntered,
      ...progress && { progress },
      ...disk && { disk },
      ...pending && { pending },
      ...abstains(state) && { awaited: awaitedBy(state, ctx) },
      ...isConfigAgent(ctx.from) && { ...promised && { promised }, ...vote && { vote } },
    },
  });
}

export const configAgent: AgentDefinition = defineSystemAgent({
  type: configAgentType,
  doc: "Takes its box from one version of the grid to the next.",
  attrs: configAgentAttrs,
  protocol: configAgentProtocol,
  fromClients: [],
  timers: ["propose", "tell", "recall"],
  record: configAgentRecord,
  durable: (): Stored => ({}),
  apply: applyRecord,
  init: (): ConfigVolatile => ({
    proposal: undefined,
    round: 0,
    positions: new Map(),
    recalled: new Map(),
    heardAt: new Map(),
    stageAt: 0,
    hasEntered: false,
    tellMs: tellMs.least,
  }),
  start,
  on: {
    "ovid.inquire"(state, { enrol, lost }, ctx) {
      if (lost !== undefined) excuse(state, lost, ctx);
      if (enrol && state.durable.disk === undefined) {
        const drawn = [ctx.random(), ctx.random()].map((each) => Math.floor(each * 2 ** 32));
        ctx.append({ disk: drawn.map((each) => each.toString(36)).join("-") });
      }
      report(state, ctx);
    },
    "ovid.standBy"(state, { change }, ctx) {
      const { progress } = state.durable;
      const isNew = !change.from.boxes.includes(ctx.attrs.box);
      // A box that an earlier change has removed may come back.
      const isFree = progress === undefined || progress.stage === standingBy ||
        (progress.change.number < change.number &&
          !progress.change.to.boxes.includes(ctx.attrs.box));
      if (isNew && isFree && progress?.change.id !== change.id) {
        ctx.append({ progress: { change, stage: standingBy, done: [] } });
        enter(state, ctx);
      }
      report(state, ctx);
    },
    "ovid.propose"(state, { change }, ctx) {
      propose(state, change, ctx);
      report(state, ctx);
    },
    "ovid.prepare": onPrepare,
    "ovid.promise": onPromise,
    "ovid.accept": onAccept,
    "ovid.accepted": onAccepted,
    "ovid.outbid": onOutbid,
    "ovid.lostDisk": onLostDisk,
    "ovid.report": onReport,
    "ovid.position": onPosition,
    "ovid.progress": (state, { progress }, ctx) => adopt(state, progress, ctx),
    "ovid.entered"(state, { id, stage }, ctx) {
      const { progress } = state.durable;
      if (progress?.change.id !== id || progress.stage !== stage) return;
      state.hasEntered = true;
      tellAnew(state, ctx);
      finishTask(state, entering(ctx.attrs.box), ctx);
    },
    "ovid.linked"(state, { box }, ctx) {
      if (state.durable.progress === undefined) return;
      state.positions.delete(box);
      tellAnew(state, ctx);
    },
    "ovid.done": (state, { task }, ctx) => finishTask(state, task, ctx),
  },
  onTimer: { propose: proposeAgain, tell, recall },
}, { skipsTurns: true, ignoresFullDisk: true });
