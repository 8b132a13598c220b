// One run of a workload, in real time. Clients send requests to the nodes, while the nemesis causes
// faults. Afterwards, the nodes are left alone for a while, and the final reads show whether they
// agree.

import { quote, show } from "../../core/text/wording.ts";
import type { Json } from "../../core/data/data.ts";
import { assert } from "../../core/error.ts";
import { type Call, callsMaxDefault, History } from "../../sim/checker/history.ts";
import { pause } from "../../transport/pause.ts";
import { type ClusterOptions, NodeCluster } from "./cluster.ts";
import { errorCodes, isDefinite, type MaelstromBody } from "./message.ts";
import { type FaultCounts, type NemesisOptions, runNemesis } from "./nemesis.ts";
import {
  answered,
  asked,
  clientName,
  fateOf,
  finding,
  type Kind,
  type MaelstromWorkload,
  nodeOf,
  type RequestGenerator,
  type Topology,
  type WorkloadRun,
  type WorkloadSettings,
  type WorkloadViolation,
} from "./workload.ts";

export interface MaelstromRunOptions extends ClusterOptions, NemesisOptions {
  readonly workload: MaelstromWorkload;
  readonly topology: (nodes: readonly string[]) => Topology;
  readonly txn?: WorkloadSettings["txn"];
  /** How many operations begin per second, if the nodes keep up; 0 for none. */
  readonly rate: number;
  /** The number of concurrent clients. */
  readonly clientCount: number;
  /** Clients stop after this many calls, even if there is time left. */
  readonly callsMax?: number;
  /** How long the nodes are left alone between the last fault and the final reads. */
  readonly recoveryMs: number;
  /** The share of requests that must be answered without an error, from 0 to 1. */
  readonly availability: number;
  /** Receives all calls, also those of a run that fails. */
  readonly history?: History;
}

/** The result of a run. */
export interface MaelstromReport extends FaultCounts {
  /** The consistency model that was checked, if the workload has a choice. */
  readonly model?: string | undefined;
  /** What is wrong; undefined if nothing was found. */
  readonly finding: WorkloadViolation | undefined;
  /** The calls until the last fault, in the order of invocation. */
  readonly calls: readonly Call[];
  /**
   * How long each addition took to reach all nodes, in milliseconds; empty for workloads without
   * additions.
   */
  readonly delays: readonly number[];
  /** How many operations clients have begun, with the final reads. Most are one call. */
  readonly operations: number;
  /**
   * How many messages nodes and services have sent to each other, not counting the recovery after
   * its first 10 s.
   */
  readonly messages: number;
  /** How many of those messages were lost. */
  readonly lost: number;
}

/** How long a client waits for an answer if the workload does not say. */
const answerMsMaxDefault = 5000;

/** How far behind schedule clients may fall and still catch up. */
const backlogMsMax = 100;

/** Clients stop before the history is full, to leave room for the final reads. */
const clientCallsMax = 0.9 * callsMaxDefault;

/** Up to this many reads or cas operations may all miss by chance in a short run. */
const unluckyCallsMax = 20;

/** The pause before a final read is repeated. */
const roundMs = 100;

/**
 * How long final reads are repeated, unless the recovery is shorter. Maelstrom's final polls go on
 * for as long.
 */
const finalReadsMsMax = 10_000;

/**
 * How long Maelstrom leaves the nodes alone before the final reads. What they send in the rest of a
 * longer recovery is not counted, since that would give a worse figure than Maelstrom's.
 */
const countedRecoveryMs = 10_000;

/** How long an operation of several calls may continue after the time limit. */
const overtimeMsMax = 10_000;

/**
 * Runs a workload.
 *
 * @throws {NodeError} if a node ends, or breaks the protocol; the signal's reason if that aborts.
 */
