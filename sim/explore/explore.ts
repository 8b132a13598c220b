// Explores a small grid exhaustively, within bounds: every order in which messages arrive or are
// lost, timers fire, and boxes crash and restart. The search is breadth first, so it finds the
// shortest counterexample.

import type { Mismatch } from "../checker/expected.ts";
import { encodeData } from "../../core/data/data.ts";
import type { DeviceEvent } from "../../core/contract/devices.ts";
import { messageOf } from "../../core/error.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { agentId, type BoxId } from "../../core/id.ts";
import type { Clock } from "../world/clock.ts";
import { at } from "./numbered.ts";
import { RowSet } from "./row_set.ts";
import {
  type BoxState,
  type BoxStep,
  type DrawMode,
  drawModes,
  ExploredBox,
  nothing,
} from "./state.ts";
import { TraceRecorder } from "./trace.ts";
import {
  budgets,
  choicesOf,
  type ExploredPacket,
  GridState,
  type NextTransition,
  type Seen,
} from "./grid_state.ts";
import { definitionsOf } from "../world/definitions.ts";
import { isForClient } from "../world/failure.ts";
import type { WorldOptions } from "../world/world.ts";
import type { WorldEvent } from "../world/event.ts";

/** How far to explore. */
export interface ExplorationBounds {
  /**
   * How many messages may be lost, timers may fire and boxes may crash on a path. A client's
   * timeout may count as a timer: see `Act.spends`.
   */
  readonly losses: number;
  readonly timers: number;
  readonly crashes: number;
  /**
   * How often on a path agents may draw a very small or a very large random number, or clients an
   * unusual key or amount; default 0.
   */
  readonly draws?: number;
  /** The most steps on a path. */
  readonly depth: number;
  /** The most states to visit before giving up. */
  readonly states: number;
  /** Whether messages from one box to another may overtake each other; default false. */
  readonly reorder?: boolean;
  /** Whether clients send each request only once, even if they would repeat it; default false. */
  readonly once?: boolean;
}

/** A move from outside the boxes: lines typed in quick succession, or another external event. */
export interface Act<S> {
  readonly agent: string;
  readonly lines: readonly string[];
  /** The bounds towards which the move counts. */
  readonly spends?: readonly ("timers" | "draws")[];
  /**
   * Describes the move if a client makes it only because it has no answer. Such a move does not
   * count as progress.
   */
  readonly impatience?: string;
  /**
   * An external event in place of lines: its description, and the device event that tells the agent
   * of it, if any.
   */
  readonly outside?: { readonly what: string; readonly event?: DeviceEvent };
  /** The judge's memory after this move. */
  readonly seen: S;
}

/** Which moves the bounds still allow on a path. */
export interface Allowance {
  readonly timers: boolean;
  readonly draws: boolean;
  readonly repeats: boolean;
}

/** One way to go on from a state, without faults and beyond the bounds. Nothing in it is judged. */
export interface Trial {
  /**
   * Types a line, and returns the steps until nothing is under way; undefined if the grid does not
   * come to rest.
   */
  type(agent: string, line: string): readonly BoxStep[] | undefined;
  boxes(): readonly BoxState[];
}

/** A grid to explore, and what must hold in every state of it. `S` is the memory of its `judge`. */
export interface Subject<S = unknown> {
  readonly name: string;
  /** What is explored, and what for, in one line. */
  readonly doc: string;
  readonly grid: Grid;
  /** The grid for every start but the first; default `grid`. */
  readonly laterGrid?: Grid;
  /** The agents' definitions: a list, or a map by the grid's names for their types. */
  readonly definitions: WorldOptions["definitions"];
  /**
   * For grids whose agents assume that clocks run at about the speed of time: the clock of each
   * box. The timers of all boxes then fire in the order in which they are due. Default: clocks are
   * independent, and the time of each box advances only with its own timers.
   */
  readonly clocks?: ReadonlyMap<string, Clock>;
  /** When `lines` are typed, if there are `clocks`, in milliseconds after the start; default 0. */
  readonly typedAtMs?: number;
  /** The boxes that may crash. */
  readonly victims: readonly string[];
  /** What to type once all boxes have started: a line for each of some agents. */
  readonly lines: readonly (readonly [agent: string, text: string])[];
  readonly bounds: ExplorationBounds;
  /** Smaller bounds to explore first, since a search within them soon ends; default: none. */
  readonly rounds?: readonly Partial<ExplorationBounds>[];
  /** Whether some of the `acts` count towards the bound `draws`. */
  readonly hasUnusualActs?: boolean;
  /** Whether the judge looks at all boxes, and not only at the one that has taken a step. */
  readonly looksAtAll?: boolean;
  /** The judge's initial memory. It is part of every explored state, so keep it small. */
  readonly seen: S;
  /**
   * Judges a step of a box by its effects and the state after it.
   *
   * @returns The new memory. `seen` itself must not be changed.
   */
  judge(
    seen: S,
    step: BoxStep,
    violated: (what: string, mismatch?: Mismatch) => never,
    boxes?: readonly BoxState[],
  ): S;
  /**
   * Checks liveness in a final state that was reached without losses or crashes. Returns what has
   * failed to happen, or undefined if all is well.
   */
  missing?(seen: S, beginTrial: () => Trial): string | undefined;
  /** The external moves, such as clients' requests, that are possible with this memory. */
  acts?(seen: S, boxes: readonly BoxState[], allowance: Allowance): readonly Act<S>[];
}

