// The machine remembers which agents have data on a box's disk, as other boxes do (disks.ts). So a
// box finds a loss even if it has no peer, or none that runs. The memory is a small file for each
// box with data. It is in the user's state folder, which outlives a volume and a `git clean`.

import { dirname, join, resolve } from "@std/path";
import { z } from "zod";
import { exists, namesIn, textOf } from "../../box/if_there.ts";
import type { DiskReport } from "../../box/journal/grid_record.ts";
import { makeFolderDurably, replaceFile } from "../../box/journal/replace_file.ts";
import { ownerOnly } from "../../box/owner_only.ts";
import { wideHashOf } from "../../core/data/wide_hash.ts";
import { unlessThrown } from "../../core/error.ts";
import { isConfigAgent } from "../../core/grid/change.ts";
import { agentOfGroup, entryOfData } from "../../core/grid/parts.ts";
import type { BoxId } from "../../core/id.ts";
import { dataFolder, gridFolder, namedAfter, stateFolder } from "../folders.ts";

const memorySchema = z.object({
  box: z.string(),
  address: z.string(),
  /** The default folders of its grid, which stand for the project. A box of a program has none. */
  grids: z.array(z.string()),
  /** Its data folder, and whether that is the default one. */
  folder: z.string(),
  isAtHome: z.boolean(),
  /** The id of its disk. */
  disk: z.string(),
  /** The entries of the grid file that have data there, or have lost them. */
  entries: z.array(z.string()),
  writtenAt: z.number(),
});

/** What the machine remembers of a box. */
export type Memory = Readonly<z.infer<typeof memorySchema>>;

/** A box, and where it runs. */
export interface BoxPlace {
  readonly gridFile: string;
  readonly box: BoxId;
  /** Where it listens. A copy at another address is another box. */
  readonly address: string;
  /** Undefined for the default. */
  readonly dataFolder?: string | undefined;
  /**
   * Whether the box is also known by its grid file, whatever its data folder. The tests of a
   * program start the boxes of one file on ever new folders.
   */
  readonly isKnownByGrid: boolean;
}

/** The entry of the grid file that an agent belongs to. */
export const entryOf = (agent: string): string => agentOfGroup(entryOfData(agent));

export class MachineMemory {
  readonly #own: Pick<Memory, "box" | "address" | "grids" | "folder" | "isAtHome">;
  readonly #store: string | undefined;
  /** What this process has last remembered. */
  #last: string | undefined;

  /** @param store The folder with the memories of all boxes. */
  constructor(place: BoxPlace, store = unlessThrown(() => join(stateFolder(), "disks"))) {
    const { gridFile, box, address, dataFolder: given } = place;
    const grids = place.isKnownByGrid ? [gridFolder(gridFile), namedAfter(gridFile)] : [];
    const folder = resolve(given ?? dataFolder(gridFile, box));
    this.#own = { box, address, grids: [...new Set(grids)], folder, isAtHome: given === undefined };
    this.#store = store;
  }

  /** The latest memory of this box, if it has had data. */
  recall(): Memory | undefined {
    return [...this.#readAll().values()]
      .filter((each) => this.#isOwn(each) && !isOfEarlierProject(each))
      .sort((a, b) => b.writtenAt - a.writtenAt)[0];
  }

  /**
   * Whether a command names a data folder that this machine cannot remember, as for a user without
   * a writable home. The default folder and the tests of a program must need no set-up.
   */
  missesVolume(): boolean {
    const store = this.#store;
    if (this.#own.isAtHome || this.#own.grids.length === 0) return false;
    if (store === undefined) return true;
    return unlessThrown(() => {
      makeFolderDurably(store, { mode: ownerOnly.folder });
      Deno.removeSync(Deno.makeTempFileSync({ dir: store }));
      return false;
    }) ?? true;
  }

  /** Writes only when a further entry has data. A box must also run for a user without a home. */
  remember({ id: disk, agents, loss }: DiskReport): void {
    const stored = [...agents, ...loss?.agents ?? []].filter((id) => !isConfigAgent(id));
    const entries = [...new Set(stored.map(entryOf))].sort();
    const news = JSON.stringify([disk, entries]);
    const store = this.#store;
    if (news === this.#last || store === undefined) return;
    const isFirst = this.#last === undefined;
    this.#last = news;
    const { box, address, grids: [grid], folder } = this.#own;
    const file = join(store, `${wideHashOf([box, address, grid ?? folder])}.json`);
    unlessThrown(() => {
      if (entries.length === 0) return Deno.removeSync(file);
      makeFolderDurably(store, { mode: ownerOnly.folder });
      const memory: Memory = { ...this.#own, disk, entries, writtenAt: Date.now() };
      replaceFile(file, JSON.stringify(memory));
    });
    if (!isFirst) return;
    for (const [other, memory] of this.#readAll()) {
      if (other === file || !(this.#isOwn(memory) || isAbandoned(memory))) continue;
      unlessThrown(() => Deno.removeSync(other));
    }
  }

  #isOwn({ box, address, grids, folder }: Memory): boolean {
    const own = this.#own;
    if (box !== own.box) return false;
    return folder === own.folder ||
      (address === own.address && grids.some((grid) => own.grids.includes(grid)));
  }

  #readAll(): Map<string, Memory> {
    const store = this.#store;
    if (store === undefined) return new Map();
    const names = unlessThrown(() => namesIn(store)) ?? [];
    return new Map(
      names.filter((name) => name.endsWith(".json")).flatMap((name) => {
        const file = join(store, name);
        const memory = unlessThrown(() => memorySchema.parse(JSON.parse(textOf(file) ?? "")));
        return memory === undefined ? [] : [[file, memory] as const];
      }),
    );
  }
}

/** The folder that has a grid's `.ovid`. */
const projectOf = (grid: string): string => dirname(dirname(grid));

/** Whether the data and the project are both gone, as after a test in a temporary folder. */
function isAbandoned({ folder, grids }: Memory): boolean {
  const places = [folder, ...grids.map(projectOf)];
  return unlessThrown(() => !places.some(exists)) ?? false;
}

/**
 * Whether the data lay in a project of which no file is left, as when a user begins the tutorial
 * again in the same folder. Hidden names do not count, since `.git` outlives such a project.
 */
function isOfEarlierProject({ isAtHome, grids: [grid], writtenAt }: Memory): boolean {
  if (!isAtHome || grid === undefined) return false;
  const project = projectOf(grid);
  const isLater = (name: string) =>
    (Deno.lstatSync(join(project, name)).birthtime?.getTime() ?? 0) > writtenAt;
  return unlessThrown(() => namesIn(project).every((name) => name[0] === "." || isLater(name))) ??
    false;
}
