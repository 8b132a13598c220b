// Divides the messages of a run among its operations, its start-up and its idle time.
//
// A message belongs to the operation whose request has caused it. A timer passes that on only until
// the answer: a repetition is part of an operation, and the heartbeats after it are not.

import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { type Call, personOf } from "../checker/history.ts";
import type { RequestLine, SentMessage } from "./causes.ts";

export interface Tally {
  messages: number;
  bytes: number;
}

export interface RunTraffic {
  /** The messages between nodes, by the kind of their operation. */
  readonly kinds: { readonly [kind: string]: Tally };
  /** The messages of operations from and to their clients. */
  readonly ofClients: Tally;
  /** The messages of requests that the history leaves out, such as refused ones. */
  readonly unrecorded: Tally;
  /** The messages without a request, until the grid is ready and after that. */
  readonly startUp: Tally;
  readonly idle: Tally;
  /** All messages, by type. */
  readonly types: { readonly [type: string]: number };
  /** The greatest share of the messages between nodes that one node has sent or was sent. */
  readonly busiestShare: number | undefined;
}

const emptyTally = (): Tally => ({ messages: 0, bytes: 0 });

/**
 * @param nodes The boxes that are no clients.
 * @param readyUs When the start-up was over.
 */
export function divideTraffic(
  messages: readonly SentMessage[],
  calls: readonly Call[],
  { nodes, readyUs }: { readonly nodes: ReadonlySet<string>; readonly readyUs: number },
): RunTraffic {
  const parts = {
    ofClients: emptyTally(),
    unrecorded: emptyTally(),
    startUp: emptyTally(),
    idle: emptyTally(),
  };
  const kinds = new Map<string, Tally>();
  const callOf = callFinder(calls);
  const isBetweenNodes = ({ from, to }: SentMessage) => nodes.has(from) && nodes.has(to);

  function tallyOf(message: SentMessage): Tally {
    const { cause, sentAtUs } = message;
    const call = cause && callOf(cause.line);
    const endUs = call === undefined ? -Infinity : call.returnUs ?? Infinity;
    if (cause === undefined || (cause.firedAtUs ?? -Infinity) > endUs) {
      return sentAtUs <= readyUs ? parts.startUp : parts.idle;
    }
    if (call === undefined) return parts.unrecorded;
    if (!isBetweenNodes(message)) return parts.ofClients;
    return kinds.getOrInsertComputed(kindOf(call.operation), emptyTally);
  }

  for (const message of messages) {
    const tally = tallyOf(message);
    tally.messages++;
    tally.bytes += message.bytes;
  }
  return {
    ...parts,
    kinds: Object.fromEntries(kinds),
    types: Object.fromEntries(countsOf(messages.map(({ type }) => type))),
    busiestShare: busiestShareOf(messages.filter(isBetweenNodes)),
  };
}

function countsOf(names: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return counts;
}

function busiestShareOf(messages: readonly SentMessage[]): number | undefined {
  if (messages.length === 0) return undefined;
  const counts = countsOf(messages.flatMap(({ from, to }) => [from, to]));
  return Math.max(...counts.values()) / messages.length;
}

/**
 * Returns a function that finds the call which a line makes or repeats: the open call of the client
 * that has the name of the line's agent or box, or else one that began with the line.
 */
function callFinder(calls: readonly Call[]): (line: RequestLine) => Call | undefined {
  const byClient = Map.groupBy(calls, personOf);
  const byStart = new Map(calls.map((call) => [call.invokeUs, call]));
  const found = new Map<RequestLine, Call | undefined>();
  const find = ({ agent, box, atUs }: RequestLine) => {
    const own = byClient.get(agent) ?? byClient.get(box);
    if (own === undefined) return byStart.get(atUs);
    const call = own.findLast(({ invokeUs }) => invokeUs <= atUs);
    return atUs <= (call?.returnUs ?? Infinity) ? call : undefined;
  };
  return (line) => found.getOrInsertComputed(line, find);
}

/** The name of an operation: its `kind` as in the built-in models, or the type of its message. */
export function kindOf(operation: Json): string {
  const { kind, type, f } = fieldsOf(operation);
  return String(kind ?? type ?? f ?? "other");
}
