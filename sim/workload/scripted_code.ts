// Runs the generator of one scripted client from step to step, under the same guards as handlers,
// and reports misuse of its API. This file sends nothing and lets no time pass: scripted_player.ts
// carries out the instructions.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { show } from "../../core/text/wording.ts";
import { copyJson } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { messageOf } from "../../core/error.ts";
import { resultType } from "../../core/messages/inspection.ts";
import { failureType, readFailure } from "../../core/messages/failure.ts";
import {
  countCall,
  type ErrorOf,
  type ListCall,
  listCall,
} from "../../core/messages/list_calls.ts";
import { OperationError } from "../../core/messages/operation_error.ts";
import { withoutTags } from "../../core/contract/tags.ts";
import { type Random, randomInteger } from "../../core/random.ts";
import { AmbientError, inHandlers, StepError, takeRefusal } from "../world/ambient.ts";
import { placeOfThrow, type StackOf } from "../world/thrown.ts";
import type { World } from "../world/world.ts";
import type {
  ScriptedClient,
  ScriptedContext,
  ScriptedStep,
  ScriptedSubscription,
} from "./scripted_client.ts";
import type { ScriptedTargets } from "./scripted_targets.ts";
import { validateRequestSize } from "../../core/data/lengths.ts";
import { validateOptions } from "../../core/text/option_table.ts";
import { ScriptedInbox } from "./scripted_inbox.ts";
import type { Sleeper } from "./sleepers.ts";

/** What the code of a client waits for. After `ask` and `inspect` it is resumed with the reply. */
export type ClientInstruction =
  | { readonly kind: "ask" | "inspect"; readonly agent: string; readonly message: AnyMessage }
  | { readonly kind: "subscribe"; readonly agent: string; readonly inbox: ScriptedInbox }
  | { readonly kind: "sleep"; readonly ms: number }
    & Partial<Pick<Sleeper, "endsEarly" | "awaitsEvent">>;

/** Why the client's code has paused: it waits for an instruction, has ended, or has failed. */
export type ClientPause =
  | ClientInstruction
  | { readonly kind: "end" }
  | { readonly kind: "failure"; readonly error: unknown; readonly place: string | undefined };

export interface CodeOptions {
  readonly name: string;
  readonly world: Pick<World, "wallNow" | "activities">;
  readonly random: Random;
  readonly targets: ScriptedTargets;
  readonly stackOf: StackOf | undefined;
}

/** The limit on a client's steps. An endless loop reaches it within seconds of real time. */
const stepsMax = 2000;

type Steps<T> = Generator<ClientInstruction, T, unknown>;

/** A step that the client's code has created, and may not have begun yet. */
interface Made {
  readonly method: string;
  /** An error whose stack shows where the step was created. */
  readonly site: Error;
  isBegun: boolean;
}

export class ScriptedCode {
  readonly #options: CodeOptions;
  readonly #begin: () => Generator<unknown, unknown, unknown>;
  #generator: Generator<unknown, unknown, unknown> | undefined;
  #latest: Made | undefined;
  #steps = 0;
  /**
   * The instruction that a step is about to yield. Anything else comes from a `yield` without a
   * star.
   */
  #instruction: ClientInstruction | undefined;
  /** The first misuse of the API. It fails the run even if the client's code catches it. */
  #mistake: Error | undefined;

  constructor(definition: ScriptedClient, options: CodeOptions) {
    this.#options = options;
    this.#begin = () => definition.run(this.#context());
  }

  /** The file and line of the client's latest step. */
  get place(): string | undefined {
    return this.#placeOf(this.#latest?.site);
  }

