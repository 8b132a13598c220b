// Decides which of an agent's boxes have each of its shards, if a shard has fewer copies than there are boxes. In this
// order, a placement spreads each shard over hosts, gives all boxes equally many replicas, and keeps what it can of the
// one before it.
//
// A grid file that names no placement has the one that this file makes without a previous one, and its data lie there. So
// that result must never change.

import { crc32c } from "../data/crc.ts";
import { assert } from "../error.ts";
import type { BoxId } from "../id.ts";

/** For each shard, its boxes. A box's place in that list is the number of its replica. */
export type ShardPlacement = readonly (readonly BoxId[])[];

/** What a placement is made for. */
export interface Placing {
  /** The name of the agent. Agents differ in which boxes get a replica more than the others. */
  readonly name: string;
  readonly boxes: readonly BoxId[];
  readonly into: number;
  readonly copies: number;
}

/** The machine of a box, as far as its address tells. */
export const hostOf = (box: string): string => box.slice(0, box.lastIndexOf(":"));

/** @param previous Its boxes need not be among those of `placing`, and its shards may have more or fewer copies. */
export function placeShards(placing: Placing, previous?: ShardPlacement): ShardPlacement {
  const { boxes, into, copies } = placing;
  const loads = new Loads(placing, previous);
  const inTurn = Array.from({ length: copies }, () => [...Array(into).keys()]).flat();
  // First, so that no new replica takes the room of one that could stay.
  for (const shard of inTurn) loads.add(shard, previous?.[shard] ?? []);
  for (const shard of inTurn) loads.add(shard, boxes);
  loads.balance(() => boxes);
  const members = loads.members.map((own) => boxes.filter((box) => own.includes(box)));
  if (previous !== undefined) {
    return members.map((own, shard) => inPlaces(own, previous[shard] ?? []));
  }
  // A group's first leader is its founder at this place, so a new grid begins with the leaders that it prefers.
  const leaders = leadersOf(placing.name, boxes, members);
  return members.map((own, shard) => {
    const from = leaders[shard] ?? 0;
    const to = shard % copies;
    return own.map((box, place) => own[place === to ? from : place === from ? to : place] ?? box);
  });
}

/** For each shard, the place of the box that leads it while all run. Boxes lead equally many, as far as they can. */
export function leadersOf(
  name: string,
  boxes: readonly BoxId[],
  placement: ShardPlacement,
): number[] {
  const first = placement.map((own, shard) => own.slice(shard % own.length).slice(0, 1));
  const loads = new Loads({ name, boxes, into: placement.length, copies: 1 }, first);
  first.forEach((own, shard) => loads.add(shard, own));
  loads.balance((shard) => placement[shard] ?? []);
  return placement.map((own, shard) => own.findIndex((box) => loads.members[shard]?.includes(box)));
}

/** The fewest copies of a shard that some host must have. */
function shareOfHost(boxes: readonly BoxId[], copies: number): number {
  const sizes = Array.from(Map.groupBy(boxes, hostOf).values(), ({ length }) => length);
  let share = 1;
  while (sizes.reduce((sum, size) => sum + Math.min(size, share), 0) < copies) share++;
  return share;
}

/** Boxes that stay keep their places, since a replica with another number would be copied anew. */
function inPlaces(boxes: readonly BoxId[], previous: readonly BoxId[]): BoxId[] {
  const kept = boxes.map((_, place) => boxes.find((box) => box === previous[place]));
  const others = boxes.filter((box) => !kept.includes(box));
  return kept.flatMap((box) => box ?? others.splice(0, 1));
}

/** A replica that goes to a box. `after` is the move that brings another one to the box that it leaves. */
interface Move {
  readonly shard: number;
  readonly from: BoxId;
  readonly to: BoxId;
  readonly after: Move | undefined;
}

/** The boxes of each shard and the shards of each box, while a placement is made. */
class Loads {
  readonly members: BoxId[][];
  readonly #shards: ReadonlyMap<BoxId, Set<number>>;
  readonly #copies: number;
  readonly #shareOfHost: number;
  readonly #previous: ShardPlacement | undefined;
  /** Breaks ties. It goes by a box's place in the list, so that a box can get another address. */
  readonly #rank: (shard: number, box: BoxId) => number;

