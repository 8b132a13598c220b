// What is wrong with a running grid, by the statuses of its boxes. Any trouble makes `ovid status`
// exit with 1, and the page of `ovid watch` red. Lesser problems are in warnings.ts.

import type { StatusAnswer } from "../../admin/ask_status.ts";
import { joinWords, type Words, wordsOf } from "../../box/status_report.ts";
import type { BoxStatus } from "../../box/operator/status.ts";
import { quote } from "../../core/text/wording.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { replicaPartOf } from "../../core/grid/parts.ts";
import { reportsIn, WholeStatus } from "./whole_status.ts";

/** The statuses of the boxes that have answered. */
export const statusesIn = (answers: readonly StatusAnswer[]): BoxStatus[] =>
  answers.flatMap((answer) => "fault" in answer ? [] : [answer.status]);

export function describeAnswer(answer: StatusAnswer): string {
  if ("fault" in answer) return `${answer.box} is down: ${answer.fault}`;
  return `${answer.box} waits for ${answer.status.awaits.join(", ")}`;
}

export function lacksAt(answer: StatusAnswer): string[] {
  const lacks = "fault" in answer ? [] : answer.status.lacks;
  if (lacks.length === 0) return [];
  return [`${answer.box} needs more boxes before it can serve ${lacks.join(", ")}`];
}

export interface GridTrouble {
  /**
   * - `box`: a box is down, cut off, not ready, or needs an operator.
   * - `group`: a group has no member.
   * - `throwing`: a handler fails for every request.
   * - `duplicate`: entities share a value of a unique field.
   */
  readonly kind: "box" | "group" | "throwing" | "duplicate";
  readonly text: string;
}

/** All troubles, with the parts of agents named in the terms of `grid`. */
export function troublesOf(
  answers: readonly StatusAnswer[],
  grid: Pick<Grid, "agents">,
): GridTrouble[] {
  const down = new Set<string>(answers.filter((answer) => "fault" in answer).map(({ box }) => box));
  const whole = new WholeStatus(grid, answers);
  const ofBoxes = answers.flatMap((answer) => troublesAt(answer, down));
  return [
    ...ofBoxes.map((words): GridTrouble => ({ kind: "box", text: whole.textOf(words) })),
    ...memberlessGroupsIn(answers).map((words): GridTrouble => ({
      kind: "group",
      text: whole.textOf(words),
    })),
    ...throwingIn(answers).map((text): GridTrouble => ({ kind: "throwing", text })),
    ...duplicatesIn(answers).map((text): GridTrouble => ({ kind: "duplicate", text })),
  ];
}

/** One trouble for each agent with a duplicate, which all of its replicas report. */
function duplicatesIn(answers: readonly StatusAnswer[]): string[] {
  const byAgent = new Map<string, string>();
  for (const { agent, findings: { duplicate } } of reportsIn(answers)) {
    if (duplicate === undefined) continue;
    const name = replicaPartOf(agent)?.group ?? agent;
    const keys = duplicate.keys.map(quote).join(" and ");
    byAgent.set(
      name,
      `${name} has entities that share a value of the unique field ${quote(duplicate.field)}: ` +
        `change or delete one of ${keys}. ovid check --data names all`,
    );
  }
  return [...byAgent.values()];
}

/** A trouble for each group in which all replicas wait to become members. */
function memberlessGroupsIn(answers: readonly StatusAnswer[]): Words[] {
  // The members may be on a box that is down.
  if (answers.some((answer) => "fault" in answer)) return [];
  const all = reportsIn(answers);
  const hasNoMember = (reports: typeof all) =>
    reports.some(({ findings }) => findings.member === false) &&
    reports.every(({ findings }) => findings.leader === undefined);
  const advice = 'restore a backup, or see "Begin empty" in docs/reference/recovery.md';
  if (hasNoMember(all)) return [[`no replica belongs to a group: ${advice}`]];
  const groups = Map.groupBy(all, ({ agent }) => replicaPartOf(agent)?.group);
  return [...groups].flatMap(([agent, reports]) =>
    agent !== undefined && hasNoMember(reports)
      ? [["no replica of ", { agent }, ` belongs to its group: if that agent is new, ${advice}`]]
      : []
  );
}

/** @param down The boxes that do not answer. A missing link to one of them is not reported. */
export function troublesAt(answer: StatusAnswer, down?: ReadonlySet<string>): Words[] {
  if ("fault" in answer) return [[describeAnswer(answer)]];
  const { box, status: { links, clock } } = answer;
  const { report } = answer.status;
  const awaits = wordsOf(report, "awaits");
  const unlinked = links.filter(({ up, peer }) => !up && !down?.has(peer)).map(({ peer }) => peer);
  return [
    ...awaits.length === 0 ? [] : [[`${box} waits for `, ...joinWords(awaits, ", ")]],
    ...unlinked.length === 0 ? [] : [[`${box} has no link to ${unlinked.join(", ")}`]],
    ...lacksAt(answer).map((text) => [text]),
    ...wordsOf(report, "objection").map((words) => [`${box} `, ...words]),
    ...clock === undefined ? [] : [[`${box} ${clock.trouble}`]],
    ...report.agents.flatMap(({ agent, findings: { differsFrom } }) => {
      if (differsFrom === undefined) return [];
      const others = joinWords(differsFrom.map((agent) => [{ agent }]), " and ");
      return [["the state of ", { agent }, " differs from that of ", ...others]];
    }),
  ];
}

type Requests = BoxStatus["requests"][number] & { readonly box: string };

/** For each agent, what each box has counted of its requests. */
export function requestsByAgent(answers: readonly StatusAnswer[]): Map<string, Requests[]> {
  const all = statusesIn(answers).flatMap(({ box, requests }) =>
    requests.map((each) => ({ box, ...each }))
  );
  return Map.groupBy(all, ({ agent }) => agent);
}

export const nameLogs = (counted: readonly Requests[]): string =>
  `the ${counted.length === 1 ? "log" : "logs"} of ${counted.map(({ box }) => box).join(", ")}`;

/** One trouble for each agent with a handler that throws at every request. */
export function throwingIn(answers: readonly StatusAnswer[]): string[] {
  return [...requestsByAgent(answers)].flatMap(([agent, all]) => {
    const failing = all.filter(({ throwing }) => throwing.length > 0);
    if (failing.length === 0) return [];
    const throwing = new Set(failing.flatMap((each) => each.throwing));
    const types = Array.from(throwing, quote).join(" and ");
    return [`${agent} keeps throwing on ${types}: see the errors in ${nameLogs(failing)}`];
  });
}
