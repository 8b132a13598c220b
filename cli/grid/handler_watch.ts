// Notices a handler that does not return, such as one that loops until a message arrives. Only another thread can do
// that.

import { setTimeLimits, type TimeLimit } from "../../core/contract/time_limit.ts";
import type { Acting } from "../../core/host/host.ts";
import type { AgentId } from "../../core/id.ts";
import { codes } from "../shell/signals.ts";
import { startThread } from "../shell/thread.ts";

/** As for any other fault of a simulated agent. */
const exitCode = 10;

/** What is said of a handler that does not return. */
const advice =
  "expected it to return at once; a handler cannot wait, but ctx.setTimer calls another one later";

/** Says which handler runs, in memory that another thread can read. */
class Running {
  /** The place of its name in `names`, or -1; and how many have begun. */
  readonly places = new Int32Array(new SharedArrayBuffer(8)).fill(-1);
  readonly names: string[] = [];

  begin(place: number): void {
    this.places[0] = place;
    this.places[1] = (this.places[1] ?? 0) + 1;
  }

  /** Names each handler that has not returned after so much processor time. Most take microseconds. */
  async watch(secondsMax: number, then: "exit" | "go on"): Promise<void> {
    const { places, names } = this;
    await startThread((exit, { places, names, secondsMax, exitCode, advice, codes }) => {
      // Processor time stands still while a debugger or the system has stopped the program.
      const seconds = () => {
        const { user, system } = process.cpuUsage();
        return (user + system) / 1e6;
      };
      let last = -1;
      let told = -1;
      let begunAt = 0;
      setInterval(() => {
        const [place = -1, count = 0] = places;
        if (place < 0 || count !== last) begunAt = seconds();
        last = count;
        if (seconds() - begunAt < secondsMax || told === count) return;
        told = count;
        // deno-lint-ignore ovid/escaped -- This thread imports nothing, and the names are tokens.
        console.error(`ovid: ${names[place]} has not returned for ${secondsMax} s, ${advice}`);
        if (exitCode !== undefined) exit(exitCode);
      }, 1000);
      if (exitCode !== undefined) return;
      // The first thread takes no signals as long as a handler runs.
      for (const signal of ["SIGINT", "SIGTERM"] as const) {
        Deno.addSignalListener(signal, () => {
          const [, count] = places;
          const isStuck = () => (places[0] ?? -1) >= 0 && places[1] === count;
          setTimeout(() => isStuck() && exit(codes[signal]), 2000);
        });
      }
    }, {
      places,
      names,
      secondsMax,
      advice,
      codes,
      exitCode: then === "exit" ? exitCode : undefined,
    });
  }
}

/** The parts of a definition that are objects of handlers. */
const groups: readonly string[] = ["on", "onTimer", "onDevice", "onResult"];

/** Any function of a definition or an invariant. */
type Act = (this: unknown, ...args: unknown[]) => unknown;

/** A generator works only after it has returned, when it is no longer watched. This works first, and then pauses as often. */
function atOnce(prepare: (state: unknown) => Iterable<void> | undefined): Act {
  return function (this: unknown, state) {
    let length = 0;
    for (const _pause of prepare.call(this, state) ?? []) length++;
    return Array.from({ length });
  };
}

/** Ends the program when a handler of a definition does not return. */
export class HandlerWatch {
  readonly #running = new Running();
  readonly #schemas = new Map<string, TimeLimit>();
  #secondsMax = 10;

  /** Lets handlers take at least this long. */
  allow(ms: number): void {
    this.#secondsMax = Math.max(this.#secondsMax, Math.ceil(ms / 1000));
  }

  /** Also watches the schemas of a definition's `type`. Without a type, those that judge generated values. */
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
    return Object.fromEntries(
      Object.entries(part).map(([key, value]) => {
        // The schemas of some libraries are functions.
        if (typeof value === "function" && !("~standard" in value)) {
          const act = prefix + key === "prepare" ? atOnce(value) : value;
          return [key, this.#watched(act, prefix + key, name)];
        }
        return [key, groups.includes(key) ? this.#copy(value, `${key}.`, name) : value];
      }),
    );
  }

  #watched(act: Act, key: string, name: string): Act {
    const running = this.#running;
    const { places } = running;
    const place = running.names.push(`${key} of ${name}`) - 1;
    return function (this: unknown, ...args) {
      const before = places[0] ?? -1;
      running.begin(place);
      try {
        return act.call(this, ...args);
      } finally {
        places[0] = before;
      }
    };
  }

  async start(secondsMax = this.#secondsMax): Promise<void> {
    this.overSchemas("", "a generated value");
    setTimeLimits({ ofAgent: () => undefined, ofType: (type) => this.#schemas.get(type) });
    await this.#running.watch(secondsMax, "exit");
  }
}

/**
 * Names the agent of a real box whose handler does not return. Its time limit may be far off, so a signal ends the
 * box meanwhile.
 */
export function watchAgents(agents: readonly AgentId[], secondsMax = 5): Acting {
  const running = new Running();
  const places = new Map(agents.map((agent, place) => [agent, place]));
  running.names.push(...agents.map((agent) => `a handler of agent ${agent}`));
  // The box starts meanwhile.
  void running.watch(secondsMax, "go on");
  return {
    begin: (agent) => running.begin(places.get(agent) ?? -1),
    end: () => void (running.places[0] = -1),
  };
}