export interface Exploration {
  /**
   * How many distinct states of the whole grid were visited. `depth` is the number of steps to the
   * farthest.
   */
  readonly states: number;
  readonly depth: number;
  /** How many different states of single boxes there were. */
  readonly boxStates: number;
  /** Whether every state within the bounds was visited. */
  readonly complete: boolean;
  /** Whether agents or clients have drawn random numbers. */
  readonly hasDrawn: boolean;
  /** A violation, and the shortest path to it. */
  readonly violation?: { readonly what: string } & Partial<Mismatch> & Counterexample;
}

/** The shortest path to a violation. */
export interface Counterexample {
  readonly steps: number;
  /** The events on the path, line by line. `ovid explore --json` prints them under this name. */
  readonly story: readonly string[];
  /** The story as events, for a diagram. Each step takes a millisecond. */
  readonly events: readonly WorldEvent[];
}

class Violation extends Error {
  constructor(what: string, readonly mismatch?: Mismatch) {
    super(what);
  }
}

/** A transition of the search: an event in the network or a box, or an external act. */
type Move = NextTransition | { readonly kind: "act"; readonly act: Act<unknown> };

/** The cached effects of a box's step, which are the same in every state of the grid. */
interface Effects {
  readonly sends: readonly { readonly link: number; readonly packet: ExploredPacket }[];
  /** The judge's memory after the step, keyed by the memory and box states that the judge saw. */
  readonly judged: Map<number | string, Seen>;
}

/** The position of the search: a state, and the transition being tried from it. */
interface Cursor {
  state: number;
  /** The transition being tried, encoded as `move * drawModes.length + drawMode`. */
  transition: number | undefined;
}

/** The largest budget that fits in an Int32Array. No path is that long. */
const budgetMax = 2 ** 31 - 1;

/** How many messages may arrive, and how many timers may fire, after a line of a {@linkcode Trial}. */
const trialMax = { messages: 1000, timers: 20 } as const;

/** How far a search has come. */
export type ExplorationProgress = Pick<Exploration, "states" | "depth">;

/**
 * Explores everything that can happen to `subject`. Messages from one box to another arrive in
 * order, as on a connection, unless `reorder` is true. Messages in flight survive a crash of their
 * sender, and are lost if they arrive while their receiver is down. It pauses after each state, and
 * `next(true)` ends the search there.
 *
 * @param changes Bounds that replace the subject's own.
 */
export function exploring(
  subject: Subject,
  changes: Partial<ExplorationBounds> = {},
): Generator<ExplorationProgress, Exploration, boolean> {
  return new Explorer(subject, { ...subject.bounds, ...changes }).run();
}

class Explorer {
  readonly #subject: Subject;
  readonly #bounds: ExplorationBounds;
  readonly #ids: readonly BoxId[];
  readonly #boxes: readonly ExploredBox[];
  readonly #gridState: GridState;
  /** Interns inputs: each distinct message and typed line gets a number. */
  readonly #inputs = new Map<string, number>();
  readonly #packets: ExploredPacket[] = [];
  /** The cached effects, by the index of a box and the id of its step. */
  readonly #effects: readonly Effects[][];
  /** For each state but the first, its predecessor. `#transitions` has the move from there. */
  readonly #predecessors = [0];
  readonly #transitions = [0];
  #trace: TraceRecorder | undefined;
  /** The steps of the running trial; undefined outside of one. */
  #tried: BoxStep[] | undefined;
  /** Whether agents have ever drawn a random number. `#hasDrawn` says so for the latest move. */
  #hasEverDrawn = false;
  #hasDrawn = false;

