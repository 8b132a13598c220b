// A grid's invariants in an exploration. Many states of the grid differ only in what invariants
// cannot see, such as messages in flight and the calls of clients. So each check is cached by what
// it can read.

import { copyData, encodeData } from "../../core/data/data.ts";
import { agentId } from "../../core/id.ts";
import type { Mismatch } from "../checker/expected.ts";
import { InvariantWatch, type Watched } from "../checks/invariant.ts";
import type { GridSimulation } from "../grid/scenario.ts";
import { typesIn } from "../world/definitions.ts";
import type { FailureCause } from "../world/failure.ts";
import { Interner } from "./numbered.ts";
import type { BoxState } from "./state.ts";
import { noRowTexts } from "../checks/row_texts.ts";

/** What invariants may read in a state of the grid. */
export interface Visible {
  readonly boxes: readonly BoxState[];
  /** What each agent has printed. */
  readonly printed: Readonly<Record<string, readonly string[]>>;
  /** The state of each stand-in, by its name. */
  readonly standIns: ReadonlyMap<string, unknown>;
}

type Parts = Pick<GridSimulation, "grid" | "definitions" | "invariants">;

export class ExploredInvariants {
  /** The id of the invariants' memories before the first check. */
  readonly firstMemories: number;
  readonly #parts: Parts;
  readonly #types: Watched["types"];
  readonly #memories = new Interner<string, { id: number; values: readonly unknown[] }>();
  /** The memories after each check that has passed, unless it has read printed lines. */
  readonly #passed = new Map<string, number>();

  constructor({ grid, definitions, invariants: all }: Parts) {
    // Only `always` is called here, so a memory that `onRequest` or `onChange` fills would mislead it.
    const invariants = all.filter(({ invariant: { always, agent, memory } }) =>
      always !== undefined && (agent === undefined || memory === undefined)
    );
    this.#parts = { grid, definitions, invariants };
    this.#types = typesIn(grid, definitions);
    this.firstMemories = this.#idOf(
      invariants.map(({ invariant }) => invariant.memory?.() ?? null),
    );
  }

  /** Whether there is anything to check. */
  get isAny(): boolean {
    return this.#parts.invariants.length > 0;
  }

  /** Checks a state, given the id of the memories. Returns the id of the new memories. */
  check(
    memories: number,
    { boxes, printed, standIns }: Visible,
    violated: (what: string, mismatch?: Mismatch) => never,
  ): number {
    const { grid, invariants } = this.#parts;
    const now = Math.max(...boxes.map((each) => each.now));
    const own = boxes.filter(({ box }) => grid.boxes.includes(box));
    const outside = standIns.size === 0 ? "" : encodeData(standIns);
    const key = `${memories} ${now} ${own.map(({ id }) => id)} ${outside}`;
    const known = this.#passed.get(key);
    if (known !== undefined) return known;
    let hasReadLines = false;
    const watched: Watched = {
      grid,
      types: this.#types,
      // An explored box's time of day equals its monotonic time.
      now,
      wallNow: Math.floor(now),
      activities: { states: standIns },
      printed(agent) {
        hasReadLines = true;
        return printed[agent] ?? [];
      },
      observe: () => {},
      inspect: (agent) => this.#inspect(own, agent),
      rowsOf: (agent) =>
        own.flatMap(({ agents }) => agents.get(agent)?.rows ?? [])[0] ?? noRowTexts,
    };
    const values = copyData(this.#memories.get(memories).values);
    const fail = ({ text, mismatch }: FailureCause) => violated(text, mismatch);
    new InvariantWatch(watched, invariants, fail, grid, values).checkAlways();
    const next = this.#idOf(values);
    if (!hasReadLines) this.#passed.set(key, next);
    return next;
  }

  #idOf(values: readonly unknown[]): number {
    return this.#memories.intern(encodeData(values), (id) => ({ id, values })).id;
  }

  #inspect(boxes: readonly BoxState[], agent: string): ReturnType<Watched["inspect"]> {
    const { grid, definitions } = this.#parts;
    const { type = "", box } = grid.agents.get(agentId(agent)) ?? {};
    const definition = definitions.get(type);
    const found = boxes.find((each) => each.box === box)?.agents.get(agentId(agent));
    if (found === undefined || definition === undefined) return undefined;
    return { ...found, definition, tainted: false } as ReturnType<Watched["inspect"]>;
  }
}
