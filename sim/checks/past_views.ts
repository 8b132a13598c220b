// The history of the views that invariants have seen, minus the steps that a crash or a lost term
// has undone. An invariant's memory can be rebuilt from it. Restoring a saved copy of the memory
// would not work, since it would also forget the steps of other agents.

import { fieldsOf } from "../../core/data/record.ts";
import { ownState } from "../../core/host/whole_agents.ts";
import type { RowTexts } from "./row_texts.ts";
import { sharingCopy } from "./sharing_copy.ts";

/** An agent or a shard at one moment. */
export interface Sighting {
  readonly id: string;
  readonly box: string;
  readonly type: string;
  readonly isKeyed: boolean;
  readonly state: object;
  rows(): RowTexts;
  readonly synced: boolean;
  /**
   * The name of the agent or its shard; undefined for Ovid's own parts, whose states are not
   * copied.
   */
  readonly name: string | undefined;
  /** Identifies the incarnation: a different object after each start of the agent. */
  readonly life: object;
}

/** The data from which a `View` is built. */
export interface Scene {
  readonly now: number;
  readonly wallNow: number;
  readonly standIns: ReadonlyMap<string, unknown>;
  agents(): readonly Sighting[];
  printed(agent: string): readonly string[];
}

/** A copy of a state and its rows. If its step is undone, they become those of the last surviving step. */
interface Version {
  state: object;
  rows(): RowTexts;
}

interface Track {
  life: object;
  /** The last synced version, and all later ones. */
  readonly open: Version[];
}

/** After this many checks the history is dropped, and memories can no longer be rebuilt. */
const checksMax = 100_000;

/** @typeParam W Names the function of the invariants that a check has called. */
export class PastViews<W> {
  /** Grows whenever steps turn out to be undone. */
  revision = 0;
  #checks: (readonly [W, Scene])[] | undefined = [];
  readonly #tracks = new Map<string, Track>();
  #standIns: ReadonlyMap<string, unknown> | undefined;
  #lines: ReadonlyMap<string, number> = new Map();

  /** All checks so far; undefined if they were too many. */
  get checks(): readonly (readonly [W, Scene])[] | undefined {
    return this.#checks;
  }

  /** Records how many lines an agent has printed so far. */
  countLines(agent: string, count: number): void {
    if (this.#lines.get(agent) !== count) this.#lines = new Map(this.#lines).set(agent, count);
  }

  /**
   * @param actingAgent The agent whose handler has just run. No other state has changed since the
   * last check.
   */
  add(when: W, { now, wallNow, standIns, agents, printed }: Scene, actingAgent?: string): void {
    if (this.#checks?.length === checksMax) this.#checks = undefined;
    if (this.#checks === undefined) return;
    const seen = agents();
    const versions = seen.map((each) => this.follow(each, each.id === actingAgent));
    const lines = this.#lines;
    this.#checks.push([when, {
      now,
      wallNow,
      standIns: this.#standIns = sharingCopy(standIns, this.#standIns),
      agents: () => seen.map((each, index) => ({ ...each, ...versions[index] })),
      printed: (agent) => printed(agent).slice(0, lines.get(agent) ?? 0),
    }]);
  }

  /**
   * Returns the agent's present version. After a restart, first finds from the recovered state
   * which steps have survived.
   */
  follow(agent: Sighting, hasActed = false): Version {
    const { name, life, synced } = agent;
    if (name === undefined) return agent;
    const track = this.#tracks.getOrInsertComputed(name, () => ({ life, open: [] }));
    const { open } = track;
    const hasStarted = track.life !== life;
    let version = open.at(-1);
    if (hasStarted) this.#undo(open, agent);
    if (version === undefined || hasStarted || hasActed) {
      const state = sharingCopy({ ...ownState(agent.state) }, version?.state);
      const rows = agent.rows();
      if (state !== version?.state || rows !== version.rows()) {
        open.push(version = { state, rows: () => rows });
      }
    }
    track.life = life;
    if (synced || hasStarted) open.splice(0, open.length - 1);
    return version;
  }

  #undo(open: readonly Version[], recovered: Sighting): void {
    const isEqual = (found: unknown, copy: unknown) => sharingCopy(found, copy) === copy;
    const survived = open.findLastIndex(({ state, rows }) =>
      isEqual(fieldsOf(recovered.state).durable, fieldsOf(state).durable) &&
      isEqual(recovered.rows(), rows())
    );
    const [last, ...undone] = open.slice(Math.max(0, survived));
    if (last === undefined || undone.length === 0) return;
    for (const version of undone) Object.assign(version, last);
    this.revision++;
  }
}