  constructor(subject: Subject, bounds: ExplorationBounds) {
    const { grid, laterGrid = grid, clocks } = subject;
    const definitions = definitionsOf(subject);
    this.#subject = subject;
    this.#bounds = bounds;
    this.#ids = grid.boxes;
    this.#boxes = grid.boxes.map((box) =>
      new ExploredBox(box, { grid, laterGrid, definitions, clock: clocks?.get(box) })
    );
    this.#effects = grid.boxes.map(() => []);
    this.#gridState = new GridState(this.#boxes);
  }

  *run(): Generator<ExplorationProgress, Exploration, boolean> {
    const { row } = this.#gridState;
    // States are numbered in the order of discovery, so counting up through them is the search's
    // queue.
    const known = new RowSet(row.length);
    const cursor: Cursor = { state: 0, transition: undefined };
    let depth = 0;
    const report = (complete: boolean): Exploration => ({
      states: known.size,
      depth,
      boxStates: this.#boxes.reduce((sum, { states }) => sum + states, 0),
      complete,
      hasDrawn: this.#hasEverDrawn || (this.#subject.hasUnusualActs ?? false),
    });
    try {
      this.#begin();
      known.add(row);
      for (let deeper = 1; cursor.state < known.size; cursor.state++) {
        if (cursor.state === deeper) {
          depth++;
          deeper = known.size;
        }
        if (yield { states: known.size, depth }) return report(false);
        if (!this.#expand(known, cursor, depth)) return report(false);
      }
      return report(true);
    } catch (error) {
      if (!(error instanceof Violation)) throw error;
      return {
        ...report(false),
        violation: {
          what: error.message,
          ...error.mismatch,
          ...this.#replayCounterexample(cursor),
        },
      };
    }
  }

  /** Adds the successors of the current state. Returns false if a bound stops the search. */
  #expand(known: RowSet, cursor: Cursor, depth: number): boolean {
    const { row } = this.#gridState;
    const bounds = this.#bounds;
    cursor.transition = undefined;
    known.read(cursor.state, row);
    const moves = this.#moves();
    this.#requireEnd(moves);
    let mayDraw = false;
    for (let move = 0; move < moves.length; move++) {
      for (let drawMode = 0; drawMode < drawModes.length; drawMode++) {
        if (drawMode > 0 && !mayDraw) break;
        if (depth >= bounds.depth || known.size >= bounds.states) return false;
        cursor.transition = move * drawModes.length + drawMode;
        this.#hasDrawn = false;
        known.read(cursor.state, row);
        this.#makeMove(at(moves, move), at(drawModes, drawMode));
        if (drawMode === 0) mayDraw = this.#hasDrawn && this.#gridState.left("draws") > 0;
        if (!known.add(row)) continue;
        this.#predecessors.push(cursor.state);
        this.#transitions.push(cursor.transition);
      }
    }
    return true;
  }

  /** Goes to the state after all boxes have started and all lines were typed. */
  #begin(): void {
    const { lines, seen, clocks, typedAtMs = 0 } = this.#subject;
    const gridState = this.#gridState;
    gridState.row.fill(0);
    for (const name of ["losses", "timers", "crashes", "draws"] as const) {
      gridState.row[budgets[name]] = Math.min(this.#bounds[name] ?? 0, budgetMax);
    }
    gridState.seen = this.#remember(seen);
    if (clocks !== undefined) gridState.us = 0;
    for (const box of this.#boxes.keys()) this.#makeMove({ kind: "start", box }, "usual");
    if (clocks !== undefined) gridState.us = 1000 * typedAtMs;
    for (const [agent, text] of lines) this.#type(agent, text, "usual");
  }

  #type(name: string, text: string, drawMode: DrawMode): void {
    this.#giveEvent(name, text, { device: "terminal", event: { type: "line", text } }, drawMode);
  }

  /**
   * Gives an agent a device event. Without an event the box takes no step, but the judge still
   * runs.
   */
  #giveEvent(name: string, text: string, event: DeviceEvent | undefined, drawMode: DrawMode): void {
    const { grid } = this.#subject;
    const gridState = this.#gridState;
    const agent = agentId(name);
    const box = grid.boxes.findIndex((id) => id === grid.agents.get(agent)?.box);
    const from = gridState.box(box);
    if (event === undefined) {
      const note = { agent, event: text };
      this.#trace?.say(`${agent} *  ${text}`, { kind: "note", box: from.box, note });
      gridState.seen = this.#judgeStep(gridState.seen, { ...nothing, id: -1, to: from });
      return;
    }
    const input = { kind: "device", agent, event } as const;
    this.#trace?.say(`${agent} <  ${text}`, { ...input, kind: "input", box: from.box });
    const id = this.#inputs.getOrInsert(JSON.stringify(input), this.#inputs.size);
    this.#apply(box, at(this.#boxes, box).stepFrom(from, input, id, gridState.us, drawMode));
  }

  #moves(): readonly Move[] {
    const gridState = this.#gridState;
    const choices = choicesOf(gridState, this.#subject.victims, this.#bounds.reorder);
    const acts = this.#subject.acts?.(gridState.seen.value, gridState.boxes(), {
      timers: gridState.left("timers") > 0,
      draws: gridState.left("draws") > 0,
      repeats: !this.#bounds.once,
    }) ?? [];
    if (acts.length === 0) return choices;
    return [...acts.map((act) => ({ kind: "act", act } as const)), ...choices];
  }

  /** Throws if no move is left although something must still happen. */
  #requireEnd(moves: readonly Move[]): void {
    const { losses, crashes } = this.#bounds;
    const gridState = this.#gridState;
    if (gridState.left("losses") < Math.min(losses, budgetMax)) return;
    if (gridState.left("crashes") < Math.min(crashes, budgetMax)) return;
    const isProgress = (move: Move) =>
      move.kind === "act" ? move.act.impatience === undefined : move.kind !== "crash";
    if (moves.some(isProgress)) return;
    if (gridState.boxes().some(({ wakeAt }) => wakeAt !== undefined)) return;
    const row = gridState.row.slice();
    const missing = this.#subject.missing?.(gridState.seen.value, () => {
      gridState.row.set(row);
      return { type: (agent, line) => this.#try(agent, line), boxes: () => gridState.boxes() };
    });
    if (missing !== undefined) throw new Violation(missing);
  }

  /** See {@linkcode Trial.type}. Messages arrive in order, and before any timer fires. */
  #try(agent: string, line: string): readonly BoxStep[] | undefined {
    const gridState = this.#gridState;
    gridState.row[budgets.timers] = trialMax.timers;
    const steps = this.#tried = [];
    try {
      this.#type(agent, line, "usual");
      while (steps.length < trialMax.messages) {
        // The first choice is never a loss.
        const [next] = choicesOf(gridState, []);
        if (next === undefined) return gridState.left("timers") > 0 ? steps : undefined;
        this.#makeMove(next, "usual");
      }
    } finally {
      this.#tried = undefined;
    }
  }

  /** Goes to the state after a move. */
  #makeMove(move: Move, drawMode: DrawMode): void {
    const gridState = this.#gridState;
    if (drawMode !== "usual") gridState.spend("draws");
    if ("link" in move) return this.#deliverOrLose(move, drawMode);
    if (move.kind === "act") return this.#act(move.act, drawMode);
    const explored = at(this.#boxes, move.box);
    const from = gridState.box(move.box);
    switch (move.kind) {
      case "start":
        this.#trace?.say(`${from.box} starts`, {
          kind: "start",
          box: from.box,
          tornBytes: 0,
          records: Array.from(from.images.values(), ({ records }) => records.length)
            .reduce((sum, count) => sum + count, 0),
        });
        return this.#apply(move.box, explored.start(from, gridState.us, drawMode));
      case "crash":
        this.#trace?.say(`${from.box} crashes`, { kind: "crash", box: from.box, why: "killed" });
        gridState.spend("crashes");
        return this.#apply(move.box, explored.crash(from));
      case "timer":
        this.#trace?.say(`${from.box} wakes, its clock at ${from.wakeAt} ms`, {
          kind: "wake",
          box: from.box,
        });
        if (gridState.us !== undefined) gridState.us = Math.max(gridState.us, from.dueUs ?? 0);
        gridState.spend("timers");
        return this.#apply(move.box, explored.wake(from, gridState.us, drawMode));
    }
  }

  #act(act: Act<unknown>, drawMode: DrawMode): void {
    const { agent, lines, spends = [], impatience, outside, seen } = act;
    for (const budget of spends) this.#gridState.spend(budget);
    this.#gridState.seen = this.#remember(seen);
    if (impatience !== undefined) this.#trace?.lines.push(impatience);
    if (outside !== undefined) this.#giveEvent(agent, outside.what, outside.event, drawMode);
    for (const line of lines) this.#type(agent, line, drawMode);
  }

  /** A message arrives or is lost. */
  #deliverOrLose(
    { kind, link, index }: Extract<NextTransition, { readonly link: number }>,
    drawMode: DrawMode,
  ): void {
    const gridState = this.#gridState;
    const { envelope, id } = gridState.takePacket(link, index);
    const box = link % this.#ids.length;
    const from = gridState.box(box);
    const fate = kind === "lose" ? "lost" : from.up ? "delivered" : "down";
    this.#trace?.pass(link, index, {
      envelope,
      fate,
      from: at(this.#ids, Math.floor(link / this.#ids.length)),
      to: from.box,
    });
    if (fate === "lost") gridState.spend("losses");
    if (fate !== "delivered") return;
    const input = { kind: "mail", envelope } as const;
    this.#apply(box, at(this.#boxes, box).stepFrom(from, input, id, gridState.us, drawMode));
  }

  /** Applies a step of a box to the state of the whole grid. */
  #apply(box: number, step: BoxStep): void {
    const gridState = this.#gridState;
    this.#hasDrawn ||= step.hasDrawn;
    this.#hasEverDrawn ||= step.hasDrawn;
    const { sends, judged } = at(this.#effects, box)[step.id] ??= this.#effectsOf(box, step);
    this.#trace?.step(step, sends.map(({ link }) => link));
    for (const { link, packet } of sends) gridState.post(link, packet);
    gridState.setBox(box, step.to);
    if (this.#tried !== undefined) return void this.#tried.push(step);
    const { seen } = gridState;
    const key = this.#subject.looksAtAll
      ? `${seen.id} ${gridState.boxes().map(({ id }) => id)}`
      : seen.id;
    gridState.seen = judged.get(key) ?? judged.getOrInsert(key, this.#judgeStep(seen, step));
  }

  #effectsOf(box: number, step: BoxStep): Effects {
    const sends = step.sends.map((envelope) => {
      const id = this.#inputs.getOrInsert(JSON.stringify(envelope), this.#inputs.size);
      const link = box * this.#ids.length + this.#ids.indexOf(envelope.box);
      return { link, packet: this.#packets[id] ??= { id, envelope } };
    });
    return { sends, judged: new Map() };
  }

  #judgeStep(seen: Seen, step: BoxStep): Seen {
    const violated = (what: string, mismatch?: Mismatch): never => {
      throw new Violation(what, mismatch);
    };
    const fault = step.faults.find((each) => !isForClient(each, this.#subject.grid));
    if (fault !== undefined) violated(`${fault.agent} faults: ${messageOf(fault.error)}`);
    return this.#remember(this.#subject.judge(seen.value, step, violated, this.#gridState.boxes()));
  }

  #remember(value: unknown): Seen {
    return this.#gridState.memories.intern(encodeData(value), (id) => ({ id, value }));
  }

  /** Replays a path, and describes what happens on it. */
  #replayCounterexample(cursor: Cursor): Counterexample {
    const transitions = cursor.transition === undefined ? [] : [cursor.transition];
    for (let state = cursor.state; state > 0; state = at(this.#predecessors, state)) {
      transitions.unshift(at(this.#transitions, state));
    }
    const trace = this.#trace = new TraceRecorder();
    try {
      this.#begin();
      for (const transition of transitions) {
        const drawMode = at(drawModes, transition % drawModes.length);
        trace.begin(drawMode);
        this.#makeMove(at(this.#moves(), Math.floor(transition / drawModes.length)), drawMode);
      }
    } catch (error) {
      if (!(error instanceof Violation)) throw error;
    }
    return { steps: transitions.length, story: trace.lines, events: trace.events };
  }
}