  /** Runs the code up to its next instruction. */
  resume(reply?: AnyMessage): ClientPause {
    this.#instruction = undefined;
    let next: IteratorResult<unknown>;
    try {
      next = inHandlers(() => (this.#generator ??= this.#begin()).next(reply));
    } catch (error) {
      return this.#failure(this.#foundMistake() ?? error);
    }
    if (!next.done && (next.value !== this.#instruction || next.value === undefined)) {
      const error = new StepError(
        "this yield has no star: write yield* client.ask(...) or the like",
      );
      return { kind: "failure", error, place: this.place };
    }
    const mistake = this.#foundMistake();
    if (mistake !== undefined) return this.#failure(mistake);
    return this.#instruction ?? { kind: "end" };
  }

  #foundMistake(): Error | undefined {
    const refusal = takeRefusal();
    if (refusal === undefined) return this.#mistake ?? this.#unbegun();
    return Object.assign(new AmbientError(refusal.forClient), { stack: refusal.stack ?? "" });
  }

  /** The error for a step that was created but never run with `yield*`, if there is one. */
  #unbegun(): Error | undefined {
    if (this.#latest?.isBegun !== false) return undefined;
    const { method, site: { stack = "" } } = this.#latest;
    const error = new StepError(`client.${method} was called without yield*, so it never ran`);
    return Object.assign(error, { stack });
  }

  #failure(error: unknown): ClientPause {
    return { kind: "failure", error, place: this.#placeOf(error) };
  }

  #placeOf(error: unknown): string | undefined {
    return placeOfThrow(error, this.#options.stackOf?.("", error));
  }

  #refuse(why: string): never {
    throw this.#mistake ??= new StepError(why);
  }

  #step<T>(method: string, steps: () => Steps<T>): ScriptedStep<T> {
    this.#mistake ??= this.#unbegun();
    if (this.#mistake !== undefined) throw this.#mistake;
    if (++this.#steps > stepsMax) {
      this.#refuse(
        `it has taken ${stepsMax} steps without ending. Give its loop a limit; to wait for an alarm, sleep a second or more`,
      );
    }
    const made = this.#latest = { method, site: new Error(), isBegun: false as boolean };
    return {
      [Symbol.iterator]: () => {
        if (made.isBegun) this.#refuse(`a step gets a second yield*: call client.${method} again`);
        made.isBegun = true;
        return steps();
      },
    };
  }

  *#await(instruction: ClientInstruction): Steps<AnyMessage> {
    return (yield this.#instruction = instruction) as AnyMessage;
  }

