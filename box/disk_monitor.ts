// Runs the watch of core/host/disk/disk_watch.ts on a real journal. It uses the system's clock even if the box has another one,
// since a disk works in real time.

import { type DiskFile, DiskWatch, type DiskWatchDuties } from "../core/host/disk/disk_watch.ts";
import { type ClockTimer, systemClock } from "../transport/clock.ts";
import type { Journal } from "./journal/journal.ts";

export interface DiskMonitorOptions extends Pick<DiskWatchDuties, "condition" | "note"> {
  readonly journal: Journal;
  /** A probe has failed, and with it the journal. */
  readonly failed: (error: unknown) => void;
}

export class DiskMonitor {
  readonly watch: DiskWatch;
  readonly #timers = new Set<ClockTimer>();
  #closed = false;

  constructor({ journal, condition, note, failed }: DiskMonitorOptions) {
    this.watch = new DiskWatch({
      condition,
      note,
      after: (ms, act) => this.#after(ms, act),
      probe: (done) => void (journal.stores?.probe?.() ?? journal.commit()).then(done, failed),
    });
    journal.stores?.watchSnapshots?.((work) => this.time("a snapshot", work));
  }

  /** Watches an operation that has just begun. */
  time<T>(file: DiskFile, work: Promise<T>): Promise<T> {
    return work.finally(this.watch.begin(file));
  }

  close(): void {
    this.#closed = true;
    for (const timer of this.#timers) timer.stop();
  }

  #after(ms: number, act: () => void): void {
    if (this.#closed) return;
    const timer = systemClock.startTimer(ms, () => {
      this.#timers.delete(timer);
      act();
    });
    this.#timers.add(timer);
  }
}
