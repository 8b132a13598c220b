// The true log of Gobby's events, with the time at which the first replica applied each. The
// clients' answers are checked against it. Events that a crash has undone before they could leave
// their box are removed again, so a client that is told of one fails the run.

import type { GobbyEvent } from "../../../agents/gobby/machine/event.ts";
import { isOf } from "../../../agents/gobby/machine/history.ts";
import type { EventTarget } from "../../../agents/gobby/machine/operation.ts";
import { type GobbyView, initialState } from "../../../agents/gobby/machine/state.ts";
import type { ServiceState } from "../../../agents/gobby/service.ts";
import { countBefore } from "../../../core/data/binary_search.ts";
import type { Stage } from "../../search/scenario.ts";
import { Unsynced } from "../group/unsynced.ts";

/** An event of Gobby, and when it happened: not before `sinceUs`, and not after `atUs`. */
export interface Happened {
  readonly event: GobbyEvent;
  readonly sinceUs: number;
  readonly atUs: number;
}

export interface GobbyLogOptions extends Stage<never> {
  /** The replicas, of any protocol. */
  readonly replicas: readonly string[];
  /** Called for each event in order, once no crash can undo it. */
  readonly happened: (happened: Happened) => void;
  /** Called for each event that a crash has undone. */
  readonly undone?: (event: GobbyEvent) => void;
}

interface Replica {
  readonly application?: { readonly state: ServiceState };
}

interface Watched {
  readonly box: string;
  readonly probe: { readonly state: Replica | undefined };
  /** The latest revision that the replica has reached since its box started. */
  revision: number;
}

export class GobbyLog {
  readonly #options: GobbyLogOptions;
  readonly #events: GobbyEvent[] = [];
  /** The latest events, which a crash could still undo. */
  readonly #tentative: Happened[] = [];
  #revision = 0;
  /** No crash can undo the revisions up to this one. */
  #keptRevision = 0;
  /** The state of the first replica that reached `#revision`. */
  #state: GobbyView = initialState();
  /** Whether `#state` includes events that were undone. */
  #isStateUndone = false;
  #lookedUs = 0;
  readonly #replicas: readonly Watched[];
  readonly #unsynced = new Unsynced();

  constructor(options: GobbyLogOptions) {
    const { world, replicas } = this.#options = options;
    this.#replicas = replicas.map((replica) => (
      { box: world.boxOf(replica), probe: world.probe(replica), revision: 0 }
    ));
    world.observe((event) => {
      // A step reports its notes before its appends, and the judges of those notes need the step's
      // events.
      if (event.kind === "note") this.catchUp();
      else if (event.kind === "append") this.#lookAtEach(event.atUs);
      else if (event.kind === "crash") {
        for (const replica of this.#replicas) if (replica.box === event.box) replica.revision = 0;
      }
      this.#unsynced.see(event);
    });
  }

  /**
   * Reads new events from all replicas. Call it after each event of the world, so that no crash
   * erases any unseen.
   */
  catchUp(): void {
    const { nowUs } = this.#options.world;
    this.#lookAtEach(nowUs);
    this.#lookedUs = nowUs;
  }

  /** The latest revision that any replica has. */
  get revision(): number {
    this.catchUp();
    return this.#revision;
  }

  /** The latest state that any replica has. */
  get state(): GobbyView {
    this.catchUp();
    return this.#state;
  }

  /** A replica's present state of the service; undefined while the replica is down or has none. */
  service(replica: string): ServiceState | undefined {
    const state: Replica | undefined = this.#options.world.stateOf(replica);
    return state?.application?.state;
  }

  /** The events of a target from revision `from` up to, but not including, `next`. */
  of(target: EventTarget, from: number, next: number): GobbyEvent[] {
    this.catchUp();
    return this.#events.slice(this.#indexOf(from), this.#indexOf(next)).filter((event) =>
      isOf(event, target)
    );
  }

  /** The index in `#events` of the first event of a revision. */
  #indexOf(revision: number): number {
    return countBefore(this.#events.length, (at) => (this.#events[at]?.revision ?? 0) < revision);
  }

  #lookAtEach(atUs: number): void {
    for (const replica of this.#replicas) {
      const gobby = replica.probe.state?.application?.state.gobby;
      if (gobby === undefined) continue;
      const { revision } = gobby;
      if (revision > this.#revision) this.#catchUp(gobby, atUs);
      else if (revision === this.#revision && this.#isStateUndone) this.#takeState(gobby);
      if (revision <= Math.max(replica.revision, this.#keptRevision)) continue;
      replica.revision = revision;
      this.#unsynced.follow(replica.box, {
        kept: () => this.#keep(revision),
        undone: () => this.#undo(),
      });
    }
  }

  #takeState(gobby: GobbyView): void {
    this.#state = gobby;
    this.#isStateUndone = false;
  }

  #catchUp(gobby: ServiceState["gobby"], atUs: number): void {
    const { events, oldest } = gobby.history;
    if (oldest > this.#revision + 1) {
      this.#options.violated(`events before ${oldest} were forgotten before anybody saw them`);
    }
    let first = events.length;
    while (first > 0 && (events[first - 1]?.revision ?? 0) > this.#revision) first--;
    this.#revision = gobby.revision;
    this.#takeState(gobby);
    for (const event of events.slice(first)) {
      this.#events.push(event);
      this.#tentative.push({ event, sinceUs: this.#lookedUs, atUs });
    }
  }

  #keep(revision: number): void {
    this.#keptRevision = Math.max(this.#keptRevision, revision);
    const kept = this.#tentative.filter(({ event }) => event.revision <= revision);
    this.#tentative.splice(0, kept.length);
    for (const happened of kept) this.#options.happened(happened);
  }

  /** Removes the events that no replica has any more. */
  #undo(): void {
    const left = Math.max(this.#keptRevision, ...this.#replicas.map(({ revision }) => revision));
    if (left >= this.#revision) return;
    this.#revision = left;
    this.#isStateUndone = true;
    const undone = this.#events.splice(this.#indexOf(left + 1));
    this.#tentative.length -= undone.length;
    for (const event of undone) this.#options.undone?.(event);
  }
}
