// `ctx.system`: what Ovid's own agents can do beyond a user's agent, such as reading the state of the
// box, forwarding the messages of others, and running an agent in an inner host.

import type { ActivityOutput, OverdueAttempt } from "../../contract/activity.ts";
import type { AnyMessage } from "../../contract/agent.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import type { Json } from "../../data/data.ts";
import type { AgentId } from "../../id.ts";
import type { Fault, Note } from "../../messages/envelope.ts";
import type { SpaceLevel } from "../disk/free_space.ts";
import type { AllNamed, HostOptions } from "../options.ts";
import { type PeerState, unknownPeers } from "../peer_state.ts";
import type { Step } from "../step.ts";
import type { EffectRecorder } from "./effects.ts";
import type { AgentInstance } from "./instance.ts";

/** The context that a {@linkcode SystemAccess} belongs to. */
interface Owner extends Step {
  readonly instance: AgentInstance;
  readonly early: readonly string[] | undefined;
  requireOpen(): void;
}

/** The options that an inner host takes from the host around it. */
type InheritedOptions = AllNamed<
  Pick<
    HostOptions,
    | "checks"
    | "monitor"
    | "spans"
    | "acting"
    | "outerBudget"
    | "confirmsStarts"
    | "timesAttempts"
    | "gridId"
    | "restoreOf"
    | "restoreName"
    | "lossOf"
  >
>;

/** The implementation of `ctx.system`. Like `ctx`, it accepts effects only while a handler runs. */
export class SystemAccess {
  readonly tracing: EffectRecorder["tracing"];
  readonly disk: EffectRecorder["disk"];
  readonly #context: Owner;
  readonly #effects: EffectRecorder;

  constructor(context: Owner, effects: EffectRecorder) {
    this.#context = context;
    this.#effects = effects;
    this.tracing = effects.tracing;
    this.disk = effects.disk;
  }

  get instance(): AgentInstance {
    return this.#context.instance;
  }

  /** See `HostOptions.checks`. */
  get checks(): boolean {
    return this.#context.checks;
  }

  /** The box's time budget for running handlers; undefined if there is no limit. */
  get budget(): EffectRecorder["budget"] {
    return this.#effects.budget;
  }

  /** See `UnsyncedMail.synced`. */
  get syncedWrites(): number {
    return this.#effects.unsynced.synced;
  }

  get peers(): PeerState {
    return this.#effects.options.peers ?? unknownPeers;
  }

  get spaceLevel(): SpaceLevel {
    return this.#context.spaceLevel;
  }

  /** See `HostOptions.isSetBack`. */
  get isSetBack(): boolean {
    return this.#effects.options.isSetBack?.(this.#context.self) ?? false;
  }

  /** Whether the next message or device event in line is for this agent too. */
  get hasMoreMail(): boolean {
    return this.#effects.host.nextReceiver() === this.#context.self;
  }

  /**
   * How many items have left the host's queue. The queue keeps their order of arrival, so no message
   * that it has delivered so far has a higher number in that order. Compare it with `MailPreview.last`.
   */
  get dequeued(): number {
    return this.#effects.host.dequeued();
  }

  /** Whether this host keeps the data of agents with `keyedBy` in stores. */
  get hasStores(): boolean {
    return this.instance.storage !== undefined;
  }

  /** See `Step.declaredBy`. */
  declaredBy(agent: AgentId): AgentDefinition | undefined {
    return this.#context.declaredBy(agent);
  }

  /**
   * Returns another agent of this box, so that the handler can read its data. The handler's
   * messages then also wait until that agent's records are fsynced.
   */
  neighbour(agent: AgentId): AgentInstance | undefined {
    const { instance } = this;
    const other = this.#effects.host.instanceOf(agent);
    instance.writes = Math.max(instance.writes, other?.writes ?? 0);
    return other;
  }

  /**
   * Runs a read on the state machine of a replica on this box. Returns undefined unless that
   * replica leads under a lease, or is the only member.
   */
  readAlone(replica: AgentId, operation: Json): Json | undefined {
    return this.#effects.host.readAlone(replica, operation);
  }

  /**
   * Like `ctx.sendTo`, but does not copy the message. The message must be JSON as `copyJson` returns
   * it, such as a received message, and neither side may change a part that the other keeps.
   */
  passTo(agent: AgentId, given: object): void {
    const context = this.#context;
    const message = given as AnyMessage;
    context.requireOpen();
    if (context.checks) context.instance.requireOwn(message, "send", agent);
    this.#effects.mail(context.self, agent, message, context.early, undefined, true);
  }

  /** Sends a message that need not be in the agent's protocol. */
  sendUnchecked(agent: AgentId, message: AnyMessage): void {
    this.#context.sendUnchecked(agent, message);
  }

  /** Makes the messages of `send` wait for only `writes` writes: {@linkcode EffectRecorder.sendAfter}. */
  sendAfter(writes: number, send: () => void): void {
    this.#effects.sendAfter(writes, send, this.instance);
  }

  /** Sends a message once the records so far are fsynced, even to an agent of this box. */
  sendAfterSync(agent: AgentId, message: AnyMessage): void {
    this.#context.requireOpen();
    this.#effects.mailAfterSync(this.#context.self, agent, message);
  }

  /** Sends a message in the name of `from`. */
  relay(from: AgentId, to: AgentId, message: AnyMessage): void {
    this.#context.requireOpen();
    this.#effects.relay(from, to, message);
  }

  /** Appends an encoded record that has arrived from another box. */
  appendArrived(record: string): void {
    const { instance } = this;
    this.#context.requireOpen();
    instance.guard.beforeRecord(false);
    this.#effects.appendArrived(instance, record);
    instance.guard.afterRecord(false);
  }

  /** The options by which an inner host observes, limits and checks its agent as this host would. */
  inheritedOptions(): InheritedOptions {
    const effects = this.#effects;
    const { self, checks, confirmsStarts, timesAttempts } = this.#context;
    return {
      checks,
      monitor: effects.options.monitor,
      spans: this.tracing.spans,
      acting: effects.options.acting?.inner?.(),
      outerBudget: effects.budget,
      confirmsStarts,
      timesAttempts,
      gridId: effects.options.gridId,
      restoreOf: () => effects.options.restoreOf?.(self),
      restoreName: effects.options.restoreName,
      lossOf: () => effects.options.lossOf?.(self),
    };
  }

  /** Forwards an inner agent's command to the driver that runs activities. */
  commandActivity(output: ActivityOutput | OverdueAttempt): void {
    this.#context.commandActivity(output);
  }

  /** Forwards a note from an inner host, under the inner agent's name. */
  passOn({ agent, event, detail }: Note): void {
    this.#context.requireOpen();
    // Fault notes are skipped: the fault is reported separately, with the agent's real outcome.
    if (event !== "agent.faulted" && event !== "agent.stopped") {
      this.#effects.note(agent, event, detail);
    }
  }

  /** Reports a fault of an inner agent, like a fault of any other agent. */
  passOnFault(fault: Fault): void {
    this.#context.requireOpen();
    this.#effects.noteFault(fault, { fault });
  }
}
