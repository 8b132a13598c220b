// The state of a whole grid as a row of numbers. Each state of a box, each content of a link and
// each memory of the judge is interned, and has a number. So two rows are equal exactly if their
// states are, and a step changes a few numbers in place.

import type { Envelope } from "../../core/messages/envelope.ts";
import { at, Interner } from "./numbered.ts";
import type { BoxState, ExploredBox } from "./state.ts";

/** A message between boxes. Equal messages are the same object. */
export interface ExploredPacket {
  readonly id: number;
  readonly envelope: Envelope;
}

/** What a judge remembers. Equal memories are the same object. */
export interface Seen {
  readonly id: number;
  readonly value: unknown;
}

/**
 * The messages in flight on a link, oldest first, with cached queues that have one message more or
 * less.
 */
interface Queue {
  readonly id: number;
  readonly packets: readonly ExploredPacket[];
  readonly with: Map<ExploredPacket, Queue>;
  /** The queues with one message removed, by that message's index. */
  readonly without: Queue[];
}

/** How many more messages may be lost, timers fire, boxes crash and steps draw unusual numbers. */
export const budgets = { losses: 0, timers: 1, crashes: 2, draws: 3 } as const;

const seenPlace = 4;
const timePlace = 5;
const boxesPlace = 6;

/** The state that an exploration is in. To go to another one, copy its row to `row`. */
export class GridState {
  readonly row: Int32Array;
  readonly memories = new Interner<string, Seen>();
  readonly #boxes: readonly ExploredBox[];
  readonly #queues = new Interner<string, Queue>();
  readonly #times = new Interner<number | undefined, { id: number; us: number | undefined }>();
  readonly #linksPlace: number;

  /** A row of zeros has boxes that have never started, empty links, and no shared time. */
  constructor(boxes: readonly ExploredBox[]) {
    this.#boxes = boxes;
    this.#linksPlace = boxesPlace + boxes.length;
    this.row = new Int32Array(this.#linksPlace + boxes.length ** 2);
    this.#queueOf([]);
    this.us = undefined;
  }

  left(budget: keyof typeof budgets): number {
    return this.row[budgets[budget]] ?? 0;
  }

  spend(budget: keyof typeof budgets): void {
    this.row[budgets[budget]] = this.left(budget) - 1;
  }

  get seen(): Seen {
    return this.memories.get(this.row[seenPlace]);
  }

  set seen({ id }: Seen) {
    this.row[seenPlace] = id;
  }

  get us(): number | undefined {
    return this.#times.get(this.row[timePlace]).us;
  }

  set us(us: number | undefined) {
    this.row[timePlace] = this.#times.intern(us, (id) => ({ id, us })).id;
  }

  box(index: number): BoxState {
    return at(this.#boxes, index).state(this.row[boxesPlace + index] ?? 0);
  }

  boxes(): BoxState[] {
    return this.#boxes.map((_, index) => this.box(index));
  }

  setBox(index: number, { id }: BoxState): void {
    this.row[boxesPlace + index] = id;
  }

  /** How many messages are in flight on link `from * boxes + to`. */
  inFlight(link: number): number {
    return this.#queue(link).packets.length;
  }

  post(link: number, packet: ExploredPacket): void {
    const queue = this.#queue(link);
    const longer = queue.with.get(packet) ??
      queue.with.getOrInsert(packet, this.#queueOf([...queue.packets, packet]));
    this.row[this.#linksPlace + link] = longer.id;
  }

  /** Takes a message off its link. */
  takePacket(link: number, index: number): ExploredPacket {
    const { packets, without } = this.#queue(link);
    const shorter = without[index] ??= this.#queueOf(packets.toSpliced(index, 1));
    this.row[this.#linksPlace + link] = shorter.id;
    return at(packets, index);
  }

  #queue(link: number): Queue {
    return this.#queues.get(this.row[this.#linksPlace + link]);
  }

  #queueOf(packets: readonly ExploredPacket[]): Queue {
    const key = packets.map(({ id }) => id).join();
    return this.#queues.intern(key, (id) => ({ id, packets, with: new Map(), without: [] }));
  }
}

/** Something that may happen next. */
export type NextTransition =
  | { readonly kind: "deliver" | "lose"; readonly link: number; readonly index: number }
  | { readonly kind: "timer" | "crash" | "start"; readonly box: number };

/** Everything that may happen next, if the boxes `victims` may crash. */
export function choicesOf(
  state: GridState,
  victims: readonly string[],
  reorder = false,
): NextTransition[] {
  const { us = 0 } = state;
  const boxes = state.boxes();
  const choices: NextTransition[] = [];
  for (let link = 0; link < boxes.length ** 2; link++) {
    const length = state.inFlight(link);
    for (let index = 0; index < (reorder ? length : Math.min(1, length)); index++) {
      choices.push({ kind: "deliver", link, index });
      if (state.left("losses") > 0) choices.push({ kind: "lose", link, index });
    }
  }
  // If boxes share one time, no timer fires before an earlier one of another box.
  const nextUs = boxes.reduce((least, { dueUs = Infinity }) => Math.min(least, dueUs), Infinity);
  for (let box = 0; box < boxes.length; box++) {
    const { up, wakeAt, dueUs = nextUs, box: id } = at(boxes, box);
    if (!up) choices.push({ kind: "start", box });
    const isNext = wakeAt !== undefined && Math.max(dueUs, us) <= Math.max(nextUs, us);
    if (isNext && state.left("timers") > 0) choices.push({ kind: "timer", box });
    const mayCrash = up && state.left("crashes") > 0 && victims.includes(id);
    if (mayCrash) choices.push({ kind: "crash", box });
  }
  return choices;
}
