// Checks that one entity's durable questions to one entity take effect in the order of their
// numbers. A receiver notes each new question with the later ones that its own dedup table has. So
// a step that a crash or a failover has undone does not count.

import type { Stage } from "../search/scenario.ts";
import { brokenPromise } from "../world/failure.ts";

/** The detail of a `questionNote`. */
type Served = {
  readonly from: string;
  readonly pair: string;
  readonly type: string;
  readonly number: number;
  readonly later: readonly number[];
};

export function requireQuestionOrder({ world }: Stage<string>): void {
  const served = new Map<string, Served>();
  world.operator.onQuestion = ({ agent, detail }) => {
    const question = detail as Served;
    const { from, pair, type, number, later } = question;
    const idOf = (each: number): string => `${agent} ${pair} ${each}`;
    // A receiver that has lost its data runs the open questions again, in any order.
    if (served.has(idOf(number))) return;
    served.set(idOf(number), question);
    const [overtaking] = later.flatMap((each) => served.get(idOf(each)) ?? []);
    if (overtaking === undefined) return;
    throw brokenPromise(
      `the question ${type} of ${from} takes effect in ${agent} after ${overtaking.type}, which the same entity asked later`,
    );
  };
}
