// The journals and snapshots in which backups have found damage. The running box still has their data in memory and in its
// stores, so a new snapshot replaces them. Until then the box takes part in no cut.

import { OvidError } from "../../../core/error.ts";
import type { Clock } from "../../../transport/clock.ts";

/** How soon a snapshot that has failed is tried again. */
const retryMs = 5000;

export class DamagedFiles {
  readonly #errors = new Map<string, OvidError>();
  readonly #clock: Clock;
  readonly #replace: (why: string) => Promise<boolean>;
  #dueAt = -Infinity;

  /** @param replace Writes a snapshot, and resolves to whether that was possible. */
  constructor(clock: Clock, replace: (why: string) => Promise<boolean>) {
    this.#clock = clock;
    this.#replace = replace;
  }

  /** Records a damaged file, and returns the error for the backup. */
  add(name: string, why: string): OvidError {
    const message = `its file ${name} is damaged (${why}), and a new snapshot has to replace it`;
    const error = this.#errors.getOrInsert(name, new OvidError("journal.corrupt", message));
    this.#replaceIfDue(error);
    return error;
  }

  /** @throws {OvidError} `journal.corrupt` if one of the journal's present files is known to be damaged. */
  requireSound(names: readonly string[]): void {
    for (const [name, error] of this.#errors) {
      if (names.includes(name)) {
        this.#replaceIfDue(error);
        throw error;
      }
      this.#errors.delete(name);
    }
  }

  #replaceIfDue({ message }: Error): void {
    if (this.#clock.now() < this.#dueAt) return;
    this.#dueAt = Infinity;
    void this.#replace(message).then((isDone) =>
      this.#dueAt = this.#clock.now() + (isDone ? 0 : retryMs)
    );
  }
}
