// The states of each box in an exploration, with the result of each input. A box depends only on
// its own state, so each of its steps is computed once and reused in every state of the grid. A
// host cannot be copied, so a state is restored by replaying the inputs since the box started.
// Equal states must behave equally, so there is no hidden random generator: between two starts a
// box always draws the same number, unless the search picks a low or a high one for a step
// (`DrawMode`).

import { copyData, encodeData } from "../../core/data/data.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import {
  type Batch,
  type DurableImage,
  faultsIn,
  type Input,
} from "../../core/messages/envelope.ts";
import { assert } from "../../core/error.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { Host } from "../../core/host/host.ts";
import { isCheckNote } from "../../core/host/work_rules.ts";
import { dueTimer, workTimer } from "../../core/host/work/work.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import type { Clock } from "../world/clock.ts";
import { isForClient } from "../world/failure.ts";
import { Interner } from "./numbered.ts";
import { type RowTexts, rowTextsOf } from "../checks/row_texts.ts";

/** An input to a running box. For `timer`, the box's clock advances until the next timer is due. */
type BoxInput = Input | { readonly kind: "timer" };

export interface AgentCopy {
  readonly status: string;
  readonly state: object;
  /** Undefined unless the agent declares rows. */
  readonly rows?: RowTexts;
}

/** A state of a box. Equal states are the same object. */
export interface BoxState {
  readonly id: number;
  readonly box: BoxId;
  /** The agents by their ids; none while the box is down. */
  readonly agents: ReadonlyMap<AgentId, AgentCopy>;
  readonly up: boolean;
  /** How often the box has started. */
  readonly life: number;
  readonly now: number;
  /** When the next timer is due; undefined if none is armed. */
  readonly wakeAt: number | undefined;
  /** `wakeAt` in microseconds of the time that all boxes share, if they do. */
  readonly dueUs: number | undefined;
  /**
   * The records on the box's disk. `durable` encodes the state that they give, which different
   * journals may share.
   */
  readonly images: ReadonlyMap<AgentId, DurableImage>;
  readonly durable: string;
}

/** The result of an input to a box. */
export interface BoxStep extends Pick<Batch, "appends" | "sends" | "outputs" | "notes" | "faults"> {
  readonly id: number;
  readonly to: BoxState;
  /** Whether an agent has drawn a random number. */
  readonly hasDrawn: boolean;
}

/**
 * Which random numbers a step draws: the usual one of its box, a very small one, or a very large
 * one.
 */
export type DrawMode = "usual" | "low" | "high";

/** An input, and the time on the box's clock; `now` is undefined if the boxes share no time. */
interface TimedInput {
  readonly input: BoxInput;
  readonly now: number | undefined;
  readonly drawMode: DrawMode;
}

/** How a box reached a state: its latest start, and its inputs since. */
interface Origin {
  readonly life: Life;
  readonly inputs: readonly TimedInput[];
  readonly text: string;
}

/** A state, how the box has reached it, and the steps from it so far. */
interface Known {
  readonly state: BoxState;
  /** How the box has reached this state; undefined while it is down. */
  readonly origin: Origin | undefined;
  readonly steps: Map<number, BoxStep>;
}

/** The start of a box, and what its clock showed. */
interface Life {
  readonly down: BoxState;
  readonly now: number;
  readonly drawMode: DrawMode;
}

/** What all explored boxes have in common. */
export interface ExploredBoxOptions {
  readonly grid: Grid;
  /** The grid for every start but the first. */
  readonly laterGrid: Grid;
  readonly definitions: ReadonlyMap<string, AgentDefinition>;
  /** The clock of the box, if all boxes share one time; undefined if each has its own. */
  readonly clock: Clock | undefined;
}

/** How many steps in a row a box may take before it must be idle. */
const stepsMax = 1000;

/**
 * How often a step may draw the same number. After that the numbers vary, since the step may be
 * drawing until one suits it.
 */
const sameDrawsMax = 100;

/** An upper bound on the number of distinct inputs: more than a Map can hold. */
const inputsMax = 2 ** 25;

// The cache keys of the built-in inputs. The keys of the caller's inputs begin at `firstKey`.
const crashKey = 0;
const startKey = 1;
const timerKey = 2;
const firstKey = 3;

export const drawModes: readonly DrawMode[] = ["usual", "low", "high"];

const noWake = { wakeAt: undefined, dueUs: undefined };

/** The effects of a step that has none. */
export const nothing = {
  appends: [],
  sends: [],
  outputs: [],
  notes: [],
  faults: [],
  hasDrawn: false,
} as const;

