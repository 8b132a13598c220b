// The states of an exploration: of the whole grid, and of each box, with the result of each input. A box depends
// only on its own state, so each of its steps runs once, in however many states of the grid it occurs. A host
// cannot be copied, so the life of the box is replayed. For equal states to behave equally, everything that
// decides what happens next must be part of the state. So each life of a box draws the same number again and again, unless
// chance decides otherwise for one step.

import { copyData, encodeData } from "../../core/data.ts";
import type { AgentDefinition } from "../../core/define.ts";
import type {
  Append,
  Batch,
  DurableImage,
  Envelope,
  Fault,
  Input,
  Note,
  Outgoing,
  Output,
} from "../../core/envelope.ts";
import { assert } from "../../core/error.ts";
import type { Grid } from "../../core/grid.ts";
import { Host } from "../../core/host.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import type { Clock } from "../world/clock.ts";
import type { BoxEvent } from "../world/event.ts";

/** What may happen to a running box. `timer`: its clock advances until the next timer is due. */
export type BoxInput = Input | { readonly kind: "timer" };

export interface AgentCopy {
  readonly status: string;
  readonly state: object;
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
  /** The same in microseconds of the time that all boxes share, if they do. */
  readonly dueUs: number | undefined;
  /** The contents of its disk, and the same as text: different journals may have the same contents. */
  readonly images: ReadonlyMap<AgentId, DurableImage>;
  readonly durable: string;
}

/** The result of an input to a box. */
export interface BoxStep {
  readonly id: number;
  readonly to: BoxState;
  readonly appends: readonly Append[];
  readonly sends: readonly Outgoing[];
  readonly outputs: readonly Output[];
  readonly notes: readonly Note[];
  readonly faults: readonly Fault[];
  /** Whether an agent has drawn a random number. */
  readonly hasDrawn: boolean;
}

/** Which random numbers a step draws: the usual one of its box, a very small one, or a very large one. */
export type Luck = "usual" | "low" | "high";

/** An input, and what the box's clock showed; undefined if that clock runs by itself. */
interface TimedInput {
  readonly input: BoxInput;
  readonly now: number | undefined;
  readonly luck: Luck;
}

/** How a box reached a state: the start of its life, and its inputs since. */
interface Origin {
  readonly life: Life;
  readonly inputs: readonly TimedInput[];
  readonly text: string;
}

/** The start of a box, and what its clock showed. */
interface Life {
  readonly down: BoxState;
  readonly now: number;
  readonly luck: Luck;
}

/** What all explored boxes have in common. */
export interface BoxOptions {
  readonly grid: Grid;
  /** The grid for every start but the first. */
  readonly laterGrid: Grid;
  readonly definitions: ReadonlyMap<string, AgentDefinition>;
  /** The clock of the box, if all boxes share one time; undefined if each has its own. */
  readonly clock: Clock | undefined;
}

/** Something that may happen next. */
export type Choice =
  & { readonly luck?: Luck }
  & (
    | { readonly kind: "deliver" | "lose"; readonly link: number; readonly index: number }
    | { readonly kind: "timer" | "crash" | "start"; readonly box: number }
    | { readonly kind: "act"; readonly act: number }
  );

/** The path to a state, last step first. */
export interface Path {
  readonly before: Path | undefined;
  readonly choice: Choice;
}

/** A message between boxes. Equal messages are the same object. */
export interface Letter {
  readonly id: number;
  readonly envelope: Envelope;
}

/** What a judge remembers. Equal memories are the same object. */
export interface Seen {
  readonly id: number;
  readonly value: unknown;
}

/** A state of the whole grid. */
export interface Whole {
  readonly path: Path | undefined;
  /** The time of all boxes; undefined if each has its own. */
  readonly us: number | undefined;
  readonly boxes: readonly BoxState[];
  /** The messages in flight from each box to each, oldest first: link `from * boxes + to`. */
  readonly links: readonly (readonly Letter[])[];
  /** How many more messages may be lost, timers fire, boxes crash and steps draw unusual numbers. */
  readonly losses: number;
  readonly timers: number;
  readonly crashes: number;
  readonly draws: number;
  readonly seen: Seen;
}

/** How many steps in a row a box may take before it must be idle. */
const stepsMax = 1000;

/** How often a step may draw the same number. Then it gets others, since it may draw until it likes one. */
const sameDrawsMax = 100;

const noWake = { wakeAt: undefined, dueUs: undefined };

const nothing = {
  ...{ appends: [], sends: [], outputs: [], notes: [], faults: [], hasDrawn: false },
} as const;

