// Nodes keep logs: clients append messages, read them in the order of their offsets, and say how
// far they have read.

import type { Json } from "../../../core/data/data.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import { randomInteger } from "../../../core/random.ts";
import { byAnswer, type Call, isObject } from "../../../sim/checker/history.ts";
import {
  answered,
  asked,
  fateOf,
  finding,
  type MaelstromWorkload,
  nodeOf,
  type RequestGenerator,
  txnDefaults,
  type WorkloadViolation,
} from "../workload.ts";

/**
 * How many rounds of send and poll a client makes before it switches to the current keys, at their
 * committed offsets.
 */
const stepsMax = 4;

/** How many keys one final poll asks for. A node may take long to return all keys at once. */
const keysPerPollMax = 10;

export const kafka: MaelstromWorkload = {
  doc: "Keep logs, and how far each was read",
  answers: {
    send: { offset: "integer" },
    poll: { msgs: "object" },
    commit_offsets: {},
    list_committed_offsets: { offsets: "object" },
  },
  start({ random, txn: { keyCount, writesPerKeyMax } = txnDefaults }) {
    /**
     * The keys in use, and how many messages each has got. As in Maelstrom, keys are numeric
     * strings.
     */
    const present = Array.from({ length: keyCount }, (_, key) => ({ key: String(key), sends: 0 }));
    const used = new Set<string>();
    /** The final polls that are followed by another for more keys. */
    const unfinished = new WeakSet<object>();
    let keys = keyCount;
    let messages = 0;
    const drawKey = () => {
      const index = randomInteger(random, 0, keyCount - 1);
      const { key = "", sends = 0 } = present[index] ?? {};
      const isFull = sends + 1 >= writesPerKeyMax;
      present[index] = isFull ? { key: String(keys++), sends: 0 } : { key, sends: sends + 1 };
      used.add(key);
      return key;
    };
    return {
      *client(): RequestGenerator {
        for (let next = fromStart(present.map(({ key }) => key));;) {
          for (let step = 0; step < stepsMax; step++) {
            yield { type: "send", key: drawKey(), msg: ++messages };
            const { msgs } = yield { type: "poll", offsets: Object.fromEntries(next) };
            const last = lastOffsets(msgs);
            if (last.size === 0) continue;
            advance(next, last);
            yield { type: "commit_offsets", offsets: Object.fromEntries(last) };
          }
          const assigned = present.map(({ key }) => key);
          const { offsets } = yield { type: "list_committed_offsets", keys: assigned };
          // Resume at the committed offset, not after it, since many programs return 0 or -1 for a
          // key without a commit.
          const before = next;
          const committed = offsetsIn(offsets);
          next = new Map(
            assigned.map((key) => [key, before.get(key) ?? Math.max(0, committed.get(key) ?? 0)]),
          );
        }
      },
      *final(): RequestGenerator {
        const all = [...used];
        const batches = Array.from(
          { length: Math.max(1, Math.ceil(all.length / keysPerPollMax)) },
          (_, index) => fromStart(all.slice(index * keysPerPollMax, (index + 1) * keysPerPollMax)),
        );
        for (let index = 0;;) {
          const next = batches[index] ?? new Map();
          const poll = { type: "poll", offsets: Object.fromEntries(next) };
          if (index < batches.length - 1) unfinished.add(poll);
          const last = lastOffsets((yield poll)["msgs"]);
          advance(next, last);
          if (last.size === 0) index = (index + 1) % batches.length;
        }
      },
      // A poll may return only part of a log, or nothing, so the final reads must repeat.
      pollsAtEnd: true,
      // Maelstrom counts a poll and the commit of what it returned as one operation.
      continues: (call) =>
        fateOf(call) === "done" &&
        (lastOffsets(answered(call, "msgs")).size > 0 || unfinished.has(fieldsOf(call.operation))),
      check(calls, finals) {
        const reads = calls.flatMap(readsOf);
        const sends = calls.filter((call) => asked(call, "type") === "send").map(sendOf);
        return findMalformed(calls) ?? findUnsent(sends, reads) ?? findDouble(sends, reads) ??
          findBackwards(sends, reads) ?? findSkipped(sends, reads) ?? findUncommitted(calls) ??
          findUnread(sends, finals);
      },
    };
  },
};

/** Read offsets of 0 for these keys. */
function fromStart(keys: readonly string[]): Map<string, number> {
  return new Map(keys.map((key) => [key, 0]));
}

/** Advances the read offsets past the messages that were read. */
function advance(next: Map<string, number>, read: ReadonlyMap<string, number>): void {
  for (const [key, offset] of read) if (next.has(key)) next.set(key, offset + 1);
}

