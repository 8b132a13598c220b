// The executor of a replicated agent. Each of the agent's boxes has one, and the executor on the
// box of the group's leader runs the agent. This file is the wiring: takeover.ts begins a term, and
// execution.ts runs the agent.

import type { CompactionPass } from "../../../core/contract/compaction.ts";
import { type AgentReport, reporting } from "../../../core/host/findings.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import type { Grid } from "../../../core/grid/grid.ts";
import { leaderOrdersOf } from "../../../core/grid/leader_order.ts";
import type { AgentId } from "../../../core/id.ts";
import { isPartOf, partType, proxyOn } from "../../../core/grid/parts.ts";
import type { GroupMessage } from "../../group/protocol.ts";
import { announceClaim, completeClaim } from "./claim.ts";
import { beginDrain, continueDrain, onDrain } from "./drain.ts";
import { onPreview } from "./early_round.ts";
import {
  checkStore,
  commitHeld,
  holdUntilCommitted,
  onAttemptEvent,
  onCommitResult,
  onConfirmation,
  onGatheringEnd,
  onUnsettled,
  resign,
  resumeDeferred,
  resumeMail,
  takeMail,
  wakeAgent,
} from "./execution.ts";
import {
  askWhoLeads,
  type Executor,
  type ExecutorContext,
  type ExecutorStep,
  newExecutor,
  parts,
  storeOf,
  submitToGroup,
  tellReplicas,
} from "./executor_state.ts";
import { commitPieces, followHandover, onPart, onPull, onPullTimer } from "./handing_over.ts";
import { prepareMore } from "../handover/supply.ts";
import { rerouteAgent } from "./inner_host.ts";
import { parseResult } from "../protocol.ts";
import { type ExecutorRules, executorRules } from "../rules.ts";
import {
  continueTakeover,
  followMs,
  followReplica,
  onLeading,
  onOldPart,
  onOldRows,
  onRead,
  onTakeoverResult,
  takeOver,
} from "./takeover.ts";
import { onOtherExecutor, sayBusy } from "./term_start.ts";
import { withTrace } from "../with_trace.ts";
import { defineSystemAgent } from "../../../core/host/system_agent.ts";
import { ExecutorView } from "./executor_view.ts";

