// Counts the outcomes of `ovid send --where`, in bounded memory.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { RepairRefusal } from "../../core/contract/repair_choices.ts";
import { printable } from "../../core/text/escape.ts";
import { pastable } from "../grid/next_command.ts";
import type { ParsedArguments } from "../shell/command.ts";
import { AnswerCounts } from "./answer_counts.ts";
import { RefusalGroups } from "./refusal_groups.ts";

/** How many entities with a problem are named. */
export const problemsMax = 20;

/**
 * An entity whose request did not succeed. `refused` means that a run has refused it, and
 * `unknown` that the request may have had an effect.
 */
export type UnsuccessfulRequest = {
  readonly key: string;
  readonly outcome: "refused" | "failed" | "unknown";
  readonly why: string;
};

export class OutcomeTally {
  readonly counts = { done: 0, refused: 0, failed: 0, unknown: 0 };
  /** How many of the runs that are done have answered with each status. */
  readonly statuses: Record<string, number> = {};
  /** The first `problemsMax` problems, of any kind. */
  readonly problems: UnsuccessfulRequest[] = [];
  readonly refusals: RefusalGroups = new RefusalGroups();
  /** The problems that are not in `refusals`: the first of them, and their number. */
  readonly #others: { readonly first: UnsuccessfulRequest[]; count: number } = {
    first: [],
    count: 0,
  };

  /**
   * @param answers Counts the answers of the requests that are done.
   * @param isOfRuns Whether the entities are workflow runs. The text then shows only `statuses`,
   * since the rest of an answer is specific to its run.
   */
  constructor(readonly answers: AnswerCounts = new AnswerCounts(), readonly isOfRuns = false) {}

  addDone(answer: AnyMessage, status?: string): void {
    this.answers.add(answer);
    this.counts.done++;
    if (status !== undefined) this.statuses[status] = (this.statuses[status] ?? 0) + 1;
  }

  addProblem(problem: UnsuccessfulRequest): void {
    this.#count(problem);
    if (this.#others.count++ < problemsMax) this.#others.first.push(problem);
  }

  /** Adds a refusal of `workflow.repair`, which is too long to print for each run. */
  addRefusal(key: string, refusal: RepairRefusal): void {
    this.#count({ key, outcome: "refused", why: refusal.error });
    this.refusals.add(key, refusal);
  }

  #count(problem: UnsuccessfulRequest): void {
    this.counts[problem.outcome]++;
    if (this.problems.length < problemsMax) this.problems.push(problem);
  }

  /** The summary, such as `198 done, 2 refused`. */
  describe(): string {
    return listCounts(
      Object.entries(this.counts).filter(([name, count]) => count > 0 || name === "done"),
    );
  }

  /** The lines below the summary. */
  details(call: ParsedArguments): string[] {
    const { done, refused, failed, unknown } = this.counts;
    const { first, count } = this.#others;
    const unnamed = count - first.length;
    const statuses = listCounts(Object.entries(this.statuses));
    return [
      ...this.isOfRuns ? [] : this.answers.describe(),
      ...statuses === "" ? [] : [`status in the answers: ${statuses}`],
      ...first.map(({ key, outcome, why }) => `${outcome} ${pastable(key)}: ${printable(why)}`),
      ...unnamed > 0 ? [`and ${unnamed} more`] : [],
      ...this.refusals.describe(call, done + refused + failed + unknown),
    ];
  }
}

function listCounts(counts: readonly (readonly [name: string, count: number])[]): string {
  return counts.map(([name, count]) => `${count} ${name}`).join(", ");
}
