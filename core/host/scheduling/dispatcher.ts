// Finds the handler for each message, timer and event of a host, and runs it. scheduler.ts decides
// when.

import { compactAgent } from "../handlers/compaction.ts";
import type { CompactionPass } from "../../contract/compaction.ts";
import type { MailPreview } from "../../contract/definition.ts";
import { proxyOn } from "../../grid/parts.ts";
import type { AgentId, BoxId } from "../../id.ts";
import type { Envelope, Input } from "../../messages/envelope.ts";
import { startTraceOf } from "../../messages/start_trace.ts";
import { withChanges } from "../inspect/changes.ts";
import { OverloadMark } from "./caller_queues.ts";
import { RecordingContext } from "../handlers/context.ts";
import type { CausalDependency, EffectRecorder, HostCounters } from "../handlers/effects.ts";
import {
  limitedEvent,
  limitedHook,
  limitedMail,
  limitedTimer,
  noteStart,
} from "../handlers/limited_handlers.ts";
import { isRefusal, takeFault, takeRefusal } from "../handlers/faults.ts";
import type { AgentInstance } from "../handlers/instance.ts";
import type { MailMeter } from "../options.ts";
import { type Priority, priorityOf } from "./priority.ts";
import type { Queue } from "../queue.ts";
import { Refusals } from "../handlers/refusals.ts";
import type { Timer } from "../timers.ts";
import { resumeAttempts } from "../work/activities.ts";
import { takeAttemptEvent } from "../work/attempt_calls.ts";
import { backfillState } from "../work/backfill.ts";
import { workTimers } from "../work/pending.ts";
import { sendEvent } from "../subscriber_table.ts";
import type { Handler } from "../step.ts";
import type { Json } from "../../data/data.ts";
import { changedType } from "../../messages/changes.ts";
import { StoreShares } from "./store_shares.ts";

const noEvents: readonly never[] = [];

/** A queued input. A message from this box has `sender`: the journal writes that it depends on. */
export type QueuedInput = Input & { readonly sender?: CausalDependency | undefined };

export type Item = QueuedInput | { readonly kind: "start"; readonly agent: AgentId };

/** An agent with its scheduling data. The agent's instance is `context.instance`. */
export interface Hosted {
  readonly context: RecordingContext;
  readonly priority: Priority;
  readonly overload: OverloadMark;
  readonly shares: StoreShares;
  readonly isRelay: boolean;
}

/** What a dispatcher needs of its host. */
interface Owner {
  readonly box: BoxId;
  readonly counters: HostCounters;
  readonly observer: ((envelope: Envelope) => string | void) | undefined;
  readonly meter: MailMeter | undefined;
  hasEnded(agent: AgentId): boolean;
  instanceOf(agent: AgentId): AgentInstance | undefined;
}

export class Dispatcher {
  /** How often handlers have read stores in this step. */
  reads = 0;
  /** The agent whose handler runs, or ran last. */
  actingAgent: AgentInstance | undefined;
  /** Whether an agent of this host has ever taken previews. Other hosts need not look for batches. */
  hasPreviews = false;
  readonly #agents = new Map<AgentId, Hosted>();
  /** The agents whose pending work may have changed since the last {@linkcode settle}. */
  readonly #unsettled = new Set<RecordingContext>();
  /** A one-entry cache for {@linkcode find}, since many hosts have only one agent. */
  #last: AgentId | undefined;
  #lastFound: Hosted | undefined;
  readonly #host: Owner;
  readonly #effects: EffectRecorder;
  readonly refusals: Refusals;
  readonly #queue: Queue<Item>;

  constructor(host: Owner, effects: EffectRecorder, queue: Queue<Item>) {
    this.#host = host;
    this.#effects = effects;
    this.refusals = new Refusals(effects);
    this.#queue = queue;
  }

  get agents(): ReadonlyMap<AgentId, Hosted> {
    return this.#agents;
  }

  get isSettled(): boolean {
    return !this.#unsettled.values().some(({ instance }) => instance.agenda?.hasNews);
  }

