// Decides what a host runs next, and when its step ends. While the time budget (../budget.ts)
// lasts, due timers run first, and then the queue in order. Once it is spent, only protocol agents
// (priority.ts) go on like that. The work of other agents moves to their backlogs, and each later
// step gives one backlog a turn, until all are empty.
//
// Messages for an agent whose store is behind with flushing wait in its backlog too, with or
// without a budget. Before it comes to that, the callers who write the most wait (store_shares.ts).
//
// A step also ends when an executor has acted on a preview (previews.ts), so that the driver sends
// the resulting messages before the next step runs the batch.

import type { AgentId } from "../../id.ts";
import type { Batch, Input, MailInput } from "../../messages/envelope.ts";
import { AgentBacklog } from "./backlog.ts";
import type { Budget } from "../budget.ts";
import type { Dispatcher, Hosted, Item } from "./dispatcher.ts";
import {
  awaitsStore,
  inputTakesTurns,
  isBlocked,
  pressureOn,
  timerTakesTurns,
} from "./priority.ts";
import { Previews } from "./previews.ts";
import type { Timer } from "../timers.ts";
import { assert } from "../../error.ts";
import type { EffectRecorder } from "../handlers/effects.ts";
import type { Queue } from "../queue.ts";

/** A step ends after this many store reads, since each may block on the disk. */
const readsPerStep = 128;

/**
 * Moving an item to a backlog counts as this fraction of an item towards a step's limit. It is
 * cheap but not free, and a proxy may release 20,000 messages at once.
 */
const deferralWeight = 0.25;

type HostParts = { readonly effects: EffectRecorder; readonly queue: Queue<Item> };

export class Scheduler {
  readonly #parts: HostParts;
  readonly #dispatcher: Dispatcher;
  readonly #previews: Previews;
  readonly #itemsMax: number;
  readonly #queueMax: number;
  readonly #outerBudget: Budget | undefined;
  /** The backlogs of the agents that have deferred work, in round-robin order. */
  readonly #backlogs = new Map<Hosted, AgentBacklog>();
  /** The backlog that has its turn in this step. */
  #turn: AgentBacklog | undefined;
  /**
   * Whether timers used up the last turn while messages waited, so that messages go next. Only the
   * host inside an executor uses this.
   */
  #messagesGoNext = false;

  constructor(parts: HostParts, dispatcher: Dispatcher) {
    this.#parts = parts;
    this.#dispatcher = dispatcher;
    this.#previews = new Previews(parts.queue, dispatcher);
    const { stepMailMax = 1024, queueMax = 100_000, outerBudget } = parts.effects.options;
    this.#itemsMax = stepMailMax;
    this.#queueMax = queueMax;
    this.#outerBudget = outerBudget;
  }

