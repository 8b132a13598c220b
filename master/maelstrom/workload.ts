// The interface of a workload: the requests that clients send to the nodes, and the check of the
// answers.

import type { Json } from "../../core/data/data.ts";
import type { Random } from "../../core/random.ts";
import { type Call, isObject } from "../../sim/checker/history.ts";
import { callLine } from "../../sim/checker/linearizable.ts";
import type { MaelstromBody } from "./message.ts";

export interface MaelstromWorkload {
  /** What the nodes must do, in one line. */
  readonly doc: string;
  /** The fields that the answer to each type of request must have. */
  readonly answers: Readonly<Record<string, Readonly<Record<string, Kind>>>>;
  /** How long a client waits for an answer; default 5 s. */
  readonly answerMsMax?: number;
  /** Whether each request must succeed, unless nodes are killed or paused. */
  readonly isAlwaysAvailable?: boolean;
  /** Prepares a run. */
  start(context: WorkloadSettings): WorkloadRun;
}

/** The type that a field of an answer must have. */
export type Kind = "any" | "integer" | "array" | "object";

/** The settings from which a workload starts a run. */
export interface WorkloadSettings {
  readonly random: Random;
  readonly nodes: readonly string[];
  /** The neighbours that each node is told about. */
  readonly topology: Topology;
  readonly txn?: TxnOptions | undefined;
}

/** The neighbours of each node. */
export type Topology = Readonly<Record<string, readonly string[]>>;

/** One run of a workload. */
export interface WorkloadRun {
  /** The consistency model that `check` applies, if there is a choice. */
  readonly model?: string;
  /** A request that each node gets before all others. */
  readonly setup?: MaelstromBody;
  /** Creates a client that sends requests to one node during the run. */
  client(): RequestGenerator;
  /**
   * Creates a client for the final reads after the recovery. Only its first answer counts, unless
   * `pollsAtEnd` is true.
   */
  final?(): RequestGenerator;
  /**
   * Whether the final clients keep polling until the check finds nothing missing, or time is up.
   */
  readonly pollsAtEnd?: boolean;
  /** Whether a call was meant to be refused, and so says nothing about availability. */
  mustFail?(call: Call): boolean;
  /**
   * Whether the client's next request belongs to the same operation as this call, and follows it at
   * once.
   */
  continues?(call: Call): boolean;
  /**
   * Checks the calls, and returns what is wrong, if anything.
   *
   * @param calls All calls of the run, in the order of invocation.
   * @param finals The calls of the final clients that have succeeded.
   */
  check(calls: readonly Call[], finals: readonly Call[]): WorkloadViolation | undefined;
  /** How long each addition took to reach all nodes, in milliseconds, as far as reads show it. */
  delays?(calls: readonly Call[]): readonly number[];
}

/**
 * Yields requests one by one, and is given the answer to each. A client that gets no answer is
 * replaced.
 */
export type RequestGenerator = Generator<MaelstromBody, void, MaelstromBody>;

/** What is wrong with a run. */
export interface WorkloadViolation {
  /** A violation of safety or of liveness, or `unknown` if the check gave up. */
  readonly kind: "safety" | "liveness" | "unknown";
  /** The report: a summary sentence, and then the evidence. */
  readonly lines: readonly string[];
  /** The calls that show the violation. */
  readonly clash: readonly Call[];
  /** Calls that were considered, but do not matter. */
  readonly others: readonly Call[];
  /** An element that has not reached a node. The messages that carry it show why. */
  readonly missing?: Json;
}

/** Builds a finding with the calls that show it. */
export function finding(
  kind: WorkloadViolation["kind"],
  sentence: string,
  clash: readonly Call[] = [],
): WorkloadViolation {
  const lines = [sentence, ...clash.map((call) => callLine(call, shorten))];
  return { kind, lines, clash, others: [] };
}

const shownLengthMax = 120;

function shorten(value: Json): string {
  const text = JSON.stringify(value);
  return text.length > shownLengthMax ? `${text.slice(0, shownLengthMax)}...` : text;
}

/** The name of a client in the history, which includes the node that it asks. */
export const clientName = (client: string, node: string): string => `${client} to ${node}`;

/** The node that was asked. */
export const nodeOf = ({ client }: Call): string => client.slice(client.lastIndexOf(" ") + 1);

export function asked({ operation }: Call, field: string): Json {
  return isObject(operation) ? operation[field] ?? null : null;
}

/** A field of the answer; null if it is missing. */
export function answered({ result }: Call, field: string): Json {
  return result !== undefined && isObject(result) ? result[field] ?? null : null;
}

/** The list in a field of the answer. */
export function listed(call: Call, field: string): readonly Json[] {
  const found = answered(call, field);
  return Array.isArray(found) ? found : [];
}

/** The outcome of a call. An indefinite error is recorded as no answer, and so is `unknown`. */
export function fateOf(call: Call): "done" | "refused" | "unknown" {
  if (call.result === undefined) return "unknown";
  return answered(call, "type") === "error" ? "refused" : "done";
}

/** The names of the topologies. */
export const topologies = ["grid", "line", "total", "tree", "tree2", "tree3", "tree4"] as const;

/**
 * Arranges nodes in a square grid, a line, a tree with up to four children per node, or a complete
 * graph.
 */
export function arrange(nodes: readonly string[], shape: typeof topologies[number]): Topology {
  const side = Math.ceil(Math.sqrt(nodes.length));
  const isBeside = (a: number, b: number): boolean => {
    if (shape === "total") return a !== b;
    if (shape === "line") return Math.abs(a - b) === 1;
    if (shape === "grid") {
      const rows = Math.floor(a / side) - Math.floor(b / side);
      const columns = a % side - b % side;
      return Math.abs(rows) + Math.abs(columns) === 1;
    }
    const children = shape === "tree" ? 2 : Number(shape.at(-1));
    const parentOf = (node: number) => Math.floor((node - 1) / children);
    return parentOf(a) === b || parentOf(b) === a;
  };
  return Object.fromEntries(
    nodes.map((id, index) => [id, nodes.filter((_, other) => isBeside(index, other))]),
  );
}

/** The options of the transactional workloads. The defaults are Maelstrom's. */
export interface TxnOptions {
  /** The consistency models that must all hold, by their names. */
  readonly models: readonly string[];
  /** How many keys are in use at a time. */
  readonly keyCount: number;
  /** The most steps of a transaction. */
  readonly lengthMax: number;
  /** How often a key is written before a new one takes its place. */
  readonly writesPerKeyMax: number;
}

export const txnDefaults: TxnOptions = {
  models: ["strict-serializable"],
  keyCount: 10,
  lengthMax: 4,
  writesPerKeyMax: 16,
};