  constructor({ name, boxes, into, copies }: Placing, previous: ShardPlacement | undefined) {
    assert(copies >= 1 && copies <= boxes.length, "each copy of a shard has a box of its own");
    this.members = Array.from({ length: into }, () => []);
    this.#shards = new Map(boxes.map((box) => [box, new Set()]));
    this.#copies = copies;
    this.#shareOfHost = shareOfHost(boxes, copies);
    this.#previous = previous;
    const seed = crc32c(new TextEncoder().encode(name));
    const places = new Map(boxes.map((box, place) => [box, place]));
    this.#rank = (shard, box) => mix(mix(seed + shard) + (places.get(box) ?? 0));
  }

  /** Gives a shard that lacks a copy the emptiest of these boxes that it may have, if there is one. */
  add(shard: number, among: readonly BoxId[]): void {
    if (this.members[shard]?.length === this.#copies) return;
    const [box] = among.filter((each) => this.#allows(shard, each))
      .sort((a, b) => this.#load(a) - this.#load(b) || this.#rank(shard, a) - this.#rank(shard, b));
    if (box === undefined) return;
    this.members[shard]?.push(box);
    this.#shards.get(box)?.add(shard);
  }

  /** Moves replicas from full boxes to emptier ones, until no chain of moves makes the loads more even. */
  balance(boxesFor: (shard: number) => readonly BoxId[]): void {
    for (let move; (move = this.#findChain(boxesFor)) !== undefined;) {
      for (; move !== undefined; move = move.after) {
        const own = this.members[move.shard] ?? [];
        own[own.indexOf(move.from)] = move.to;
        this.#shards.get(move.from)?.delete(move.shard);
        this.#shards.get(move.to)?.add(move.shard);
      }
    }
  }

  /** The last move of a shortest chain from a box to one that has at least two replicas fewer. */
  #findChain(boxesFor: (shard: number) => readonly BoxId[]): Move | undefined {
    const fullestFirst = [...this.#shards.keys()].sort((a, b) => this.#load(b) - this.#load(a));
    const least = Math.min(...fullestFirst.map((box) => this.#load(box)));
    // What a fuller box reaches has no room for an emptier one either.
    const reached = new Map<BoxId, Move | undefined>();
    for (const start of fullestFirst.filter((box) => this.#load(box) >= least + 2)) {
      if (reached.has(start)) continue;
      const open = [start];
      reached.set(start, undefined);
      for (const from of open) {
        const moves = this.#movesFrom(from, reached.get(from), boxesFor);
        const [best] = moves;
        if (best !== undefined && this.#load(best.to) <= this.#load(start) - 2) return best;
        for (const move of moves) {
          if (!reached.has(move.to)) open.push(move.to);
          reached.getOrInsert(move.to, move);
        }
      }
    }
  }

  /** The emptiest target is first, and of its moves one of a replica that is new on `from` anyway. */
  #movesFrom(
    from: BoxId,
    after: Move | undefined,
    boxesFor: (shard: number) => readonly BoxId[],
  ): Move[] {
    const busy = new Set<number>();
    for (let move = after; move !== undefined; move = move.after) busy.add(move.shard);
    const had = (shard: number, box: BoxId) => Number(this.#previous?.[shard]?.includes(box) ?? 0);
    const costOf = ({ shard, to }: Move) => had(shard, from) - had(shard, to);
    return [...this.#shards.get(from) ?? []].filter((shard) => !busy.has(shard))
      .flatMap((shard) =>
        boxesFor(shard).filter((to) => this.#allows(shard, to, from)).map((to) => ({
          shard,
          from,
          to,
          after,
        }))
      )
      .sort((a, b) =>
        this.#load(a.to) - this.#load(b.to) || costOf(a) - costOf(b) ||
        this.#rank(a.shard, a.to) - this.#rank(b.shard, b.to)
      );
  }

  /** Whether a shard may get a box, in place of `from` if that is given. */
  #allows(shard: number, box: BoxId, from?: BoxId): boolean {
    const own = this.members[shard] ?? [];
    const host = hostOf(box);
    return this.#shards.get(box)?.has(shard) === false &&
      own.filter((each) => each !== from && hostOf(each) === host).length < this.#shareOfHost;
  }

  #load(box: BoxId): number {
    return this.#shards.get(box)?.size ?? 0;
  }
}

/** Scatters 32 bits, by multiplying with the golden ratio (Knuth, volume 3, section 6.4). */
function mix(value: number): number {
  const once = Math.imul(value ^ (value >>> 16), 0x9e37_79b1);
  const twice = Math.imul(once ^ (once >>> 15), 0x9e37_79b1);
  return (twice ^ (twice >>> 16)) >>> 0;
}
