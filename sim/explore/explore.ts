// Explores a small grid exhaustively, within bounds: every order in which messages arrive or are lost, timers fire, and
// boxes crash and restart. The search is breadth first, so it finds the shortest story.

import { encodeData } from "../../core/data.ts";
import type { Envelope } from "../../core/envelope.ts";
import { messageOf } from "../../core/error.ts";
import type { Grid } from "../../core/grid.ts";
import { agentId, type BoxId } from "../../core/id.ts";
import type { Clock } from "../world/clock.ts";
import {
  at,
  type BoxState,
  type BoxStep,
  type Choice,
  choicesOf,
  effectsOf,
  ExploredBox,
  keyOf,
  type Letter,
  type Luck,
  type Path,
  type Seen,
  type Whole,
} from "./state.ts";
import { definitionsOf } from "../world/definitions.ts";
import type { WorldOptions } from "../world/world.ts";
import { formatEvent, type WorldEvent } from "../world/event.ts";

/** How far to explore. */
export interface Bounds {
  /** How many messages may be lost, timers may fire and boxes may crash on a path. */
  readonly losses: number;
  readonly timers: number;
  readonly crashes: number;
  /** In how many steps of a path agents may draw a very small or a very large random number; default 0. */
  readonly draws?: number;
  /** The longest path. */
  readonly depth: number;
  /** The most states to visit before giving up. */
  readonly states: number;
  /** Whether messages from one box to another may overtake each other; default false. */
  readonly reorder?: boolean;
  /** Whether clients send each request only once, even if they would repeat it; default false. */
  readonly once?: boolean;
}

/** Lines that are typed one right after the other. */
export interface Act<S> {
  readonly agent: string;
  readonly lines: readonly string[];
  /** Lines that repeat the request, typed after them. */
  readonly again?: readonly string[];
  /** What the judge remembers from then on. */
  readonly seen: S;
}

/** A grid to explore, and what must hold in every state of it. `S` is what its judge remembers. */
export interface Subject<S = unknown> {
  readonly name: string;
  /** What is explored, and what for, in one line. */
  readonly doc: string;
  readonly grid: Grid;
  /** The grid for every start but the first; default `grid`. */
  readonly laterGrid?: Grid;
  /** As a list, or by the names that the grid has for them. */
  readonly definitions: WorldOptions["definitions"];
  /**
   * For grids whose agents assume that clocks run at about the speed of time: the clock of each box. The timers of all
   * boxes then fire in the order in which they are due. Default: clocks are independent, and the time of each box advances
   * only with its own timers.
   */
  readonly clocks?: ReadonlyMap<string, Clock>;
  /** When `lines` are typed, if there are `clocks`, in milliseconds after the start; default 0. */
  readonly typedAtMs?: number;
  /** The boxes that may crash. */
  readonly victims: readonly string[];
  /** What to type once all boxes have started: a line for each of some agents. */
  readonly lines: readonly (readonly [agent: string, text: string])[];
  readonly bounds: Bounds;
  /** Smaller bounds to explore first, since a search within them soon ends; default: none. */
  readonly rounds?: readonly Partial<Bounds>[];
  /** Whether the judge looks at all boxes, and not only at the one that has taken a step. */
  readonly looksAtAll?: boolean;
  /** What the judge remembers at first. It is part of the state, so keep it small. */
  readonly seen: S;
  /**
   * Judges a step of a box by its effects and the state after it.
   *
   * @returns What to remember. It must not change `seen` itself.
   */
  judge(
    seen: S,
    step: BoxStep,
    violated: (what: string) => never,
    boxes?: readonly BoxState[],
  ): S;
  /**
   * What is missing in a state in which nothing can happen any more, although no message was lost and no box has
   * crashed; undefined if nothing is.
   */
  missing?(seen: S): string | undefined;
  /** What somebody may do next, at any time, by what the judge remembers. */
  acts?(seen: S, boxes: readonly BoxState[]): readonly Act<S>[];
}

export interface Exploration {
  /** How many different states of the whole grid were met, and how many steps lead to the farthest. */
  readonly states: number;
  readonly depth: number;
  /** How many different states of single boxes there were. */
  readonly boxStates: number;
  /** Whether every state within the bounds was met. */
  readonly complete: boolean;
  /** Whether agents have drawn random numbers. */
  readonly hasDrawn: boolean;
  /** A violation, and the shortest way to it. */
  readonly violation?: { readonly what: string } & Story;
}

