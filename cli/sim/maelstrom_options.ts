// The flags of `ovid maelstrom`. Their names and defaults are those of `maelstrom test`.

import { resolve } from "@std/path";
import { quote } from "../../core/text/wording.ts";
import { printable } from "../../core/text/escape.ts";
import { numberedIds } from "../../master/maelstrom/cluster.ts";
import type { MaelstromMessage } from "../../master/maelstrom/message.ts";
import { latencyDistributions } from "../../master/maelstrom/network.ts";
import type { MaelstromRunOptions } from "../../master/maelstrom/run.ts";
import { makeServices } from "../../master/maelstrom/services.ts";
import {
  arrange,
  topologies,
  txnDefaults,
  type TxnOptions,
} from "../../master/maelstrom/workload.ts";
import { workloads } from "../../master/maelstrom/workloads/all.ts";
import { whyNotRunnable } from "../../master/foreign.ts";
import {
  type Flags,
  flagsIn,
  givenFlags,
  type ParsedArguments,
  readChoice,
  UsageError,
} from "../shell/command.ts";
import { readText } from "../shell/files.ts";
import { isProgram } from "../shell/guarded_command.ts";
import { printError } from "../shell/output.ts";
import { models } from "../../master/maelstrom/isolation/models.ts";

const nodesMax = 100;
const faults = ["partition", "kill", "pause"] as const;

export const logDirDefault = ".ovid/node-logs";

/** Hidden flags that Maelstrom inherits from Jepsen, for reaching other machines. */
const jepsenFlags: Flags = {
  "--username USER": "",
  "--password TEXT": "",
  "--ssh-private-key PATH": "",
  "--strict-host-key-checking": "",
  "--no-ssh": "",
  "--leave-db-running": "",
  "--logging-json": "",
};

export const flags: Flags = {
  "--workload NAME": "The workload, by its name above; default lin-kv",
  "--bin FILE": "The program; ARGS are its arguments",
  "--node-count N": "Number of nodes; default 5",
  "--nodes NAMES": "Names of the nodes, separated by commas; default n0, n1 and so on",
  "--node NAME": "Name of one more node; may be repeated",
  "--nodes-file FILE": "Read names of nodes from a file, one a line",
  "--time-limit S": "How long clients send requests, in seconds; default 60",
  "--test-count N": "Run the test this often, or until it fails; default 1",
  "--rate N": "Operations per second, in total, such as 0.5, or 0 for none; default 5",
  "--concurrency N|Nn": "Number of clients, or of clients per node, such as 2n; default 1n",
  "--latency MS": "Mean delay of messages between nodes; default 0",
  "--latency-dist NAME": `How delays vary: ${latencyDistributions.join(", ")}; default constant`,
  "--loss PERCENT": "Percentage of messages between nodes to lose; default 0",
  "--nemesis FAULTS": `Faults to cause repeatedly, separated by commas: ${faults.join(", ")}`,
  "--nemesis-interval S":
    "Mean duration of a fault, and time until the next, in seconds; default 10",
  "--recovery S": "Time from the last fault to the final reads, in seconds; default 12",
  "--availability total|SHARE": "Share of requests that must succeed, such as 0.9; default 0",
  "--topology NAME": `Neighbours suggested to broadcast nodes: ${
    topologies.join(", ")
  }; default grid`,
  "--consistency-models NAMES":
    `Models that transactions must obey, such as serializable, snapshot-isolation or read-committed, separated by commas; default ${txnDefaults.models}`,
  "--key-count N":
    `Number of keys that transactions or kafka use at a time; default ${txnDefaults.keyCount}`,
  "--max-txn-length N": `Most steps in a transaction; default ${txnDefaults.lengthMax}`,
  "--max-writes-per-key N":
    `Writes to a key before clients move on to a new one; default ${txnDefaults.writesPerKeyMax}`,
  "--log-dir DIR": `Folder for the log file of each node; default ${logDirDefault}`,
  "--log-stderr": "Show the logs of the nodes",
  "--log-net-send": "Show each message when it is sent",
  "--log-net-recv": "Show each message when it arrives",
  "--history FILE": "Write all requests and answers, one JSON object a line",
  "--diagram FILE": "Draw the requests or messages that show a mistake as an SVG",
  "--json": "Print the result as JSON",
  ...jepsenFlags,
};