  add(instance: AgentInstance): RecordingContext {
    const context = new RecordingContext(instance, this.#effects, this.#queue);
    const priority = priorityOf(instance.definition);
    this.hasPreviews ||= instance.definition.system?.preview !== undefined;
    this.#agents.set(context.self, {
      context,
      priority,
      overload: new OverloadMark(),
      shares: new StoreShares(),
      isRelay: instance.definition.system?.isRelay === true,
    });
    this.#last = undefined;
    return context;
  }

  remove(agent: AgentId): void {
    this.#agents.delete(agent);
    this.#last = undefined;
  }

  /** The agent or the proxy that has this name on this box. */
  find(agent: AgentId): Hosted | undefined {
    if (agent !== this.#last) {
      this.#lastFound = this.#agents.get(agent) ?? this.#agents.get(proxyOn(this.#host.box, agent));
      this.#last = agent;
    }
    return this.#lastFound;
  }

  runHook(
    context: RecordingContext | undefined,
    hook: "leave" | "regrid" | "inherit" | "preview",
    argument?: AgentInstance | MailPreview,
  ): void {
    const handler = context?.instance.definition.system?.[hook] as Handler | undefined;
    if (handler === undefined || context?.instance.status !== "running") return;
    this.#run(context, context.self, handler, context, argument);
  }

  /** Lets each running agent retry the work that awaits its next start. */
  retryWaiting(): void {
    for (const { context } of this.agents.values()) {
      if (context.instance.status !== "running" || context.instance.agenda === undefined) continue;
      context.instance.agenda.retryWaiting();
      this.#unsettled.add(context);
    }
  }

  /** Calls a running replica's `readAlone`. Its context is closed, so it can have no effects. */
  readAlone(replica: AgentId, operation: Json): Json | undefined {
    const context = this.#running(replica);
    const read = context?.instance.definition.system?.readAlone;
    return context && read?.(context.instance.state, context, operation);
  }

  compact(pass: CompactionPass): void {
    for (const { context } of this.agents.values()) {
      if (context.instance.status !== "running") continue;
      this.#run(context, context.self, compactAgent as Handler, context, pass);
    }
  }

  take(item: Item): void {
    switch (item.kind) {
      case "start": {
        const context = this.agents.get(item.agent)?.context;
        // `Host.replace` may have started the agent while this item was queued.
        if (context?.instance.status === "idle") this.start(context);
        return;
      }
      case "stop": {
        const context = this.#running(item.agent);
        const handler = context?.instance.definition.onStop;
        if (context === undefined || handler === undefined) return;
        const stop = limitedHook(context, handler, "onStop");
        return this.#run(context, item.agent, stop, context);
      }
      case "mail":
        return this.deliver(item.envelope, item.sender);
      case "device": {
        const context = this.#running(item.agent);
        if (context === undefined) {
          if (item.event.device !== "activity" || this.#host.hasEnded(item.agent)) return;
          return void this.#host.instanceOf(item.agent)?.endedAttempts.push(item.event.event);
        }
        const { definition } = context.instance;
        const handler = item.event.device === "activity"
          ? (definition.system?.onActivity ?? takeAttemptEvent) as Handler
          : definition.onDevice?.[item.event.device];
        if (handler === undefined) return;
        if (item.event.device === "http") {
          const { tracing, budget, now } = this.#effects;
          budget?.sweeps.noteCall(now);
          tracing.enter(tracing.spans?.httpEvent(item.agent, item.event.event));
        }
        const limited = limitedEvent(context, handler, item.event);
        this.#run(context, item.agent, limited, item.event.event, context);
      }
    }
  }

  start(context: RecordingContext): void {
    const { instance } = context;
    const { definition, startReason, fieldWithNaN } = instance;
    if (this.refusals.lossOf(instance) !== undefined) {
      instance.status = "stopped";
      return this.#effects.ending(context.self);
    }
    instance.status = "running";
    const note = (event: string, detail: Json) => this.#effects.note(context.self, event, detail);
    instance.start(note);
    noteStart(context);
    if (fieldWithNaN !== undefined) {
      note("state.nan", `its durable state has NaN in ${fieldWithNaN}`);
    }
    const { options: { seed, followsFault }, now, tracing } = this.#effects;
    if (followsFault || instance.faultedAt !== undefined) {
      tracing.enter(instance.startTrace = startTraceOf(seed, context.self, now));
    }
    const start: Handler = (state) => {
      if (instance.recordedAttrs.isMissing) this.#effects.appendAttrs(instance);
      if (definition.activities !== undefined) resumeAttempts(context);
      backfillState(context);
      return definition.start?.(state, context, startReason);
    };
    this.#run(context, instance.entry.id, limitedHook(context, start, "start"), context);
    // Pending work is scheduled before any message runs. Otherwise queued messages that throw after
    // each restart would starve it.
    this.settle();
    for (const event of instance.endedAttempts.splice(0)) {
      this.take({ kind: "device", agent: context.self, event: { device: "activity", event } });
    }
  }

  fire({ agent, name, key }: Timer): void {
    const context = this.#running(agent);
    const handler = context?.instance.definition.onTimer?.[name];
    if (context === undefined || (handler === undefined && !workTimers.has(name))) return;
    if (handler !== undefined) context.acting?.onFireTimer?.(agent, name);
    const fire: Handler = (state, ctx) =>
      handler ? handler(state, ctx, key) : workTimers.get(name)?.(context, key ?? "");
    this.#run(context, agent, limitedTimer(context, fire, name, key), context);
  }

  deliver(envelope: Envelope, sender?: CausalDependency): void {
    const { from, to, message } = envelope;
    const { unsynced } = this.#effects;
    if (sender !== undefined && sender.writes > unsynced.synced && this.find(to)?.isRelay) {
      return unsynced.hold(envelope, sender.writes) ? undefined : this.refusals.overflow(to);
    }
    const context = this.#running(to);
    this.#host.meter?.delivered(envelope);
    const trace = this.#host.observer?.(envelope);
    if (context === undefined) {
      return this.refusals.undeliverable(envelope, this.find(to)?.context.instance);
    }
    const { intakes, definition: { calls } } = context.instance;
    const intake = calls === undefined
      ? intakes.of(message.type) ?? intakes.ofAnswer(message)
      : intakes.ofCaller(from, message);
    if (intake === undefined) return this.refusals.wrongType(context.instance, envelope);
    const handler = intake.quick(message)
      ? intake.handler
      : this.refusals.handlerOf(context.instance, intake, envelope);
    const { deferredMail } = this.#effects.options;
    if (handler === undefined) return void deferredMail?.remove(envelope);
    this.#host.counters.delivered++;
    if (sender !== undefined) {
      context.instance.writes = Math.max(context.instance.writes, sender.writes);
    } else this.#effects.budget?.sweeps.noteMessage(this.#effects.now, envelope);
    if (typeof message.id === "number") context.asked = message.id;
    if (typeof trace === "string") this.#effects.tracing.current = trace;
    else if (envelope.trace !== undefined) this.#effects.tracing.enter(envelope.trace);
    const limited = limitedMail(context, handler, envelope, deferredMail);
    this.#run(context, from, limited, message, context);
  }

  /**
   * Delivers the messages that are held until an fsync, to the relays (proxies and gateways) that
   * are about to end. The relays' own outgoing messages then wait for that fsync instead.
   */
  deliverUnsynced(ending: readonly AgentId[]): void {
    const relays = new Set(ending.flatMap((agent) => this.#agents.get(agent) ?? []));
    const isForOne = ({ to }: Envelope) => {
      const receiver = this.find(to);
      return receiver !== undefined && relays.has(receiver);
    };
    for (const { envelope, writes } of this.#effects.unsynced.takeFor(isForOne)) {
      const instance = this.#running(envelope.to)?.instance;
      if (instance !== undefined) instance.writes = Math.max(instance.writes, writes);
      this.deliver(envelope);
    }
  }

  /** Schedules the pending work that handlers have changed since the last call. */
  settle(): void {
    if (this.#unsettled.size === 0) return;
    for (const context of this.#unsettled) {
      if (this.#running(context.self) !== context || !context.instance.agenda?.hasNews) continue;
      this.#run(context, context.self, settleWork as Handler, context);
    }
    this.#unsettled.clear();
  }

  // Runs one handler. If it throws, its effects are rolled back, and ../handlers/faults.ts decides
  // what restarts. `arg1` and `arg2` are the handler's arguments after the state. Passing them
  // separately saves a closure for each message, unless there is a time limit.
  #run(
    context: RecordingContext,
    from: AgentId,
    handler: Handler,
    arg1: unknown,
    arg2?: unknown,
  ): void {
    const { instance } = context;
    const { acting, published } = this.#effects.options;
    const { durable } = instance;
    const reads = instance.diskRows?.reads ?? 0;
    durable.begin();
    acting?.begin(instance.entry.id, context);
    this.#effects.mark();
    const queued = this.#queue.size;
    instance.stopping = false;
    this.actingAgent = instance;
    context.open(from);
    let refuse: Handler | undefined;
    try {
      context.verify(handler(instance.state, arg1, arg2));
      for (const event of context.published ?? noEvents) {
        const isNotice = event.event.type === changedType;
        if (!isNotice) published?.(event);
        sendEvent(context, event, isNotice ? withChanges : undefined);
      }
      if (instance.stopping) {
        instance.status = "stopped";
        this.#effects.timers.clearAll(instance.entry.id);
        this.#effects.ending(instance.entry.id);
      }
      this.#effects.settle(instance);
      durable.commit();
      this.#effects.tracing.commit();
    } catch (thrown) {
      const error = context.tracker.errorFor(thrown);
      this.#effects.rollBack();
      instance.watcher?.onRollBack();
      this.#queue.truncate(queued);
      if (isRefusal(error)) refuse = takeRefusal(context, error);
      else takeFault(context, error, this.#effects);
    } finally {
      context.close();
      acting?.end();
    }
    this.reads += (instance.diskRows?.reads ?? 0) - reads;
    if (refuse !== undefined) return this.#run(context, context.from, refuse, context);
    if (instance.status === "running" && instance.agenda !== undefined) {
      instance.agenda.follow(context);
      this.#unsettled.add(context);
    }
    this.#effects.tracing.current = undefined;
  }

  #running(agent: AgentId): RecordingContext | undefined {
    const context = this.find(agent)?.context;
    return context?.instance.status === "running" ? context : undefined;
  }
}

function settleWork(_state: object, context: RecordingContext): void {
  context.instance.agenda?.settle(context);
}