/** The shortest way to a violation. */
export interface Story {
  readonly steps: number;
  readonly story: readonly string[];
  /** The same for a picture. Each step takes a millisecond. */
  readonly events: readonly WorldEvent[];
}

/** A story while it is told. */
interface Telling {
  readonly story: string[];
  readonly events: WorldEvent[];
  atUs: number;
  /** When each message was sent that is on its way, by link. */
  readonly sentAtUs: Map<number, number[]>;
}

/** An event at a moment that is still to be set. */
type Untimed<E = WorldEvent> = E extends WorldEvent ? Omit<E, "atUs"> : never;

class Violation extends Error {}

const lucks: readonly Luck[] = ["usual", "low", "high"];

/**
 * Explores everything that can happen to `subject`. Messages from one box to another arrive in order, as on a
 * connection, unless `reorder` is true. Messages in flight survive a crash of their sender, and are lost if they arrive
 * while their receiver is down.
 *
 * @param changes Bounds that replace the subject's own.
 */
export function explore(subject: Subject, changes: Partial<Bounds> = {}): Exploration {
  const search = exploring(subject, changes);
  for (;;) {
    const { done, value } = search.next(false);
    if (done === true) return value;
  }
}

/** How far a search has come. */
export type Progress = Pick<Exploration, "states" | "depth">;

/** As {@linkcode explore}, but pauses after each state. `next(true)` ends the search there. */
export function exploring(
  subject: Subject,
  changes: Partial<Bounds> = {},
): Generator<Progress, Exploration, boolean> {
  return new Explorer(subject).run({ ...subject.bounds, ...changes });
}

class Explorer {
  readonly #subject: Subject;
  readonly #ids: readonly BoxId[];
  readonly #boxes: readonly ExploredBox[];
  readonly #letters = new Map<string, Letter>();
  readonly #seen = new Map<string, Seen>();
  readonly #judged = new Map<string, Seen>();
  #telling: Telling | undefined;
  #once = false;
  /** Whether agents have drawn random numbers at all, and since this was last unset. */
  #hasEverDrawn = false;
  #hasDrawn = false;

