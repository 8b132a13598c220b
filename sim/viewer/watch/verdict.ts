// What the header says of the health of a grid.

import { count } from "../../../core/config/wording.ts";
import type { Place } from "./place.ts";
import type { Health } from "./protocol.ts";

export interface Finding {
  readonly level: "failed" | "warned";
  readonly words: string;
  /** Where to see more. */
  readonly place: Place;
}

/** What is not as it should be, the worst first. Empty if the grid is healthy. */
export function findingsOf({ boxes, agents, troubles }: Health): Finding[] {
  const found: Finding[] = [];
  const add = (level: Finding["level"], words: string, view: Place["view"] = "health") =>
    found.push({ level, words, place: { view } });
  const [failing = 0, givenUp = 0, held = 0] = (["failing", "givenUp", "held"] as const)
    .map((field) => agents.reduce((sum, each) => sum + each[field], 0));
  const unreached = agents.filter((each) => each.unreached.length > 0);
  const down = boxes.filter(({ condition }) => condition === "down").length;
  if (failing > 0) add("failed", `${count(failing, "work item")} failing`, "failing");
  for (const { agent } of agents.filter(({ outdated }) => outdated > 0)) {
    const place: Place = { view: "entities", agent, failing: true };
    found.push({ level: "failed", words: `The upgrade of ${agent} is failing`, place });
  }
  if (down > 0) add("failed", `${down} ${down === 1 ? "box" : "boxes"} down`);
  if (unreached.length > 0) {
    const names = unreached.flatMap((each) =>
      each.unreached.length === 1 ? each.unreached : each.agent
    );
    add(
      "failed",
      `Cannot reach ${names.length > 2 ? count(names.length, "agent") : names.join(" and ")}`,
    );
  } else if (down === 0 && troubles.length > 0) add("failed", count(troubles.length, "problem"));
  if (givenUp > 0) add("warned", `${count(givenUp, "work item")} given up`, "failing");
  if (agents.some(({ holdsWork }) => holdsWork)) add("warned", "Work is on hold");
  else if (held > 0) add("warned", `${count(held, "work item")} held`);
  return found;
}

/** The view that the page opens with; undefined while an agent that may have entities cannot be reached. */
export function firstViewOf({ agents }: Health): Place["view"] {
  if (agents.some((each) => each.entities !== undefined || each.pending + each.givenUp > 0)) {
    return "health";
  }
  return agents.some(({ unreached }) => unreached.length > 0) ? undefined : "messages";
}
