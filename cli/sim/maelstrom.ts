// `ovid maelstrom`: runs programs written for Maelstrom's challenges, and checks what they answer.

import { count, inColumns } from "../../core/text/wording.ts";
import { printable, printableLines } from "../../core/text/escape.ts";
import { NodeError } from "../../master/maelstrom/cluster.ts";
import { findingSvg, NetworkRecorder } from "../../master/maelstrom/picture.ts";
import { type MaelstromReport, run } from "../../master/maelstrom/run.ts";
import { fateOf } from "../../master/maelstrom/workload.ts";
import { workloads } from "../../master/maelstrom/workloads/all.ts";
import { History, historyLines } from "../../sim/checker/history.ts";
import {
  type Command,
  exitCodes,
  type ParsedArguments,
  UsageError,
  verdictCodes,
} from "../shell/command.ts";
import { writeOutput } from "../shell/files.ts";
import { ProgressLine } from "../shell/progress.ts";
import { InterruptListener } from "../shell/signals.ts";
import { NodeLogs } from "./maelstrom_logs.ts";
import { flags, logDirDefault, type MaelstromOptions, readOptions } from "./maelstrom_options.ts";
import { describeVerdict } from "../../sim/report/report.ts";
import { print, printError } from "../shell/output.ts";
import { requireUnix } from "../../box/system.ts";

const table = inColumns([...workloads].map(([name, { doc }]) => [`  ${name}`, doc]));

export const command: Command = {
  name: "maelstrom",
  synopsis: "--workload NAME --bin FILE [-- ARGS...]",
  doc:
    `Starts FILE once for each node, as n0, n1 and so on. Nodes read messages on standard input and write them to standard
output, one JSON object a line; standard error is their log. They may use the services lin-kv, seq-kv, lww-kv and lin-tso.
The flags are those of \`maelstrom test\`, so its command lines work here. NAME is one of

${table.join("\n")}

Runs take place in real time, so two runs are never the same. Without --nemesis, --latency and --loss the network is
perfect, and many mistakes stay hidden.

Exit codes: 0 nothing wrong, 10 something happened that must never happen, 11 something that must happen did not, 1 a node
ended or broke the protocol, or the history is too hard to judge, 2 wrong usage.`,
  operands: [0, Infinity],
  flags,
  aliases: { w: "workload", n: "node" },
  repeatable: ["node"],
  takesLastValue: true,
  examples: {
    "ovid maelstrom -w broadcast --bin examples/maelstrom/broadcast.js --time-limit 5":
      "Checks that messages reach all nodes",
    "ovid maelstrom -w broadcast --bin examples/maelstrom/broadcast.js --time-limit 10 --rate 100 --nemesis partition --diagram lost.svg":
      {
        doc: "The same with a partitioned network, where this program loses messages",
        code: 11,
      },
  },
  async run(call) {
    requireUnix("run Maelstrom's workloads");
    const options = await readOptions(call);
    const testCount = call.integer("test-count", 1, 1_000_000) ?? 1;
    const stop = new InterruptListener();
    using _listening = stop.listen();
    for (let test = 1; test <= testCount; test++) {
      if (testCount > 1 && !call.has("json")) {
        print(`${test > 1 ? "\n" : ""}test ${test} of ${testCount}`);
      }
      const code = await runTest(call, options, stop.signal);
      if (stop.code !== undefined || code !== exitCodes.fine) return stop.code ?? code;
    }
    if (call.value("diagram") !== undefined) printError("ovid: there is no mistake to draw");
    return exitCodes.fine;
  },
};

/** Runs one test, prints its report, writes its files, and returns the exit code. */
async function runTest(
  call: ParsedArguments,
  options: MaelstromOptions,
  signal: AbortSignal,
): Promise<number> {
  const isJson = call.has("json");
  const diagram = call.value("diagram");
  const historyFile = call.value("history");
  const recording = new NetworkRecorder();
  const observe = diagram === undefined ? undefined : recording.add.bind(recording);
  const history = new History();
  using logs = openLogs(call.value("log-dir"), options.ids);
  const onLog = (node: string, line: string) => {
    logs?.add(node, line);
    if (call.has("log-stderr")) printError(`${node}: ${printableLines(line)}`);
  };
  let outcome: MaelstromReport | NodeError | undefined;
  try {
    const logsToStderr = ["log-stderr", "log-net-send", "log-net-recv"].some(call.has);
    using _progress = logsToStderr ? undefined : showProgress(history, options);
    outcome = await run({ ...options, observe, onLog, history, signal });
  } catch (error) {
    if (!signal.aborted && !(error instanceof NodeError)) throw error;
    if (!signal.aborted && error instanceof NodeError) outcome = error;
  }
  if (outcome instanceof NodeError) print(formatFault(outcome, isJson));
  else if (outcome) print(isJson ? formatJson(outcome) : formatReport(outcome, options));
  if (logs?.isUsed && !isJson) print(`logs      ${printable(logs.dir)}`);
  if (historyFile !== undefined) {
    await writeOutput(historyFile, [...historyLines(history.calls())].join(""));
  }
  if (outcome === undefined || outcome instanceof NodeError) return exitCodes.failure;
  const { finding } = outcome;
  if (finding === undefined) return exitCodes.fine;
  if (diagram !== undefined) await writeOutput(diagram, findingSvg(finding, recording.events));
  return verdictCodes[finding.kind];
}