export async function run(options: MaelstromRunOptions): Promise<MaelstromReport> {
  await using cluster = await NodeCluster.start(options);
  const { random, workload, topology, txn } = options;
  const nodes = cluster.ids;
  const trial = workload.start({ random, nodes, topology: topology(nodes), txn });
  const report = await new Run(cluster, trial, options).report();
  cluster.signal.throwIfAborted();
  return report;
}

class Run {
  readonly #cluster: NodeCluster;
  readonly #trial: WorkloadRun;
  readonly #options: MaelstromRunOptions;
  readonly #history: History;
  readonly #callsMax: number;
  #operations = 0;
  readonly #uncounted = { sent: 0, lost: 0 };
  /** When the next operation is due. The first free client runs it. */
  #dueMs = 0;
  readonly #firstOperations: Promise<unknown>[] = [];

  constructor(cluster: NodeCluster, trial: WorkloadRun, options: MaelstromRunOptions) {
    this.#cluster = cluster;
    this.#trial = trial;
    this.#options = options;
    this.#history = options.history ?? new History();
    this.#callsMax = options.callsMax ?? clientCallsMax;
  }

  async report(): Promise<MaelstromReport> {
    const { setup } = this.#trial;
    const { ids, network } = this.#cluster;
    if (setup !== undefined) {
      await Promise.all(ids.map((id) => this.#cluster.prepare(id, setup)));
    }
    const { timeLimitMs, clientCount, rate } = this.#options;
    this.#dueMs = performance.now();
    const endMs = this.#dueMs + timeLimitMs;
    const timeUp = new AbortController();
    const signal = AbortSignal.any([this.#cluster.signal, timeUp.signal]);
    const workers = Array.from({ length: rate === 0 ? 0 : clientCount }, async (_, index) => {
      await this.#work(ids[index % ids.length] ?? "", endMs, signal);
      timeUp.abort(); // The history may be full.
    });
    const firstOperations = () => Promise.all(this.#firstOperations);
    const [faults] = await Promise.all([
      runNemesis(this.#cluster, { setup, firstOperations, timeUp }, this.#options),
      ...workers,
    ]);
    const calls = this.#history.calls();
    const found = await this.#checkHistory(calls, faults);
    return {
      delays: this.#trial.delays?.(this.#history.calls()) ?? [],
      model: this.#trial.model,
      finding: found,
      calls,
      ...faults,
      operations: this.#operations,
      messages: network.sent - this.#uncounted.sent,
      lost: network.lost - this.#uncounted.lost,
    };
  }

  /** Runs one client against one node, until `signal` aborts or the history is full. */
  async #work(node: string, endMs: number, signal: AbortSignal): Promise<void> {
    const { random, rate } = this.#options;
    const caller = this.#callsAt(node, () => this.#trial.client());
    for (let isFirst = true; this.#history.size <= this.#callsMax; isFirst = false) {
      const dueMs = Math.max(this.#dueMs, performance.now() - backlogMsMax);
      this.#dueMs = dueMs + 2000 * random() / rate;
      const waitMs = dueMs - performance.now();
      if (waitMs >= 1) await pause(waitMs, signal);
      if (signal.aborted) return;
      const operation = this.#operate(caller, endMs);
      if (isFirst) this.#firstOperations.push(operation);
      await operation;
    }
  }

  /** Lets a client carry out its next operation, and returns the calls that this took. */
  async #operate(caller: AsyncGenerator<Call, never>, endMs: number): Promise<Call[]> {
    this.#operations++;
    const calls: Call[] = [];
    for (;;) {
      const { value: call } = await caller.next();
      calls.push(call);
      const isLate = performance.now() > endMs + overtimeMsMax ||
        this.#history.size > this.#callsMax;
      if (isLate || this.#trial.continues?.(call) !== true) return calls;
    }
  }

  /**
   * Yields the calls of a client of one node. A client that gets no answer is replaced, so that a
   * late answer is not mistaken for the next one.
   */
  async *#callsAt(node: string, start: () => RequestGenerator): AsyncGenerator<Call, never> {
    for (;;) {
      const id = this.#cluster.join();
      const client = start();
      for (let request = client.next();;) {
        assert(!request.done, "a client of a workload never stops asking");
        const call = await this.#call(id, node, request.value);
        yield call;
        if (call.result === undefined) break;
        request = client.next(call.result);
      }
    }
  }

  /** Sends one request, and records it in the history. */
  async #call(caller: string, node: string, operation: MaelstromBody) {
    const { workload: { answerMsMax = answerMsMaxDefault }, latency } = this.#options;
    // Scale the timeout with the latency, so that a slow network does not make every call time out.
    const msMax = Math.max(answerMsMax, 10 * latency.meanMs);
    const client = clientName(caller, node);
    const invokeUs = this.#cluster.network.nowUs();
    const id = this.#history.invoke(client, operation, invokeUs);
    const reply = await this.#cluster.ask(caller, node, operation, msMax);
    if (reply !== undefined) this.#requireAnswer(node, operation, reply);
    if (reply === undefined || (reply["type"] === "error" && !isDefinite(reply["code"]))) {
      return { client, operation, result: undefined, invokeUs, returnUs: undefined };
    }
    const { msg_id: _id, in_reply_to: _request, ...result } = reply;
    const returnUs = this.#cluster.network.nowUs();
    this.#history.answer(id, result, returnUs);
    return { client, operation, result, invokeUs, returnUs };
  }

  /** Ends the run if an answer does not have the form that the workload prescribes. */
  #requireAnswer(node: string, request: MaelstromBody, reply: MaelstromBody): void {
    const type = String(request["type"]);
    const problem = validateReply(reply, type, this.#options.workload.answers[type] ?? {});
    if (problem === undefined) return;
    this.#cluster.fail(
      node,
      `has answered ${type} with ${quote(JSON.stringify(reply))}: ${problem}`,
    );
  }

  /**
   * Checks the run, and returns what is wrong. A safety violation is reported at once, without
   * waiting for the recovery.
   */
  async #checkHistory(
    calls: readonly Call[],
    faults: FaultCounts,
  ): Promise<WorkloadViolation | undefined> {
    const { final, mustFail } = this.#trial;
    const found = this.#trial.check(calls, []);
    if (found?.kind === "safety") return found;
    const expectedToSucceed = calls.filter((call) => !mustFail?.(call));
    const silence = findNeverSucceeded(expectedToSucceed);
    if (silence !== undefined) return silence;
    const { workload, availability } = this.#options;
    const isTotal = workload.isAlwaysAvailable && faults.kills + faults.pauses === 0;
    const share = isTotal ? 1 : availability;
    if (final === undefined) return findUnavailable(expectedToSucceed, share) ?? found;
    await this.#recover();
    const { first, found: atEnd } = await this.#readFinally(calls, final);
    return atEnd ?? findUnavailable([...expectedToSucceed, ...first], share);
  }

  /**
   * Waits for the recovery time. No client sends requests meanwhile, since a read can help a node
   * to catch up.
   */
  async #recover(): Promise<void> {
    const { recoveryMs } = this.#options;
    const { network, signal } = this.#cluster;
    await pause(Math.min(recoveryMs, countedRecoveryMs), signal);
    if (recoveryMs <= countedRecoveryMs) return;
    const { sent, lost } = network;
    await pause(recoveryMs - countedRecoveryMs, signal);
    this.#uncounted.sent = network.sent - sent;
    this.#uncounted.lost = network.lost - lost;
  }

  /**
   * Makes the final reads, and returns those of the first round and what is wrong. As in Maelstrom,
   * each client reads once, and a wrong answer is final. Only a node that has not answered is asked
   * again, unless the workload polls.
   */
  async #readFinally(calls: readonly Call[], final: () => RequestGenerator) {
    const { ids, signal } = this.#cluster;
    const { recoveryMs, clientCount } = this.#options;
    const { pollsAtEnd = false } = this.#trial;
    const endMs = performance.now() + Math.min(recoveryMs, finalReadsMsMax);
    const length = pollsAtEnd ? ids.length : Math.max(ids.length, clientCount);
    let readers = Array.from({ length }, (_, index) => ids[index % ids.length] ?? "")
      .map((node) => ({ node, caller: this.#callsAt(node, final) }));
    let first: readonly Call[] | undefined;
    const finals: Call[] = [];
    for (;;) {
      const round = await Promise.all(readers.map(({ caller }) => this.#operate(caller, endMs)));
      first ??= round.flat();
      for (const call of round.flat()) finals.push(call);
      finals.sort((a, b) => a.invokeUs - b.invokeUs);
      const answers = finals.filter((call) => fateOf(call) === "done");
      const wrong = this.#trial.check([...calls, ...finals], answers);
      const heard = new Set(answers.map(nodeOf));
      const found = wrong ?? findUnheard(finals, heard);
      const mayChange = wrong === undefined || (pollsAtEnd && wrong.kind === "liveness");
      const isOver = performance.now() > endMs || signal.aborted;
      if (found === undefined || !mayChange || isOver) return { first, found };
      if (!pollsAtEnd) readers = readers.filter(({ node }) => !heard.has(node));
      await pause(roundMs, signal);
    }
  }
}

/** Finds a type of request that has never succeeded. */
function findNeverSucceeded(calls: readonly Call[]): WorkloadViolation | undefined {
  for (const [type, some] of Map.groupBy(calls, (call) => asked(call, "type"))) {
    if (some.some((call) => fateOf(call) === "done")) continue;
    if (some.length <= unluckyCallsMax && some.some(isMiss)) continue;
    return finding("liveness", `No ${type} has succeeded`, some.slice(0, 3));
  }
  return undefined;
}

/** A finding if less than `share` of the requests have succeeded. */
function findUnavailable(calls: readonly Call[], share: number): WorkloadViolation | undefined {
  const failed = calls.filter((call) => fateOf(call) !== "done");
  if (calls.length - failed.length >= share * calls.length) return undefined;
  const sentence = `${failed.length} of ${calls.length} requests have not succeeded`;
  return finding("liveness", sentence, failed.slice(0, 3));
}

/** Finds a node at which no final read has succeeded. */
function findUnheard(
  finals: readonly Call[],
  heard: ReadonlySet<string>,
): WorkloadViolation | undefined {
  const call = finals.find((each) => !heard.has(nodeOf(each)));
  if (call === undefined) return undefined;
  const what = `No ${asked(call, "type")} has succeeded at ${nodeOf(call)} since the last fault`;
  return finding("liveness", what, [call]);
}

/** Whether a call is a read or cas that has found no key, or another value. */
function isMiss(call: Call): boolean {
  const type = asked(call, "type");
  const code = answered(call, "code");
  if (type === "cas" && code === errorCodes.preconditionFailed) return true;
  return (type === "cas" || type === "read") && code === errorCodes.keyDoesNotExist;
}

/** What is wrong with an answer; undefined if it has the right form. */
function validateReply(
  reply: MaelstromBody,
  type: string,
  fields: Readonly<Record<string, Kind>>,
): string | undefined {
  if (reply["type"] === "error") {
    return typeof reply["code"] === "number" ? undefined : "expected a code";
  }
  if (reply["type"] !== `${type}_ok`) return `expected the type ${type}_ok or error`;
  for (const [name, kind] of Object.entries(fields)) {
    const value = reply[name];
    if (value === undefined) return `${name} is missing`;
    if (!isKind(value, kind)) {
      return `${name} is ${show(value)}, expected an ${kind}`;
    }
  }
  return undefined;
}

function isKind(value: Json, kind: Kind): boolean {
  if (kind === "any") return true;
  if (kind === "integer") return Number.isInteger(value);
  // Go writes an empty list or map as null.
  return value === null || typeof value === "object" && Array.isArray(value) === (kind === "array");
}