  constructor(subject: Subject) {
    const { grid, laterGrid = grid, clocks } = subject;
    const definitions = definitionsOf(subject);
    this.#subject = subject;
    this.#ids = grid.boxes;
    this.#boxes = grid.boxes.map((box) =>
      new ExploredBox(box, { grid, laterGrid, definitions, clock: clocks?.get(box) })
    );
  }

  *run(bounds: Bounds): Generator<Progress, Exploration, boolean> {
    this.#once = bounds.once ?? false;
    const known = new Set<string>();
    let depth = 0;
    let way: Path | undefined;
    const report = (complete: boolean): Exploration => ({
      states: known.size,
      depth,
      boxStates: this.#boxes.reduce((sum, { states }) => sum + states, 0),
      complete,
      hasDrawn: this.#hasEverDrawn,
    });
    try {
      let frontier = [this.#begin(bounds)];
      for (const state of frontier) known.add(keyOf(state));
      while (frontier.length > 0) {
        const next: Whole[] = [];
        for (const state of frontier) {
          if (yield { states: known.size, depth }) return report(false);
          way = state.path;
          this.#requireEnd(state, bounds);
          for (const usual of this.#choices(state, bounds)) {
            for (const luck of lucks) {
              if (luck !== "usual" && (state.draws === 0 || !this.#hasDrawn)) break;
              if (depth >= bounds.depth || known.size >= bounds.states) return report(false);
              const choice = { ...usual, luck };
              way = { before: state.path, choice };
              this.#hasDrawn = false;
              const after = this.#after(state, choice, way);
              const key = keyOf(after);
              if (known.has(key)) continue;
              known.add(key);
              next.push(after);
            }
          }
        }
        if (next.length > 0) depth++;
        frontier = next;
      }
      return report(true);
    } catch (error) {
      if (!(error instanceof Violation)) throw error;
      return { ...report(false), violation: { what: error.message, ...this.#tell(bounds, way) } };
    }
  }

  /** The state after all boxes have started and all lines were typed. */
  #begin({ losses, timers, crashes, draws = 0 }: Bounds): Whole {
    const { lines, seen, clocks, typedAtMs = 0 } = this.#subject;
    let state: Whole = {
      path: undefined,
      us: clocks === undefined ? undefined : 0,
      boxes: this.#boxes.map(({ initial }) => initial),
      links: Array.from({ length: this.#boxes.length ** 2 }, () => []),
      ...{ losses, timers, crashes, draws },
      seen: this.#remember(seen),
    };
    for (const box of this.#boxes.keys()) state = this.#after(state, { kind: "start", box });
    if (clocks !== undefined) state = { ...state, us: 1000 * typedAtMs };
    for (const line of lines) state = this.#type(state, line);
    return state;
  }

  #type(
    state: Whole,
    [name, text]: readonly [agent: string, text: string],
    luck?: Luck,
  ): Whole {
    const { grid } = this.#subject;
    const agent = agentId(name);
    const box = grid.boxes.findIndex((id) => id === grid.agents.get(agent)?.box);
    const event = { device: "terminal", event: { type: "line", text } } as const;
    const input = { kind: "device", agent, event } as const;
    this.#say(`${agent} <  ${text}`, { kind: "input", box: at(this.#ids, box), agent, event });
    const step = this.#box(box).take(
      at(state.boxes, box),
      input,
      `${agent} ${text}`,
      state.us,
      luck,
    );
    return this.#with(state, box, step);
  }

  *#choices(state: Whole, { reorder }: Bounds): Generator<Choice> {
    for (const act of this.#acts(state).keys()) yield { kind: "act", act };
    yield* choicesOf(state, this.#subject.victims, reorder);
  }

  /** Throws if something must still happen, and nothing can. */
  #requireEnd(state: Whole, { losses, crashes }: Bounds): void {
    // A request that is never repeated may rightly get no answer.
    if (this.#once || state.losses < losses || state.crashes < crashes) return;
    if (state.boxes.some(({ up, wakeAt }) => !up || wakeAt !== undefined)) return;
    if (state.links.some(({ length }) => length > 0) || this.#acts(state).length > 0) return;
    const missing = this.#subject.missing?.(state.seen.value);
    if (missing !== undefined) throw new Violation(missing);
  }

  #acts({ seen, boxes }: Whole): readonly Act<unknown>[] {
    return this.#subject.acts?.(seen.value, boxes) ?? [];
  }

  #after(before: Whole, choice: Choice, path?: Path): Whole {
    const { luck } = choice;
    const isUsual = luck === undefined || luck === "usual";
    const state = { ...before, path, draws: before.draws - (isUsual ? 0 : 1) };
    if ("link" in choice) return this.#pass(state, choice);
    if ("act" in choice) {
      const { agent, lines, again = [], seen } = at(this.#acts(state), choice.act);
      return [...lines, ...this.#once ? [] : again].reduce(
        (whole: Whole, line) => this.#type(whole, [agent, line], luck),
        { ...state, seen: this.#remember(seen) },
      );
    }
    const explored = this.#box(choice.box);
    const from = at(state.boxes, choice.box);
    switch (choice.kind) {
      case "start":
        this.#say(`${from.box} starts`, {
          ...{ kind: "start", box: from.box, tornBytes: 0 },
          records: Array.from(from.images.values(), ({ records }) => records.length)
            .reduce((sum, count) => sum + count, 0),
        });
        return this.#with(state, choice.box, explored.start(from, state.us, luck));
      case "crash":
        this.#say(`${from.box} crashes`, { kind: "crash", box: from.box, why: "killed" });
        return {
          ...this.#with(state, choice.box, explored.crash(from)),
          crashes: state.crashes - 1,
        };
      case "timer": {
        this.#say(`${from.box} wakes, its clock at ${from.wakeAt} ms`, {
          ...{ kind: "wake", box: from.box },
        });
        const us = state.us === undefined ? undefined : Math.max(state.us, from.dueUs ?? 0);
        const step = explored.take(from, { kind: "timer" }, "timer", us, luck);
        return { ...this.#with({ ...state, us }, choice.box, step), timers: state.timers - 1 };
      }
    }
  }

  /** A message arrives or is lost. */
  #pass(
    state: Whole,
    { kind, link, index, luck }: Extract<Choice, { readonly link: number }>,
  ): Whole {
    const letters = at(state.links, link);
    const { envelope, id } = at(letters, index);
    const box = link % this.#ids.length;
    const { type, ...body } = envelope.message;
    const from = at(state.boxes, box);
    const fate = kind === "lose" ? "lost" : from.up ? "delivered" : "down";
    const [arrow, end] = fate === "delivered" ? ["->", ""] : ["x ", ` (${fate})`];
    const [sentAtUs = 0] = this.#telling?.sentAtUs.get(link)?.splice(index, 1) ?? [];
    this.#say(`${envelope.from} ${arrow} ${envelope.to}  ${type} ${JSON.stringify(body)}${end}`, {
      ...{ kind: "mail", envelope, fate, sentAtUs },
      ...{ from: at(this.#ids, Math.floor(link / this.#ids.length)), to: from.box },
    });
    const links = state.links.with(link, letters.toSpliced(index, 1));
    if (kind === "lose") return { ...state, links, losses: state.losses - 1 };
    if (!from.up) return { ...state, links };
    const step = this.#box(box).take(
      from,
      { kind: "mail", envelope },
      `mail ${id}`,
      state.us,
      luck,
    );
    return this.#with({ ...state, links }, box, step);
  }

  /** Applies a step of a box to the state of the whole grid. */
  #with(state: Whole, box: number, step: BoxStep): Whole {
    this.#hasDrawn ||= step.hasDrawn;
    this.#hasEverDrawn ||= step.hasDrawn;
    for (const event of this.#telling === undefined ? [] : effectsOf(step)) {
      // Time means nothing here: it stands still until a timer fires.
      this.#say(`    ${formatEvent(event).replace(/^ *[\d.]+ */, "")}`, event);
    }
    let { links } = state;
    for (const outgoing of step.sends) {
      const link = box * this.#ids.length + this.#ids.indexOf(outgoing.box);
      this.#telling?.sentAtUs.getOrInsertComputed(link, () => []).push(this.#telling.atUs);
      links = links.with(link, [...at(links, link), this.#letter(outgoing)]);
    }
    const boxes = state.boxes.with(box, step.to);
    const seen = this.#judge(state.seen, box, step, boxes);
    return { ...state, boxes, links, seen };
  }

  #judge(seen: Seen, box: number, step: BoxStep, boxes: readonly BoxState[]): Seen {
    const others = this.#subject.looksAtAll ? boxes.map(({ id }) => id) : [];
    const key = `${seen.id} ${box} ${step.id} ${others}`;
    const known = this.#judged.get(key);
    if (known !== undefined) return known;
    const violated = (what: string): never => {
      throw new Violation(what);
    };
    const [fault] = step.faults;
    if (fault !== undefined) violated(`${fault.agent} faults: ${messageOf(fault.error)}`);
    const next = this.#remember(this.#subject.judge(seen.value, step, violated, boxes));
    this.#judged.set(key, next);
    return next;
  }

  #remember(value: unknown): Seen {
    const id = this.#seen.size;
    return this.#seen.getOrInsertComputed(encodeData(value), () => ({ id, value }));
  }

  #letter(envelope: Envelope): Letter {
    const id = this.#letters.size;
    return this.#letters.getOrInsertComputed(JSON.stringify(envelope), () => ({ id, envelope }));
  }

  #box(index: number): ExploredBox {
    return at(this.#boxes, index);
  }

  /** Replays a path, and describes what happens on it. */
  #tell(bounds: Bounds, way: Path | undefined): Story {
    const choices: Choice[] = [];
    for (let path = way; path !== undefined; path = path.before) choices.unshift(path.choice);
    const telling: Telling = { story: [], events: [], atUs: 0, sentAtUs: new Map() };
    this.#telling = telling;
    try {
      let state = this.#begin(bounds);
      for (const [index, choice] of choices.entries()) {
        telling.atUs = 1000 * (index + 1);
        const { luck = "usual" } = choice;
        const drawn = luck === "usual" ? "" : `, in which random numbers are ${luck}`;
        telling.story.push(`step ${index + 1}${drawn}`);
        state = this.#after(state, choice);
      }
    } catch (error) {
      if (!(error instanceof Violation)) throw error;
    } finally {
      this.#telling = undefined;
    }
    return { steps: choices.length, story: telling.story, events: telling.events };
  }

  #say(line: string, event: Untimed): void {
    if (this.#telling === undefined) return;
    const { story, events, atUs } = this.#telling;
    story.push(line);
    events.push({ ...event, atUs } as WorldEvent);
  }
}
