// Puts the code of a simulation under the watchdog, which names a function that does not return,
// and ends the program.

import { setTimeLimits, type TimeLimit } from "../../core/contract/time_limit.ts";
import { mapValues } from "../../core/data/record.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { verdictCodes } from "../shell/command.ts";
import { codes } from "../shell/signals.ts";
import { Watchdog } from "../../box/isolation/time_limit/watchdog.ts";

/** The parts of a definition that are objects of handlers. */
const groups: readonly string[] = ["on", "onTimer", "onDevice", "onResult"];

/** Any function of a definition or an invariant. */
type Act = (this: unknown, ...args: unknown[]) => unknown;

/**
 * Runs the generator `prepare` to its end, so that the watchdog covers its body. The result has one
 * element for each of its yields.
 */
function atOnce(prepare: (state: unknown) => Iterable<void> | undefined): Act {
  return function (this: unknown, state) {
    let length = 0;
    for (const _pause of prepare.call(this, state) ?? []) length++;
    return Array.from({ length });
  };
}

/** Ends the program when a handler of a definition does not return. */
export class HandlerWatch {
  readonly #watchdog: Watchdog;
  readonly #schemas = new Map<string, TimeLimit>();
  #ms: number;

  /** @param options With `takesSignals`, the program has listeners for SIGINT and the like. */
  constructor({ ms = 10_000, takesSignals = false } = {}) {
    this.#ms = ms;
    this.#watchdog = new Watchdog({
      exitCode: verdictCodes.safety,
      ...takesSignals && { signalCodes: codes },
    });
    // A simulated handler may not start a thread or a timer.
    this.#watchdog.start();
    this.overSchemas("", "a generated value");
    setTimeLimits({ ofAgent: () => undefined, ofType: (type) => this.#schemas.get(type) });
  }

  /** Raises the time limit to the grid's longest `handlerMs`. Call it before any handler runs. */
  allow({ agents }: Grid): void {
    for (const { handlerMs = 0 } of agents.values()) this.#ms = Math.max(this.#ms, handlerMs);
  }

  /**
   * Also watches the schemas of the agent type `type`. An empty type stands for the schemas that
   * validate generated values.
   */
  overSchemas(type: string, name: string): void {
    const watched = this.#watched((act) => (act as () => unknown)(), "a schema", name);
    this.#schemas.set(type, {
      run: (call, act) => call.kind === "schema" ? watched(act) as ReturnType<typeof act> : act(),
    });
  }

  /** A copy of a definition whose functions are watched. */
  over<T extends object>(definition: T, name: string): T {
    return this.#copy(definition, "", name) as T;
  }

  #copy(part: object, prefix: string, name: string): object {
    return mapValues(part as Record<string, Act>, (value, key) => {
      // The schemas of some libraries are functions.
      if (typeof value === "function" && !("~standard" in value)) {
        const act = prefix + key === "prepare" ? atOnce(value as () => Iterable<void>) : value;
        return this.#watched(act, prefix + key, name);
      }
      return groups.includes(key) ? this.#copy(value, `${key}.`, name) : value;
    });
  }

  #watched(act: Act, key: string, name: string): Act {
    const watchdog = this.#watchdog;
    const register = () => watchdog.register({ text: `${key} of ${name}`, ms: this.#ms });
    let subject: number | undefined;
    return function (this: unknown, ...args) {
      const outer = watchdog.begin(subject ??= register());
      try {
        return act.call(this, ...args);
      } finally {
        watchdog.end(outer);
      }
    };
  }
}
