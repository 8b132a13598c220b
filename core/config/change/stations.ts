// How a group gets to other boxes by its own reconfiguration. On each box the group has a station: a replica, the
// replicas' client, and the agent that uses them, which is an executor or one of Gobby's servers.
//
// In a shift, the old stations and the new ones run side by side, and ushers (agents/usher/) take the group from the
// former to the latter. Stations are named by their place in the list of boxes, and no name can be on two boxes at
// once. So where a name changes its box, a first shift goes to a station with an unused number, and a second one to the
// final name:
//
//   boxes    a   b   c   d
//   before   1   2   3
//   between  1   2       6
//   after    1   2       3

import { stewardOn } from "../../change.ts";
import { digestOf } from "../../data/digest.ts";
import { assert } from "../../error.ts";
import type { AgentEntry } from "../../grid.ts";
import type { AgentId, BoxId } from "../../id.ts";
import { usherName, usherType } from "../../parts.ts";

/** What a group has on one box. */
export interface Station {
  readonly box: BoxId;
  readonly front: AgentEntry;
  readonly client: AgentEntry;
  readonly replica: AgentEntry;
  /** Whether its replica is to be a member, and no spare. */
  readonly isMember: boolean;
}

/** One move of a group, in which no name is on two boxes. */
export interface Shift {
  readonly group: string;
  readonly from: readonly Station[];
  readonly to: readonly Station[];
  /** The boxes of all its shifts. They number the ushers. */
  readonly boxes: readonly BoxId[];
}

/** What an usher is told. */
type UsherAttrs = {
  /** What it reports to the steward of its box. */
  readonly task: string;
  readonly steward: AgentId;
  /** The same for all ushers of a leg, and for no others. */
  readonly leg: number;
  /** Those on its box. */
  readonly replicas: AgentId[];
  /** The ushers of the old stations. */
  readonly before: AgentId[];
  /** Those of the new stations, each with its replica unless that is a spare. A shard has a preferred one. */
  readonly after: {
    readonly usher: AgentId;
    readonly member?: AgentId;
    readonly preferred?: boolean;
  }[];
  /** For how long a majority of each side must have been in the leg. */
  readonly waitMs: number;
};

/** The part of a station that an attr names. */
export function named(agents: readonly AgentEntry[], id: unknown): AgentEntry {
  const entry = agents.find((each) => each.id === id);
  assert(entry !== undefined, "a station has a client and a replica");
  return entry;
}

/** An entry with some other attrs. */
export function withAttrs(entry: AgentEntry, attrs: AgentEntry["attrs"]): AgentEntry {
  return { ...entry, attrs: { ...entry.attrs, ...attrs } };
}

/**
 * The shifts from the old stations of a group to its new ones.
 *
 * @param renumbered Makes a new station into one with the names of this index, from 0.
 */
export function shiftsOf(
  { group, from, to }: Omit<Shift, "boxes">,
  renumbered: (station: Station, index: number) => Station,
): Shift[] {
  const boxes = [...new Set([...from, ...to].map(({ box }) => box))];
  const isTaken = ({ box }: Station, index: number) => (from[index]?.box ?? box) !== box;
  if (!to.some(isTaken)) return [{ group, from, to, boxes }];
  const unused = Math.max(from.length, to.length);
  const stations = to.map((station, index) =>
    isTaken(station, index) ? renumbered(station, unused + index) : station
  );
  const replicas = stations.map(({ replica }) => replica.id);
  const between = stations.map((station) => {
    const attrs = { replicas, replica: station.replica.id };
    return { ...station, client: { ...station.client, attrs } };
  });
  return [{ group, from, to: between, boxes }, { group, from: between, to, boxes }];
}

/**
 * The replicas and clients of a shift. Clients ask the old replicas, and hear of the new ones from them: a new replica
 * takes itself for a founder until it has caught up. Only the ushers add members.
 */
export function keepersOf({ from, to }: Shift): AgentEntry[] {
  const replicas = from.map(({ replica }) => replica.id);
  const all = [
    ...from.flatMap(({ client, replica }) => [withAttrs(client, { joins: false }), replica]),
    ...to.flatMap(({ client, replica }) => [{ ...client, attrs: { replicas } }, replica]),
  ];
  return all.filter(({ id }, index) => all.findIndex((each) => each.id === id) === index);
}

/** The ushers of a shift, for one leg. */
export function ushersOf(
  { group, from, to, boxes }: Shift,
  { task, waitMs = 0 }: { readonly task: string; readonly waitMs?: number },
): AgentEntry[] {
  const usherOn = (box: BoxId) => usherName(group, boxes.indexOf(box));
  const before = from.map(({ box }) => usherOn(box));
  const after = to.map(({ box, front, replica, isMember }) => ({
    usher: usherOn(box),
    ...isMember && { member: replica.id },
    ...front.attrs["preferred"] === true && { preferred: true },
  }));
  const leg = digestOf([task, boxes, from.map(({ replica }) => replica.id), after]);
  return [...Map.groupBy([...from, ...to], ({ box }) => box)].map(([box, stations]) => {
    const replicas = [...new Set(stations.map(({ replica }) => replica.id))];
    const attrs: UsherAttrs = {
      task,
      steward: stewardOn(box),
      leg,
      replicas,
      before,
      after,
      waitMs,
    };
    return { id: usherOn(box), type: usherType, box, attrs, routes: new Map() };
  });
}

/** The line of the plan for an entry that gets other boxes. */
export function describeStations(
  name: string,
  from: readonly BoxId[],
  to: readonly BoxId[],
): string {
  const [gained, lost] = [[to, from], [from, to]].map(([some = [], others = []]) =>
    some.filter((box) => !others.includes(box)).join(", ")
  );
  const steps = [gained && `copy its data to ${gained}`, lost && `take it off ${lost}`];
  const how = steps.filter(Boolean).join(", and ") || "the same ones, with other replicas";
  return `run ${name} on ${to.length} ${to.length === 1 ? "box" : "boxes"}: ${how}`;
}
