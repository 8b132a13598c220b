// Carries out the instructions of one scripted client in a world, and turns what its code throws
// into the failure of the run.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { messageOf } from "../../core/error.ts";
import { OperationError } from "../../core/messages/operation_error.ts";
import { deriveSeed, seededRandom } from "../../core/random.ts";
import { AmbientError, StepError } from "../world/ambient.ts";
import { clipped } from "../../core/text/difference.ts";
import { isPresent, retryMsDefault } from "./open_requests.ts";
import { askerOn, copiesMax, RequestSender, sendDrawn, type Sending } from "./request_sender.ts";
import type { ScriptedClient } from "./scripted_client.ts";
import { type ClientInstruction, ScriptedCode } from "./scripted_code.ts";
import type { ScriptedTargets } from "./scripted_targets.ts";
import type { Sleepers } from "./sleepers.ts";
import type { WorkloadClient } from "./workload.ts";
import { RunFailure } from "../world/failure.ts";

/** The name of the counter of the scripted clients of a kind that ran to their end. */
export const endedMark = (name: string): string => `scripted.${name}.ended`;

/** The name of the counter of the scripted clients that a fault or old code has stopped. */
const stoppedMark = (name: string) => `scripted.${name}.stopped`;

/** Time is skipped only for a sleep of at least this length. */
const longSleepMs = 1000;

/** The failure codes that faults alone can cause. A client that does not catch one has no bug. */
const faultCodes: readonly unknown[] = ["tooOld", "clockAhead", "indexing"];

/** How much of a message a failure shows. */
const shownLengthMax = 500;

/** What the scripted clients of a run share. */
export interface Scripting extends Sending {
  readonly targets: ScriptedTargets;
  readonly sleepers: Sleepers;
  /** How long a run goes on only to wait for a request that may legitimately never be answered. */
  readonly waitLimitMs: number;
  /** How long a client pauses before a request, while faults last. */
  think(): number;
  /** Whether each agent runs its last version. */
  isCurrent(): boolean;
}

type Question = Extract<ClientInstruction, { readonly message: AnyMessage }>;

export class ScriptedPlayer implements WorkloadClient {
  readonly box: string;
  readonly #kind: string;
  readonly #run: Scripting;
  readonly #code: ScriptedCode;
  readonly #sender: RequestSender;
  /** `waiting` means for a list, or for a request that `OpenRequests` has taken over. */
  #status: "busy" | "sleeping" | "waiting" | "ended" = "busy";
  #waitsSince = 0;
  #healedAt = Infinity;
  /** The client's latest request or list. `isEarly` means that old code may have answered it. */
  #asked: (Question & { readonly isEarly: boolean; reply?: AnyMessage }) | undefined;