/** Defines the executor for the agent type `inner`. */
export function executorOf(
  inner: AgentDefinition,
  grid: Grid,
  definitions: ReadonlyMap<string, AgentDefinition>,
  rules: ExecutorRules = executorRules,
): AgentDefinition {
  const leaderOrders = leaderOrdersOf(grid);
  const stepOf = (state: Executor, ctx: ExecutorContext): ExecutorStep => (
    { state, ctx, inner, grid, definitions, rules, leaderOrders }
  );
  return defineSystemAgent({
    ...parts,
    type: partType(inner.type, "executor"),
    doc: `Runs a ${inner.type} that lives on several boxes, while its box leads.`,
    init: newExecutor,
    start(state: Executor, ctx) {
      state.ledAt = ctx.now;
      followReplica(stepOf(state, ctx));
      // This request makes the group's client open its session now, which saves time in a failover.
      submitToGroup(stepOf(state, ctx), { kind: "confirm" });
    },
    on: {
      leading: (state, message, ctx) => onLeading(stepOf(state, ctx), message),
      result: (state, message, ctx) => onResult(stepOf(state, ctx), message),
      leaderResult: (state, message, ctx) => onLeaderResult(stepOf(state, ctx), message),
      looked: (state, message, ctx) => onRead(stepOf(state, ctx), message),
      "ovid.oldPart": (state, part, ctx) => onOldPart(stepOf(state, ctx), part),
      "ovid.oldRows": (state, _, ctx) => onOldRows(stepOf(state, ctx)),
      unsettled: (state, message, ctx) => onUnsettled(stepOf(state, ctx), message),
      "ovid.pull": (state, pull, ctx) => onPull(stepOf(state, ctx), pull),
      "ovid.part"(state, part, ctx) {
        if (onPart(stepOf(state, ctx), part)) sayBusy(stepOf(state, ctx));
      },
      "ovid.busy": (state, { term }, ctx) => onOtherExecutor(stepOf(state, ctx), term, followMs),
      "ovid.acting"(state, { term }, ctx) {
        onOtherExecutor(stepOf(state, ctx), term, 0);
        completeClaim(stepOf(state, ctx));
      },
      drain: (state, { successor }, ctx) => onDrain(stepOf(state, ctx), successor),
      mayLead: (state, _, ctx) => announceClaim(stepOf(state, ctx)),
      "ovid.who": (state, { door: proxy, term, claims }, ctx) =>
        claims ? beginDrain(stepOf(state, ctx), ctx.from) : onWho(stepOf(state, ctx), proxy, term),
      "ovid.lead": (state, { door: proxy }, ctx) => onLead(stepOf(state, ctx), proxy),
      "ovid.mail"(state, mail, ctx) {
        const { name } = ctx.attrs;
        if (ctx.from === name || isPartOf(ctx.from, name)) {
          takeMail(stepOf(state, ctx), withTrace(mail, ctx));
        }
      },
    },
    onTimer: {
      look(state: Executor, ctx) {
        if (state.phase.status === "failed") ctx.fail(`${ctx.attrs.name} has failed`);
        if (continueTakeover(stepOf(state, ctx))) return;
        followReplica(stepOf(state, ctx));
        followHandover(stepOf(state, ctx));
      },
      claim: (state: Executor, ctx) => completeClaim(stepOf(state, ctx)),
      drain: (state: Executor, ctx) => continueDrain(stepOf(state, ctx)),
      wake: (state: Executor, ctx) => wakeAgent(stepOf(state, ctx)),
      resume: (state: Executor, ctx) =>
        (state.phase.status === "arriving" ? commitPieces : resumeMail)(stepOf(state, ctx)),
      deferred: (state: Executor, ctx) => resumeDeferred(stepOf(state, ctx)),
      commit: (state: Executor, ctx) => onGatheringEnd(stepOf(state, ctx)),
      confirm: (state: Executor, ctx, id) => onConfirmation(stepOf(state, ctx), Number(id)),
      prepare: ({ phase }: Executor, ctx) => prepareMore("supply" in phase ? phase : {}, ctx),
      pull: (state: Executor, ctx, source) => onPullTimer(stepOf(state, ctx), Number(source)),
    },
    status: reporting((state: Executor, ctx) => {
      const store = state.phase.status === "arriving" && inner.keyedBy !== undefined &&
        storeOf(stepOf(state, ctx));
      const { own, findings } = reportOfAgent(state, ctx.now);
      return { own, findings: { ...findings, ...store && { entities: store.data.entities.size } } };
    }),
  }, {
    role: "executor",
    hosts: (state) => new ExecutorView(state),
    innerTimers: ["wake", "resume"],
    ...inner.queries &&
      { preview: (state, ctx, preview) => onPreview(stepOf(state, ctx), preview) },
    ...inner.activities &&
      { onActivity: (state, event, ctx) => onAttemptEvent(stepOf(state, ctx), event) },
    withInner: (change) => executorOf(change(inner), grid, definitions, rules),
    liveAttrs: ["former", "replica", "formerReplica", "preferred"],
    regrid(state, ctx) {
      askWhoLeads(stepOf(state, ctx));
      if ("host" in state.phase) rerouteAgent(stepOf(state, ctx), state.phase.host);
      // The new routes make the agent retry its stuck work.
      if (state.phase.status === "acting" && !state.phase.host.isSettled) {
        commitHeld(stepOf(state, ctx));
      }
      followHandover(stepOf(state, ctx));
    },
    compact: (state, ctx, pass) => onCompact(stepOf(state, ctx), pass),
  });
}

