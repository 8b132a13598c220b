// Counts the findings of an agent's entities by field, in bounded memory, and decides which of them stop a deploy.

import type { FieldFinding } from "./compare.ts";

/** What a deploy does to one field. */
export interface FieldImpact {
  readonly path: string;
  readonly kind: FieldFinding["kind"];
  /** How many entities it happens to, and the keys of the first. */
  readonly count: number;
  readonly keys: readonly string[];
  /** Why the first of them does not fit. */
  readonly detail?: string;
  readonly verdict: "fine" | "refused";
}

/** What a deploy does to the data of one agent, over all of its shards. */
export interface FieldReport {
  readonly agent: string;
  readonly isKeyed: boolean;
  /** Set if it is about the rows of a collection. Each then counts as an entity, with the key `KEY/ID`. */
  readonly rows?: string;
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
}

const keysMax = 3;

/** How many counts are kept, as the keys of a record can pass for fields. All further fields share `otherFields`. */
export const countsMax = 1000;
const otherFields = "(other fields)";

/** The findings for which an entity fails. */
const failing: readonly FieldFinding["kind"][] = ["leftover", "reset", "misfit"];

export class FieldTally {
  entities = 0;
  readonly #counts = new Map<string, Count>();

  add(key: string, findings: readonly FieldFinding[]): void {
    this.entities++;
    for (const total of new Set(findings.map((finding) => this.#countOf(finding)))) {
      addTo(total, { count: 1, keys: [key] });
    }
  }

  /** Adds the counts of another shard. */
  merge(other: FieldTally): void {
    this.entities += other.entities;
    for (const count of other.#counts.values()) addTo(this.#countOf(count.finding), count);
  }

  changes(): FieldImpact[] {
    return Array.from(this.#counts.values(), ({ finding, count, keys }): FieldImpact => {
      const { kind, path, detail } = finding;
      const verdict = failing.includes(kind) ? "refused" : "fine";
      return { path, kind, count, keys, ...detail !== undefined && { detail }, verdict };
    }).sort((a, b) => a.path < b.path ? -1 : Number(a.path > b.path));
  }

  #countOf(finding: FieldFinding): Count {
    const { kind } = finding;
    const hasRoom = this.#counts.size < countsMax || this.#counts.has(`${kind} ${finding.path}`);
    const path = hasRoom ? finding.path : otherFields;
    return this.#counts.getOrInsertComputed(`${kind} ${path}`, () => (
      { finding: { ...finding, path }, count: 0, keys: [] }
    ));
  }
}

function addTo(total: Count, more: Omit<Count, "finding">): void {
  total.count += more.count;
  if (total.keys.length < keysMax) total.keys = [...total.keys, ...more.keys].slice(0, keysMax);
}
