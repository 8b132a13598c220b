// People at simulated terminals: they type a line, wait for its answer, think, and type the next.
// If the box goes down, the answer never comes, and the next line is typed when the box is up
// again.

import type { Json } from "../../core/data/data.ts";
import { type Random, randomInteger } from "../../core/random.ts";
import type { Stage } from "../search/scenario.ts";
import type { WorkloadClient } from "./workload.ts";
import type { World } from "../world/world.ts";
import type { WorldEvent } from "../world/event.ts";

export interface TypistOptions {
  readonly world: World;
  /** The agent at whose terminal the typist types. */
  readonly agent: string;
  readonly box: string;
  /** How long the typist thinks before a line, in virtual milliseconds. */
  readonly think: () => number;
  /**
   * Called when the typist is about to type: returns the next line, or undefined if no line is
   * left.
   */
  readonly next: () => string | undefined;
  /** Whether the last line gets an answer; default true. */
  readonly awaits?: () => boolean;
  /**
   * Takes a line that was printed while an answer is awaited. Returns false if it is not the
   * answer.
   */
  readonly answered: (text: string) => boolean | void;
  /** Called when the awaited answer will never come. */
  readonly lost: () => void;
}

/**
 * Thinking times that spread this many lines over `durationMs`: evenly, so that something is always
 * under way, or several in quick succession, so that much is under way at once, and then a long
 * pause.
 */
export function paceOf(random: Random, lines: number, durationMs: number): () => number {
  const evenUs = Math.ceil(2_000 * durationMs / Math.max(1, lines));
  if (random() < 0.5) return () => randomInteger(random, 0, evenUs) / 1000;
  const shortUs = randomInteger(random, 1, 20_000);
  const pauseUs = Math.ceil(10_000 * durationMs / Math.max(1, lines));
  return () => randomInteger(random, 0, random() < 0.8 ? shortUs : pauseUs) / 1000;
}

/** How many bursts of racing requests happen while the faults last. */
const volleys = 4;

/**
 * Returns a function that draws a client's pauses between its requests. In a run with races, all
 * clients begin their bursts together.
 */
export function paceIn(
  { random, safetyMs, world, hasRaces, hasChurn }: Omit<Stage<never>, "sizes" | "violated">,
  requests: number,
): () => number {
  // The fault `churn` makes the clients ask at moments of its own choosing.
  if (!hasRaces || hasChurn) return paceOf(random, requests, safetyMs);
  const periodMs = Math.ceil(safetyMs / volleys);
  return () =>
    randomInteger(random, 0, 1000) / 1000 +
    (random() * requests < 1 ? periodMs - world.now % periodMs : 0);
}

export class Typist {
  readonly #options: TypistOptions;
  #waits = false;
  /** Whether there are no more lines to type. */
  #finished = false;
  #gone = false;
  /**
   * Counts lines and crashes, so that typing that was scheduled before one of them is cancelled.
   */
  #turn = 0;

