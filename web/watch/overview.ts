// The view "Health": problems, request plots, agents with their work, runs, and boxes.

import { type ComponentChild, h } from "preact";
import { runStatuses } from "../../core/contract/run_statuses.ts";
import { plural } from "../../core/text/wording.ts";
import { formatDuration, formatNumber, link, quiet, table, userText } from "./elements.ts";
import type { PageLocation } from "./place.ts";
import type { AgentHealth, Health } from "./protocol.ts";
import { Requests } from "./requests.ts";

export function overview(grid: Health, place: PageLocation): ComponentChild {
  const { agents, boxes, troubles, warnings, remarks } = grid;
  return [
    note("failed", troubles),
    note("warned", warnings.map(({ text }) => text)),
    h(Requests, { place }),
    h("h2", null, "Agents"),
    table(
      "Agents",
      ["Agent", "Condition", "Entities", "Pending", "Failing", "Held", "Given up"],
      agents.map((each) => ({ id: each.agent, cells: cellsOf(each, grid) })),
    ),
    runsTable(agents.filter(({ runs }) => runs !== undefined)),
    h("h2", null, "Boxes"),
    table(
      "Boxes",
      ["Box", "Condition", "Runs", "Up for", "Ovid"],
      boxes.map(({ box, condition, upMs, version }) => ({
        id: box,
        cells: [
          box,
          h("span", { class: condition === "up" ? "" : "failed" }, condition),
          agents.filter(({ runsOn }) => runsOn.includes(box)).map(({ agent }) => agent).join(", "),
          upMs !== undefined && formatDuration(upMs),
          version,
        ],
      })),
    ),
    remarks.map((remark) => quiet(userText(remark, 2000))),
  ];
}

function note(level: string, lines: readonly string[]): ComponentChild {
  return lines.length > 0 &&
    h("div", { class: `note ${level}` }, lines.map((line) => h("p", null, userText(line, 2000))));
}

function figureOf({ unreached }: AgentHealth, amount: number): ComponentChild {
  if (unreached.length > 0) return amount === 0 ? "unknown" : `at least ${formatNumber(amount)}`;
  return amount === 0 ? h("span", { class: "quiet" }, "0") : formatNumber(amount);
}

function runsTable(workflows: readonly AgentHealth[]): ComponentChild {
  const headings = runStatuses.map((status) => status.charAt(0).toUpperCase() + status.slice(1));
  const rows = workflows.map((each) => ({
    id: each.agent,
    cells: [each.agent, ...runStatuses.map((status) => runsCell(each, status))],
  }));
  return rows.length > 0 && [h("h2", null, "Runs"), table("Runs", ["Workflow", ...headings], rows)];
}

/**
 * The header's link to failed runs. They leave the grid healthy, since a run may fail on purpose.
 */
export function failedRunsLink({ agents }: Health): ComponentChild {
  const [first, ...others] = agents.filter(({ runs }) => runs?.failed);
  if (first === undefined) return undefined;
  const failed = agents.reduce((sum, { runs }) => sum + (runs?.failed ?? 0), 0);
  const place: PageLocation = others.length > 0
    ? { view: "health" }
    : { view: "entities", agent: first.agent, where: { status: "failed" } };
  return link(place, plural(failed, "failed run"), { class: "warned" });
}

const runLevels: Readonly<Record<string, string>> = { stuck: "failed", failed: "warned" };

function runsCell(health: AgentHealth, status: string): ComponentChild {
  const amount = health.runs?.[status];
  if (amount === undefined) return h("span", { class: "quiet" }, "counting");
  if (amount === 0) return figureOf(health, 0);
  const place: PageLocation = { view: "entities", agent: health.agent, where: { status } };
  return link(place, figureOf(health, amount), { class: runLevels[status] ?? "" });
}

function cellsOf(health: AgentHealth, grid: Health): ComponentChild[] {
  const { agent, shards, unreached, entities, pending, failing, held, givenUp } = health;
  const figure = (amount: number) => figureOf(health, amount);
  const linked = (amount: number, place: PageLocation, level: string) =>
    amount === 0 ? figure(0) : link({ ...place, agent }, figure(amount), { class: level });
  const [level, condition] = conditionOf(health, grid);
  return [
    [
      entities === undefined ? agent : link({ view: "entities", agent }, agent),
      shards > 1 && h("small", null, `${shards} shards`),
    ],
    h("span", { class: level }, condition),
    (entities !== undefined || unreached.length > 0) && figure(entities ?? 0),
    figure(pending),
    linked(failing, { view: "failing" }, "failed"),
    health.holdsWork
      ? link({ view: "held", agent }, "all", { class: "warned" })
      : linked(held, { view: "held" }, "warned"),
    linked(givenUp, { view: "failing", handled: true }, health.unhandled > 0 ? "failed" : ""),
  ];
}

function conditionOf(
  { agent, shards, unreached, failing, outdated, holdsWork, isIndexing }: AgentHealth,
  { throwing, warnings }: Health,
): [level: string, words: string] {
  const has = (kind: string) => warnings.some((each) => each.agent === agent && each.kind === kind);
  if (unreached.length === shards) return ["failed", "unreachable"];
  if (unreached.length > 0) return ["failed", `cannot reach ${unreached.join(", ")}`];
  if (throwing.includes(agent)) return ["failed", "keeps throwing"];
  if (has("stuck")) return ["failed", "runs are stuck"];
  if (failing > 0) return ["failed", "work is failing"];
  if (has("unhandled")) return ["failed", "activities have failed"];
  if (outdated > 0) return ["failed", "its upgrade is failing"];
  if (has("unindexed")) return ["failed", "its index is failing"];
  if (has("overloaded")) return ["warned", "overloaded"];
  if (has("errors")) return ["warned", "has handler errors"];
  if (holdsWork || has("held")) return ["warned", "work is on hold"];
  return ["", isIndexing ? "building its index" : "running"];
}
