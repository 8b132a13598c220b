// Why a change that has begun may not go on. Its stage knows only which tasks are open, so the statuses of the boxes give
// the reasons.

import type { StatusAnswer } from "../ask_status.ts";

/** One line for each trouble that needs an operator. A long copy between sound boxes has none. */
export function delaysIn(answers: readonly StatusAnswer[]): string[] {
  const running = new Set<string>(answers.flatMap((each) => "status" in each ? each.box : []));
  return answers.flatMap((answer) => {
    if ("fault" in answer) return `${answer.box} is down: ${answer.fault}`;
    const { awaits, disk, links, objections = [], statuses } = answer.status;
    const isImpaired = disk !== undefined || statuses.some(({ life }) => life === "failed");
    const unlinked = links.filter(({ up, peer }) => !up && running.has(peer));
    return [
      ...objections,
      ...isImpaired ? awaits.map((awaited) => `waits for ${awaited}`) : [],
      ...unlinked.map(({ peer }) => `has no link to ${peer}`),
    ].map((trouble) => `${answer.box} ${trouble}`);
  });
}
