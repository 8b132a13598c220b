// Makes a simulated disk hang or slow down, and runs the `DiskWatch` by which its box notices.
//
// A real box always watches its disk, and holds back messages to its relays until they are synced
// (core/host/unsynced_mail.ts). A simulated box begins both at its first disk delay, because they
// add events. A box with `takesBatches` (../box/inbox.ts) holds messages back from its start.

import type { CommitPath } from "../../../core/host/commit.ts";
import { type DiskFile, DiskWatch } from "../../../core/host/disk/disk_watch.ts";
import type { Host } from "../../../core/host/host.ts";
import type { Note } from "../../../core/messages/envelope.ts";

/** What a `DiskDelay` needs of a running box. @internal */
export interface DelayedLife {
  readonly host: Host;
  readonly commit: CommitPath;
  /** Calls `act` after this time, unless the box has gone down since. */
  after(us: number, act: () => void): void;
  note(note: Note): void;
  /** Steps the host. */
  wake(): void;
}

/** The injected delay of one disk. It lasts across restarts of the box. @internal */
export class DiskDelay {
  /**
   * Whether local messages wait for syncs. A test turns this off, to check that the simulator
   * notices a gateway that a hanging disk silences.
   */
  holdsMail = true;
  /** The extra time of each write; undefined before the first fault. */
  #ms: number | undefined;
  #only: DiskFile | undefined;
  #life: DelayedLife | undefined;
  #watch: DiskWatch | undefined;
  /**
   * How many writes came before the watch. Relays may have seen them, so their syncs are not
   * delayed.
   */
  #spared = 0;
  #hanging: (() => void)[] = [];

  get hangs(): boolean {
    return this.#ms === Infinity;
  }

  /**
   * From now on, each write takes `ms` longer; with `only`, each write to that kind of file.
   * Infinity makes writes hang, and 0 ends the fault.
   */
  set(ms: number, only?: DiskFile): void {
    if (ms === 0 && !this.#ms) return;
    [this.#ms, this.#only] = [ms, only];
    for (const retry of this.#hanging.splice(0)) retry();
    this.#startWatch();
  }

  /** Called when the box goes down. */
  detach(): void {
    [this.#life, this.#watch, this.#hanging] = [undefined, undefined, []];
  }

  /** Called when the box starts. */
  attach(life: DelayedLife): void {
    this.#life = life;
  }

  /** Called after the box's first step. */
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

  /** Called when a sync of the journal has ended. */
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
    // Probe once. The periodic probes of a real box would keep the world from ever becoming idle.
    if (this.#ms !== 0) this.#watch.probe();
  }
}