/** For each flag that only some workloads use, a pattern that matches their names. */
const usedBy: Readonly<Record<string, RegExp>> = {
  "topology": /^broadcast$/,
  "recovery": /^(broadcast|g-set|.*-counter|kafka)$/,
  "consistency-models": /^txn-/,
  "max-txn-length": /^txn-/,
  "key-count": /^(txn-|kafka$)/,
  "max-writes-per-key": /^(txn-|kafka$)/,
};

export type MaelstromOptions = Omit<MaelstromRunOptions, "signal" | "onLog"> & {
  readonly ids: readonly string[];
};

/** @throws {UsageError} if a flag has a wrong value, or the program cannot be run. */
export async function readOptions(call: ParsedArguments): Promise<MaelstromOptions> {
  const name = readChoice("workload", call.value("workload") ?? "lin-kv", [...workloads.keys()]);
  const workload = workloads.get(name);
  const bin = call.value("bin");
  if (workload === undefined || bin === undefined) {
    throw new UsageError("Cannot run without a program. Name one with --bin FILE");
  }
  const ids = await readIds(call);
  const shape = readChoice("topology", call.value("topology") ?? "grid", topologies);
  const distribution = call.value("latency-dist") ?? "constant";
  const show = (verb: string) => (message: MaelstromMessage) =>
    printError(`${verb} ${printable(JSON.stringify(message))}`);
  const options: MaelstromOptions = {
    workload,
    command: programAt(bin),
    args: call.operands,
    nodeCount: ids.length,
    ids,
    random: Math.random,
    timeLimitMs: 1000 * (call.integer("time-limit", 1, 100_000) ?? 60),
    rate: decimal(call, "rate", 0, 1_000_000) ?? 5,
    clientCount: readConcurrency(call.value("concurrency") ?? "1n", ids.length),
    latency: {
      meanMs: call.integer("latency", 0, 100_000) ?? 0,
      distribution: readChoice("latency-dist", distribution, latencyDistributions),
    },
    loss: (call.integer("loss", 0, 100) ?? 0) / 100,
    ...readFaults(call, ids.length),
    // Maelstrom waits 10 s, which is too short for programs that resend lost messages every 10 s.
    recoveryMs: 1000 * (call.integer("recovery", 1, 100_000) ?? 12),
    availability: readShare(call.value("availability") ?? "0"),
    topology: (nodes) => arrange(nodes, shape),
    txn: readTxnOptions(call),
    onSend: call.has("log-net-send") ? show("send") : undefined,
    onReceive: call.has("log-net-recv") ? show("recv") : undefined,
  };
  warnOfIdleFlags(call, name, options);
  return options;
}

/** Only warns, so that a command line that Maelstrom accepts also runs here. */
function warnIgnored(flag: string, where: string): void {
  printError(`ovid: warning: --${flag} has no effect ${where}`);
}

function warnOfIdleFlags(
  call: ParsedArguments,
  workload: string,
  { latency }: MaelstromOptions,
): void {
  const warn = (flags: readonly string[], where: string) =>
    givenFlags(call, flags).forEach((flag) => warnIgnored(flag, where));
  const unused = Object.keys(usedBy).filter((flag) => !usedBy[flag]?.test(workload));
  warn(unused, `on the workload ${workload}`);
  warn(flagsIn(jepsenFlags).map(({ name }) => name), "in Ovid");
  if (latency.meanMs === 0) warn(["latency-dist"], "without --latency");
  if (call.value("nemesis") === undefined) warn(["nemesis-interval"], "without --nemesis");
  if (call.value("node-count")) warn(["nodes", "node", "nodes-file"], "with --node-count");
}