/** The states of one box that the exploration has needed so far. */
export class ExploredBox {
  readonly #options: ExploredBoxOptions;
  readonly #known = new Interner<string, Known>();
  /** Numbers the shared times at which the box has taken a step, from 1. */
  readonly #times = new Map<number, number>();
  #steps = 0;

  constructor(box: BoxId, options: ExploredBoxOptions) {
    this.#options = options;
    const images = new Map<AgentId, DurableImage>();
    this.#down({ box, life: 0, now: 0, images, durable: "" });
  }

  /** How many different states the box has been seen in. */
  get states(): number {
    return this.#known.size;
  }

  /** The state with this id. The state before the first start has the id 0. */
  state(id: number): BoxState {
    return this.#known.get(id).state;
  }

  /** Crashes the box. Its disk has everything that it ever appended; its memory is lost. */
  crash(from: BoxState): BoxStep {
    const { steps } = this.#known.get(from.id);
    return steps.get(crashKey) ?? this.#keep(steps, crashKey, nothing, this.#down(from));
  }

  /** @param us The time that all boxes share, if they do. */
  start(down: BoxState, us: number | undefined, drawMode: DrawMode): BoxStep {
    assert(!down.up, "only a box that is down can start");
    const { steps } = this.#known.get(down.id);
    const key = this.#keyOf(startKey, us, drawMode);
    const known = steps.get(key);
    if (known !== undefined) return known;
    const life = { down, now: this.#nowAt(us) ?? down.now, drawMode };
    const run = new Run(life, this.#options);
    return this.#keep(steps, key, run.boot, this.#state(run, life, []));
  }

  /** Lets the clock advance until the next timer is due. */
  wake(from: BoxState, us: number | undefined, drawMode: DrawMode): BoxStep {
    return this.#computeStep(from, { kind: "timer" }, timerKey, us, drawMode);
  }

  /**
   * @param id Distinguishes this input from all others that this box may get: a whole number from
   * 0.
   */
  stepFrom(
    from: BoxState,
    input: Input,
    id: number,
    us: number | undefined,
    drawMode: DrawMode,
  ): BoxStep {
    return this.#computeStep(from, input, firstKey + id, us, drawMode);
  }

  #computeStep(
    from: BoxState,
    input: BoxInput,
    id: number,
    us: number | undefined,
    drawMode: DrawMode,
  ): BoxStep {
    const { origin, steps } = this.#known.get(from.id);
    const key = this.#keyOf(id, us, drawMode);
    const known = steps.get(key);
    if (known !== undefined) return known;
    assert(origin !== undefined, "only a box that is up takes inputs");
    const { life } = origin;
    const run = new Run(life, this.#options);
    for (const earlier of origin.inputs) run.handleInput(earlier);
    if (run.text() !== origin.text) {
      throw new Error(`Cannot explore ${from.box}: the same inputs have given two states`);
    }
    const timed = { input, now: this.#nowAt(us), drawMode };
    const done = run.handleInput(timed);
    return this.#keep(steps, key, done, this.#state(run, life, [...origin.inputs, timed]));
  }

  #keyOf(input: number, us: number | undefined, drawMode: DrawMode): number {
    const time = us === undefined ? 0 : this.#times.getOrInsert(us, this.#times.size + 1);
    return (time * drawModes.length + drawModes.indexOf(drawMode)) * inputsMax + input;
  }

  #nowAt(us: number | undefined): number | undefined {
    return us === undefined ? undefined : this.#options.clock?.now(us);
  }

  #keep(steps: Known["steps"], key: number, done: Omit<BoxStep, "id" | "to">, to: BoxState) {
    return steps.getOrInsert(key, { ...done, to, id: this.#steps++ });
  }

  #down(from: Pick<BoxState, "box" | "life" | "now" | "images" | "durable">): BoxState {
    const { box, life, now, images, durable } = from;
    return this.#known.intern(`down ${life} ${now} ${durable}`, (id) => ({
      state: { id, box, agents: new Map(), up: false, life, now, ...noWake, images, durable },
      origin: undefined,
      steps: new Map(),
    })).state;
  }

  #state(run: Run, from: Life, inputs: readonly TimedInput[]): BoxState {
    const { host, now, life, wakeAt, images } = run;
    const text = run.text();
    return this.#known.intern(text, (id) => {
      const agents = new Map(copyData(run.agents()).map(({ agent, ...copy }) => [agent, copy]));
      const dueUs = wakeAt === undefined ? undefined : this.#options.clock?.reaches(wakeAt);
      // Include which agents have records: they have started before, even if their state does not
      // show it.
      const durable = encodeData([host.snapshot(), [...images.keys()]]);
      return {
        state: { id, box: host.box, agents, up: true, life, now, wakeAt, dueUs, images, durable },
        origin: { life: from, inputs, text },
        steps: new Map(),
      };
    }).state;
  }
}

