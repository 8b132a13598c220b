// Chooses the moments of a recording at which the power is cut, and builds what each cut leaves.

import { createHash } from "node:crypto";
import { pick, type Random } from "../../core/random.ts";
import { Disk, type Image, type Unsynced } from "./disk.ts";
import { nameOf } from "./faults.ts";
import type { Call } from "./recording.ts";

export interface Cut {
  /** How many calls have been made. */
  readonly moment: number;
  readonly unsynced: Unsynced;
}

const kinds = ["nothing", "names", "half"] as const;

/** Each kind of cut just before each call that may make something durable, and at the end. */
export function allCuts(calls: readonly Call[], from: number, to: number): Cut[] {
  const moments = calls.keys().filter((moment) => moment >= from && moment < to)
    .filter((moment) => calls[moment]?.operation !== "write");
  return [...moments, to].flatMap((moment) => kinds.map((unsynced) => ({ moment, unsynced })));
}

/**
 * The cuts that are most likely to show a dropped page, and `drawn` others. Such a page is missed
 * from the deletion of its journal until a compaction replaces its store.
 */
export function likelyCuts(
  calls: readonly Call[],
  from: number,
  drawn: number,
  random: Random,
): Cut[] {
  const all = allCuts(calls, from, calls.length);
  const is = (operation: string, name: string) => (moment: number): boolean =>
    calls[moment]?.operation === operation && nameOf(calls[moment].path) === name;
  const moments = [...calls.keys()].slice(from);
  const firstOfEachBox = (found: readonly number[]): number[] =>
    [...Map.groupBy(found, (moment) => calls[moment]?.owner).values()].map(([first]) => first);
  const removals = moments.filter(is("remove", "journal-#"));
  return [
    ...[...firstOfEachBox(removals), ...removals.slice(-3)].map((moment) => moment + 1),
    ...firstOfEachBox(moments.filter(is("rename", "store-*-#-draft.sqlite"))),
  ].map((moment): Cut => ({ moment, unsynced: "names" })).concat(
    { moment: calls.length, unsynced: "nothing" },
    Array.from({ length: drawn }, () => pick(random, all) ?? []).flat(),
  );
}

/** Of cuts with equal images it keeps the latest, which has the most acknowledged writes. */
export function imagesOf(
  calls: readonly Call[],
  cuts: readonly Cut[],
  random: Random,
): [Cut, Image][] {
  const disk = new Disk();
  const distinct = new Map<string, [Cut, Image]>();
  let applied = 0;
  for (const cut of cuts.toSorted((a, b) => a.moment - b.moment)) {
    for (const call of calls.slice(applied, cut.moment)) disk.apply(call);
    applied = cut.moment;
    const image = disk.image(cut.unsynced, random);
    distinct.set(digestOf(image), [cut, image]);
  }
  return [...distinct.values()];
}

function digestOf(image: Image): string {
  const hash = createHash("sha1");
  for (const [path, bytes] of image) hash.update(`${path} ${bytes?.length}\n`).update(bytes ?? "");
  return hash.digest("hex");
}