function onResult(step: ExecutorStep, { id, outcome }: GroupMessage<"result">): void {
  const { state, rules } = step;
  const result = outcome.kind === "applied" ? parseResult(outcome.result) : undefined;
  const term = result?.term;
  // A closed journal has rejected the records, so treat the result as if a later term had begun.
  const isRefused = !rules.mayWrite(result?.closed ?? false);
  if (id === state.committing?.request) onCommitResult(step, isRefused ? Infinity : term);
  // After a timeout, both the replica and the group's client may answer the same request.
  else if (id === state.request && state.phase.status !== "acting") onTakeoverResult(step, term);
}

function onLeaderResult(step: ExecutorStep, { id, result }: GroupMessage<"leaderResult">): void {
  step.ctx.clearTimer("confirm", `${id}`);
  if (result !== undefined && id === step.state.committing?.request) {
    onResult(step, { type: "result", id, outcome: { kind: "applied", result } });
  } else onConfirmation(step, id, result);
}

/** Answers a proxy that has queued messages and asks which executor runs the agent. */
function onWho(step: ExecutorStep, proxy: AgentId, term: number): void {
  const { state, ctx } = step;
  const isDeferred = state.phase.status === "idle" && state.phase.deferredSince !== undefined;
  if (isDeferred && ctx.now >= state.waitsUntil) return takeOver(step);
  // Answer `ovid.busy` during a takeover or a handover, so that the proxy does not time out and
  // cause another election.
  if (state.phase.status === "taking") return ctx.sendTo(proxy, { type: "ovid.busy", term });
  if (state.phase.status === "arriving") {
    return ctx.sendTo(proxy, { type: "ovid.busy", term: state.term });
  }
  if (state.phase.status !== "acting") return;
  // Resign if the proxy knows a later term. An executor whose agent is idle commits nothing, so no
  // commit would tell it of the takeover.
  if (term > state.term) return resign(step);
  ctx.sendTo(proxy, { type: "ovid.acting", term: state.term });
}

/** Asks the local replica to lead, on behalf of a proxy that cannot reach the acting executor. */
function onLead({ state, ctx, grid }: ExecutorStep, proxy: AgentId): void {
  // Ignore the proxy on this box: this executor has the same links, so it would reach no more boxes
  // than the proxy does.
  const box = grid.agents.get(ctx.self)?.box;
  if (state.phase.status !== "idle" || (box && proxyOn(box, ctx.attrs.name)) === proxy) return;
  tellReplicas(ctx, "lead");
}

/** For status reports: what the agent waits for in each phase before it runs. */
const awaitedIn: { readonly [status in Executor["phase"]["status"]]?: string } = {
  taking: "to begin its term",
  reading: "to copy its state",
  adopting: "the data from its former box",
  arriving: "the data from its old place",
  building: "to build its state",
  upgrading: "to store its upgraded state",
  upgradingStore: "to store its upgraded state",
  faulted: "to start again",
  failing: "to start again on another box",
};

/** Evicts the expired answers from the agent's dedup table, if this executor runs the agent. */
function onCompact(step: ExecutorStep, pass: CompactionPass): void {
  const { state, ctx } = step;
  if (pass.phase !== "expire") return;
  if (state.phase.status in awaitedIn) return pass.waits(`${ctx.attrs.name} waits for its start`);
  if (state.phase.status !== "acting" || !checkStore(step)) return;
  state.wallNow = ctx.wallNow;
  holdUntilCommitted(step, state.phase.host.compact(ctx.now, pass));
}

/** Returns the agent's report if this executor runs it, or else what its start waits for. */
function reportOfAgent({ phase, waitsUntil }: Executor, now: number): AgentReport {
  const isWaiting = phase.status === "idle" && now < waitsUntil;
  const needs = isWaiting ? "another box to finish taking over" : awaitedIn[phase.status];
  if (needs !== undefined) return { own: {}, findings: { needs } };
  const [report] = phase.status === "acting" ? phase.host.reports(now) : [];
  if (report?.life === "stopped") return { own: {}, findings: { stopped: true } };
  return report ?? { own: {}, findings: {} };
}
