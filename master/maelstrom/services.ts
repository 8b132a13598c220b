// The services that nodes may ask: key-value stores of different consistency, and an oracle of
// timestamps. They are state machines, without time.

import type { Json } from "../../core/data/data.ts";
import { type Random, randomInteger } from "../../core/random.ts";
import { errorCodes, identityOf, type MaelstromBody } from "./message.ts";
import { isEqual } from "../../core/data/equal.ts";

/** Answers the request of a node. */
export type MaelstromService = (client: string, request: MaelstromBody) => MaelstromBody;

/** All services, by the ids at which nodes reach them. */
export function makeServices(random: Random): ReadonlyMap<string, MaelstromService> {
  return new Map([
    ["lin-kv", linearKv()],
    ["seq-kv", sequentialKv(random)],
    ["lww-kv", lastWriteWinsKv(random)],
    ["lin-tso", timestampOracle()],
  ]);
}

/** A request's reply, and the new value of its key. `value` is undefined if nothing changes. */
interface KeyEffect {
  readonly reply: MaelstromBody;
  readonly value?: Json;
}

function attempt(found: Json | undefined, request: MaelstromBody): KeyEffect {
  const { type, value = null, from, to = null } = request;
  if (type === "write") return { reply: { type: "write_ok" }, value };
  if (type !== "read" && type !== "cas") {
    return refusal(errorCodes.notSupported, `expected read, write or cas, not ${type}`);
  }
  const isCreated = type === "cas" && request["create_if_not_exists"] === true;
  if (found === undefined && !isCreated) {
    return refusal(errorCodes.keyDoesNotExist, "key does not exist");
  }
  if (type === "read") return { reply: { type: "read_ok", value: found } };
  if (found !== undefined && !isEqual(found, from)) {
    const text = `current value ${JSON.stringify(found)} is not ${JSON.stringify(from)}`;
    return refusal(errorCodes.preconditionFailed, text);
  }
  return { reply: { type: "cas_ok" }, value: to };
}

function refusal(code: number, text: string): KeyEffect {
  return { reply: { type: "error", code, text } };
}

const keyOf = ({ key = null }: MaelstromBody) => identityOf(key);

/** A linearizable store: each operation happens at once, on the latest state. */
function linearKv(): MaelstromService {
  const values = new Map<string, Json>();
  return (_client, request) => {
    const { reply, value } = attempt(values.get(keyOf(request)), request);
    if (value !== undefined) values.set(keyOf(request), value);
    return reply;
  };
}

/** How many old states a client of `seq-kv` may still see. */
const statesMax = 32;

interface Version {
  readonly state: number;
  readonly value: Json;
}

/**
 * A sequentially consistent store. A request that changes nothing sees a random state, from the
 * last one that its client has seen to the latest. So a client that keeps reading catches up. A
 * change happens on the latest state, which its client has then seen.
 */
function sequentialKv(random: Random): MaelstromService {
  const versions = new Map<string, Version[]>();
  const seen = new Map<string, number>();
  let latest = 0;
  return (client, request) => {
    const history = versions.get(keyOf(request)) ?? [];
    const valueAt = (state: number) => history.findLast((version) => version.state <= state)?.value;
    const oldest = Math.max(seen.get(client) ?? 0, latest - statesMax + 1);
    const state = randomInteger(random, oldest, latest);
    const past = attempt(valueAt(state), request);
    if (past.value === undefined || isEqual(past.value, valueAt(state))) {
      seen.set(client, state);
      return past.reply;
    }
    const { reply, value } = attempt(valueAt(latest), request);
    if (value !== undefined) {
      latest++;
      // Drop old versions, but keep the one that is current in the oldest visible state.
      const kept = history.findLastIndex((version) => version.state <= latest - statesMax);
      versions.set(keyOf(request), [...history.slice(Math.max(0, kept)), { state: latest, value }]);
    }
    seen.set(client, latest);
    return reply;
  };
}

interface Stamped {
  readonly at: number;
  readonly value: Json;
}

/**
 * A last-write-wins store: two replicas answer independently, and now and then merge each other's
 * later writes. Writes may be lost.
 */
function lastWriteWinsKv(random: Random): MaelstromService {
  // `unmerged` has a replica's writes since the last merge, so that a merge need not scan the whole
  // store.
  const entries = () => new Map<string, Stamped>();
  const first = { values: entries(), unmerged: entries(), clock: 0 };
  const second = { values: entries(), unmerged: entries(), clock: 0 };
  const draw = () => randomInteger(random, 0, 1) === 0 ? first : second;
  return (_client, request) => {
    const source = draw();
    const target = draw();
    const asked = draw();
    if (source !== target) {
      for (const [key, stamped] of source.unmerged) {
        if (stamped.at > (target.values.get(key)?.at ?? -1)) target.values.set(key, stamped);
      }
      source.unmerged.clear();
    }
    target.clock = Math.max(source.clock, target.clock);
    const { reply, value } = attempt(asked.values.get(keyOf(request))?.value, request);
    if (value !== undefined) {
      const stamped = { at: asked.clock++, value };
      asked.values.set(keyOf(request), stamped);
      asked.unmerged.set(keyOf(request), stamped);
    }
    return reply;
  };
}

function timestampOracle(): MaelstromService {
  let next = 0;
  return (_client, { type }) =>
    type === "ts"
      ? { type: "ts_ok", ts: next++ }
      : refusal(errorCodes.notSupported, `expected ts, not ${type}`).reply;
}
