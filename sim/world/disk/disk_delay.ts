// A simulated disk that hangs, or takes much longer than usual, and its box's watch over it.
//
// A real box always watches its disk, and holds its relays' mail (core/host/unsynced_mail.ts). A simulated one begins both
// with its first such fault, because they add events. One that takes batches (../box/inbox.ts) holds the mail from its start.

import type { CommitPath } from "../../../core/host/commit.ts";
import { type DiskFile, DiskWatch } from "../../../core/host/disk/disk_watch.ts";
import type { Host } from "../../../core/host/host.ts";
import type { Note } from "../../../core/messages/envelope.ts";

/** One life of a box. @internal */
export interface DelayedLife {
  readonly host: Host;
  readonly commit: CommitPath;
  /** Calls `act` after this time, unless the box has gone down since. */
  after(us: number, act: () => void): void;
  note(note: Note): void;
  /** Steps the host. */
  wake(): void;
}

/** The delay of one disk. It outlasts the lives of its box. @internal */
export class DiskDelay {
  /** A test sets this to false, to check that a silenced gateway is noticed. */
  holdsMail = true;
  /** Undefined before the first fault. */
  #ms: number | undefined;
  #only: DiskFile | undefined;
  #life: DelayedLife | undefined;
  #watch: DiskWatch | undefined;
  /** The writes from before the watch began. Relays may know of them, so their syncs are not delayed. */
  #spared = 0;
  #hanging: (() => void)[] = [];

  get hangs(): boolean {
    return this.#ms === Infinity;
  }

  /** From now on, each write takes `ms` longer, or each to one kind of file. With Infinity it hangs; 0 ends the fault. */
  set(ms: number, only?: DiskFile): void {
    if (ms === 0 && !this.#ms) return;
    [this.#ms, this.#only] = [ms, only];
    for (const retry of this.#hanging.splice(0)) retry();
    this.#startWatch();
  }

  /** The box goes down. */
  detach(): void {
    [this.#life, this.#watch, this.#hanging] = [undefined, undefined, []];
  }

  /** The box starts. */
  attach(life: DelayedLife): void {
    this.#life = life;
  }

  /** The box has taken its first step. */
  started(holdsAtOnce: boolean): void {
    if (holdsAtOnce) this.#releaseMail();
    if (this.#ms !== undefined) this.#startWatch();
  }

  /** Calls `done` when an operation that usually takes `us` has ended. */
  run(file: DiskFile, us: number, done: () => void): void {
    const life = this.#life;
    if (life === undefined) return;
    const isSpared = file === "the journal" && life.commit.writes.synced < this.#spared;
    if (this.#watch === undefined || isSpared) return life.after(us, done);
    const ended = this.#watch.begin(file);
    this.#delay(file, us, () => (ended(), done()));
  }

  /** A sync of the journal has ended. */
  synced(): void {
    if (this.#life?.host.unsynced.synced !== Infinity) this.#releaseMail();
  }

  #releaseMail(): void {
    const life = this.#life;
    if (life === undefined || !this.holdsMail) return;
    if (life.host.unsynced.release(life.commit.writes.synced)) life.wake();
  }

  #delay(file: DiskFile, us: number, done: () => void): void {
    const ms = (this.#only ?? file) === file ? this.#ms ?? 0 : 0;
    if (ms === Infinity) this.#hanging.push(() => this.#delay(file, us, done));
    else this.#life?.after(us + Math.round(1000 * ms), done);
  }

  #startWatch(): void {
    const life = this.#life;
    if (life === undefined) return;
    if (this.#watch === undefined) {
      this.#spared = life.commit.writes.written;
      this.#watch = new DiskWatch({
        condition: life.host.disk,
        note: life.note,
        after: (ms, act) => life.after(1000 * ms, act),
        probe: (done) => this.#delay("the journal", 0, done),
      });
      this.#releaseMail();
    }
    // In place of the regular probes of a real box, with which a world would never come to rest.
    if (this.#ms !== 0) this.#watch.probe();
  }
}
