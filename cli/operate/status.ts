// `ovid status`: asks each box of a running grid for its condition, on behalf of people, scripts
// and supervisors.

import { comingLinks } from "../../box/operator/readiness.ts";
import { textOf, type Words } from "../../box/status_report.ts";
import type { BoxStatus } from "../../box/operator/status.ts";
import { describeProblem } from "../../core/config/problem.ts";
import { inColumns } from "../../core/text/wording.ts";
import { type Grid, ownAgentsOn } from "../../core/grid/grid.ts";
import { WholeAgents } from "../../core/host/whole_agents.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { groupOf, roleOf } from "../../core/grid/parts.ts";
import { pause } from "../../transport/pause.ts";
import { clientFlags, withBoxesOfAt } from "../grid/addresses.ts";
import {
  answerMsMax,
  askStatus,
  type AskStatusOptions,
  peerMsMax,
  type StatusAnswer,
  willLink,
} from "../../admin/ask_status.ts";
import {
  type Command,
  exitCodes,
  type ParsedArguments,
  refuseFlags,
  UsageError,
} from "../shell/command.ts";
import { waitsEmpty } from "../../admin/start/waiting_port.ts";
import { inspectGrid } from "../../admin/grid_file.ts";
import { gridFlags, readGridOptions, refused } from "../grid/file.ts";
import { nextCommand } from "../grid/next_command.ts";
import { requireBox } from "../grid/boxes.ts";
import { warnOfExpiry } from "../grid/security.ts";
import { InterruptListener } from "../shell/signals.ts";
import { printOn } from "../shell/terminal.ts";
import { print, printError } from "../shell/output.ts";
import { describeAgent } from "./agent_phrases.ts";
import { tableOfBoxes } from "./box_columns.ts";
import { describeBackup, lastBackupIn } from "./last_backup.ts";
import { type GridObservation, lookAt } from "./running_grid.ts";
import { type AgentOnBox, reportsIn, WholeStatus } from "./whole_status.ts";
import { type LineOf, listPending, pointToWork } from "./pending.ts";
import { describeAnswer, lacksAt, throwingIn, troublesAt, troublesOf } from "./troubles.ts";
import { pointToFailedRuns } from "./runs.ts";
import { reportsByAgent, warningsOf } from "./warnings.ts";
import { accessAs, type GridAccess } from "../grid/access.ts";

const answerS = answerMsMax / 1000;

/** How often --watch and --wait ask the boxes again. */
const watchMs = 1000;
const waitStepMs = 200;