  /** How many inputs and deferred timers are waiting to run. */
  get size(): number {
    let size = this.#parts.queue.size + this.#parts.effects.unsynced.ready.size;
    for (const backlog of this.#backlogs.values()) size += backlog.size;
    return size;
  }

  /** The receiver of the message or device event that is next in line. */
  get nextReceiver(): AgentId | undefined {
    if (this.#turn?.hasMoreMail) return this.#turn.agent.context.self;
    const { first } = this.#parts.queue;
    if (first?.kind === "device") return first.agent;
    return first?.kind === "mail" ? first.envelope.to : undefined;
  }

  enqueue(item: Item): void {
    const { queue } = this.#parts;
    if (queue.size < this.#queueMax || bypassesQueueLimit(item)) queue.push(item);
    else this.#dispatcher.refusals.overflow(undefined);
  }

  step(inputs: readonly Input[]): Batch {
    if (this.#outerBudget !== undefined) return this.#stepWithin(this.#outerBudget, inputs);
    for (const input of inputs) this.enqueue(input);
    return this.#work(this.#itemsMax, inputs.length > 0);
  }

  /** A fast path for `step([mail])`: the message runs at once if nothing is ahead of it. */
  deliver(mail: MailInput): Batch {
    const { queue, effects } = this.#parts;
    if (
      (effects.budget ?? this.#outerBudget) !== undefined || queue.size > 0 ||
      this.#backlogs.size > 0 || effects.unsynced.ready.size > 0 ||
      (effects.timers.nextAt() ?? Infinity) <= effects.now
    ) return this.step([mail]);
    // The queue numbers every input: see `SystemAccess.dequeued`.
    queue.push(mail);
    queue.shift();
    if (!this.#tryDefer(mail, undefined)) this.#dispatcher.deliver(mail.envelope);
    // No timer was due before, and timers armed since are for a later step.
    if (queue.size > 0) return this.#work(this.#itemsMax - 1, true);
    this.#settleAfter(true);
    return effects.finish(false);
  }

  /** Runs a step that only schedules pending work; see `Host.settle`. */
  settle(): Batch {
    this.#dispatcher.settle();
    return this.#parts.effects.finish(this.#isQueueReady || this.#reviewBacklogs());
  }

  /**
   * Puts the backlog of an agent that is about to be replaced at the front of the queue, for its
   * successor.
   */
  release(agent: AgentId): void {
    const { queue, effects } = this.#parts;
    const hosted = this.#dispatcher.agents.get(agent);
    const backlog = hosted && this.#backlogs.get(hosted);
    if (backlog === undefined) return;
    this.#backlogs.delete(backlog.agent);
    const items: Item[] = [...backlog.drain(effects.now)];
    for (let item; (item = queue.shift());) items.push(item);
    for (const item of items) queue.push(item);
  }

  #work(itemsMax: number, hasInputs: boolean): Batch {
    const { queue, effects, effects: { timers, budget, now } } = this.#parts;
    const dispatcher = this.#dispatcher;
    const { sequence } = timers;
    const { ready } = effects.unsynced;
    dispatcher.reads = 0;
    this.#turn = undefined;
    for (let left = itemsMax; left > 0 && dispatcher.reads < readsPerStep;) {
      const timer = timers.nextDue(now, sequence);
      if (timer !== undefined) {
        if (budget !== undefined && this.#tryDeferTimer(timer, budget)) continue;
        this.#fire(timer);
      } else if (ready.size > 0) this.#deliverSynced();
      // Without a budget, a backlog goes first, since the queue may never be empty.
      else if (budget !== undefined || !this.#continueTurn(undefined)) {
        const isDue = dispatcher.hasPreviews && this.#previews.isDue;
        if (isDue && this.#runsQueueNow && this.#previews.show()) break;
        const item = queue.shift();
        if (item === undefined) {
          if (budget === undefined || !this.#continueTurn(budget)) break;
        } else if (this.#tryDefer(item, budget)) {
          left -= deferralWeight;
          continue;
        } else dispatcher.take(item);
      }
      left--;
    }
    this.#settleAfter(hasInputs);
    budget?.endStep();
    const hasWork = this.#backlogs.size > 0 && this.#reviewBacklogs();
    budget?.noteBacklog(hasWork, now);
    // With the budget spent, backlogs do not make the batch busy. The driver takes the next step
    // when it has renewed the budget.
    return effects.finish(queue.size + ready.size > 0 || (hasWork && (budget?.leftMs ?? 1) > 0));
  }

  /** False if agents' messages would now move to their backlogs, and run at some later time. */
  get #runsQueueNow(): boolean {
    return this.#backlogs.size === 0 && (this.#parts.effects.budget?.hasTime() ?? true);
  }

  /**
   * Runs a step of the host inside an executor, on the outer host's budget. The outer host has
   * given the turn either to these inputs or to the timers. Inputs never stay queued, since the
   * executor must know in which step they took effect.
   */
  #stepWithin(budget: Budget, inputs: readonly Input[]): Batch {
    const { queue, effects, effects: { timers, now } } = this.#parts;
    const { sequence } = timers;
    for (const input of inputs) this.#dispatcher.take(input);
    const firesTimers = inputs.length === 0 && !this.#messagesGoNext;
    for (let count = inputs.length; count < this.#itemsMax; count++) {
      const timer = firesTimers ? timers.nextDue(now, sequence) : undefined;
      if (timer === undefined && !this.#isQueueReady) break;
      if (count > 0 && !budget.hasTime()) break;
      if (timer !== undefined) this.#fire(timer);
      else {
        const item = queue.shift();
        if (item !== undefined) this.#dispatcher.take(item);
      }
    }
    this.#settleAfter(inputs.length > 0);
    const isBusy = this.#isQueueReady;
    this.#messagesGoNext = isBusy && (inputs.length === 0 ? firesTimers : this.#messagesGoNext);
    return effects.finish(isBusy);
  }

  /**
   * Whether the first item in the queue can run. Inside an executor, the queue serves a single
   * agent, so all of it waits while that agent's store is behind with flushing.
   */
  get #isQueueReady(): boolean {
    const { first } = this.#parts.queue;
    if (first?.kind !== "mail") return first !== undefined;
    const agent = this.#dispatcher.find(first.envelope.to);
    return agent === undefined || !awaitsStore(agent.context.instance);
  }

  /**
   * Schedules changed pending work at the end of a step. With `defersWork`, a step with inputs
   * leaves that to the executor's next commit. A step of timers never does, or only one batch of
   * due alarms would fire per commit.
   */
  #settleAfter(hasInputs: boolean): void {
    if (!hasInputs || !this.#parts.effects.options.defersWork) this.#dispatcher.settle();
  }

  #fire(timer: Timer): void {
    if (this.#parts.effects.timers.take(timer)) this.#dispatcher.fire(timer);
  }

  #deliverSynced(): void {
    const envelope = this.#parts.effects.unsynced.ready.shift();
    if (envelope !== undefined) this.#dispatcher.deliver(envelope);
  }

  /** Moves a due timer to its agent's backlog if it has to wait. Returns whether it has to. */
  #tryDeferTimer(timer: Timer, budget: Budget): boolean {
    const agent = this.#dispatcher.find(timer.agent);
    if (agent === undefined) return false;
    if (!timerTakesTurns(agent.priority, agent.context.instance.definition, timer.name)) {
      return false;
    }
    if (this.#backlogs.size === 0 && budget.hasTime()) return false;
    this.#parts.effects.timers.deferNext();
    this.#backlogOf(agent).timers.push(timer);
    return true;
  }

  /** Moves an item to its agent's backlog if it has to wait. Returns whether it has to. */
  #tryDefer(item: Item, budget: Budget | undefined): boolean {
    if (item.kind === "start") return false;
    const agent = this.#dispatcher.find(item.kind === "mail" ? item.envelope.to : item.agent);
    if (agent === undefined) return false;
    const { priority, context: { instance, self } } = agent;
    if (budget === undefined || !inputTakesTurns(priority, item)) {
      if (item.kind !== "mail" || instance.data === undefined) return false;
      if (!awaitsStore(instance) && !this.#backlogs.has(agent)) return false;
      const { others } = this.#backlogOf(agent);
      if (!others.add(item, item.envelope, this.#queueMax)) {
        this.#dispatcher.refusals.overflow(self);
      }
      return true;
    }
    if (
      this.#backlogs.size === 0 && !isBlocked(priority, instance) &&
      pressureOn(priority, instance) === undefined && budget.hasTime()
    ) return false;
    const { effects } = this.#parts;
    const capacity = bypassesQueueLimit(item) ? Infinity : this.#queueMax;
    if (!this.#backlogOf(agent).add(item, effects.options, effects.now, capacity)) {
      this.#dispatcher.refusals.overflow(self);
    }
    return true;
  }

  #backlogOf(agent: Hosted): AgentBacklog {
    return this.#backlogs.get(agent) ??
      this.#backlogs.getOrInsert(agent, new AgentBacklog(agent, this.#parts.effects));
  }

  /**
   * Runs the next work of this step's turn. Returns false if the turn is over, or no backlog is
   * ready.
   */
  #continueTurn(budget: Budget | undefined): boolean {
    if (this.#backlogs.size === 0 || budget?.hasTime() === false) return false;
    const turn = this.#turn ??= this.#beginTurn(budget);
    const work = turn?.next(this.#parts.effects.now);
    if (turn === undefined || work === undefined) return false;
    if ("kind" in work) turn.deliver(work, this.#dispatcher);
    else this.#fire(work);
    return true;
  }

  #beginTurn(budget: Budget | undefined): AgentBacklog | undefined {
    const backlog = this.#backlogs.values().find(({ isReady }) => isReady);
    if (backlog === undefined) return undefined;
    this.#backlogs.delete(backlog.agent);
    this.#backlogs.set(backlog.agent, backlog);
    const current = this.#dispatcher.agents.get(backlog.agent.context.self);
    assert(current === backlog.agent, "a replaced agent has released its backlog");
    backlog.beginTurn();
    // A turn's time is limited only while another agent waits, since short turns make small
    // batches.
    if (this.#backlogs.size > 1) budget?.beginTurn();
    return backlog;
  }

  /**
   * Ends the turn, and drops the backlogs that are empty. Returns whether any has work that can
   * run.
   */
  #reviewBacklogs(): boolean {
    this.#turn = undefined;
    let isReady = false;
    for (const backlog of this.#backlogs.values()) {
      backlog.callers.review(this.#parts.effects.now);
      if (backlog.size === 0) this.#backlogs.delete(backlog.agent);
      isReady ||= backlog.isReady;
    }
    return isReady;
  }
}

/**
 * Whether an item is queued even if the queue is full. `stop` must arrive, so that the agent can
 * hand over. An activity has already had its side effect, and its concurrency limit bounds the
 * number of results.
 */
function bypassesQueueLimit(item: Item): boolean {
  return item.kind === "stop" || (item.kind === "device" && item.event.device === "activity");
}
