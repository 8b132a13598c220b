// What an operator should look into, though the grid serves. `ovid status` and the page of
// `ovid watch` share it. Unlike a trouble, a warning changes the exit code only with --strict, so
// that a script which restarts boxes can go on.

import type { StatusAnswer } from "../../admin/ask_status.ts";
import { type ReportedAgent, textOf, wordsOf } from "../../box/status_report.ts";
import type { BoxStatus } from "../../box/operator/status.ts";
import type { AgentFindings } from "../../core/host/findings.ts";
import { count } from "../../core/text/wording.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { describeGroup, groupOf, shardIn } from "../../core/grid/parts.ts";
import { unindexedCountMax } from "../../core/host/index/entity_index.ts";
import { WholeAgents } from "../../core/host/whole_agents.ts";
import { describeBackup, type LastBackup, lastBackupIn } from "./last_backup.ts";
import { failingIn, heldActivitiesIn, holdCommandOf, type LineOf } from "./pending.ts";
import { nameLogs, requestsByAgent, statusesIn, troublesAt } from "./troubles.ts";
import { unhandledCountMax } from "../../core/host/work/given_up.ts";
import { mergeBlocked } from "../../core/host/work/blocked_queues.ts";
import { unstoredEvent } from "../../core/messages/unstored.ts";
import { describeBlocked, describeReach } from "../../core/messages/work_wording.ts";

export interface Warning {
  readonly kind:
    | "failing"
    | "unhandled"
    | "stuck"
    | "held"
    | "unindexed"
    | "unstored"
    | "overloaded"
    | "errors"
    | "replica"
    | "disk"
    | "backup";
  readonly agent?: string;
  /** How many items of work, or runs, it concerns. */
  readonly amount?: number | undefined;
  /** For failing work: how many activities wait behind it. */
  readonly waiting?: number;
  /** A few words, for a heading. */
  readonly summary: string;
  /** What is wrong, and what to do. */
  readonly text: string;
}

/** Each warning once, however many boxes and shards tell of it. */
export function warningsOf(
  answers: readonly StatusAnswer[],
  grid: Pick<Grid, "agents">,
  lineOf: LineOf,
  backup: LastBackup | undefined = lastBackupIn(answers),
): Warning[] {
  const boxes = statusesIn(answers);
  const agents = reportsByAgent(answers, grid);
  // A box that is down, cut off or not ready is a trouble. Its silent replicas get no warning.
  const areBoxesFine = answers.every((answer) => troublesAt(answer).length === 0);
  return [
    ...[...agents].flatMap(([agent, parts]) => warnOfAgent(agent, parts, lineOf)),
    ...warnOfUnstored(boxes),
    ...warnOfErrors(answers),
    ...areBoxesFine ? boxes.flatMap(warnOfReplicas) : [],
    ...boxes.flatMap(warnOfDisk),
    ...backup?.overdue
      ? [{
        kind: "backup" as const,
        summary: "The backup is overdue",
        text: describeBackup(backup),
      }]
      : [],
  ];
}

/** The reports of each agent's shards and parts, by the agent's name in the grid file. */
export function reportsByAgent(
  answers: readonly StatusAnswer[],
  grid: Pick<Grid, "agents">,
): Map<string, readonly ReportedAgent[]> {
  const whole = new WholeAgents(grid.agents.values());
  return Map.groupBy(latestReports(statusesIn(answers)), ({ agent }) => whole.nameOf(agent));
}

/**
 * One report for each name. A former leader may still report on its shard, so the box whose leader
 * has the highest position counts.
 */
function latestReports(boxes: readonly BoxStatus[]): readonly ReportedAgent[] {
  const all = boxes.flatMap((box) => {
    const { agents } = box.report;
    const leaders = agents.filter(({ agent, findings }) => findings.leader === agent);
    const positions = new Map(
      leaders.map(({ agent, findings }) => [groupOf(agent), findings.position]),
    );
    return agents.map((report) => ({ ...report, position: positions.get(report.agent) ?? -1 }));
  });
  return [...Map.groupBy(all, ({ agent }) => agent).values()].flatMap((same) =>
    same.sort((a, b) => b.position - a.position).slice(0, 1)
  );
}

