// Detects a replica group that was founded twice, as when boxes lose their disks and still start
// with --new. The new group's messages look like the old one's, and would overwrite its data. So
// each founder (a replica that the group began with) generates a random mark. Boxes exchange the
// marks that they know when they link, and ignore each other's messages if a founder's marks
// differ.

import { join } from "@std/path";
import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { AgentEntry } from "../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { readCheckedJson, type Unchecked, writeCheckedJson } from "./checked_file.ts";
import { afterLossAdvice, readHeard } from "./heard.ts";
import type { Words } from "../status_report.ts";

const fileName = "founders";

/**
 * A founder's first start: the wall-clock time, and a unique name. If its data come from a restore
 * or predate these marks, the mark has no name, and the founder began at or before `at`.
 */
type Mark = { readonly at: number; readonly name?: string };

interface Stored {
  readonly marks: Map<AgentId, Mark>;
  /** The original replicas (founders) whose first start was on this disk. */
  readonly drawn: Set<AgentId>;
}

/**
 * Reads from the journal `folder` when each original replica of a group (founder) first started.
 *
 * @throws {OvidError} `journal.corrupt` or `format.newer`
 */
export function readFounders(folder: string | undefined, unchecked?: Unchecked): Stored {
  const found = folder
    ? readCheckedJson("founders", join(folder, fileName), afterLossAdvice, isReleased, unchecked)
    : undefined;
  return { marks: marksIn(found?.marks), drawn: new Set(found?.drawn as AgentId[] | undefined) };
}

function isReleased(fields: { readonly [key: string]: unknown }): boolean {
  const { drawn } = fields;
  const marks = marksIn(fields.marks);
  return Array.isArray(drawn) && drawn.every((id) => marks.has(id)) &&
    JSON.stringify(fields) === JSON.stringify({ marks: Object.fromEntries(marks), drawn });
}

function write(folder: string, { marks, drawn }: Stored): void {
  const fields = { marks: Object.fromEntries(marks), drawn: [...drawn] };
  writeCheckedJson("founders", join(folder, fileName), fields);
}

function marksIn(json: unknown): Map<AgentId, Mark> {
  const marks = new Map<AgentId, Mark>();
  for (const [id, mark] of Object.entries(fieldsOf(json))) {
    const { at, name } = fieldsOf(mark);
    if (typeof at !== "number") continue;
    marks.set(id as AgentId, typeof name === "string" ? { at, name } : { at });
  }
  return marks;
}

/** Whether two records can describe the same first start of a replica. */
function areCompatible(a: Mark, b: Mark): boolean {
  if (a.name === undefined) return b.name === undefined || b.at <= a.at;
  return b.name === undefined ? a.at <= b.at : a.name === b.name;
}

/** The original members (founders) of the groups that these replicas belong to. */
export function foundersOf(replicas: readonly AgentEntry[]): Set<AgentId> {
  // GoOvid's grids have numbers for ids.
  const ids = replicas.flatMap(({ attrs }) => [attrs["replicas"] ?? []].flat().map(String));
  return new Set(ids as AgentId[]);
}

/**
 * Before a box starts, records the first start of each original replica (founder) that begins now.
 * One that is known to have run, but has no record, is recorded as having begun by `now`.
 */
export function markFounders(
  folder: string,
  { beginning, withData, now }: {
    readonly beginning: readonly AgentEntry[];
    readonly withData: readonly AgentEntry[];
    readonly now: number;
  },
): void {
  const { marks, drawn } = readFounders(folder);
  const { size } = marks;
  const lacksMark = (id: AgentId, founders: Set<AgentId>) => founders.has(id) && !marks.has(id);
  const founders = foundersOf(withData);
  for (const id of [...withData.map(({ id }) => id), ...readHeard(folder)]) {
    if (lacksMark(id, founders)) marks.set(id, { at: now });
  }
  const name = crypto.randomUUID();
  for (const entry of beginning) {
    if (!lacksMark(entry.id, foundersOf([entry]))) continue;
    marks.set(entry.id, { at: now, name });
    drawn.add(entry.id);
  }
  if (marks.size > size) write(folder, { marks, drawn });
}

/**
 * Forgets the original replicas of groups that the box has left, so that a later group may reuse
 * their names.
 */
export function forgetFounders(folder: string, founders: ReadonlySet<AgentId>): void {
  const { marks, drawn } = readFounders(folder);
  const { size } = marks;
  for (const id of founders) for (const table of [marks, drawn]) table.delete(id);
  if (marks.size < size) write(folder, { marks, drawn });
}

/** An original replica of a group (founder) for which another box knows a different first start. */
export interface RivalFounder {
  readonly founder: AgentId;
  /** Whether the first start that the other box knows is the later of the two. */
  readonly isLater: boolean;
}

/** Why `box` ignores `peer`, and what to do. `isNew` is the user's name for the option --new. */
export function describeRival(
  box: BoxId,
  peer: BoxId,
  { founder, isLater }: RivalFounder,
  isNew: string,
): Words {
  const [earlier, later] = isLater ? [box, peer] : [peer, box];
  return [
    `ignores all mail from ${peer}: `,
    { agent: founder },
    ` was started with ${isNew} a second time, on an empty disk. `,
    `${earlier} has the data from before that, and ${later} those since. `,
    'Keep both, and read "A group that was founded twice" in docs/reference/recovery.md',
  ];
}

/**
 * Detects that a replica group was created twice. Boxes exchange a record of the first start of
 * each original replica (founder), and two records for one founder must agree.
 */
export class Founders {
  readonly #folder: string | undefined;
  readonly #stored: Stored;
  readonly #founders: ReadonlySet<AgentId>;

  /**
   * @param folder The journal's folder; undefined if the journal is in memory.
   * @param replicas The replicas on this box.
   */
  constructor(folder: string | undefined, replicas: readonly AgentEntry[]) {
    this.#folder = folder;
    this.#stored = readFounders(folder);
    this.#founders = foundersOf(replicas);
  }

  /** The original replicas (founders) that are known to have started. */
  get names(): AgentId[] {
    return [...this.#stored.marks.keys()];
  }

  /** The records of first starts that this box sends in its hello to another box. */
  get hello(): { readonly [key: string]: Json } {
    const marks = this.#ofGrid(this.#stored.marks);
    return marks.length === 0 ? {} : { founders: Object.fromEntries(marks) };
  }

  /**
   * Stores the records of first starts from a peer's hello. If one contradicts this box's own,
   * stores none and returns the replica concerned.
   *
   * @throws {Error} if the disk fails.
   */
  meet(hello: Json | undefined): RivalFounder | undefined {
    const { marks } = this.#stored;
    const told = this.#ofGrid(marksIn(fieldsOf(hello).founders));
    for (const [founder, mark] of told) {
      const own = marks.get(founder);
      if (own !== undefined && !areCompatible(own, mark)) {
        return { founder, isLater: own.at < mark.at };
      }
    }
    const news = told.filter(([id, { name }]) =>
      !marks.has(id) || (name !== undefined && marks.get(id)?.name === undefined)
    );
    for (const [id, mark] of news) marks.set(id, mark);
    if (news.length > 0 && this.#folder !== undefined) write(this.#folder, this.#stored);
    return undefined;
  }

  #ofGrid(marks: ReadonlyMap<AgentId, Mark>): [AgentId, Mark][] {
    return [...marks].filter(([id]) => this.#founders.has(id));
  }
}