  constructor(definition: ScriptedClient, box: string, run: Scripting, startMs: number) {
    const { stage: { world }, targets, stackOf } = run;
    this.box = box;
    this.#kind = definition.name;
    this.#run = run;
    // With its own random stream, a client makes the same choices when shrinking removes others.
    const random = seededRandom(deriveSeed(world.seed, `scripted client ${box}`));
    this.#code = new ScriptedCode(definition, { name: box, world, random, targets, stackOf });
    this.#sender = new RequestSender(box, run.stage, () => this.#wait());
    world.at(startMs, () => this.#resume());
  }

  get committed(): number {
    return this.#sender.committed;
  }

  get isBusy(): boolean {
    return this.#status === "busy";
  }

  /** A waiting client counts as done: `OpenRequests` decides whether it must get an answer. */
  get done(): boolean {
    return this.#status === "ended" || this.#status === "waiting";
  }

  /** Whether the run may end: the client has ended, or has waited for longer than `waitLimitMs`. */
  get isSettled(): boolean {
    const { stage: { world }, waitLimitMs } = this.#run;
    if (this.#status !== "waiting") return this.#status === "ended";
    return world.now - Math.max(this.#waitsSince, this.#healedAt) >= waitLimitMs;
  }

  get waitsFor(): string | undefined {
    if (this.done) return undefined;
    const { place } = this.#code;
    const where = place === undefined ? "" : `, and waits at ${place}`;
    const hint = this.isBusy ? " (only a sleep of a second or more skips time)" : "";
    return `scripted client ${this.box} has not ended${where}${hint}`;
  }

  /** Does nothing: only the client's own code decides when it asks. */
  askNow(): void {}

  heal(): void {
    this.#healedAt = this.#run.stage.world.now;
  }

  #resume(reply?: AnyMessage): void {
    const { stage: { world, count }, sleepers, think } = this.#run;
    this.#status = "busy";
    const next = this.#code.resume(reply);
    if (next.kind === "end" || next.kind === "failure") {
      this.#status = "ended";
      return next.kind === "end"
        ? count(endedMark(this.#kind))
        : this.#fail(next.error, next.place);
    }
    if (next.kind === "subscribe") return this.#subscribe(next);
    if (next.kind !== "sleep") {
      const pauseMs = world.now < this.#healedAt ? think() : 0;
      return world.at(world.now + pauseMs, () => this.#ask(next));
    }
    const { ms, endsEarly, awaitsEvent } = next;
    const wake = () => this.#resume();
    if (ms < longSleepMs && endsEarly === undefined) return world.at(world.now + ms, wake);
    this.#status = "sleeping";
    sleepers.add({ wakesAt: world.wallNow + ms, endsEarly, awaitsEvent, wake });
  }

  #ask(question: Question): void {
    const { stage: { world }, targets, isCurrent } = this.#run;
    const { kind, agent, message } = question;
    const isEarly = targets.isChanged(agent) && !isCurrent();
    const isKnown = !isEarly || targets.isKnownToAll(agent, message);
    if (!isKnown || !isPresent(agent, askerOn(this.box), world)) {
      return world.at(world.now + retryMsDefault, () => this.#ask(question));
    }
    this.#asked = { ...question, isEarly };
    const onReply = (reply: AnyMessage) => this.#take(reply);
    if (kind === "ask") {
      const key = targets.keyOf(agent, message);
      const persists = (copies: number) => copies < copiesMax || world.now < this.#healedAt;
      return sendDrawn(this.#sender, { agent, key, message, persists, onReply }, this.#run);
    }
    world.operator.ask(agent, message, onReply);
    this.#wait();
  }

  #subscribe(wanted: Extract<ClientInstruction, { readonly kind: "subscribe" }>): void {
    const { stage: { world }, targets, isCurrent } = this.#run;
    const { agent, inbox } = wanted;
    // Old code may lack the feed.
    const isEarly = targets.isChanged(agent) && !isCurrent();
    if (isEarly || !isPresent(agent, askerOn(this.box), world)) {
      return world.at(world.now + retryMsDefault, () => this.#subscribe(wanted));
    }
    const resume = () => world.at(world.now, () => this.#resume());
    inbox.open(world.operator.subscriptionsTo(agent), resume);
  }

  #wait(): void {
    if (this.#asked?.reply !== undefined) return;
    this.#status = "waiting";
    this.#waitsSince = this.#run.stage.world.now;
  }

  #take(reply: AnyMessage): void {
    const { world } = this.#run.stage;
    if (this.#asked !== undefined) this.#asked.reply = reply;
    this.#status = "busy";
    // The user's code must not run within the step of a box.
    world.at(world.now, () => this.#resume(reply));
  }

  #fail(error: unknown, place: string | undefined): void {
    const isAmbient = error instanceof AmbientError;
    const isOfFault = error instanceof OperationError && faultCodes.includes(error.code);
    // A client is written for the new code of the agents, so an answer of old code may make it
    // throw.
    if (!isAmbient && (isOfFault || this.#asked?.isEarly)) {
      return this.#run.stage.count(stoppedMark(this.#kind));
    }
    const { kind, agent, message, reply } = this.#asked ?? {};
    const where = place ?? this.#code.place;
    const lines = [
      `Scripted client ${this.box} failed: ${messageOf(error).trimEnd()}`,
      ...kind === "ask"
        ? [`It last asked ${agent} ${shown(message)}, and got ${shown(reply)}`]
        : [],
      ...this.#run.rivals.clients.length > 0 && !(error instanceof StepError)
        ? ["Generated clients ran too, and may use the same entities"]
        : [],
      ...where ? [`${place ? "It failed" : "Its last step was"} at ${where}`] : [],
    ];
    const verdict = isAmbient ? "determinism" : "safety";
    throw new RunFailure(verdict, { kind: "other", text: lines.join("\n"), place: where });
  }
}

function shown(message: AnyMessage | undefined): string {
  const { type, ...fields } = message ?? {};
  return clipped(JSON.stringify({ type, ...fields }), shownLengthMax);
}
