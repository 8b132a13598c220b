// Random changes of a list, written as handlers write them. Each is JSON, so a message can carry it.

import { pick, type Random, randomInteger } from "../../core/random.ts";

export interface ListEdit {
  readonly kind: string;
  /** Taken modulo the length of the list. */
  readonly place: number;
  /** The id of the new item, if there is one. */
  readonly id: number;
}

const kinds: Record<string, <T>(list: readonly T[], at: number, added: T) => readonly T[]> = {
  append: (list, _, added) => [...list, added],
  prepend: (list, _, added) => [added, ...list],
  slide: (list, _, added) => [...list.slice(1), added],
  insert: (list, at, added) => list.toSpliced(at, 0, added),
  replace: (list, at, added) => list.map((each, index) => index === at ? added : each),
  scatter: (list, at, added) => list.map((each, index) => index % 9 === at % 9 ? added : each),
  remove: (list, at) => list.filter((_, index) => index !== at),
  rotate: (list, at) => [...list.slice(at), ...list.slice(0, at)],
  repeat: (list, at) => [...list, ...list.slice(at, at + 2)],
  reverse: (list) => list.toReversed(),
  keep: (list) => list,
};

export const drawListEdit = (random: Random, id: number): ListEdit => ({
  kind: pick(random, Object.keys(kinds)),
  place: randomInteger(random, 0, 999),
  id,
});

export function editList<T>(
  list: readonly T[],
  { kind, place, id }: ListEdit,
  make: (id: number) => T,
): readonly T[] {
  return kinds[kind](list, place % Math.max(1, list.length), make(id));
}
