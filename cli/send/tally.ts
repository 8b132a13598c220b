// Counts the outcomes of `ovid send --where`, in bounded memory.

import { printable } from "../../core/text/escape.ts";
import { pastable } from "../grid/next_command.ts";

/** How many entities with a problem are named. */
export const problemsMax = 20;

/** `refused`: a run has answered that it cannot be repaired. `unknown`: the request may have had an effect. */
export type Problem = {
  readonly key: string;
  readonly outcome: "refused" | "failed" | "unknown";
  readonly why: string;
};

export class Tally {
  readonly counts = { done: 0, refused: 0, failed: 0, unknown: 0 };
  /** How many of the runs that are done have answered with each status. */
  readonly statuses: Record<string, number> = {};
  readonly problems: Problem[] = [];

  addDone(status?: string): void {
    this.counts.done++;
    if (status !== undefined) this.statuses[status] = (this.statuses[status] ?? 0) + 1;
  }

  addProblem(problem: Problem): void {
    this.counts[problem.outcome]++;
    if (this.problems.length < problemsMax) this.problems.push(problem);
  }

  /** Such as `198 done, 2 refused`. */
  describe(): string {
    return listCounts(
      Object.entries(this.counts).filter(([name, count]) => count > 0 || name === "done"),
    );
  }

  /** The lines below the summary. */
  details(): string[] {
    const { refused, failed, unknown } = this.counts;
    const unnamed = refused + failed + unknown - this.problems.length;
    const statuses = listCounts(Object.entries(this.statuses));
    return [
      ...statuses === "" ? [] : [`status in the answers: ${statuses}`],
      ...this.problems.map(({ key, outcome, why }) =>
        `${outcome} ${pastable(key)}: ${printable(why)}`
      ),
      ...unnamed > 0 ? [`and ${unnamed} more`] : [],
    ];
  }
}

function listCounts(counts: readonly (readonly [name: string, count: number])[]): string {
  return counts.map(([name, count]) => `${count} ${name}`).join(", ");
}
