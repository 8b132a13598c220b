// Counts the findings of an agent's entities by field, in bounded memory, and decides which of them stop a deploy.

import type { FieldFinding } from "./compare.ts";
import { formatPath, isWithin, parsePath } from "../state/paths.ts";

/** What a deploy does to one field. */
export interface FieldImpact {
  readonly path: string;
  readonly kind: Exclude<FieldFinding["kind"], "absent" | "converted">;
  /** How many entities it happens to, and the keys of the first. */
  readonly count: number;
  readonly keys: readonly string[];
  /** Why the first of them does not fit. */
  readonly detail?: string;
  /** For a lost value: the missing fields that may be its new name. */
  readonly renamedTo?: readonly string[];
  readonly verdict: "fine" | "accepted" | "refused";
}

/** What a deploy does to the data of one agent, over all of its shards. */
export interface FieldReport {
  readonly agent: string;
  readonly isKeyed: boolean;
  /** Without `keyedBy`, the state of each shard counts as one. */
  readonly entities: number;
  readonly changes: readonly FieldImpact[];
}

export const isRefused = ({ changes }: FieldReport): boolean =>
  changes.some(({ verdict }) => verdict === "refused");

interface Count {
  readonly finding: FieldFinding;
  count: number;
  keys: readonly string[];
  /** Whether the field was ever lost without `upgrade` reading it. */
  isIgnored: boolean;
  /** For a lost value: in how many of these entities each related field is missing. */
  readonly missing: Map<string, { readonly isOptional: boolean; count: number }>;
}

const keysMax = 3;

/** How many counts are kept, as the keys of a record can pass for fields. All further fields share `otherFields`. */
export const countsMax = 1000;
const otherFields = "(other fields)";

export class FieldTally {
  entities = 0;
  readonly #counts = new Map<string, Count>();

  add(key: string, findings: readonly FieldFinding[]): void {
    this.entities++;
    const counted = new Set<Count>();
    const missing = findings.filter(({ kind }) => kind === "default" || kind === "absent");
    for (const finding of findings) {
      const { kind, use = "ignored" } = finding;
      if (kind === "absent") continue;
      const total = this.#countOf(finding);
      if (counted.has(total)) continue;
      counted.add(total);
      const related = kind === "lost" && !finding.mayBeCompared
        ? missing.filter((other) => mayBeRenamed(finding, other))
        : [];
      addTo(total, {
        finding,
        count: 1,
        keys: [key],
        isIgnored: use === "ignored",
        missing: new Map(
          related.map(({ kind, path }) => [path, { isOptional: kind === "absent", count: 1 }]),
        ),
      });
    }
  }

  /** Adds the counts of another shard. */
  merge(other: FieldTally): void {
    this.entities += other.entities;
    for (const count of other.#counts.values()) addTo(this.#countOf(count.finding), count);
  }

  /** @param accepted The paths whose values may be lost. */
  changes(accepted: readonly string[] = []): FieldImpact[] {
    return [...this.#counts.values()].flatMap((total): FieldImpact[] => {
      const { finding: { kind, path, detail }, count, keys, isIgnored, missing } = total;
      if (kind === "absent" || kind === "converted") return [];
      // A conversion such as `status === "paid"` shows only in some entities.
      if (!isIgnored && this.#counts.has(`converted ${path}`)) return [];
      // An optional field that some entities have beside the lost one is not its new name.
      const renamedTo = [...missing].filter(([, each]) => !each.isOptional || each.count === count)
        .map(([path]) => path);
      // An entity with a misfit or an omitted field fails, whatever is accepted.
      const isAccepted = (kind === "lost" || kind === "overwritten") &&
        accepted.some((outer) => isWithin(path, outer));
      const isHarmful = kind === "misfit" || kind === "reset" || renamedTo.length > 0;
      return [{
        path,
        kind,
        count,
        keys,
        ...kind === "misfit" && detail !== undefined && { detail },
        ...renamedTo.length > 0 && { renamedTo },
        verdict: isAccepted ? "accepted" : isHarmful ? "refused" : "fine",
      }];
    }).sort((a, b) => a.path < b.path ? -1 : Number(a.path > b.path));
  }

  #countOf(finding: FieldFinding): Count {
    const { kind } = finding;
    const hasRoom = this.#counts.size < countsMax || this.#counts.has(`${kind} ${finding.path}`);
    const path = hasRoom ? finding.path : otherFields;
    return this.#counts.getOrInsertComputed(`${kind} ${path}`, () => (
      { finding: { ...finding, path }, count: 0, keys: [], isIgnored: false, missing: new Map() }
    ));
  }
}

function addTo(total: Count, more: Count): void {
  total.count += more.count;
  if (total.keys.length < keysMax) total.keys = [...total.keys, ...more.keys].slice(0, keysMax);
  total.isIgnored ||= more.isIgnored;
  for (const [path, { isOptional, count }] of more.missing) {
    total.missing.getOrInsert(path, { isOptional, count: 0 }).count += count;
  }
}

/** Whether two fields are alike, and are in the same object, or have the same name in different objects. */
function mayBeRenamed(from: FieldFinding, to: FieldFinding): boolean {
  if (from.isCollection && to.isSimple) return false;
  const old = parsePath(from.path);
  const next = parsePath(to.path);
  return old.at(-1) === next.at(-1) ||
    formatPath(old.slice(0, -1)) === formatPath(next.slice(0, -1));
}
