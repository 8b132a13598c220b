// Watches each `yield*` of a generator in a workflow's code. JavaScript alone gets two cases wrong for a task:
//
//   - A second `yield*` of a generator that has ended returns undefined, as if it had succeeded.
//   - If a `finally` block yields during `return()`, the calling generator then goes on as after an ordinary return.
//
// `yield*` asks a generator for its iterator, and that is the only hook. So the prototype of generators gets a
// `Symbol.iterator`, which changes nothing unless a workflow's code is running.

import { fieldsOf } from "../data/record.ts";
import { weakField } from "../data/weak_field.ts";
import type { Instruction } from "./flow.ts";

export interface GeneratorObserver {
  /** Is called when a generator that has begun as a task is begun again. */
  reused(): void;
  /** The instruction that restarts the run, if a generator has returned the task of `flow.restart`. */
  restartIn(returned: unknown): Instruction | undefined;
}

type Result = IteratorResult<unknown, unknown>;

/** Asks the scheduler to go on with a `return()` that a `finally` block has interrupted. */
const unwind: Instruction = { waitsFor: "restart" };

// deno-lint-ignore ovid/pure -- It is set only during a synchronous call, so no step sees that of another.
let running: GeneratorObserver | undefined;
// deno-lint-ignore ovid/pure -- The hook has no effect while `running` is undefined.
let isHooked = false;

function hook(): void {
  const prototype = Object.getPrototypeOf(function* () {}).prototype;
  // A process may have two copies of this module.
  const before = prototype[Symbol.iterator];
  function value(this: Generator): unknown {
    return running === undefined ? before.call(this) : new Delegation(this, running);
  }
  Object.defineProperty(prototype, Symbol.iterator, { value, writable: true, configurable: true });
  isHooked = true;
}

/** The observer under which a generator has waited, thrown or returned a value. Any other one may only list values, and be read in several loops. */
const begunIn = weakField<GeneratorObserver>();

/** Runs some code of the workflow. */
export function watchGenerators(observer: GeneratorObserver, code: () => void): void {
  if (!isHooked) hook();
  const outer = running;
  running = observer;
  try {
    code();
  } finally {
    running = outer;
  }
}

/** Stands between a generator and the one that delegates to it. */
class Delegation {
  readonly #generator: Generator;
  readonly #observer: GeneratorObserver;
  #isReturning = false;

  constructor(generator: Generator, observer: GeneratorObserver) {
    this.#generator = generator;
    this.#observer = observer;
    if (begunIn.get(generator) === observer) observer.reused();
  }

  [Symbol.iterator](): this {
    return this;
  }

  next(value: unknown): Result {
    return this.#resume("next", value);
  }

  throw(error: unknown): Result {
    return this.#resume("throw", error);
  }

  return(value: unknown): Result {
    const result = this.#generator.return(value);
    this.#isReturning = !result.done && isInstruction(result.value);
    return result;
  }

  #resume(method: "next" | "throw", argument: unknown): Result {
    let result: Result;
    try {
      result = this.#generator[method](argument);
    } catch (error) {
      begunIn.set(this.#generator, this.#observer);
      throw error;
    }
    if (!result.done) {
      if (isInstruction(result.value)) begunIn.set(this.#generator, this.#observer);
      return result;
    }
    if (result.value !== undefined) begunIn.set(this.#generator, this.#observer);
    const restart = this.#observer.restartIn(result.value) ??
      (this.#isReturning ? unwind : undefined);
    return restart === undefined ? result : { done: false, value: restart };
  }
}

const isInstruction = (yielded: unknown): boolean => fieldsOf(yielded).waitsFor !== undefined;

/** Ends the watch over code that was interrupted, since no `finally` has run. */
export function endGeneratorWatch(): void {
  running = undefined;
}
