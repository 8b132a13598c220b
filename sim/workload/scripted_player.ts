// Carries out the instructions of one scripted client in a world, and turns what its code throws into the failure of the run.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { messageOf } from "../../core/error.ts";
import { OperationError } from "../../core/messages/operation_error.ts";
import { deriveSeed, seededRandom } from "../../core/random.ts";
import { AmbientError, StepError } from "../world/ambient.ts";
import { clipped } from "../../core/text/difference.ts";
import { isPresent, retryMsDefault } from "./open_requests.ts";
import { askerOn, copiesMax, RequestSender, sendDrawn, type Sending } from "./request_sender.ts";
import type { ScriptedClient } from "./scripted_client.ts";
import { type Instruction, ScriptedCode } from "./scripted_code.ts";
import type { ScriptedTargets } from "./scripted_targets.ts";
import type { Sleepers } from "./sleepers.ts";
import type { Client } from "./workload.ts";
import { RunFailure } from "../world/failure.ts";

/** The mark of a client that has run to its end. */
export const endedMark = (name: string): string => `scripted.${name}.ended`;

/** The mark of a client that a fault or old code has stopped. */
const stoppedMark = (name: string) => `scripted.${name}.stopped`;

/** A shorter sleep skips no time. */
const longSleepMs = 1000;

/** The failures that faults alone can cause. Code that does not expect one has no mistake. */
const faultCodes: readonly unknown[] = ["tooOld", "clockAhead", "indexing"];

/** How much of a message a failure shows. */
const shownLengthMax = 500;

/** What the scripted clients of a run share. */
export interface Scripting extends Sending {
  readonly targets: ScriptedTargets;
  readonly sleepers: Sleepers;
  /** For how long a run goes on only for a request that may rightly never be answered. */
  readonly waitLimitMs: number;
  /** How long a client pauses before a request, while faults last. */
  think(): number;
  /** Whether each agent runs its last version. */
  isCurrent(): boolean;
}

type Question = Extract<Instruction, { readonly agent: string }>;

export class ScriptedPlayer implements Client {
  readonly box: string;
  readonly #kind: string;
  readonly #run: Scripting;
  readonly #code: ScriptedCode;
  readonly #sender: RequestSender;
  /** `waiting`: for a list, or for a request that is left to `OpenRequests`. */
  #status: "busy" | "sleeping" | "waiting" | "ended" = "busy";
  #waitsSince = 0;
  #healedAt = Infinity;
  /** Its latest request or list. `isEarly`: old code may have answered. */
  #asked: (Question & { readonly isEarly: boolean; reply?: AnyMessage }) | undefined;

  constructor(definition: ScriptedClient, box: string, run: Scripting, startMs: number) {
    const { stage: { world }, targets, stackOf } = run;
    this.box = box;
    this.#kind = definition.name;
    this.#run = run;
    // With a stream of its own, a client makes the same choices when shrinking removes others.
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

  /** `OpenRequests` judges whether a request that waits must be answered. */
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

  /** Its code alone decides when it asks. */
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
    if (next.kind !== "sleep") {
      const pauseMs = world.now < this.#healedAt ? think() : 0;
      return world.at(world.now + pauseMs, () => this.#ask(next));
    }
    const { ms, endsEarly } = next;
    const wake = () => this.#resume();
    if (ms < longSleepMs && endsEarly === undefined) return world.at(world.now + ms, wake);
    this.#status = "sleeping";
    sleepers.add({ wakesAt: world.wallNow + ms, endsEarly, wake });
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
    // The code of a client describes only the new code of the agents.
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
