// What a store needs of its box's snapshots. A store outlasts a restart only once a durable snapshot names it. Until
// then, each start builds a new one from the journal.

import { assert } from "../../error.ts";

export class SnapshotStatus {
  #requested: "none" | "wanted" | "begun" | "failed" = "none";
  #naming: "none" | "wanted" | "begun" | "done";
  #isNamed: boolean;
  #isImported = false;

  constructor(isNamed: boolean) {
    this.#isNamed = isNamed;
    this.#naming = isNamed ? "done" : "none";
  }

  /** The progress of the snapshot that {@linkcode request} asked for; `none` once it is durable. */
  get requested(): "none" | "wanted" | "begun" | "failed" {
    return this.#requested;
  }

  /** The progress of the first snapshot that names the store. `done` is final, and implies `isNamed`. */
  get naming(): "none" | "wanted" | "begun" | "done" {
    return this.#naming;
  }

  /** Whether a snapshot names the store. That snapshot may not be durable yet. */
  get isNamed(): boolean {
    return this.#isNamed;
  }

  /** Whether the store was filled from a whole state. The next snapshot should name the store instead. */
  get isImported(): boolean {
    return this.#isImported;
  }

  /** Asks for a snapshot, because the store has changes that the journal lacks. */
  request(): void {
    this.#requested = "wanted";
  }

  requestNaming(): void {
    assert(this.#naming === "none", "no snapshot is naming the store");
    this.#naming = "wanted";
  }

  markNamed(): void {
    this.#isNamed = true;
  }

  markImported(): void {
    this.#isImported = true;
  }

  /** The box begins a snapshot. A later request needs the next one. */
  begin(): void {
    if (this.#requested === "wanted") this.#requested = "begun";
    if (this.#naming !== "done") this.#naming = "begun";
  }

  /** The box's snapshot is durable, or has failed. */
  end(isDone: boolean): void {
    if (this.#requested === "begun") this.#requested = isDone ? "none" : "failed";
    if (this.#naming === "begun") this.#naming = isDone && this.#isNamed ? "done" : "none";
  }
}
