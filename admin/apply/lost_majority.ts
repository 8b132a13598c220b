// Finds a group whose data a change needs, and that cannot supply them although enough of its boxes are up.

import type { ReportedAgent } from "../../box/status_report.ts";
import { entryOfData } from "../../core/grid/parts.ts";
import type { BoxId } from "../../core/id.ts";
import { type Need, unmetOf } from "./plan.ts";

interface LostMajority {
  readonly agent: string;
  /** The boxes whose replicas stand by, as they do on an empty disk. */
  readonly standingBy: readonly BoxId[];
  readonly down: readonly BoxId[];
}

/** @param reports The agents of each box that is up. */
export function findLostMajority(
  needs: readonly Need[],
  reports: ReadonlyMap<BoxId, readonly ReportedAgent[]>,
): LostMajority | undefined {
  for (const need of needs) {
    const { boxes, dataOf: agent } = need;
    if (agent === undefined) continue;
    const standingBy = boxes.filter((box) => standsBy(reports.get(box) ?? [], agent));
    const members = boxes.filter((box) => reports.has(box) && !standingBy.includes(box));
    if (standingBy.length === 0 || unmetOf([need], members) === undefined) continue;
    return { agent, standingBy, down: boxes.filter((box) => !reports.has(box)) };
  }
  return undefined;
}

/** Whether a box has replicas of an agent, and none of them is a member of its group. */
function standsBy(reports: readonly ReportedAgent[], name: string): boolean {
  const own = reports.filter(({ agent }) => entryOfData(agent) === name);
  return own.some(({ findings }) => findings.member === false) &&
    own.every(({ findings }) => findings.members === undefined);
}