function entriesOf(value: Json): [string, Json][] {
  return isObject(value) ? Object.entries(value).map(([key, field]) => [key, field ?? null]) : [];
}

function offsetsIn(offsets: Json | undefined): ReadonlyMap<string, number> {
  return new Map(entriesOf(offsets ?? null).map(([key, offset]) => [key, Number(offset)]));
}

/** A message that a client has sent; without an offset if that is not known. */
interface Send {
  readonly key: string;
  readonly message: Json;
  readonly offset: number | undefined;
  readonly call: Call;
}

function sendOf(call: Call): Send {
  const offset = fateOf(call) === "done" ? Number(answered(call, "offset")) : undefined;
  return { key: String(asked(call, "key")), message: asked(call, "msg"), offset, call };
}

/** The messages that a poll has returned from one log. */
interface Read {
  readonly key: string;
  /** The offset that was asked for. */
  readonly from: number;
  readonly messages: readonly (readonly [offset: number, message: Json])[];
  readonly call: Call;
}

function readsOf(call: Call): Read[] {
  const from = offsetsIn(asked(call, "offsets"));
  return messagesIn(answered(call, "msgs")).map(([key, messages]) => (
    { key, from: from.get(key) ?? 0, messages, call }
  ));
}

function messagesIn(msgs: Json): [string, [number, Json][]][] {
  return entriesOf(msgs).map(([key, list]) => [
    key,
    (Array.isArray(list) ? list : []).map((pair) => [Number(pair?.[0]), pair?.[1] ?? null]),
  ]);
}

function lastOffsets(msgs: Json | undefined): ReadonlyMap<string, number> {
  return new Map(
    messagesIn(msgs ?? null).flatMap(([key, messages]) =>
      messages.slice(-1).map(([offset]) => [key, offset])
    ),
  );
}

const placeOf = (key: string, offset: number) => `offset ${offset} of key ${key}`;

const nameOf = (key: string, message: Json) => `${JSON.stringify(message)} of key ${key}`;

/**
 * Finds a log that is not a list of [offset, message], or a committed offset that is not an
 * integer.
 */
function findMalformed(calls: readonly Call[]): WorkloadViolation | undefined {
  const isPair = (pair: Json) =>
    Array.isArray(pair) && pair.length === 2 && Number.isInteger(pair[0]);
  // Go writes an empty list as null.
  const isLog = (log: Json) => log === null || Array.isArray(log) && log.every(isPair);
  const forms = [
    ["poll", "msgs", isLog, "a list of [offset, message]"],
    ["list_committed_offsets", "offsets", Number.isInteger, "an integer"],
  ] as const;
  for (const call of calls) {
    for (const [type, field, isRight, expected] of forms) {
      if (asked(call, "type") !== type) continue;
      const [key] = entriesOf(answered(call, field)).find(([, value]) => !isRight(value)) ?? [];
      if (key === undefined) continue;
      const what = `${field} of key ${key} in another form than ${expected}`;
      return finding("safety", `${nodeOf(call)} returns ${what}`, [call]);
    }
  }
  return undefined;
}

/** Finds a polled message that no client had sent, or whose send definitely failed (G1a). */
function findUnsent(sends: readonly Send[], reads: readonly Read[]): WorkloadViolation | undefined {
  const sent = new Map(sends.map(({ key, message, call }) => [nameOf(key, message), call]));
  for (const { key, messages, call } of reads) {
    for (const [offset, message] of messages) {
      const send = sent.get(nameOf(key, message));
      const isSent = send !== undefined && send.invokeUs <= (call.returnUs ?? Infinity);
      if (isSent && fateOf(send) !== "refused") continue;
      const what = `${nodeOf(call)} has ${JSON.stringify(message)} at ${placeOf(key, offset)}`;
      return isSent
        ? finding("safety", `${what}, although its send was refused`, [send, call])
        : finding("safety", `${what}, which no client has sent`, [call]);
    }
  }
  return undefined;
}

/** Finds two messages at one offset, or one message at two offsets. */
function findDouble(sends: readonly Send[], reads: readonly Read[]): WorkloadViolation | undefined {
  const all = [
    ...sends,
    ...reads.flatMap(({ key, messages, call }) =>
      messages.map(([offset, message]) => ({ key, offset, message, call }))
    ),
  ];
  const byPlace = new Map<string, Send>();
  const byName = new Map<string, Send>();
  for (const entry of all) {
    const { key, offset, message, call } = entry;
    if (offset === undefined) continue;
    const place = placeOf(key, offset);
    const name = nameOf(key, message);
    const rival = byPlace.getOrInsert(place, entry);
    if (rival.message !== message) {
      const both = `${rival.message} and ${message}`;
      return finding("safety", `There are two messages at ${place}: ${both}`, [rival.call, call]);
    }
    const twin = byName.getOrInsert(name, entry);
    if (twin.offset !== offset) {
      const sentence = `The message ${name} is at two offsets: ${twin.offset} and ${offset}`;
      return finding("safety", sentence, [...new Set([twin.call, call])]);
    }
  }
  return undefined;
}

