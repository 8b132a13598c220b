// People at simulated terminals: they type a line, wait for its answer, think, and type the next. If the box goes down,
// the answer never comes, and the next line is typed when the box is up again.

import type { Json } from "../../core/data/data.ts";
import { type Random, randomInteger } from "../../core/random.ts";
import type { Stage } from "../search/scenario.ts";
import type { Client } from "./workload.ts";
import type { World } from "../world/world.ts";
import type { WorldEvent } from "../world/event.ts";

export interface TypistOptions {
  readonly world: World;
  /** The agent whose terminal it is. */
  readonly agent: string;
  readonly box: string;
  /** How long the typist thinks before a line, in virtual milliseconds. */
  readonly think: () => number;
  /** Called when the typist is about to type: returns the next line, or undefined if no line is left. */
  readonly next: () => string | undefined;
  /** Whether the last line gets an answer; default true. */
  readonly awaits?: () => boolean;
  /** Takes a line that was printed while an answer is awaited. Returns false if it is not the answer. */
  readonly answered: (text: string) => boolean | void;
  /** The answer will never come. */
  readonly lost: () => void;
}

/**
 * Thinking times that spread this many lines over `durationMs`: evenly, so that something is always under way, or
 * several in quick succession, so that much is under way at once, and then a long pause.
 */
export function paceOf(random: Random, lines: number, durationMs: number): () => number {
  const evenUs = Math.ceil(2_000 * durationMs / Math.max(1, lines));
  if (random() < 0.5) return () => randomInteger(random, 0, evenUs) / 1000;
  const shortUs = randomInteger(random, 1, 20_000);
  const pauseUs = Math.ceil(10_000 * durationMs / Math.max(1, lines));
  return () => randomInteger(random, 0, random() < 0.8 ? shortUs : pauseUs) / 1000;
}

/** How many volleys of racing requests fit into the time of the faults. */
const volleys = 4;

/** The thinking times of a client that makes so many requests. In a run with races, all clients begin their volleys together. */
export function paceIn(
  { random, safetyMs, world, hasRaces, hasChurn }: Omit<Stage<never>, "sizes" | "violated">,
  requests: number,
): () => number {
  // Churn makes the clients ask at its own moments.
  if (!hasRaces || hasChurn) return paceOf(random, requests, safetyMs);
  const periodMs = Math.ceil(safetyMs / volleys);
  return () =>
    randomInteger(random, 0, 1000) / 1000 +
    (random() * requests < 1 ? periodMs - world.now % periodMs : 0);
}

export class Typist {
  readonly #options: TypistOptions;
  #waits = false;
  /** There are no more lines to type. */
  #finished = false;
  #gone = false;
  /** Counts the lines and the crashes, so that plans from before one are ignored after it. */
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

  /** There are more lines to type: asks for the next one, if the typist had finished. */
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

  /** The box of this terminal will stay in its present state forever. */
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
  /** What the history calls it. */
  readonly name: string;
  /** The agent whose terminal it has. */
  readonly agent: string;
  readonly box: string;
  /** How many calls it makes during the faults, and how many must be answered after them; default 1. */
  readonly calls: number;
  readonly callsAfterwards?: number;
  /** Draws the next call: what to type, and the operation that the model knows. Without one there is no answer. */
  readonly next: () => { readonly text: string; readonly operation: Json | undefined };
  /** What a printed line says of the last call: its result, or that it has failed; undefined if nothing. */
  readonly answerIn: (
    text: string,
  ) => { readonly result: Json } | { readonly certain: boolean } | undefined;
}

/** Makes one call after the other at a terminal, and records them in the history. */
export class Caller implements Client {
  committed = 0;
  readonly box: string;
  readonly #options: CallerOptions;
  readonly #typist: Typist;
  #left: number;
  /** How many calls must still be answered, so that every run has some after the faults. */
  #owed = 0;
  /** Counts the calls of unknown outcome. They may happen concurrently with later ones, so these get a new client. */
  #lives = 0;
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
        this.#lives++;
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
   * Faults that follow a timer make a program report timeouts that its workload may not list. Such
   * a call has an unknown outcome. It stays open for as long again as the faults have lasted, so
   * that a late answer is not taken for that of the next line.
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
      : history.invoke(`${name}.${this.#lives}`, operation, world.nowUs);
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
      this.#lives++;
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
