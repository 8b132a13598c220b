// What the header says of the health of a grid.

import { count } from "../../core/text/wording.ts";
import type { PageLocation } from "./place.ts";
import type { Health } from "./protocol.ts";

export interface HealthFinding {
  readonly level: "failed" | "warned";
  readonly words: string;
  /** The view that has the details. */
  readonly place: PageLocation;
}

/** The grid's problems, the worst first. Empty if the grid is healthy. */
export function findingsOf(
  { boxes, agents, troubles, throwing, warnings }: Health,
): HealthFinding[] {
  const found: HealthFinding[] = [];
  const add = (
    level: HealthFinding["level"],
    words: string,
    view: PageLocation["view"] = "health",
  ) => found.push({ level, words, place: { view } });
  const held = agents.reduce((sum, each) => sum + each.held, 0);
  const unreached = agents.filter((each) => each.unreached.length > 0);
  const down = boxes.filter(({ condition }) => condition === "down").length;
  const empty = boxes.filter(({ condition }) => condition === "waiting").length;
  const ofKind = Map.groupBy(warnings, ({ kind }) => kind);
  const failing = ofKind.get("failing")?.reduce((sum, { amount = 0 }) => sum + amount, 0) ?? 0;
  const throws = throwing.map((agent) => `${agent} keeps throwing`);
  const disks = boxes.flatMap(({ box, disk }) => disk ? [`The disk of ${box} is ${disk}`] : []);
  const unnamed = troubles.length - throws.length - disks.length;
  for (const all of [throws, disks]) if (all.length > 0) add("failed", firstOf(all));
  const waiting = warnings.reduce((sum, { waiting = 0 }) => sum + waiting, 0);
  const behind = waiting > 0 ? `, and ${count(waiting, "other")} blocked` : "";
  if (failing > 0) add("failed", `${count(failing, "work item")} failing${behind}`, "failing");
  for (const { agent } of agents.filter(({ outdated }) => outdated > 0)) {
    const place: PageLocation = { view: "entities", agent, failing: true };
    found.push({ level: "failed", words: `The upgrade of ${agent} is failing`, place });
  }
  if (down > 0) add("failed", `${down} ${down === 1 ? "box" : "boxes"} down`);
  if (empty > 0) {
    add("failed", `${empty} ${empty === 1 ? "box waits" : "boxes wait"} with an empty disk`);
  }
  if (unreached.length > 0) {
    const names = unreached.flatMap((each) =>
      each.unreached.length === 1 ? each.unreached : each.agent
    );
    add(
      "failed",
      `Cannot reach ${names.length > 2 ? count(names.length, "agent") : names.join(" and ")}`,
    );
  } else if (down + empty === 0 && unnamed > 0) add("failed", count(unnamed, "problem"));
  for (const [kind, all] of ofKind) {
    const words = firstOf(all.map(({ summary }) => summary));
    if (kind === "stuck" || kind === "unhandled") {
      found.push({ level: "failed", words, place: { view: "failing", agent: all[0]?.agent } });
    } else if (kind === "held") {
      found.push({ level: "warned", words, place: { view: "held", agent: all[0]?.agent } });
    } else if (kind !== "failing") add("warned", words);
  }
  if (agents.some(({ holdsWork }) => holdsWork)) add("warned", "Work is on hold", "held");
  else if (held > 0) add("warned", `${count(held, "work item")} held`, "held");
  return found.sort((a, b) => Number(b.level === "failed") - Number(a.level === "failed"));
}

/**
 * Names the first problem and counts the others, since the header has room for one of each kind.
 */
const firstOf = ([first = "", ...others]: readonly string[]): string =>
  others.length === 0 ? first : `${first} (and ${others.length} more)`;

/**
 * The view that the page opens with. Undefined while an agent that may have entities cannot be
 * reached.
 */
export function firstViewOf({ agents }: Health): PageLocation["view"] {
  if (agents.some((each) => each.entities !== undefined || each.pending + each.givenUp > 0)) {
    return "health";
  }
  return agents.some(({ unreached }) => unreached.length > 0) ? undefined : "messages";
}