export const command: Command = {
  name: "status",
  synopsis: "GRID [BOX]",
  doc:
    `Asks every box, or only BOX. Exits with 0 if all of them are ready and linked, every group can serve and no
handler keeps throwing, and with 1 otherwise. A box that does not answer within ${answerS} s counts as down.
It shows the leader and the replicas of each group, pending work with its last errors, the runs of each workflow, the
version of the grid, what a change or an upgrade waits for, and the age of the last backup.

A line that begins with "!" is a trouble, and makes the exit code 1. One that begins with "warning:" does so only with
--strict. A failed run changes no exit code.

--live and --ready are for supervisors and scripts, and judge BOX alone. A box is ready once it has linked to the
boxes that are up, and its groups can serve. It is not ready if one of its agents has failed for good, or its disk is
stalled. If too few boxes are up for a group, --ready says so and exits with 0, so that the next box can be started.
With --wait, a script can restart one box after another. A handler that keeps throwing then counts only with --strict.

To find out why a grid is slow, add --watch. A box is too busy if messages are QUEUED for its agents. Its disk is slow
if batches of records are UNSYNCED, or if its last SYNC took long. PING is the longest round trip to another box.
DATA is the size of its journal and stores, and FREE is the room that is left on their disk.`,
  operands: [1, 2],
  hasDefaultGrid: true,
  alternatives: [["live", "ready", "json"], ["live", "ready", "watch", "strict"]],
  flags: {
    "--json": "Print a JSON object for each box, one a line, with its troubles and warnings",
    "--strict": "Exit with 1 if there is a warning, too",
    "--parts":
      "Show the parts of agents with boxes, a row for each replica; --json always has them",
    "--watch": "Look again every second, until Ctrl-C",
    "--live": "Exit with 0 if BOX answers",
    "--ready": "Exit with 0 if BOX is ready, or waits only for boxes that are down",
    "--wait MS": "Look again for so long, in ms, until it can exit with 0",
    ...clientFlags,
    ...gridFlags,
  },
  examples: {
    "ovid status examples/gobby/grid.json": {
      doc: "Who leads, who is behind, and which links are down",
      beside: ["ovid box examples/gobby/grid.json"],
      code: [0, 1],
    },
    "ovid status examples/gobby/grid.json 127.0.0.1:5041 --ready --wait 60000": {
      doc: "Waits until a box that was restarted is ready",
      beside: ["ovid box examples/gobby/grid.json"],
    },
  },
  async run(call) {
    const [path = "", one] = call.operands;
    const isProbe = call.has("live") || call.has("ready");
    const options = { ...readGridOptions(call), runPlugins: false };
    const { grid, problems, source } = await inspectGrid(path, options);
    if (grid === undefined) throw refused("ask", path, problems);
    // A box that is taken out of the file must pass its probes until the change has ended.
    const known = isProbe ? withBoxesOfAt(call, grid) : grid;
    const box = one === undefined ? undefined : requireBox(known, one);
    const access = await accessAs("client", call, known);
    const waitMs = call.integer("wait", 0, 3_600_000) ?? 0;
    // Another user cannot read the secret, and still gets a status. Certificates need no secret.
    const withSecret = known.security === undefined
      ? await accessAs("operator", call, known).then(({ transport }) => transport, () => undefined)
      : undefined;
    if (isProbe) return await probe(call, { ...access, withSecret }, box, waitMs);
    for (const warning of await warnOfExpiry(grid, source)) {
      printError(`ovid: ${describeProblem(warning)}`);
    }
    const look = () => lookAt(access, box, withSecret);
    const lineOf = (name: string, ...operands: string[]) => nextCommand(call, name, operands);
    const show = (seen: GridObservation) =>
      call.has("json") ? asJson(seen, lineOf) : asText(seen, lineOf, call.has("parts"));
    if (!call.has("watch")) {
      // With --wait, a throwing handler or a duplicate is excused: the script may be rolling out
      // its fix.
      const excused = waitMs > 0 && !call.has("strict") ? ["throwing", "duplicate"] : [];
      const isFine = ({ answers, grid }: GridObservation) =>
        troublesOf(answers, grid).every(({ kind }) => excused.includes(kind)) &&
        (!call.has("strict") || warningsOf(answers, grid, lineOf).length === 0);
      const seen = await lookUntil(isFine, waitMs, look);
      print(show(seen));
      return isFine(seen) ? exitCodes.fine : exitCodes.failure;
    }
    refuseFlags(call, ["wait"], "with --watch, which looks until Ctrl-C");
    const interruption = new InterruptListener();
    using _listening = interruption.listen();
    while (interruption.code === undefined) {
      const seen = await look();
      if (Deno.stdout.isTerminal()) console.clear();
      printOn(show(seen));
      await pause(watchMs, interruption.signal);
    }
    return interruption.code;
  },
};

async function probe(
  call: ParsedArguments,
  { grid, transport, addressOf, withSecret }: GridAccess & Pick<AskStatusOptions, "withSecret">,
  box: BoxId | undefined,
  waitMs: number,
): Promise<number> {
  if (box === undefined) {
    throw new UsageError("Cannot look at a whole grid with --live or --ready, expected GRID BOX");
  }
  const isFine = (answer: StatusAnswer) =>
    "fault" in answer
      ? call.has("live") && answer.fault.startsWith(waitsEmpty)
      : answer.status.awaits.length === 0 || !call.has("ready");
  const ask = (id: BoxId, options?: AskStatusOptions) =>
    askStatus(transport, id, addressOf(id), options);
  const look = () => call.has("ready") ? askReadiness(box, grid.boxes, ask) : ask(box);
  let answer = await lookUntil(isFine, waitMs, look);
  // Only a probe that fails prints errors. One that passes must not wait for a second answer.
  if (!isFine(answer) && "status" in answer && answer.status.hasHidden) {
    const whole = await ask(box, { withSecret });
    if ("status" in whole && !isFine(whole)) answer = whole;
  }
  const disk = "fault" in answer ? undefined : answer.status.disk;
  const caveat = disk === undefined ? "" : `, but its disk is ${disk}`;
  const condition = `${box} is ${call.has("ready") ? "ready" : "live"}${caveat}`;
  const lacking = call.has("ready") ? lacksAt(answer) : [];
  print(isFine(answer) ? lacking[0] ?? condition : describeAnswer(answer));
  return isFine(answer) ? exitCodes.fine : exitCodes.failure;
}

/** Calls `look` until its result is fine or `waitMs` has passed, and returns the last result. */
async function lookUntil<T>(
  isFine: (seen: T) => boolean,
  waitMs: number,
  look: () => Promise<T>,
): Promise<T> {
  const endMs = performance.now() + waitMs;
  while (true) {
    const seen = await look();
    if (isFine(seen) || performance.now() >= endMs) return seen;
    await pause(waitStepMs);
  }
}

/**
 * The upgrades that the leaders on a box wait for. They are no troubles, since a script must go on
 * to upgrade the next box.
 */