  #context(): ScriptedContext {
    const { name, world, random } = this.#options;
    const context = {
      name,
      get wallNow() {
        return Math.floor(world.wallNow);
      },
      random: () => random(),
      integer: (least: number, most: number) => this.#integer(least, most),
      pick: (choices: readonly unknown[]) => this.#pick(choices),
      uuid: () => uuidOf(random),
      standIn: (standIn: unknown) => this.#standIn(standIn),
      ask: (agent: string, message: unknown) => this.#step("ask", () => this.#ask(agent, message)),
      list: (agent: string, options = {}) =>
        this.#step("list", () => this.#inspect(agent, options, listCall)),
      count: (agent: string, options = {}) =>
        this.#step("count", () => this.#inspect(agent, options, countCall)),
      subscribe: (agent: string, options = {}) =>
        this.#step("subscribe", () => this.#subscribe(agent, options)),
      sleep: (ms: number) => this.#step("sleep", () => this.#sleep(ms)),
      until: (check: () => unknown, options?: unknown) =>
        this.#step("until", () => this.#until(check, options)),
    };
    // The types of answers follow from definitions that only the user's module knows.
    return Object.freeze(context) as ScriptedContext;
  }

  #integer(least: number, most: number): number {
    if (!Number.isSafeInteger(least) || !Number.isSafeInteger(most) || least > most) {
      this.#refuse(
        `client.integer got ${show(least)} and ${
          show(most)
        }, expected two whole numbers, the least first`,
      );
    }
    return randomInteger(this.#options.random, least, most);
  }

  #pick(choices: readonly unknown[]): unknown {
    if (!Array.isArray(choices) || choices.length === 0) {
      this.#refuse("client.pick has nothing to choose from, expected a list such as [1, 2, 3]");
    }
    return choices[this.#integer(0, choices.length - 1)];
  }

  #standIn(standIn: unknown): unknown {
    const { states } = this.#options.world.activities;
    const { name } = fieldsOf(standIn);
    if (typeof name !== "string") this.#refuse("client.standIn needs the result of defineStandIn");
    if (!states.has(name)) this.#refuse(`the grid names no stand-in "${name}" under "activities"`);
    return structuredClone(states.get(name));
  }

  *#ask(agent: string, given: unknown): Steps<AnyMessage> {
    const { targets } = this.#options;
    let message: AnyMessage;
    try {
      message = copyJson(given) as AnyMessage;
    } catch (error) {
      this.#refuse(`its message to ${show(agent)} is not JSON: ${messageOf(error)}`);
    }
    const problem = targets.validateRequest(agent, message);
    if (problem !== undefined) this.#refuse(problem);
    const excess = validateRequestSize(message);
    if (excess) throw new OperationError(true, `Cannot ask ${message.type}, which is ${excess}`);
    const reply = yield* this.#await({ kind: "ask", agent, message });
    if (reply.type !== failureType) return copyJson(reply);
    const kind = targets.isQuery(agent, message.type) ? "query" : "request";
    // Any request may have been repeated, so its failure is read as that of one sent twice.
    const asked = { type: message.type, kind, sent: 2 };
    const { certain, why, code, field } = readFailure(agent, asked, reply);
    throw new OperationError(certain, why, code, field);
  }

  *#inspect<T>(
    agent: string,
    options: object,
    begin: (options: object, errorOf: ErrorOf) => ListCall<T>,
  ): Steps<T> {
    const problem = this.#options.targets.validateList(agent, fieldsOf(options).rows);
    if (problem !== undefined) this.#refuse(problem);
    const call = begin(
      options,
      (why, code, field) => new OperationError(true, `Cannot list ${agent}: ${why}`, code, field),
    );
    let step = call.next();
    while (!step.done) {
      const reply = yield* this.#await({ kind: "inspect", agent, message: step.value });
      const { type, ...result } = copyJson(withoutTags(reply));
      if (type !== resultType) {
        const failure = readFailure(agent, { type: "a list", kind: "query", sent: 1 }, reply);
        throw new OperationError(true, failure.why, failure.code, failure.field);
      }
      step = call.next(result);
    }
    return step.value;
  }

  *#subscribe(agent: string, options: object): Steps<ScriptedSubscription<AnyMessage>> {
    const problem =
      validateOptions(options, { key: true, rows: true, emitted: true, after: true }) ??
        this.#options.targets.validateSubscription(agent, fieldsOf(options).rows);
    if (problem !== undefined) this.#refuse(`client.subscribe: ${problem}`);
    const inbox = new ScriptedInbox(agent, options);
    yield* this.#await({ kind: "subscribe", agent, inbox });
    inbox.requireSound();
    return { next: () => this.#step("next", () => this.#next(inbox)), close: () => inbox.close() };
  }

  *#next(inbox: ScriptedInbox): Steps<AnyMessage> {
    const endsEarly = () => !inbox.isWaiting;
    if (inbox.isWaiting) {
      yield* this.#await({ kind: "sleep", ms: Infinity, endsEarly, awaitsEvent: true });
    }
    return inbox.take();
  }

  *#sleep(ms: unknown): Steps<void> {
    yield* this.#await({ kind: "sleep", ms: this.#duration("client.sleep got", ms) });
  }

  *#until(check: () => unknown, options: unknown): Steps<unknown> {
    const problem = validateOptions(options, { timeoutMs: true });
    if (problem !== undefined) this.#refuse(`client.until: ${problem}`);
    const { timeoutMs } = fieldsOf(options);
    if (typeof check !== "function") this.#refuse("client.until needs a function, as in () => ...");
    const { world } = this.#options;
    const endsAt = world.wallNow +
      (timeoutMs === undefined ? Infinity : this.#duration("timeoutMs is", timeoutMs));
    const endsEarly = () => {
      try {
        return Boolean(inHandlers(check)) || this.#latest?.isBegun === false;
      } catch {
        // The loop below calls `check` again, so that the error is thrown within the user's code.
        return true;
      }
    };
    for (;;) {
      const found = check();
      if (found instanceof Promise || /Generator\]$/.test(Object.prototype.toString.call(found))) {
        this.#refuse("the check of client.until cannot wait. To poll, loop over ask and sleep");
      }
      if (found) return found;
      if (world.wallNow >= endsAt) return undefined;
      yield* this.#await({ kind: "sleep", ms: endsAt - world.wallNow, endsEarly });
    }
  }

  #duration(what: string, ms: unknown): number {
    if (typeof ms === "number" && ms >= 0 && ms <= sleepMsMax) return ms;
    return this.#refuse(`${what} ${show(ms)}, expected milliseconds from 0 to 10 years`);
  }
}

/** The limit of a sleep, ten years. A larger value is most likely a timestamp, not a duration. */
const sleepMsMax = 3653 * 86_400_000;

function uuidOf(random: Random): string {
  const hex = (length: number) =>
    Array.from({ length }, () => randomInteger(random, 0, 15).toString(16)).join("");
  const variant = randomInteger(random, 8, 11).toString(16);
  return `${hex(8)}-${hex(4)}-4${hex(3)}-${variant}${hex(3)}-${hex(12)}`;
}