/** One incarnation of a box: its host, from a start until a crash. */
class Run {
  readonly host: Host;
  readonly life: number;
  readonly boot: Omit<BoxStep, "id" | "to">;
  now: number;
  wakeAt: number | undefined;
  /** The current contents of the disk. */
  readonly images: Map<AgentId, DurableImage>;
  #drawMode: DrawMode;
  /** How many numbers the present step has drawn. */
  #draws = 0;

  constructor({ down, now, drawMode }: Life, { grid, laterGrid, definitions }: ExploredBoxOptions) {
    const { box, images } = down;
    this.life = down.life + 1;
    this.now = now;
    this.images = new Map(images);
    this.#drawMode = drawMode;
    // Each incarnation draws different numbers, so that a nonce from before a crash is not
    // repeated.
    const usual = this.life * 0.618_033_988_75 % 1;
    const numbers = { usual, low: usual / 100, high: 1 - usual / 100 };
    const random = () => {
      const drawn = numbers[this.#drawMode];
      return ++this.#draws <= sameDrawsMax ? drawn : drawn * this.#draws % 1;
    };
    const used = this.life === 1 ? grid : laterGrid;
    this.host = new Host({ box, grid: used, definitions, seed: 0n, random, checks: true });
    this.boot = this.#runUntilIdle(this.host.boot(now, images));
  }

  handleInput({ input, now = this.now, drawMode }: TimedInput): Omit<BoxStep, "id" | "to"> {
    this.now = Math.max(this.now, now);
    this.#drawMode = drawMode;
    this.#draws = 0;
    if (input.kind !== "timer") return this.#runUntilIdle(this.host.step(this.now, [input]));
    assert(this.wakeAt !== undefined, "a timer is armed");
    this.now = Math.max(this.now, this.wakeAt);
    return this.#runUntilIdle(this.host.step(this.now, []));
  }

  /** All agents with their live states, which are not copied. */
  agents(): (AgentCopy & { readonly agent: AgentId })[] {
    return this.host.agents.map((agent) => {
      const instance = this.host.instanceOf(agent);
      const { status = "idle", state = {}, definition } = instance ?? {};
      return { agent, status, state, ...definition?.rows && { rows: rowTextsOf(instance) } };
    });
  }

  /** Encodes everything that determines the box's next steps. */
  text(): string {
    const { life, now, host: { timers } } = this;
    const agents = this.agents();
    // Only the stored data have the last id of each collection.
    const stored = agents.some(({ rows }) => rows) ? this.host.snapshot() : null;
    return encodeData([life, now, timers, agents, stored, [...this.images.keys()]]);
  }

  /**
   * Runs the host until it is idle. An agent that has thrown for a client's message restarts from
   * the disk at once.
   */
  #runUntilIdle(first: Batch): Omit<BoxStep, "id" | "to"> {
    const batches: Batch[] = [];
    // Due work continues by a timer with no delay. Fire that timer at once, since it is no choice
    // of the search.
    const hasDueWork = () => {
      const { name, at = Infinity } = this.host.nextTimer ?? {};
      return (name === workTimer || name === dueTimer) && at <= this.now;
    };
    const faulted: AgentId[] = [];
    for (let last = first;;) {
      batches.push(last);
      for (const { agent, record } of last.appends) {
        this.images.set(agent, { records: [...this.images.get(agent)?.records ?? [], record] });
      }
      // Any other fault ends the search.
      const allowed = last.faults.filter((fault) => isForClient(fault, this.host.grid));
      faulted.push(...allowed.map(({ agent }) => agent));
      const agent = faulted.shift();
      if (agent === undefined && !last.busy && !hasDueWork()) break;
      assert(batches.length < stepsMax, `${this.host.box} comes to rest`);
      last = agent === undefined
        ? this.host.step(this.now, [])
        : this.host.revive(this.now, agent, this.images.get(agent));
    }
    this.wakeAt = batches.at(-1)?.wakeAt;
    return {
      appends: batches.flatMap((batch) => batch.appends),
      sends: batches.flatMap((batch) => batch.sends),
      outputs: batches.flatMap((batch) => batch.outputs),
      notes: batches.flatMap((batch) => batch.notes).filter(({ event }) => !isCheckNote(event)),
      faults: batches.flatMap(faultsIn),
      hasDrawn: this.#draws > 0,
    };
  }
}