/** Opens the logs of the nodes. If the default folder is not writable, the run has no logs. */
function openLogs(dir: string | undefined, nodes: readonly string[]): NodeLogs | undefined {
  try {
    return new NodeLogs(dir ?? logDirDefault, nodes);
  } catch (error) {
    if (dir !== undefined || !(error instanceof UsageError)) throw error;
    printError(`ovid: warning: ${error.message}; name another folder with --log-dir`);
    return undefined;
  }
}

function showProgress(history: History, { timeLimitMs }: MaelstromOptions): Disposable {
  const progress = new ProgressLine();
  const text = () => {
    const seconds = Math.floor(progress.seconds);
    const limit = timeLimitMs / 1000;
    const phase = seconds <= limit
      ? `${seconds} of ${limit} s`
      : `${seconds} s, waiting for the nodes`;
    return `${phase}, ${count(history.size, "request")}`;
  };
  const timer = setInterval(() => progress.show(text), 500);
  return {
    [Symbol.dispose]() {
      clearInterval(timer);
      progress.end();
    },
  };
}

function formatFault({ message, node, log }: NodeError, isJson: boolean): string {
  if (isJson) return printable(JSON.stringify({ verdict: "broken", node, lines: [message], log }));
  const lines = log.length === 0
    ? [`  ${node} has logged nothing`]
    : [`  The last lines of its log:`, ...log.map((line) => `    ${line}`)];
  return [`BROKEN: ${printable(message)}`, ...lines.map(printableLines)].join("\n");
}

function countFates({ calls }: MaelstromReport) {
  const fates = { done: 0, refused: 0, unknown: 0 };
  for (const call of calls) fates[fateOf(call)]++;
  return fates;
}

function formatJson(report: MaelstromReport): string {
  const { finding, partitions, kills, pauses, operations, messages, lost } = report;
  return printable(JSON.stringify({
    verdict: finding?.kind ?? "fine",
    ...finding,
    model: report.model,
    requests: countFates(report),
    operations,
    partitions,
    kills,
    pauses,
    messages,
    messagesPerOperation: operations === 0 ? undefined : messages / operations,
    lost,
    delay: quantiles(report.delays),
  }));
}

function formatReport(report: MaelstromReport, { nodeCount }: MaelstromOptions): string {
  const { finding, calls, partitions, kills, pauses, operations, messages, lost } = report;
  const { done, refused, unknown } = countFates(report);
  const share = operations === 0 ? "" : `, ${(messages / operations).toFixed(1)} per operation`;
  const heading = finding === undefined
    ? [`fine: nothing wrong was found${calls.length === 0 ? ", but no client has asked" : ""}`]
    : [describeVerdict[finding.kind], ...finding.lines.map((line) => `  ${printable(line)}`), ""];
  const delay = finding === undefined ? quantiles(report.delays) : undefined;
  const faults = [
    `${count(partitions, "partition")} of the network`,
    ...kills > 0 ? [count(kills, "kill")] : [],
    ...pauses > 0 ? [count(pauses, "pause")] : [],
  ];
  const isPerfect = finding === undefined && nodeCount > 1 &&
    partitions + kills + pauses + lost === 0;
  return [
    ...heading,
    ...report.model === undefined ? [] : [`model     ${report.model}`],
    `nodes     ${nodeCount}; ${faults.join(", ")}`,
    `requests  ${done} succeeded, ${refused} refused, ${unknown} without an answer`,
    `messages  ${messages} among nodes and services${share}; ${lost} lost`,
    ...delay === undefined ? [] : [
      `delay     until all nodes have it: median ${delay.medianMs} ms, p95 ${delay.p95Ms} ms, ` +
      `p99 ${delay.p99Ms} ms, at most ${delay.maxMs} ms`,
    ],
    ...isPerfect ? ["The network was perfect: try --nemesis partition"] : [],
  ].join("\n");
}

/** Quantiles in whole milliseconds, computed as Jepsen does; undefined without values. */
export function quantiles(
  values: readonly number[],
): Record<"medianMs" | "p95Ms" | "p99Ms" | "maxMs", number> | undefined {
  if (values.length === 0) return undefined;
  const sorted = values.map(Math.round).sort((a, b) => a - b);
  const at = (share: number) =>
    sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? 0;
  return { medianMs: at(0.5), p95Ms: at(0.95), p99Ms: at(0.99), maxMs: at(1) };
}
