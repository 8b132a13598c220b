// Nodes keep logs: clients append messages, read them in the order of their offsets, and say how far they have read.

import type { Json } from "../../core/data.ts";
import { randomInteger } from "../../core/random.ts";
import { type Call, isObject } from "../../sim/checker/history.ts";
import {
  answered,
  asked,
  type Client,
  fateOf,
  type Finding,
  finding,
  nodeOf,
  type Workload,
} from "../workload.ts";

const keys: readonly string[] = ["0", "1", "2", "3"];

/** How often a client asks before it begins anew where its group has left off. */
const stepsMax = 20;

export const kafka: Workload = {
  doc: "Keep logs, and how far each was read",
  answers: {
    send: { offset: "integer" },
    poll: { msgs: "object" },
    commit_offsets: {},
    list_committed_offsets: { offsets: "object" },
  },
  start({ random }) {
    let messages = 0;
    return {
      *client(): Client {
        for (;;) {
          const committed = yield { type: "list_committed_offsets", keys };
          const next = afterEach(offsetsIn(committed["offsets"]));
          for (let step = 0; step < stepsMax; step++) {
            const key = keys[randomInteger(random, 0, keys.length - 1)] ?? "";
            yield { type: "send", key, msg: ++messages };
            const { msgs } = yield { type: "poll", offsets: Object.fromEntries(next) };
            const last = lastOffsets(msgs);
            if (last.size === 0) continue;
            afterEach(last, next);
            yield { type: "commit_offsets", offsets: Object.fromEntries(last) };
          }
        }
      },
      *final(): Client {
        const next = afterEach(new Map());
        for (;;) {
          const { msgs } = yield { type: "poll", offsets: Object.fromEntries(next) };
          afterEach(lastOffsets(msgs), next);
        }
      },
      check(calls, finals) {
        const reads = calls.flatMap(readsOf);
        const sends = calls.filter((call) => asked(call, "type") === "send").map(sendOf);
        return findDouble(sends, reads) ?? findBackwards(sends, reads) ??
          findSkipped(sends, reads) ?? findUncommitted(calls) ??
          findUnread(sends, finals);
      },
    };
  },
};

/** The offsets from which to read: behind those that were read, else from the beginning. */
function afterEach(
  read: ReadonlyMap<string, number>,
  next = new Map(keys.map((key) => [key, 0])),
): Map<string, number> {
  for (const [key, offset] of read) next.set(key, offset + 1);
  return next;
}

function offsetsIn(offsets: Json | undefined): ReadonlyMap<string, number> {
  const entries = isObject(offsets ?? null) ? Object.entries(Object(offsets)) : [];
  return new Map(entries.map(([key, offset]) => [key, Number(offset)]));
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

/** What a poll has returned of one log. */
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
  const entries: [string, Json][] = isObject(msgs) ? Object.entries(Object(msgs)) : [];
  return entries.map(([key, list]) => [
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

/** Two messages at one offset, or a message that no client has sent. */
function findDouble(sends: readonly Send[], reads: readonly Read[]): Finding | undefined {
  const sent = new Set(sends.map(({ key, message }) => `${key} ${message}`));
  const found = new Map<string, { readonly message: Json; readonly call: Call }>();
  const all = [
    ...sends,
    ...reads.flatMap(({ key, messages, call }) =>
      messages.map(([offset, message]) => ({ key, offset, message, call }))
    ),
  ];
  for (const { key, offset, message, call } of all) {
    if (offset === undefined) continue;
    const place = placeOf(key, offset);
    const before = found.get(place);
    if (!sent.has(`${key} ${message}`)) {
      const what = `${JSON.stringify(message)} at ${place}, which no client has sent`;
      return finding("safety", `${nodeOf(call)} has ${what}`, [call]);
    }
    if (before !== undefined && before.message !== message) {
      const both = `${before.message} and ${message}`;
      return finding("safety", `There are two messages at ${place}: ${both}`, [before.call, call]);
    }
    found.set(place, { message, call });
  }
  return undefined;
}

/** Offsets that do not rise within an answer, or from a client's send to its next. */
function findBackwards(sends: readonly Send[], reads: readonly Read[]): Finding | undefined {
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

/** A message that a read has left out although it returned a later one: its client never gets it. */
function findSkipped(sends: readonly Send[], reads: readonly Read[]): Finding | undefined {
  const known = new Map(keys.map((key) => [key, new Map<number, Call>()]));
  for (const { key, offset, call } of sends) {
    if (offset !== undefined) known.get(key)?.set(offset, call);
  }
  for (const { key, messages, call } of reads) {
    for (const [offset] of messages) {
      if (known.get(key)?.has(offset) === false) known.get(key)?.set(offset, call);
    }
  }
  for (const [key, calls] of known) {
    const offsets = [...calls.keys()].sort((a, b) => a - b);
    const places = new Map(offsets.map((offset, place) => [offset, place]));
    for (const read of reads) {
      if (read.key !== key) continue;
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

/** An offset that is said to be committed, although all clients have read less. */
function findUncommitted(calls: readonly Call[]): Finding | undefined {
  const commits = calls.filter((call) => asked(call, "type") === "commit_offsets");
  const lists = calls.filter((call) =>
    asked(call, "type") === "list_committed_offsets" && fateOf(call) === "done"
  ).sort((a, b) => (a.returnUs ?? 0) - (b.returnUs ?? 0));
  const committed = new Map<string, number>();
  let next = 0;
  for (const list of lists) {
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

/** A message that a node has accepted, and that some node does not return in the end. */
function findUnread(sends: readonly Send[], finals: readonly Call[]): Finding | undefined {
  for (const node of new Set(finals.map(nodeOf))) {
    const reads = finals.filter((call) => nodeOf(call) === node).flatMap(readsOf);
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