  constructor(options: TypistOptions) {
    this.#options = options;
    options.world.observe((event) => this.#onEvent(event));
  }

  /** Whether no answer is awaited, and nothing more will be typed. */
  get done(): boolean {
    return this.#gone || (this.#finished && !this.#waits);
  }

  /** Whether an answer is awaited. */
  get waits(): boolean {
    return this.#waits;
  }

  /** Resumes a typist that had finished, because there are more lines to type. */
  wake(): void {
    const { world, box } = this.#options;
    if (!this.#finished) return;
    this.#finished = false;
    if (!this.#waits && world.isUp(box)) this.#think();
  }

  /** Types the next line now, instead of thinking any longer. */
  hurry(): void {
    if (this.#waits || !this.#options.world.isUp(this.#options.box)) return;
    this.#finished = false;
    this.#turn++;
    this.#type();
  }

  /** Waits no longer for the answer, and goes on to the next line. */
  giveUp(): void {
    if (!this.#waits) return;
    this.#lose();
    this.#think();
  }

  /** Ends the typist for good, because its box will never be healed. */
  leave(): void {
    this.#gone = true;
  }

  #onEvent(event: WorldEvent): void {
    const { agent, box } = this.#options;
    if (event.kind === "start" && event.box === box) this.#think();
    else if (event.kind === "crash" && event.box === box) this.#lose();
    else if (event.kind === "output" && event.output.agent === agent && this.#waits) {
      const { output } = event.output.output;
      if (output.type !== "print" || this.#options.answered(output.text) === false) return;
      this.#waits = false;
      this.#think();
    }
  }

  #lose(): void {
    this.#turn++;
    if (!this.#waits) return;
    this.#waits = false;
    this.#options.lost();
  }

  #think(): void {
    const { world, think } = this.#options;
    const turn = ++this.#turn;
    world.at(world.now + think(), () => {
      if (turn === this.#turn && !this.#gone) this.#type();
    });
  }

  #type(): void {
    const line = this.#options.next();
    if (line === undefined) {
      this.#finished = true;
      return;
    }
    this.#waits = this.#options.awaits?.() ?? true;
    this.#options.world.line(this.#options.agent, line);
    if (!this.#waits) this.#think();
  }
}

export interface CallerOptions extends Omit<Stage<never>, "sizes" | "violated"> {
  /** The caller's name in the history. */
  readonly name: string;
  /** The agent at whose terminal the caller types. */
  readonly agent: string;
  readonly box: string;
  /**
   * How many calls to make during the faults, and how many must be answered after them (default 1).
   */
  readonly calls: number;
  readonly callsAfterwards?: number;
  /**
   * Draws the next call: the line to type, and the model's operation. A line without an operation
   * gets no answer.
   */
  readonly next: () => { readonly text: string; readonly operation: Json | undefined };
  /**
   * Reads the last call's result or failure from a printed line; undefined if the line has neither.
   */
  readonly answerIn: (
    text: string,
  ) => { readonly result: Json } | { readonly certain: boolean } | undefined;
}

/** Makes one call after the other at a terminal, and records them in the history. */
export class TerminalCaller implements WorkloadClient {
  committed = 0;
  readonly box: string;
  readonly #options: CallerOptions;
  readonly #typist: Typist;
  #left: number;
  /** How many calls must still be answered, so that every run has some after the faults. */
  #owed = 0;
  /**
   * Counts the calls of unknown outcome. Such a call may take effect concurrently with later ones,
   * so the caller then takes a new name in the history.
   */
  #unknownCalls = 0;
  #text = "";
  #call: number | undefined;
  /** The last line that was printed during the open call, unless it answers that call. */
  #stray: string | undefined;
  #isHealed = false;

  constructor(options: CallerOptions) {
    const { world, agent, box, calls } = options;
    this.#options = options;
    this.box = box;
    this.#left = calls;
    this.#typist = new Typist({
      world,
      agent,
      box,
      think: paceIn(options, calls),
      next: () => this.#next(),
      awaits: () => this.#call !== undefined,
      answered: (text) => this.#answered(text),
      lost: () => {
        this.#unknownCalls++;
        options.count("answers lost");
      },
    });
  }

  get done(): boolean {
    return this.#typist.done;
  }

  get waitsFor(): string | undefined {
    if (this.done) return undefined;
    const { agent } = this.#options;
    const stray = this.#stray === undefined
      ? ""
      : `; it has printed ${JSON.stringify(this.#stray)}, which the workload's answers do not list`;
    return `${agent} has not answered ${JSON.stringify(this.#text || "anything")}${stray}`;
  }

  askNow(): void {
    this.#owed = Math.max(1, this.#owed);
    this.#typist.hurry();
  }

  heal(core: readonly string[]): void {
    if (!core.includes(this.box)) return this.#typist.leave();
    this.#owed = this.#options.callsAfterwards ?? 1;
    this.#isHealed = true;
    this.#typist.wake();
    this.#giveUpLater();
  }

  /**
   * Gives up a call after an unexpected line. Faults that are scaled to a program's timers make it
   * report timeouts that its workload may not list, and such a call has an unknown outcome. The
   * call stays open for as long again as the faults have lasted, so that a late answer is not taken
   * for that of the next line.
   */
  #giveUpLater(): void {
    const { world, safetyMs, timeScale = 1 } = this.#options;
    if (timeScale === 1 || !this.#isHealed || this.#stray === undefined) return;
    const call = this.#call;
    world.at(world.now + safetyMs, () => {
      if (call === this.#call) this.#typist.giveUp();
    });
  }

  #next(): string | undefined {
    if (this.#left-- <= 0 && this.#owed <= 0) return undefined;
    const { next, name, history, world } = this.#options;
    const { text, operation } = next();
    this.#text = text;
    this.#stray = undefined;
    this.#call = operation === undefined
      ? undefined
      : history.invoke(`${name}.${this.#unknownCalls}`, operation, world.nowUs);
    if (operation === undefined) this.#commit();
    return text;
  }

  #answered(text: string): boolean {
    const { answerIn, history, world, count } = this.#options;
    const answer = answerIn(text);
    if (this.#call === undefined) return false;
    this.#stray = answer === undefined ? text : undefined;
    if (answer === undefined) {
      this.#giveUpLater();
      return false;
    }
    if ("result" in answer) {
      history.answer(this.#call, answer.result, world.nowUs);
      this.#commit();
    } else {
      this.#unknownCalls++;
      if (answer.certain) history.fail(this.#call);
      count(answer.certain ? "calls failed" : "calls of unknown outcome");
    }
    return true;
  }

  #commit(): void {
    this.committed++;
    this.#owed--;
  }
}