/** The value of a flag as a number that may have a fraction. */
function decimal(
  call: ParsedArguments,
  flag: string,
  min: number,
  max: number,
): number | undefined {
  const text = call.value(flag);
  if (text === undefined) return undefined;
  const number = /^[\d.]+(e[+-]?\d+)?$/i.test(text) ? Number(text) : NaN;
  if (number >= min && number <= max) return number;
  const expected = `a number from ${min} to ${max}`;
  throw new UsageError(`Cannot use ${quote(text)} for --${flag}, expected ${expected}`);
}

function listIn(text: string | undefined): string[] {
  return text?.split(",").map((item) => item.trim()) ?? [];
}

async function readIds(call: ParsedArguments): Promise<readonly string[]> {
  const nodeCount = call.integer("node-count", 1, nodesMax);
  const [file, ...lists] = ["nodes-file", "nodes", "node"].map((flag) => call.value(flag));
  if (nodeCount !== undefined || [file, ...lists].every((given) => given === undefined)) {
    return numberedIds(nodeCount ?? 5);
  }
  const lines = file === undefined ? [] : (await readText("nodes", file)).match(/\S+/g) ?? [];
  const ids = [...lines, ...lists.flatMap(listIn)];
  if (ids.length === 0 || ids.length > nodesMax) {
    throw new UsageError(`Cannot run ${ids.length} nodes, expected 1 to ${nodesMax} names`);
  }
  const services = makeServices(Math.random);
  for (const [index, id] of ids.entries()) {
    const refuse = (why: string) => new UsageError(`Cannot call a node ${quote(id)}: ${why}`);
    // A node's name is also the name of its log file.
    if (!/^\w[\w.-]{0,63}$/.test(id)) throw refuse("use up to 64 letters, digits, _, . and -");
    if (/^c\d+$/.test(id) || services.has(id)) throw refuse("a client or service has that name");
    if (ids.indexOf(id) < index) throw refuse("another node has that name");
  }
  return ids;
}

function readFaults(call: ParsedArguments, nodeCount: number) {
  const chosen = new Set(
    listIn(call.value("nemesis")).map((name) => readChoice("nemesis", name, faults)),
  );
  if (nodeCount === 1 && chosen.delete("partition")) {
    warnIgnored("nemesis partition", "on one node");
  }
  const meanMs = 1000 * (decimal(call, "nemesis-interval", 0.01, 100_000) ?? 10);
  const [partitionMs, killMs, pauseMs] = faults.map((name) =>
    chosen.has(name) ? meanMs : undefined
  );
  return { partitionMs, killMs, pauseMs };
}

function readTxnOptions(call: ParsedArguments): TxnOptions {
  const names = listIn(call.value("consistency-models")).map((name) =>
    readChoice("consistency-models", name, [...models.keys()])
  );
  return {
    models: names.length > 0 ? names : txnDefaults.models,
    keyCount: call.integer("key-count", 1, 1_000_000) ?? txnDefaults.keyCount,
    lengthMax: call.integer("max-txn-length", 1, 1000) ?? txnDefaults.lengthMax,
    writesPerKeyMax: call.integer("max-writes-per-key", 1, 1_000_000_000) ??
      txnDefaults.writesPerKeyMax,
  };
}

/** Finds the program of --bin: a file of that name, or else a program on the PATH. */
function programAt(bin: string): string {
  const file = resolve(bin);
  const why = whyNotRunnable(file, false);
  if (why === undefined) return file;
  if (!bin.includes("/") && isProgram(bin)) return bin;
  throw new UsageError(`Cannot run ${quote(bin)}: ${why}`);
}

function readConcurrency(text: string, nodeCount: number): number {
  const [, number = "", perNode] = /^(\d{1,4})(n?)$/.exec(text) ?? [];
  const clients = Number(number) * (perNode === "n" ? nodeCount : 1);
  if (clients > 0) return clients;
  const expected = "a number of clients, or 2n for two per node";
  throw new UsageError(`Cannot use ${quote(text)} for --concurrency, expected ${expected}`);
}

function readShare(text: string): number {
  const share = text === "total" ? 1 : Number(text);
  if (share >= 0 && share <= 1) return share;
  throw new UsageError(`Cannot use ${quote(text)} for --availability, expected total, or 0 to 1`);
}
