// Nodes gather elements that clients add at any of them. In the end each node must have all
// elements. The workloads broadcast and g-set differ only in their messages.

import { count } from "../../../core/text/wording.ts";
import type { Json } from "../../../core/data/data.ts";
import type { Random } from "../../../core/random.ts";
import type { Call } from "../../../sim/checker/history.ts";
import type { MaelstromBody } from "../message.ts";
import {
  asked,
  fateOf,
  finding,
  listed,
  type MaelstromWorkload,
  nodeOf,
  type WorkloadRun,
  type WorkloadSettings,
  type WorkloadViolation,
} from "../workload.ts";

/** The names of the message types and fields of a workload that gathers elements. */
interface Names {
  /** The type of the request that adds an element, and the field that holds it. */
  readonly add: string;
  readonly element: string;
  /** The field with all elements in the answer to a read. */
  readonly all: string;
}

const broadcastNames: Names = { add: "broadcast", element: "message", all: "messages" };
const setNames: Names = { add: "add", element: "element", all: "value" };

export const broadcast: MaelstromWorkload = {
  doc: "Spread each message to all nodes",
  answers: { broadcast: {}, read: { messages: "array" } },
  start: (context) => ({
    ...gather(broadcastNames, context),
    setup: { type: "topology", topology: context.topology },
  }),
};

export const gSet: MaelstromWorkload = {
  doc: "Keep a set to which elements are added at any node",
  answers: { add: {}, read: { value: "array" } },
  start: (context) => gather(setNames, context),
};

function gather(names: Names, { random }: WorkloadSettings): WorkloadRun {
  let next = 0;
  return {
    ...addsAndReads(random, () => ({ type: names.add, [names.element]: next++ })),
    check: (calls, finals) => findInvented(names, calls) ?? findLost(names, calls, finals),
    delays: (calls) => delaysOf(names, calls),
  };
}

/** Clients that add half of the time, and read otherwise. After the last fault they only read. */
export function addsAndReads(
  random: Random,
  add: () => MaelstromBody,
): Pick<WorkloadRun, "client" | "final"> {
  return {
    *client() {
      for (;;) yield random() < 0.5 ? add() : { type: "read" };
    },
    *final() {
      for (;;) yield { type: "read" };
    },
  };
}

/** The call that has added each element, by the element's JSON. No element is added twice. */
function additionsIn({ add, element }: Names, calls: readonly Call[]): Map<string, Call> {
  const adds = calls.filter((call) => asked(call, "type") === add);
  return new Map(adds.map((call) => [key(asked(call, element)), call]));
}

/** Finds a read with an element that no client had added, or with a duplicate. */
function findInvented(names: Names, calls: readonly Call[]): WorkloadViolation | undefined {
  const added = additionsIn(names, calls);
  for (const read of calls) {
    const seen = new Set<string>();
    for (const found of listed(read, names.all).map(key)) {
      const source = added.get(found);
      if (source === undefined || source.invokeUs > (read.returnUs ?? Infinity)) {
        return finding("safety", `${nodeOf(read)} has ${found}, which no client has sent`, [read]);
      }
      if (seen.has(found)) {
        return finding("safety", `${nodeOf(read)} has ${found} twice`, [source, read]);
      }
      seen.add(found);
    }
  }
  return undefined;
}

/** Finds an element that was added or seen, but is missing from a node's final read. */
function findLost(
  names: Names,
  calls: readonly Call[],
  finals: readonly Call[],
): WorkloadViolation | undefined {
  const { element, all } = names;
  const seen = new Set(calls.flatMap((call) => listed(call, all).map(key)));
  const added = [...additionsIn(names, calls)]
    .filter(([each, call]) => fateOf(call) === "done" || seen.has(each));
  for (const read of finals) {
    const present = new Set(listed(read, all).map(key));
    const missing = added.filter(([each]) => !present.has(each));
    if (missing[0] === undefined) continue;
    const [first, source] = missing[0];
    const others = missing.length > 1 ? ` and ${count(missing.length - 1, "other")}` : "";
    const what = `${first}${others} of ${count(added.length, element)}`;
    return {
      ...finding("liveness", `${nodeOf(read)} never got ${what}`, [source, read]),
      missing: asked(source, element),
    };
  }
  return undefined;
}

/**
 * For each element, the time from when it was first known to exist until the last read that missed
 * it; 0 if no read did.
 */
function delaysOf({ add, element, all }: Names, calls: readonly Call[]): number[] {
  const known = new Map<string, number>();
  for (const call of calls) {
    if (fateOf(call) !== "done") continue;
    const elements = asked(call, "type") === add ? [asked(call, element)] : listed(call, all);
    for (const each of elements.map(key)) {
      known.set(each, Math.min(call.returnUs ?? Infinity, known.get(each) ?? Infinity));
    }
  }
  const delays: number[] = [];
  const reads = calls.filter((call) => asked(call, "type") === "read" && fateOf(call) === "done");
  for (const read of reads.toReversed()) {
    const present = new Set(listed(read, all).map(key));
    for (const [each, knownUs] of known) {
      const delayUs = Math.max(0, read.invokeUs - knownUs);
      if (delayUs > 0 && present.has(each)) continue;
      delays.push(delayUs / 1000);
      known.delete(each);
    }
  }
  return delays;
}

const key = (element: Json) => JSON.stringify(element);
