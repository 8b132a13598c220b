// `ovid apply`: changes a running grid.

import { resolve } from "@std/path";
import type { AppliedGrid, ApplyGridOptions, ApplyStep } from "../../admin/apply/options.ts";
import type { GridPlan } from "../../admin/apply/plan.ts";
import { nameVersion } from "../../core/grid/change.ts";
import { shellWord } from "../../core/text/wording.ts";
import { messageOf, OvidError } from "../../core/error.ts";
import { applyLoaded } from "../../sim/simulate/apply.ts";
import { clientFlags, readOpenReach, readReach } from "../grid/addresses.ts";
import { loadEnvFile } from "../grid/env_file.ts";
import { gridFlags, requireGrid } from "../grid/file.ts";
import { HandlerWatch } from "../grid/handler_watch.ts";
import { repeatFlags } from "../grid/next_command.ts";
import { type Command, exitCodes, type ParsedArguments, UsageError } from "../shell/command.ts";
import { muteAgents, print, printError } from "../shell/output.ts";
import { ProgressLine } from "../shell/progress.ts";
import { leave, onStopSignals } from "../shell/signals.ts";
import { askYesOrNo } from "../shell/terminal.ts";

export const command: Command = {
  name: "apply",
  synopsis: "[OLD_GRID] GRID",
  doc:
    `Compares the file GRID with the grid that runs. It prints the difference as a plan, rehearses the change in the
simulator if GRID has a "simulation", asks, and carries it out while the grid serves.
A difference that it cannot apply is refused before the first step, with the way to do it offline.
It starts no box: it says which ones to start, and waits for them. Only ovid box GRID starts its own local ones.
A majority of the old boxes must be up. Once they have agreed on the change, they finish it without this command. Run it
again to follow the same change to its end. Exits with 0 if the grid is GRID afterwards.
With OLD_GRID, the change is refused unless the boxes run that file. Name it if GRID has none of the running boxes, and
their data are not on this machine.
Without certificates, run this on the machine of the boxes. With them, the client must have the right to control.`,
  operands: [1, 2],
  flags: {
    "--plan": "Only print the plan; with OLD_GRID, no box needs to run",
    "--yes": "Do not ask; required without a terminal",
    "--delete-data":
      "Delete the data of agents that GRID lacks, also of those that have left it earlier",
    "--lost BOX,...":
      "Declare these boxes gone for good, so that no box waits for them after losing its disk",
    "--json": "Print the outcome and the plan as one JSON object; progress goes to standard error",
    "--rehearse MS": "Time limit for the rehearsal, in ms; default 10000, and 0 for no rehearsal",
    "--timeout MS":
      "Time limit for the boxes, in ms; default: none. A change that has begun goes on after it",
    ...clientFlags,
    ...gridFlags,
  },
  examples: {
    "ovid apply examples/growing/one.json examples/growing/five.json --plan":
      "What it takes to divide a counter into four shards on five boxes",
  },
  async run(call) {
    const [path = "", newPath = path] = call.operands;
    const isJson = call.has("json");
    const say = isJson ? printError : print;
    let plan: GridPlan | undefined;
    const line = new ProgressLine();
    let hasKeys = false;
    let hasProposed = false;
    function onProgress(step: ApplyStep): void {
      hasProposed ||= step.type === "proposed" || step.type === "stage";
      if (step.type === "rehearsing" && step.runs > 0) return line.show(() => step.text);
      line.end();
      if (step.type === "planned") {
        plan = step.plan;
        if (!isJson) say(describePlan(step, call, hasKeys));
      } else if (step.type !== "proposed") say(step.text);
    }
    using _signals = onStopSignals((code) => {
      printError(
        hasProposed
          ? "ovid: the boxes go on with the change; ovid status shows it, and this command follows it again"
          : "ovid: nothing was changed",
      );
      void leave(code);
    });
    // The change is rehearsed with the user's agents, whose output would clutter the terminal.
    using _muted = muteAgents();
    try {
      // The new grid loads first, so that its sandboxes hold for the old one. The variables of the old one come first.
      loadEnvFile(path);
      const to = await requireGrid(newPath, call);
      // If both operands name one file, it was edited in place, and no file has the old version.
      const from = resolve(path) === resolve(newPath)
        ? undefined
        : await requireGrid(path, call, { running: to.types });
      hasKeys = to.grid.security !== undefined;
      const boxes = [...new Set([...from?.grid.boxes ?? [], ...to.grid.boxes])];
      const options: ApplyGridOptions = {
        ...from ? readReach(call, { ...from.grid, boxes }) : readOpenReach(call, to.grid),
        plan: call.has("plan"),
        deleteData: call.has("delete-data"),
        lost: call.value("lost")?.split(","),
        rehearseMs: call.integer("rehearse", 0, 86_400_000),
        timeoutMs: call.integer("timeout", 1, 86_400_000),
        confirm: () => call.has("yes") || ask(),
        onProgress,
      };
      const startWatch = () => new HandlerWatch({ takesSignals: true });
      const applied = await applyLoaded(from, to, options, startWatch);
      if (isJson) print(JSON.stringify(applied));
      else if (applied.outcome !== "planned") print(describeOutcome(applied, newPath));
      return exitCodes.fine;
    } catch (error) {
      line.end();
      const code = error instanceof OvidError ? error.code : undefined;
      const outcome = code === "apply.unfinished" ? "unfinished" : "refused";
      if (isJson) print(JSON.stringify({ outcome, code, error: messageOf(error), plan }));
      throw error;
    }
  },
};

function describePlan(
  step: Extract<ApplyStep, { type: "planned" }>,
  call: ParsedArguments,
  hasKeys: boolean,
): string {
  const { from = call.operands[0], plan: { changes, stages, start, deletes } } = step;
  const newPath = call.operands.at(-1) ?? "";
  if (changes.length + stages.length === 0) return `${newPath} and ${from} do not differ.`;
  const flags = repeatFlags(call, ["port-offset", "at", "plugins", "insecure"]);
  const starts = (stages.length === 0 ? [] : start).map((box) =>
    ["ovid", "box", newPath, box, "--join", ...flags].map(shellWord).join(" ")
  );
  const needsFlag = deletes.length > 0 && call.has("plan") && !call.has("delete-data");
  const section = (title: string, lines: readonly string[]) =>
    lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${line}`)];
  return [
    ...section(`From ${from} to ${newPath}:`, changes),
    ...section(
      "Write certificates for the new boxes, unless they have them:",
      hasKeys && starts.length > 0 ? [`ovid keys ${shellWord(newPath)}`] : [],
    ),
    ...section("Start the new boxes, unless one ovid box runs the whole grid:", starts),
    ...needsFlag ? [`To delete the data of ${deletes.join(", ")}, it needs --delete-data.`] : [],
  ].join("\n");
}

function describeOutcome(
  { outcome, version, hash, plan: { stop } }: AppliedGrid,
  path: string,
): string {
  const number = version === undefined ? "" : `, as ${nameVersion(version, hash)}`;
  if (outcome === "unchanged") {
    return version === undefined ? "Nothing to change." : `The grid already runs ${path}${number}.`;
  }
  const unused = stop.length === 0 ? "" : ` It no longer needs ${stop.join(", ")}.`;
  return `The grid runs ${path} now${number}.${unused}`;
}

async function ask(): Promise<boolean> {
  if (!Deno.stdin.isTerminal()) {
    throw new UsageError(
      "Cannot ask whether to go on, since there is no terminal: use --yes. Nothing was changed",
    );
  }
  return await askYesOrNo("Change the grid?");
}
