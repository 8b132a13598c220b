// Replaces the durable state of a running agent by the result of writing and reading its snapshot.
//
// The agent does not restart, and its volatile state may hold references into the durable state. So
// the state that was read reuses the old objects wherever they correspond. A state that comes back
// unchanged is not touched.

import { Capture, finish } from "../../../core/data/capture.ts";
import { isPlainObject } from "../../../core/data/data.ts";
import { readPieces } from "../../../core/data/reader.ts";
import { messageOf, OvidError } from "../../../core/error.ts";
import type { Host } from "../../../core/host/host.ts";
import { fieldsOf, isObject } from "../../../core/data/record.ts";
import type { AgentId } from "../../../core/id.ts";
import { entriesIn } from "../../../core/text/difference.ts";
import { agentIn } from "../../../core/host/inner_view.ts";

/** Splits a snapshot into several pieces, even if the state is small. */
const slicing = { entriesMin: 1, length: 256 };

/**
 * The durable states of the running agents of a host, and of those that its executors run.
 * Replicas are left out.
 */
export function durableStatesIn(host: Host): [AgentId, object][] {
  return host.agents.flatMap((id): [AgentId, object][] => {
    const own = host.inspect(id);
    if (own?.status !== "running" || own.definition.replica !== undefined) return [];
    // Skip entities in a store: normal operation already writes and reads them all the time.
    if (host.instanceOf(id)?.hasEntities || host.declaredBy(id)?.keyedBy) return [];
    const agent = own.definition.system?.hosts ? agentIn(own) : { id, ...own };
    const durable = agent && fieldsOf(agent.state).durable;
    return agent !== undefined && isObject(durable) ? [[agent.id, durable]] : [];
  });
}

/**
 * Serializes a state as a box does, reads it back, and changes the state in place to equal what was
 * read. Returns the paths that changed.
 *
 * @throws {OvidError} `sim.safety` if the state cannot be written or read.
 */
export function replaceBySnapshot(agent: AgentId, durable: object): string[] {
  try {
    return graft(durable, finish(readPieces([...new Capture(durable, slicing)])));
  } catch (error) {
    const what = `The state of agent "${agent}" does not survive a snapshot: ${messageOf(error)}`;
    throw new OvidError("sim.safety", what, { cause: error });
  }
}

/**
 * Changes `state` in place to equal `read`, shared references included. Returns the changed paths.
 */
export function graft(state: object, read: unknown): string[] {
  const changed: string[] = [];
  /** For each object in `read`, the object that represents it in the resulting state. */
  const targets = new Map<object, object>();
  const taken = new Set<object>();
  const open: [target: object, read: object, place: string][] = [];

  function targetOf(old: unknown, value: unknown, place: string): unknown {
    if (!isObject(value)) return value;
    return targets.getOrInsertComputed(value, () => {
      const target = isObject(old) && !taken.has(old) && isAlike(old, value) ? old : value;
      taken.add(target);
      open.push([target, value, place]);
      return target;
    });
  }

  if (targetOf(state, read, "durable") !== state) {
    throw new TypeError("it comes back as another kind");
  }
  for (const [target, value, place] of open) {
    if (isPlainObject(target) && Object.getPrototypeOf(target) !== Object.getPrototypeOf(value)) {
      Reflect.setPrototypeOf(target, Object.getPrototypeOf(value));
      changed.push(place);
    }
    const before = partsOf(target);
    const after = partsOf(value).map(([key, part], index): Part => {
      const [oldKey, oldPart] = before[index] ?? [];
      const name = `${place}.${isObject(key) ? index : String(key)}`;
      const now: Part = [targetOf(oldKey, key, name), targetOf(oldPart, part, name)];
      if (target !== value && !isSame(now, before[index])) changed.push(name);
      return now;
    });
    if (after.length < before.length) changed.push(place);
    const isEqual = after.length === before.length &&
      after.every((part, index) => isSame(part, before[index]));
    if (!isEqual) refill(target, after);
  }
  return changed;
}

type Part = readonly [key: unknown, value: unknown];

const isSame = (a: Part, b: Part | undefined): boolean =>
  b !== undefined && Object.is(a[0], b[0]) && Object.is(a[1], b[1]);

/** Whether `old` can be reused in place of `read`, once its entries are replaced. */
function isAlike(old: object, read: object): boolean {
  if (old instanceof Date && read instanceof Date) return Object.is(old.getTime(), read.getTime());
  if (old instanceof Uint8Array && read instanceof Uint8Array) {
    return old.length === read.length && old.every((byte, index) => byte === read[index]);
  }
  // Do not compare the prototypes of Maps: a `Capture` replaces them temporarily.
  if (old instanceof Map && read instanceof Map) return true;
  if (isPlainObject(old) && isPlainObject(read)) return true;
  return Object.getPrototypeOf(old) === Object.getPrototypeOf(read);
}

const partsOf = (value: object): Part[] => value instanceof Uint8Array ? [] : entriesIn(value);

function refill(object: object, parts: readonly Part[]): void {
  if (object instanceof Map) {
    object.clear();
    for (const [key, value] of parts) object.set(key, value);
  } else if (object instanceof Set) {
    object.clear();
    for (const [, element] of parts) object.add(element);
  } else {
    if (Array.isArray(object)) object.length = 0;
    for (const key of Object.keys(object)) Reflect.deleteProperty(object, key);
    // Assignment would treat the key `__proto__` as the prototype, so define each property.
    const open = { writable: true, enumerable: true, configurable: true };
    for (const [key, value] of parts) {
      Reflect.defineProperty(object, String(key), { value, ...open });
    }
  }
}