function upgradesAt(status: BoxStatus, grid: Pick<Grid, "agents">): Words[] {
  const entryOf = (agent: string) => grid.agents.get(agent as AgentId);
  return status.report.agents.flatMap(({ agent, findings: { upgrade } }) => {
    if (upgrade === undefined) return [];
    const boxes = upgrade.waitsFor.map((id) => entryOf(id)?.box ?? id).join(", ");
    const isPart = roleOf(entryOf(agent)?.type ?? "") === "replica";
    const group = isPart ? { agent: groupOf(agent) } : `the group of ${agent}`;
    return [["the upgrade of ", group, ` to version ${upgrade.to} waits for ${boxes}`]];
  });
}

export function asJson({ answers, grid }: GridObservation, lineOf: LineOf): string {
  const backup = lastBackupIn(answers);
  return answers.map((answer) => {
    const troubles = [...troublesAt(answer).map((words) => textOf(words)), ...throwingIn([answer])];
    if ("fault" in answer) {
      return JSON.stringify({ box: answer.box, fault: answer.fault, troubles, warnings: [] });
    }
    const { type: _type, report: _report, ...status } = answer.status;
    if (status.grid !== undefined) status.grid = { ...status.grid, agents: undefined };
    const upgrades = upgradesAt(answer.status, grid).map((words) => textOf(words));
    const warnings = warningsOf([answer], grid, lineOf, backup).map(({ text }) => text);
    return JSON.stringify({ ...status, backup, troubles, warnings, upgrades });
  }).join("\n");
}

/** The output of `ovid status` without --json. */
export function asText(look: GridObservation, lineOf: LineOf, showsParts: boolean): string {
  const { answers, grid } = look;
  const boxes = answers.flatMap((each) => "fault" in each ? [] : { ...each.status, box: each.box });
  const reports = reportsIn(answers);
  const positions = new Map(reports.map(({ agent, findings }) => [agent, findings.position]));
  const phrasesOf = (report: AgentOnBox) => describeAgent(report, positions);
  const shownGrid = showsParts ? noAgents : grid;
  const whole = new WholeStatus(shownGrid, answers);
  const agents = [
    ...whole.rows(phrasesOf),
    ...reports.filter(({ agent }) => !whole.covers(agent)).map((report) => [
      whole.nameOf(report),
      report.box,
      phrasesOf(report).join(", ") || (report.findings.ready ? "ready" : "running"),
    ]),
  ];
  const backup = lastBackupIn(answers);
  const remarks = [
    ...look.remarks,
    ...backup && !backup.overdue ? [[describeBackup(backup)]] : [],
    ...boxes.flatMap((status) => upgradesAt(status, grid)),
  ].map((words) => whole.textOf(words)).concat(
    boxes.some(({ hasHidden }) => hasHidden)
      ? ["keys and errors are hidden: they need the grid's secret, or the right to control"]
      : [],
    pointToFailedRuns(reportsByAgent(answers, grid), lineOf),
    warningsOf(answers, grid, lineOf).map(({ text }) => `warning: ${text}`),
    troublesOf(answers, shownGrid).map(({ text }) => `! ${text}`),
  );
  const names = new WholeAgents(grid.agents.values());
  const pending = [
    ...listPending(reports.map((each) => ({ ...each, agent: whole.nameOf(each) }))),
    ...pointToWork(reports.map((each) => ({ ...each, agent: names.nameOf(each.agent) })), lineOf),
  ];
  // A box counts every part as an agent.
  const counted = boxes.map((status) =>
    showsParts ? status : { ...status, agents: ownAgentsOn(grid, status.box).size }
  );
  return [
    ...inColumns(tableOfBoxes(counted)),
    ...agents.length === 0 ? [] : ["", ...inColumns([["AGENT", "BOX", "STATUS"], ...agents])],
    ...pending.length === 0 ? [] : ["", ...pending],
    ...remarks.length === 0 ? [] : ["", ...remarks],
  ].join("\n").trimStart();
}

/** With this grid, no part is attributed to an agent, so each gets a row of its own. */
const noAgents = { agents: new Map() };

/**
 * The status of `box`, for `--ready`. Its `awaits` also lists the missing links to those of `boxes`
 * that are running, since these links are about to come up.
 */
export async function askReadiness(
  box: BoxId,
  boxes: readonly BoxId[],
  ask: (box: BoxId, options?: AskStatusOptions) => Promise<StatusAnswer>,
): Promise<StatusAnswer> {
  const answer = await ask(box);
  if ("fault" in answer) return answer;
  const { status } = answer;
  const expectsLink = async (peer: BoxId) =>
    boxes.includes(peer) && willLink(await ask(peer, { ms: peerMsMax }), box);
  const links = (await comingLinks(status, expectsLink)).map((peer) => `its link to ${peer}`);
  return { box, status: { ...status, awaits: [...status.awaits, ...links] } };
}
