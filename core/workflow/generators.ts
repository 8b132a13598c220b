// Intercepts each `yield*` of a generator in workflow code. Plain JavaScript gets two cases wrong:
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
  /** Called when a generator that has already run as a task is started again. */
  reused(): void;
  /** The instruction that restarts the run, if a generator has returned the task of `flow.restart`. */
  restartIn(returned: unknown): Instruction | undefined;
}

type Result = IteratorResult<unknown, unknown>;

/** Asks the scheduler to resume a `return()` that was suspended by a yield in `finally`. */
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

/**
 * The execution in which each generator has run as a task, that is, has waited, thrown or returned
 * a value. Other generators may be plain iterators, which several loops may read.
 */
const begunIn = weakField<GeneratorObserver>();

/** Runs workflow code, and reports its uses of generators to `observer`. */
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

/** The iterator that `yield*` gets in place of a generator. Forwards and observes each call. */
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

/** Clears the observer after the time limit has interrupted code, which skips `finally` blocks. */
export function endGeneratorWatch(): void {
  running = undefined;
}
