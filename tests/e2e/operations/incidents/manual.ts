// The commands of docs/operations/incidents.md, which the tests of the incidents play.

import { assert } from "@std/assert";
import { projectPath } from "../../shared/support.ts";

/** The headings of the incidents that need `workflow.repair`. */
export const repairHeadings = {
  changedInput: "A deploy has changed a step's input",
  wrongResult: "A step has returned a wrong result",
  saga: "A bug has run a saga's undo",
  failedRun: "An activity's bug has failed a run",
} as const;

const sections = Deno.readTextFileSync(projectPath("docs/operations/incidents.md")).split(/^## /m);

const commandsIn = (text: string): string[] => [...new Set(text.match(/^ovid .*/gm))];

export function commandsUnder(heading: string): string[] {
  const section = sections.find((each) => each.startsWith(`${heading}\n`));
  assert(section, `the page has no section "${heading}"`);
  return commandsIn(section);
}

export function commandsWithoutRepairs(): string[] {
  const isRepair = (section: string): boolean =>
    Object.values(repairHeadings).some((heading) => section.startsWith(`${heading}\n`));
  return commandsIn(sections.filter((section) => !isRepair(section)).join(""));
}

/** The arguments of an `ovid` command whose words have no spaces. */
export const wordsOf = (command: string): string[] =>
  command.trim().replaceAll("'", "").split(" ").slice(1);