function warnOfAgent(agent: string, parts: readonly ReportedAgent[], lineOf: LineOf): Warning[] {
  const warnings: Warning[] = [];
  const add = (
    kind: Warning["kind"],
    problem: string,
    advice: string,
    amount?: number,
    waiting = 0,
  ) => {
    const summary = `${agent} ${problem}`;
    if (amount !== 0) {
      warnings.push({
        kind,
        agent,
        amount,
        ...waiting > 0 && { waiting },
        summary,
        text: `${summary}: ${advice}`,
      });
    }
  };
  const sum = (read: (findings: AgentFindings) => number | undefined) =>
    parts.reduce((total, { findings }) => total + (read(findings) ?? 0), 0);
  const stuck = sum(({ pending }) => pending?.stuck);
  // Each stuck run is also one item of failing work.
  const failing = Math.max(0, sum(failingIn) - stuck);
  const seeWork = `see why with ${lineOf("work", agent)}`;
  const { failing: behindFailing = [], held: behindHeld = [] } = Object.groupBy(
    mergeBlocked(parts.flatMap(({ findings }) => findings.pending?.blocked ?? [])),
    ({ behind }) => behind,
  );
  const phrases = [
    `has ${count(failing, "failing work item")}`,
    ...behindFailing.map(describeBlocked),
  ];
  const waiting = behindFailing.reduce((total, each) => total + each.waiting, 0);
  add("failing", phrases.join(", and "), seeWork, failing, waiting);
  const unhandled = sum(({ pending }) => pending?.unhandled);
  const has = unhandled < unhandledCountMax ? "has" : "has at least";
  const retry = `retry or cancel each with ${lineOf("work", agent)}`;
  add("unhandled", `${has} ${count(unhandled, "unhandled activity failure")}`, retry, unhandled);
  add("stuck", `has ${count(stuck, "stuck run")}`, `deploy corrected code; ${seeWork}`, stuck);
  for (
    const name of new Set(parts.flatMap(({ findings }) => [...heldActivitiesIn(findings).keys()]))
  ) {
    add("held", ...describeHold(agent, name, parts, lineOf));
  }
  if (parts.some(({ findings }) => findings.holdsWork === true)) {
    const advice = `unless this is only a copy, release them with ${lineOf("release")}`;
    add("held", "holds its activities since a restore", advice);
  }
  for (const blocked of behindHeld) {
    add("held", `has ${describeBlocked(blocked)}`, `see which with ${lineOf("work", agent)}`);
  }
  // Replicas also count unindexed entities, but only the running agent reports `entities`.
  const unindexed = sum(({ entities, unindexed }) => entities && unindexed);
  const amount = unindexed < unindexedCountMax ? unindexed : `at least ${unindexed}`;
  const mendIndex = `deploy corrected code; see why with ${lineOf("entities", agent)} --failing`;
  add("unindexed", `cannot index ${amount} of its entities`, mendIndex, unindexed);
  if (parts.some(({ findings }) => findings.overloaded === true)) {
    const advice = "send fewer calls, move computation to activities, or add shards";
    add("overloaded", "is overloaded", advice);
  }
  return warnings;
}

/** Says which shards hold an activity, how much work waits for that, and what to do. */
function describeHold(
  agent: string,
  name: string,
  parts: readonly ReportedAgent[],
  lineOf: LineOf,
): [problem: string, advice: string] {
  const holders = parts.filter(({ findings }) => heldActivitiesIn(findings).has(name));
  const counts = holders.flatMap(({ findings }) => heldActivitiesIn(findings).get(name) ?? []);
  const withPending = `, with ${counts.reduce((sum, each) => sum + each, 0)} pending`;
  const shardsOf = (part?: { readonly agent: string }) => shardIn(part?.agent ?? "", agent)?.into;
  const all = shardsOf(holders[0]) ?? 1;
  // While the number of shards changes, both the old and the new ones report.
  const shards = parts.filter((part) =>
    shardsOf(part) === all && part.findings.entities !== undefined
  );
  const held = shards.filter((part) => holders.includes(part)).length;
  const release = holdCommandOf(lineOf, agent, "release", name);
  if (held < shards.length) {
    const hold = holdCommandOf(lineOf, agent, "hold", name);
    return [
      `holds activity ${name}${describeReach({ shards: { held, all } })}${withPending}`,
      `attempts still start in the others; complete the hold with ${hold}, or end it with ${release}`,
    ];
  }
  // A shard that has not reported may lack the hold.
  const reach = all > 1 && held < all ? ` in at least ${held} of ${all} shards` : "";
  return [`holds activity ${name}${reach}${withPending}`, `end the hold with ${release}`];
}

function warnOfUnstored(boxes: readonly BoxStatus[]): Warning[] {
  const all = boxes.flatMap(({ unstored = [] }) => unstored);
  const byHandler = new Map(all.map((each) => [`${each.agent} ${each.handler}`, each]));
  return Array.from(byHandler.values(), ({ agent, handler, field }) => {
    const summary = `${agent} has a state that a restart would change`;
    const text = `${summary}: see ${field} after ${handler}, and ${unstoredEvent} in the log`;
    return { kind: "unstored", agent, summary, text };
  });
}

function warnOfErrors(answers: readonly StatusAnswer[]): Warning[] {
  return [...requestsByAgent(answers)].flatMap(([agent, all]) => {
    const errors = all.reduce((sum, { errors }) => sum + errors, 0);
    // A handler that always throws is reported as a trouble, so it gets no warning.
    if (errors === 0 || all.some(({ throwing }) => throwing.length > 0)) return [];
    const logs = nameLogs(all.filter(({ errors }) => errors > 0));
    const text = `${agent} had ${count(errors, "handler error")} in the last minute: see ${logs}`;
    return [{ kind: "errors", agent, summary: `${agent} has handler errors`, text }];
  });
}

function warnOfReplicas({ replicas }: BoxStatus): Warning[] {
  return replicas.flatMap(({ group, leading }) => {
    if (leading === undefined || leading.up >= leading.members) return [];
    const summary = `${describeGroup(group)} has only ${leading.up} of ${leading.members} replicas`;
    const advice =
      "see which are missing with ovid status --parts, and read the logs of their boxes";
    return [{ kind: "replica", summary, text: `${summary}: ${advice}` }];
  });
}

/** Warns of a nearly full disk. A full one is an objection of its box, and so a trouble. */
function warnOfDisk(status: BoxStatus): Warning[] {
  if (status.room !== "low") return [];
  const [words = ["has a disk that is nearly full"]] = wordsOf(status.report, "lowDisk");
  return [{
    kind: "disk",
    summary: `The disk of ${status.box} is nearly full`,
    text: `${status.box} ${textOf(words)}; delete data, or free room on the disk`,
  }];
}
