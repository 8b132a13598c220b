// The newest point of a backup that a box has been told of, for `ovid status`. A small file keeps it over restarts. The
// box does not depend on that file: it ignores a damaged one, and serves on if it cannot write one.

import { join } from "@std/path";
import { fieldsOf } from "../../../core/data/record.ts";
import { unlessThrown } from "../../../core/error.ts";
import type { Clock } from "../../../transport/clock.ts";
import { checkedBody, jsonIfAny, withHeader } from "../../journal/checked_file.ts";
import { draftOf } from "../../journal/replace_file.ts";

/** The least time between two writes of the file. A crash loses the points since the last write. */
export const saveEveryMs = 30_000;

/** How long a box that stops waits for the file. */
const closeMsMax = 1000;

/** A point of a backup. It has an age and no date, since the clocks of a backup and a box may differ. */
export interface PointAge {
  readonly ageMs: number;
  /** The time between two points, if the backup is continuous. */
  readonly everyMs?: number | undefined;
}

/** The last point that one box knows. */
export class LastPoint {
  readonly #path: string | undefined;
  readonly #clock: Clock;
  /** The last point. `at` is monotonic time, and negative for a point from before the process began. */
  #point: { readonly at: number; readonly everyMs: number | undefined } | undefined;
  #isSaved = true;
  #nextSaveAt = 0;
  #saving: Promise<void> | undefined;

  /** @param journalFolder Undefined if the box has no disk. */
  constructor(journalFolder: string | undefined, clock: Clock) {
    this.#clock = clock;
    if (journalFolder === undefined) return;
    const path = this.#path = join(journalFolder, "last-point");
    const body = unlessThrown(() => checkedBody("point", Deno.readTextFileSync(path)));
    const { time, everyMs } = fieldsOf(jsonIfAny(body ?? ""));
    if (typeof time !== "number") return;
    this.#point = {
      at: clock.now() - Math.max(0, clock.wallNow() - time),
      everyMs: typeof everyMs === "number" ? everyMs : undefined,
    };
  }

  /** The age of the last point; undefined if the box knows of no backup. */
  get age(): PointAge | undefined {
    if (this.#point === undefined) return undefined;
    const { at, everyMs } = this.#point;
    return { ageMs: Math.round(this.#clock.now() - at), ...everyMs !== undefined && { everyMs } };
  }

  /** Takes a point that has become durable, unless another backup has made a newer one. */
  record({ ageMs, everyMs }: PointAge): void {
    const at = this.#clock.now() - ageMs;
    if (this.#point !== undefined && at < this.#point.at) return;
    this.#point = { at, everyMs };
    this.#isSaved = false;
    void this.tick();
  }

  /** Writes the file if that is due. Returns the write that is under way, which never rejects. */
  tick(): Promise<void> | undefined {
    if (!this.#isSaved && this.#saving === undefined && this.#clock.now() >= this.#nextSaveAt) {
      this.#nextSaveAt = this.#clock.now() + saveEveryMs;
      this.#saving = this.#save().finally(() => this.#saving = undefined);
    }
    return this.#saving;
  }

  /** Writes the file a last time, but does not wait for a disk that hangs. */
  async close(): Promise<void> {
    this.#nextSaveAt = Infinity;
    if (this.#isSaved && this.#saving === undefined) return;
    const late = Promise.withResolvers<"late">();
    const timer = this.#clock.startTimer(closeMsMax, () => late.resolve("late"));
    if (await Promise.race([this.#saving, late.promise]) !== "late" && !this.#isSaved) {
      await Promise.race([this.#save(), late.promise]);
    }
    timer.stop();
  }

  async #save(): Promise<void> {
    const path = this.#path;
    const age = this.age;
    this.#isSaved = true;
    if (path === undefined || age === undefined) return;
    const body = JSON.stringify({ time: this.#clock.wallNow() - age.ageMs, everyMs: age.everyMs });
    try {
      // The file is not synced, since that would delay the syncs of the journal.
      await Deno.writeTextFile(draftOf(path), withHeader("point", `${body}\n`));
      await Deno.rename(draftOf(path), path);
    } catch {
      // A later tick tries again. The box reports the trouble of its disk elsewhere.
      this.#isSaved = false;
    }
  }
}