/**
 * Finds offsets that do not increase within an answer, or from one send of a client to its next.
 */
function findBackwards(
  sends: readonly Send[],
  reads: readonly Read[],
): WorkloadViolation | undefined {
  for (const { key, from, messages, call } of reads) {
    let next = from;
    for (const [offset] of messages) {
      if (offset < next) {
        const wanted = `expected ${next} or more`;
        return finding("safety", `${nodeOf(call)} returns ${placeOf(key, offset)}, ${wanted}`, [
          call,
        ]);
      }
      next = offset + 1;
    }
  }
  const last = new Map<string, Send>();
  for (const send of sends) {
    const { key, offset, call } = send;
    if (offset === undefined) continue;
    const before = last.get(`${call.client} ${key}`);
    if (before?.offset !== undefined && offset <= before.offset) {
      const place = placeOf(key, offset);
      const order = `${place} to a message, after ${before.offset} to the one before`;
      return finding("safety", `${nodeOf(call)} gives ${order}`, [before.call, call]);
    }
    last.set(`${call.client} ${key}`, send);
  }
  return undefined;
}

/**
 * Finds a message that a poll skipped although it returned a later one, so that its client never
 * gets it.
 */
function findSkipped(
  sends: readonly Send[],
  reads: readonly Read[],
): WorkloadViolation | undefined {
  const known = new Map<string, Map<number, Call>>();
  const logOf = (key: string) => known.getOrInsertComputed(key, () => new Map());
  for (const { key, offset, call } of sends) {
    if (offset !== undefined) logOf(key).set(offset, call);
  }
  for (const { key, messages, call } of reads) {
    for (const [offset] of messages) logOf(key).getOrInsert(offset, call);
  }
  const readsByKey = Map.groupBy(reads, ({ key }) => key);
  for (const [key, calls] of known) {
    const offsets = [...calls.keys()].sort((a, b) => a - b);
    const places = new Map(offsets.map((offset, place) => [offset, place]));
    for (const read of readsByKey.get(key) ?? []) {
      let next = read.from;
      for (const [offset] of read.messages) {
        const before = offsets[(places.get(offset) ?? 0) - 1] ?? -Infinity;
        const source = calls.get(before);
        if (before >= next && source !== undefined) {
          const skipped = `${placeOf(key, before)}, but returns ${offset}`;
          return finding("safety", `${nodeOf(read.call)} skips ${skipped}`, [source, read.call]);
        }
        next = offset + 1;
      }
    }
  }
  return undefined;
}

/** Finds an offset that is reported as committed, although no client has committed that much. */
function findUncommitted(calls: readonly Call[]): WorkloadViolation | undefined {
  const commits = calls.filter((call) => asked(call, "type") === "commit_offsets");
  const lists = calls.filter((call) =>
    asked(call, "type") === "list_committed_offsets" && fateOf(call) === "done"
  );
  const committed = new Map<string, number>();
  let next = 0;
  for (const list of byAnswer(lists)) {
    for (let commit = commits[next]; commit !== undefined; commit = commits[++next]) {
      if (commit.invokeUs > (list.returnUs ?? 0)) break;
      for (const [key, offset] of offsetsIn(asked(commit, "offsets"))) {
        committed.set(key, Math.max(offset, committed.get(key) ?? 0));
      }
    }
    for (const [key, offset] of offsetsIn(answered(list, "offsets"))) {
      if (offset <= (committed.get(key) ?? 0)) continue;
      const what = `${placeOf(key, offset)} is committed, but no client has committed it`;
      return finding("safety", `${nodeOf(list)} says that ${what}`, [list]);
    }
  }
  return undefined;
}

/** Finds a message that a node has accepted, but that some node's final polls do not return. */
function findUnread(
  sends: readonly Send[],
  finals: readonly Call[],
): WorkloadViolation | undefined {
  for (const [node, calls] of Map.groupBy(finals, nodeOf)) {
    const reads = calls.flatMap(readsOf);
    const places = new Set(
      reads.flatMap(({ key, messages }) => messages.map(([offset]) => placeOf(key, offset))),
    );
    const lost = sends.find(({ key, offset }) =>
      offset !== undefined && !places.has(placeOf(key, offset))
    );
    if (lost?.offset === undefined) continue;
    const what = `the message at ${placeOf(lost.key, lost.offset)}`;
    return finding("liveness", `${node} never returns ${what}`, [lost.call]);
  }
  return undefined;
}
