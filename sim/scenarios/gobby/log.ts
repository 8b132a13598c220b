// What has really happened to Gobby: every event in order, and when the first replica carried it out. Clients know
// only what they are told, and their answers are checked against this log.

import type { GobbyEvent } from "../../../agents/gobby/machine/event.ts";
import { isOf } from "../../../agents/gobby/machine/history.ts";
import type { EventTarget } from "../../../agents/gobby/machine/operation.ts";
import { type GobbyView, initialState } from "../../../agents/gobby/machine/state.ts";
import type { ServiceState } from "../../../agents/gobby/service.ts";
import { countBefore } from "../../../core/data/binary_search.ts";
import type { Stage } from "../../runs/scenario.ts";

/** An event of Gobby, and when it happened: not before `sinceUs`, and not after `atUs`. */
export interface Happened {
  readonly event: GobbyEvent;
  readonly sinceUs: number;
  readonly atUs: number;
}

export interface GobbyLogOptions extends Stage<never> {
  /** The replicas, of any protocol. */
  readonly replicas: readonly string[];
  readonly happened: (happened: Happened) => void;
}

interface Replica {
  readonly application?: { readonly state: ServiceState };
}

export class GobbyLog {
  readonly #options: GobbyLogOptions;
  readonly #events: GobbyEvent[] = [];
  #revision = 0;
  /** The state of the first replica that has reached this revision. */
  #state: GobbyView = initialState();
  #lookedUs = 0;
  readonly #replicas: readonly { readonly state: Replica | undefined }[];

  constructor(options: GobbyLogOptions) {
    this.#options = options;
    this.#replicas = options.replicas.map((replica) => options.world.probe(replica));
    // A step tells its notes first. Those who judge them need to know what it has done.
    options.world.observe(({ kind, atUs }) => {
      if (kind === "note") this.#lookAtAll(atUs);
    });
  }

  /** Looks at all replicas as they are now. Call it after each event, so that no crash erases what was not seen yet. */
  catchUp(): void {
    this.#lookAtAll(this.#options.world.nowUs);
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

  /** The state of a replica after the log so far; undefined while it is down or has none. */
  service(replica: string): ServiceState | undefined {
    const state: Replica | undefined = this.#options.world.stateOf(replica);
    return state?.application?.state;
  }

  /** The events of a target from a revision on, up to but not including another. */
  of(target: EventTarget, from: number, next: number): GobbyEvent[] {
    this.catchUp();
    return this.#events.slice(this.#indexOf(from), this.#indexOf(next)).filter((event) =>
      isOf(event, target)
    );
  }

  /** Where the events of a revision begin. */
  #indexOf(revision: number): number {
    return countBefore(this.#events.length, (at) => (this.#events[at]?.revision ?? 0) < revision);
  }

  #lookAtAll(atUs: number): void {
    for (const { state } of this.#replicas) {
      const gobby = state?.application?.state.gobby;
      if (gobby !== undefined && gobby.revision > this.#revision) this.#catchUp(gobby, atUs);
    }
    this.#lookedUs = atUs;
  }

  #catchUp(gobby: ServiceState["gobby"], atUs: number): void {
    const { events, oldest } = gobby.history;
    if (oldest > this.#revision + 1) {
      this.#options.violated(`events before ${oldest} were forgotten before anybody saw them`);
    }
    let first = events.length;
    while (first > 0 && (events[first - 1]?.revision ?? 0) > this.#revision) first--;
    this.#revision = gobby.revision;
    this.#state = gobby;
    for (const event of events.slice(first)) {
      this.#events.push(event);
      this.#options.happened({ event, sinceUs: this.#lookedUs, atUs });
    }
  }
}
