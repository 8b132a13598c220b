// Says in sentences what a single passing run did and what was checked in it. A `Result` has only
// counters, so this also looks at the play of the run.

import { plural } from "../../core/text/wording.ts";
import { describeSeverity } from "../../sim/report/severity.ts";
import { type Changes, makePlan } from "../../sim/search/plan.ts";
import type { Result } from "../../sim/search/run.ts";
import type { Play, Scenario, Stage } from "../../sim/search/scenario.ts";

/** The width of a line, less the indentation of a summary. */
const columns = 98;

/** Remembers the latest run of a scenario, and changes nothing in it. */
export class RunRecorder {
  /** Run this in place of the original scenario. */
  readonly scenario: Scenario;
  #latest: { readonly stage: Stage<string>; readonly play: Play } | undefined;

  constructor(original: Scenario) {
    const play = (stage: Stage<string>): Play => {
      this.#latest = { stage, play: original.play(stage) };
      return this.#latest.play;
    };
    // A user's scenario may be an instance of a class, whose methods a spread would drop.
    this.scenario = Object.setPrototypeOf({ ...original, play }, original);
  }

  /** The lines that describe the latest run, which has passed with this result. */
  describe({ seed, counters }: Result, changes: Changes): string[] {
    if (this.#latest === undefined) return [];
    const { stage, play } = this.#latest;
    const { faults } = makePlan(this.scenario, BigInt(seed), changes).profile;
    const counts = Object.entries(counters);
    // The answers have a sentence among the checks.
    const tallies = new Map(
      counts.flatMap(([mark, count]) => mark.startsWith("answered.") ? [] : [[mark, { count }]]),
    );
    const severity = describeSeverity(tallies, 1, Infinity, "It");
    const calls = stage.history.size;
    const checks = checksOf(play, calls);
    return [
      ...wrap(this.scenario.doc),
      "",
      ...wrap(
        `This run had ${plural(stage.world.grid.boxes.length, "box", "boxes")}, ` +
          `counting those of any clients. ${severity.join(" ")}.`,
      ),
      ...wrap(
        faults.length === 0
          ? "The seed turned on no faults."
          : `The seed turned on these kinds of faults: ${faults.join(", ")}.`,
      ),
      "",
      ...checks.length === 0 ? [] : ["These checks passed:"],
      ...checks.flatMap((check) => wrap(check, "- ")),
      ...play.committed() === 0 ? ["No client got an answer in this run."] : [],
      ...play.model === undefined && calls > 0
        ? ["No model checked whether the answers are linearizable."]
        : [],
      `To see the run's ${plural(counts.length, "counter")}, add --counts.`,
    ];
  }
}

function checksOf(play: Play, calls: number): string[] {
  const answered = plural(play.committed(), "operation");
  return [
    ...play.committed() === 0
      ? []
      : [`The workload finished once the faults were over, with ${answered} answered.`],
    ...play.model === undefined || calls === 0
      ? []
      : [`The history of ${plural(calls, "call")} is linearizable.`],
    ...play.checks ?? ["The scenario's own checks held."],
  ];
}

/** Breaks a text into lines at its spaces. Later lines are indented by the width of the bullet. */
function wrap(text: string, bullet = ""): string[] {
  const lines: string[] = [];
  for (const word of text.trim().split(/\s+/)) {
    const last = lines.at(-1);
    if (last === undefined) lines.push(bullet + word);
    else if (last.length + 1 + word.length > columns) lines.push(" ".repeat(bullet.length) + word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines;
}