/** The states of one box that the exploration has needed so far. */
export class ExploredBox {
  /** The box before its first start. */
  readonly initial: BoxState;
  readonly #options: BoxOptions;
  readonly #states = new Map<string, BoxState>();
  readonly #origins: (Origin | undefined)[] = [];
  readonly #steps = new Map<string, BoxStep>();

  constructor(box: BoxId, options: BoxOptions) {
    this.#options = options;
    const images = new Map<AgentId, DurableImage>();
    this.initial = this.#down({ box, life: 0, now: 0, images, durable: "" });
  }

  /** How many different states the box has been seen in. */
  get states(): number {
    return this.#states.size;
  }

  /** Crashes the box. Its disk has everything that it ever appended; its memory is lost. */
  crash(from: BoxState): BoxStep {
    return this.#once(`${from.id} crash`, () => ({ ...nothing, to: this.#down(from) }));
  }

  /** @param us The time that all boxes share, if they do. */
  start(down: BoxState, us?: number, luck: Luck = "usual"): BoxStep {
    assert(!down.up, "only a box that is down can start");
    return this.#once(`${down.id} start ${us} ${luck}`, () => {
      const life = { down, now: this.#nowAt(us) ?? down.now, luck };
      const run = new Run(life, this.#options);
      return { ...run.boot, to: this.#state(run, life, []) };
    });
  }

  /**
   * @param key Distinguishes this input from all others that this box may get.
   * @param us The time that all boxes share, if they do.
   */
  take(from: BoxState, input: BoxInput, key: string, us?: number, luck: Luck = "usual"): BoxStep {
    return this.#once(`${from.id} ${key} ${us} ${luck}`, () => {
      const origin = this.#origins[from.id];
      assert(origin !== undefined, "only a box that is up takes inputs");
      const { life } = origin;
      const run = new Run(life, this.#options);
      for (const earlier of origin.inputs) run.take(earlier);
      if (run.text() !== origin.text) {
        throw new Error(`Cannot explore ${from.box}: the same inputs have given two states`);
      }
      const timed = { input, now: this.#nowAt(us), luck };
      const done = run.take(timed);
      return { ...done, to: this.#state(run, life, [...origin.inputs, timed]) };
    });
  }

  #nowAt(us: number | undefined): number | undefined {
    return us === undefined ? undefined : this.#options.clock?.now(us);
  }

  #once(key: string, take: () => Omit<BoxStep, "id">): BoxStep {
    return this.#steps.getOrInsertComputed(key, () => ({ ...take(), id: this.#steps.size }));
  }

  #down(from: Pick<BoxState, "box" | "life" | "now" | "images" | "durable">): BoxState {
    const { box, life, now, images, durable } = from;
    const known = { box, life, now, images, durable, up: false, ...noWake };
    return this.#intern(`down ${life} ${now} ${durable}`, { ...known, agents: new Map() });
  }

  #state(run: Run, from: Life, inputs: readonly TimedInput[]): BoxState {
    const { host, now, life, wakeAt } = run;
    const text = run.text();
    const images = run.images();
    return this.#states.get(text) ?? this.#intern(text, {
      box: host.box,
      agents: new Map(copyData(run.agents()).map(({ agent, ...copy }) => [agent, copy] as const)),
      up: true,
      ...{ life, now, wakeAt },
      dueUs: wakeAt === undefined ? undefined : this.#options.clock?.reaches(wakeAt),
      images,
      // An agent with records has started before, even if they have left no trace.
      durable: encodeData([host.snapshot(), [...images.keys()]]),
    }, { life: from, inputs, text });
  }

  #intern(text: string, state: Omit<BoxState, "id">, origin?: Origin): BoxState {
    return this.#states.getOrInsertComputed(text, () => {
      this.#origins.push(origin);
      return { ...state, id: this.#states.size };
    });
  }
}

/** One life of a box, from its start on. */
class Run {
  readonly host: Host;
  readonly life: number;
  readonly boot: Omit<BoxStep, "id" | "to">;
  now: number;
  wakeAt: number | undefined;
  readonly #before: BoxState["images"];
  readonly #records = new Map<AgentId, string[]>();
  #luck: Luck;
  /** How many numbers the present step has drawn. */
  #draws = 0;

