// `ovid explore`: tries everything that can happen to a small grid, and shows the shortest path to
// a violation.

import { formatCount, plural } from "../../core/text/wording.ts";
import {
  type Exploration,
  type ExplorationBounds,
  exploring,
  type Subject,
} from "../../sim/explore/explore.ts";
import { subjects } from "../../sim/scenarios/registry.ts";
import { simulationLimits } from "../../core/config/simulation.ts";
import { gridSubject, noFaults } from "../../sim/explore/grid.ts";
import {
  type Command,
  exitCodes,
  givenByUser,
  givenFlags,
  type ParsedArguments,
  unknownWord,
  UsageError,
  verdictCodes,
} from "../shell/command.ts";
import { diagramSvg } from "../../sim/report/diagram/svg.ts";
import { writeOutput } from "../shell/files.ts";
import { InterruptListener } from "../shell/signals.ts";
import { ProgressLine } from "../shell/progress.ts";
import { muteAgents, print } from "../shell/output.ts";
import { loadWatched, readSimulatedGrid, runPluginsFlag } from "./grid_scenario.ts";

const countMax = 1_000_000_000;

/**
 * How many states are explored between checks for a signal. Reading the clock costs as much as
 * exploring one state.
 */
const statesPerSignalCheck = 16;

const subjectList = [...subjects.values()].map(({ name, doc, bounds }) =>
  `  ${name.padEnd(6)} ${doc}: ${describeFaults(bounds)}`
);

export const command: Command = {
  name: "explore",
  synopsis: "GRID | SCENARIO",
  doc:
    `\`ovid sim\` takes random samples. This command tries every order in which messages arrive or are lost, timers fire,
and boxes crash and start again. Time stands still until a timer fires, and appended records are on disk at once.
No state is explored twice. It prints the shortest way to a failure, step by step.

GRID is a grid file with a "simulation": a few clients make the requests of its workload, and its model and invariants
must hold on every way. Without flags for faults, it is explored with no fault, then with each kind, and then with all.
With such flags, it has only the faults that they name: \`--crashes 1\` loses no message and fires no timer.

SCENARIO is one of these. Each flag replaces one of its defaults, and the others stay:

${subjectList.join("\n")}

Exit codes: 0 nothing found, 10 something can happen that must never happen, 2 wrong usage.`,
  words: [...subjects.keys()],
  operands: [1, 1],
  flags: {
    "--clients N": "How many clients use a grid file (default 2, or 1 if its workload has no more)",
    "--requests N": "How many requests each of them makes (default 2)",
    "--losses N": "Lose up to N messages",
    "--timers N":
      "Fire up to N timers; a client that gives up, or sends a third copy, counts as one",
    "--crashes N": "Crash boxes up to N times",
    "--draws N":
      "Let agents draw an extreme random number, or clients another key or amount, up to N times",
    "--reorder": "Allow messages between two boxes to overtake each other",
    "--depth N": "Stop N steps from the start",
    "--states N": "Stop after N states",
    "--diagram FILE": "Draw the way to a failure as an SVG",
    "--json": "Print the result as JSON",
    ...runPluginsFlag,
  },
  examples: {
    "ovid explore examples/guide/03_counter/repaired.json":
      "Your own agents: here a counter that keeps its total",
    "ovid explore vr": "A replicated counter, through one view change",
    "ovid explore lease": "A lease of three nodes, with clocks as wrong as allowed",
    "ovid explore vr --crashes 1 --timers 0": "The same with a crash instead",
  },
  async run(call) {
    const [name = ""] = call.operands;
    const subject = await findSubject(name, call);
    const hasFaultFlags =
      givenFlags(call, ["losses", "timers", "crashes", "draws", "reorder"]).length > 0;
    const rounds = [...hasFaultFlags ? [] : subject.rounds ?? [], {}];
    const defaults = hasFaultFlags && isGridFile(name)
      ? { ...subject.bounds, ...noFaults }
      : subject.bounds;
    const interruption = new InterruptListener();
    let hasDrawn = false;
    for (const [index, round] of rounds.entries()) {
      if (round.draws !== undefined && !hasDrawn) continue;
      const bounds = { ...readBounds(defaults, call), ...round };
      const progress = new ProgressLine();
      const found = await search(subject, bounds, progress, interruption);
      const { violation } = found;
      hasDrawn ||= found.hasDrawn;
      if (call.has("json")) {
        const { events: _events, ...told } = violation ?? {};
        const result = { ...found, ...violation && { violation: told } };
        print(JSON.stringify({ scenario: name, bounds, ...result }));
      } else {
        const lines = describe(subject, bounds, found, progress.seconds, interruption.code);
        const isLast = index === rounds.length - 1 || violation !== undefined ||
          interruption.code !== undefined;
        print((isLast ? lines : lines.slice(0, 1)).join("\n"));
      }
      if (violation === undefined && interruption.code !== undefined) return interruption.code;
      if (violation === undefined) continue;
      const picture = call.value("diagram");
      if (picture !== undefined) {
        const options = {
          title: `${subject.name}: the shortest way to a failure`,
          failure: violation.what,
        };
        await writeOutput(picture, diagramSvg(violation.events, { ...options, isSteps: true }));
      }
      return verdictCodes.safety;
    }
    return exitCodes.fine;
  },
};