  constructor({ down, now, luck }: Life, { grid, laterGrid, definitions }: BoxOptions) {
    const { box, images } = down;
    this.life = down.life + 1;
    this.now = now;
    this.#before = images;
    this.#luck = luck;
    // Each life draws its own numbers: a nonce that was used before a crash must not come again.
    const usual = this.life * 0.618_033_988_75 % 1;
    const numbers = { usual, low: usual / 100, high: 1 - usual / 100 };
    const random = () => {
      const drawn = numbers[this.#luck];
      return ++this.#draws <= sameDrawsMax ? drawn : drawn * this.#draws % 1;
    };
    const used = this.life === 1 ? grid : laterGrid;
    this.host = new Host({ box, grid: used, definitions, seed: 0n, random, checks: true });
    this.boot = this.#settle(this.host.boot(now, images));
  }

  take({ input, now = this.now, luck }: TimedInput): Omit<BoxStep, "id" | "to"> {
    this.now = Math.max(this.now, now);
    this.#luck = luck;
    this.#draws = 0;
    if (input.kind !== "timer") return this.#settle(this.host.step(this.now, [input]));
    assert(this.wakeAt !== undefined, "a timer is armed");
    this.now = Math.max(this.now, this.wakeAt);
    return this.#settle(this.host.step(this.now, []));
  }

  /** All agents themselves, not copies. */
  agents(): (AgentCopy & { readonly agent: AgentId })[] {
    return this.host.agents.map((agent) => {
      const { status = "idle", state = {} } = this.host.inspect(agent) ?? {};
      return { agent, status, state };
    });
  }

  /** Everything that decides what happens next. */
  text(): string {
    const { life, now, host: { timers } } = this;
    return encodeData([life, now, timers, this.agents(), [...this.images().keys()]]);
  }

  /** The current contents of the disk. */
  images(): BoxState["images"] {
    const images = new Map(this.#before);
    for (const [agent, records] of this.#records) {
      images.set(agent, { records: [...images.get(agent)?.records ?? [], ...records] });
    }
    return images;
  }

  /** Runs the host until it is idle. */
  #settle(first: Batch): Omit<BoxStep, "id" | "to"> {
    const batches = [first];
    for (let last = first; last.busy; batches.push(last)) {
      assert(batches.length < stepsMax, `${this.host.box} comes to rest`);
      last = this.host.step(this.now, []);
    }
    this.wakeAt = batches.at(-1)?.wakeAt;
    const appends = batches.flatMap((batch) => batch.appends);
    for (const { agent, record } of appends) {
      this.#records.getOrInsertComputed(agent, () => []).push(record);
    }
    return {
      appends,
      sends: batches.flatMap((batch) => batch.sends),
      outputs: batches.flatMap((batch) => batch.outputs),
      notes: batches.flatMap((batch) => batch.notes),
      faults: batches.flatMap((batch) => batch.faults),
      hasDrawn: this.#draws > 0,
    };
  }
}

/** Everything that may happen next, if the boxes `victims` may crash. */
export function* choicesOf(
  state: Whole,
  victims: readonly string[],
  reorder = false,
): Generator<Choice> {
  for (const [link, letters] of state.links.entries()) {
    for (let index = 0; index < (reorder ? letters.length : Math.min(1, letters.length)); index++) {
      yield { kind: "deliver", link, index };
      if (state.losses > 0) yield { kind: "lose", link, index };
    }
  }
  // If boxes share one time, no timer fires before an earlier one of another box.
  const nextUs = Math.min(...state.boxes.map(({ dueUs = Infinity }) => dueUs));
  for (const [box, { up, wakeAt, dueUs = nextUs, box: id }] of state.boxes.entries()) {
    if (!up) yield { kind: "start", box };
    const isNext = Math.max(dueUs, state.us ?? 0) <= Math.max(nextUs, state.us ?? 0);
    if (wakeAt !== undefined && isNext && state.timers > 0) yield { kind: "timer", box };
    if (up && state.crashes > 0 && victims.includes(id)) {
      yield { kind: "crash", box };
    }
  }
}

/** The item of a list that must be there. */
export function at<T>(list: readonly T[], index: number): T {
  const item = list[index];
  assert(item !== undefined, `there is an item ${index}`);
  return item;
}

/** Equal for equal states and for no others: it contains the whole state. */
export function keyOf(
  { boxes, links, losses, timers, crashes, draws, seen, us }: Whole,
): string {
  let key = `${us} ${losses} ${timers} ${crashes} ${draws} ${seen.id}`;
  for (const { id } of boxes) key += ` ${id}`;
  for (const letters of links) {
    key += "/";
    for (const { id } of letters) key += `${id} `;
  }
  return key;
}

export function effectsOf({ to: { box }, appends, notes, outputs, faults }: BoxStep): BoxEvent[] {
  const atUs = 0;
  return [
    ...notes.map((note) => ({ kind: "note", atUs, box, note } as const)),
    ...appends.map((append) => ({ kind: "append", atUs, box, append } as const)),
    ...outputs.map((output) => ({ kind: "output", atUs, box, output } as const)),
    ...faults.map((fault) => ({ kind: "fault", atUs, box, fault } as const)),
  ];
}