/** Explores until the search ends or a signal interrupts it. */
async function search(
  subject: Subject,
  bounds: ExplorationBounds,
  progress: ProgressLine,
  interruption: InterruptListener,
): Promise<Exploration> {
  using _listening = interruption.listen();
  using _silence = muteAgents();
  const steps = exploring(subject, bounds);
  for (let count = 0;; count++) {
    const { done, value } = steps.next(interruption.signal.aborted);
    if (done === true) {
      progress.end();
      return value;
    }
    if (count % statesPerSignalCheck !== 0) continue;
    progress.show(() =>
      `${formatCount(value.states)} states, depth ${value.depth}; Ctrl-C shows how far it got`
    );
    await interruption.look();
  }
}

const isGridFile = (name: string): boolean => name.endsWith(".json");

/** @throws {UsageError} if there is no such scenario, or a grid cannot be explored. */
async function findSubject(name: string, call: ParsedArguments): Promise<Subject> {
  const clients = call.integer("clients", 1, simulationLimits.clientsMax);
  const requests = call.integer("requests", 1, simulationLimits.requestsMax);
  if (isGridFile(name)) {
    const parts = await loadWatched(await readSimulatedGrid(name, call));
    return givenByUser(() => gridSubject(parts, { clients, requests }));
  }
  const subject = subjects.get(name);
  if (subject === undefined) {
    const unknown = unknownWord(`scenario ${name}`, name, [...subjects.values()]);
    throw new UsageError(`${unknown}\nA grid file works too`);
  }
  if (clients !== undefined || requests !== undefined) {
    throw new UsageError(`--clients and --requests need a grid file, and ${name} is a scenario`);
  }
  return subject;
}

function readBounds(bounds: ExplorationBounds, call: ParsedArguments): ExplorationBounds {
  return {
    losses: call.integer("losses", 0, countMax) ?? bounds.losses,
    timers: call.integer("timers", 0, countMax) ?? bounds.timers,
    crashes: call.integer("crashes", 0, countMax) ?? bounds.crashes,
    draws: call.integer("draws", 0, countMax) ?? bounds.draws ?? 0,
    reorder: call.has("reorder"),
    depth: call.integer("depth", 0, countMax) ?? bounds.depth,
    states: call.integer("states", 1, countMax) ?? bounds.states,
  };
}

function describeFaults({ losses, timers, crashes, draws = 0 }: ExplorationBounds): string {
  return [
    plural(losses, "loss", "losses"),
    plural(timers, "timer"),
    plural(crashes, "crash", "crashes"),
    ...draws === 0 ? [] : [plural(draws, "unusual random number")],
  ]
    .join(", ");
}

function describe(
  { name }: Subject,
  bounds: ExplorationBounds,
  { states, depth, complete, violation }: Exploration,
  seconds: number,
  stopCode: number | undefined,
): string[] {
  const faults = describeFaults(bounds) + (bounds.reorder ? ", any order" : "") +
    (bounds.once ? ", no repeated requests" : "");
  const measured = `${name}, ${faults}: ${plural(states, "state")}, depth ${depth}, ` +
    `${seconds.toFixed(1)} s`;
  if (violation !== undefined) {
    const { what, expected, seen, steps, story } = violation;
    const mismatch = expected === undefined
      ? []
      : [`  expected: ${expected}`, `  seen:     ${seen}`];
    return [...story, "", `After ${plural(steps, "step")}: ${what}`, ...mismatch, measured];
  }
  if (complete) return [measured, "Complete: within these bounds nothing goes wrong"];
  if (stopCode !== undefined) {
    return [`${measured}, not complete`, "Stopped: until then, nothing went wrong"];
  }
  const limit = depth >= bounds.depth ? `--depth ${bounds.depth}` : `--states ${bounds.states}`;
  return [
    `${measured}, not complete`,
    `Not complete: nothing goes wrong up to ${limit}, the rest was not explored`,
  ];
}
