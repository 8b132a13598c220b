// Finds the set-aside step that each step of a repaired run stands for, and gives the code the ends
// of those steps in their old order. An activity, a question or a child is known by its name and
// arguments. A wait has no arguments, and is known by its place (waits.ts).

import { BinaryHeap } from "@std/data-structures/binary-heap";
import { fieldsOf } from "../data/record.ts";
import { inputOf } from "./history.ts";
import {
  childKeyOf,
  type EarlierEnd,
  isWait,
  nameOfStep,
  type Run,
  type SetAsideStep,
} from "./run.ts";
import { idOf, mustComeAgain } from "./set_aside.ts";
import { digestUnderKey, setChildKey, type StepCommand } from "./tasks.ts";
import type { BegunWait } from "./waits.ts";

/** The exceptions that a plan makes, by the ids of set-aside steps; see repair_plan.ts. */
export interface Matching {
  /** These steps stand for the next step of their name that has no equal one. */
  readonly loose: ReadonlySet<number>;
  /** These cancelled steps begin again, since the code would wait for them for ever. */
  readonly restarted: ReadonlySet<number>;
  /** The ids of the set-aside steps that the plan's preview has come to, by the numbers of the new steps. */
  readonly foreseen?: ReadonlyMap<number, number>;
}

/** A step that the code has asked for, and that is not recorded yet. */
export interface RequestedStep {
  readonly number: number;
  readonly command: StepCommand;
  /** Which of the code's calls of this name it is, counted from 1. */
  readonly call: number;
  /** The set-aside step that it stands for; undefined if it is new. */
  readonly earlier: SetAsideStep | undefined;
  readonly isRedone: boolean;
}

/** How many changed steps of one name are compared with a new input. */
export const comparedMax = 256;

type Due = readonly [EarlierEnd, step: number];

const byOrder = ([a, first]: Due, [b, second]: Due): number => a.order - b.order || first - second;

export class Matcher {
  /** The steps that are not recorded yet, by their numbers. */
  readonly requests = new Map<number, RequestedStep>();
  /** The set-aside steps that no step stands for yet. */
  readonly unmatched: Set<SetAsideStep>;
  /** The steps that take over an earlier end, by their numbers. */
  readonly earlierEnds = new Map<number, EarlierEnd>();
  /** The steps in `earlierEnds` that the code had cancelled, and waits for again. */
  readonly cancelled = new Set<number>();
  /** The unmatched steps that the code may not leave out. */
  readonly #required: Set<SetAsideStep>;
  /** The number of the last step in `Matching.foreseen`; or -1. */
  readonly #lastForeseen: number;
  readonly #run: Readonly<Run>;
  readonly #matching: Matching | undefined;
  /** The unmatched steps, under each of the keys by which a command may find them. */
  readonly #index = new Map<string, Set<SetAsideStep>>();
  /** How many steps of each name the code has begun, and which of those each step is. */
  readonly #callCounts = new Map<string, number>();
  readonly #calls: number[] = [];
  readonly #ids: number[] = [];
  /** For each step, the id of the latest step of its task that is older than the repair. */
  readonly #anchors: number[] = [];
  readonly #childKeys = new Set<string | undefined>();
  readonly #sleeps = new Set<number>();
  readonly #due = new BinaryHeap<Due>(byOrder);

  constructor(run: Readonly<Run>, matching?: Matching) {
    const { steps, repair: { steps: setAside = [] } = {} } = run;
    this.#run = run;
    this.#matching = matching;
    this.unmatched = new Set(setAside.filter(({ verdict }) => verdict !== "redone"));
    this.#required = new Set(this.unmatched.values().filter(mustComeAgain));
    this.#lastForeseen = matching?.foreseen?.keys().reduce((a, b) => Math.max(a, b), -1) ?? -1;
    for (const step of this.unmatched) {
      for (const key of this.#keysOf(step)) this.#index.getOrInsert(key, new Set()).add(step);
    }
    // After a forced repair, a child with a changed input keeps its key. That child then refuses to start,
    // and so does not run twice.
    for (const step of run.repair?.isForced ? steps : [...steps, ...setAside]) {
      if (step.kind === "child") this.#childKeys.add(childKeyOf(step));
    }
  }

  /** Whether the code has yet to come to a step that it may not leave out. */
  get lacksRequired(): boolean {
    return this.#required.values().some(mustComeAgain);
  }

  /** Whether the unrecorded steps rely on a plan that has foreseen further set-aside steps. */
  get isBehindPlan(): boolean {
    return this.#lastForeseen >= this.#ids.length && this.#exceptions().length > 0;
  }

  /**
   * Whether an unrecorded step uses an exception that the plan does not cover. Beyond its first steps,
   * a plan covers only redone steps and their time limits, where its preview has come to them.
   */
  get hasLeftPlan(): boolean {
    const exceptions = this.#exceptions();
    if (exceptions.length === 0) return false;
    const { restarted, foreseen } = this.#matching ?? {};
    const requests = [...this.requests.values()];
    const isRedo = (step?: SetAsideStep) => step?.verdict === "redo" && !isWait(step);
    const isLimit = ({ id, kind, place }: SetAsideStep) =>
      kind === "sleep" && place?.[1] !== undefined && restarted?.has(id);
    return !requests.some(({ earlier }) => isRedo(earlier)) ||
      !exceptions.every((step) => isRedo(step) || isLimit(step)) ||
      requests.some(({ number, earlier }) => foreseen?.get(number) !== earlier?.id);
  }

  /**
   * Whether the execution can take further events. An unrecorded step would miss the end of the work
   * that it takes over, and a forced repair logs what each of its plans repeats.
   */
  get mayBeCached(): boolean {
    if (this.#run.repair?.isForced) return this.#matching === undefined && this.requests.size === 0;
    return this.requests.values().every(({ earlier, isRedone }) => !earlier || isRedone);
  }

  /** The id of a step that has begun, given its number. -1, which means no step, stays -1. */
  idOf(step: number): number {
    return this.#ids[step] ?? -1;
  }

  /** Whether a set-aside step of the same kind and name is unmatched. */
  hasAlike(command: StepCommand): boolean {
    return this.#first(nameOfStep(command)) !== undefined;
  }

  /**
   * Notes a step that the code begins. Returns whether it stands for one from before the repair.
   * A wait counts as new until {@linkcode beginWait}.
   *
   * @param previous The number of the step that its task ended last; or -1.
   */
  begin(number: number, command: StepCommand, previous: number): boolean {
    this.#ids[number] = idOf(this.#run, number);
    this.#anchors[number] = this.#anchors[previous] ?? -1;
    if (command.kind === "sleep") this.#sleeps.add(number);
    const name = nameOfStep(command);
    const call = this.#calls[number] = (this.#callCounts.get(name) ?? 0) + 1;
    this.#callCounts.set(name, call);
    if (number >= this.#run.steps.length) {
      this.requests.set(number, { number, command, call, earlier: undefined, isRedone: false });
    }
    const find = () => this.#first(`${name} call ${call}`) ?? this.#findEqual(command);
    return !isWait(command) && this.#match(number, command, find);
  }

  /** Like {@linkcode begin}, for a wait whose rival is known. */
  beginWait(wait: BegunWait): boolean {
    return this.#match(wait.number, wait.command, () => this.#findWait(wait));
  }

  /** Notes that the run now has this many recorded steps. */
  forgetRequests(recorded: number): void {
    for (const number of this.requests.keys()) if (number < recorded) this.requests.delete(number);
  }

  /** Removes the oldest end that the code may get after so many events and cancels. */
  takeEnd(events: number, cancels: number): EarlierEnd["event"] {
    const [end, step] = this.#due.peek() ?? [];
    if (end?.event === undefined || end.events > events || end.cancels > cancels) return undefined;
    this.#due.pop();
    return (end.event as readonly unknown[]).with(2, step) as unknown as typeof end.event;
  }

  /** The set-aside steps that unrecorded steps may have taken by an exception of the matching. */
  #exceptions(): SetAsideStep[] {
    const { loose, restarted } = this.#matching ?? {};
    return [...this.requests.values()].flatMap(({ command, earlier }) => {
      if (earlier === undefined) return [];
      const isEqual = !isWait(earlier) && earlier.digest === command.digest;
      return restarted?.has(earlier.id) || (loose?.has(earlier.id) && !isEqual) ? [earlier] : [];
    });
  }

  #match(number: number, command: StepCommand, find: () => SetAsideStep | undefined): boolean {
    const recorded = this.#run.steps[number];
    const earlier = recorded ? undefined : find() ?? this.#findLoose(command);
    const known = recorded ?? earlier;
    if (command.hasDefaultKey) this.#chooseKey(command, known && childKeyOf(known));
    if (known?.id === undefined) return false;
    this.#ids[number] = this.#anchors[number] = known.id;
    const isRedone = earlier !== undefined && this.#take(number, command, earlier);
    const end = isRedone ? undefined : known.earlierEnd;
    if (end !== undefined) this.earlierEnds.set(number, end);
    if (end?.event !== undefined) this.#due.push([end, number]);
    else if (end !== undefined) this.cancelled.add(number);
    return true;
  }

  /** Lets a step stand for a set-aside one. Returns whether it runs again. */
  #take(number: number, command: StepCommand, earlier: SetAsideStep): boolean {
    const isRedone = earlier.verdict === "redo" ||
      this.#matching?.restarted.has(earlier.id) === true;
    this.unmatched.delete(earlier);
    this.#required.delete(earlier);
    for (const key of this.#keysOf(earlier)) this.#index.get(key)?.delete(earlier);
    const call = this.#calls[number] ?? 0;
    this.requests.set(number, { number, command, call, earlier, isRedone });
    return isRedone;
  }

  /**
   * Steps that followed each other keep their order. Those that ran together may now begin in any
   * order, so the one with the most similar input is taken.
   */
  #findLoose(command: StepCommand): SetAsideStep | undefined {
    const key = `${nameOfStep(command)} loose`;
    const first = this.#first(key, (step) => canEnd(step, command));
    if (first === undefined || isWait(command)) return first;
    const [, endedAt = Infinity] = first.end ?? [];
    const input = inputOf(command);
    let best = { step: first, equal: countEqual(first.input, input) };
    for (const step of this.#index.get(key)?.values().take(comparedMax) ?? []) {
      if (step.since >= endedAt && step.since > first.since) break;
      const equal = countEqual(step.input, input);
      if (equal > best.equal) best = { step, equal };
    }
    return best.step;
  }

  #findEqual(command: StepCommand): SetAsideStep | undefined {
    const name = nameOfStep(command);
    const equal = this.#first(`${name} with ${command.digest}`);
    if (equal !== undefined || !command.hasDefaultKey) return equal;
    // Default keys count the children, so they change if the code adds or removes a child.
    return this.#first(name, (step) => step.digest === digestUnderKey(command, childKeyOf(step)));
  }

  #findWait({ number, command, previous, rival, at }: BegunWait): SetAsideStep | undefined {
    const isSignal = command.kind === "signal";
    const find = (place: string, id: number | undefined) =>
      this.#first(
        `${nameOfStep(command)} ${place} ${id}`,
        (step) => isSignal ? canEnd(step, command) : hasSameTime(step, command, at),
      );
    // A sleep is matched after the signal that it races, so it cannot identify that one.
    let before = number - 1;
    while (isSignal && this.#sleeps.has(before)) before--;
    const findWithoutPlace = () => find("begun after", this.idOf(before));
    if (rival !== undefined) {
      if (this.#isNew(rival)) return undefined;
      const id = this.idOf(rival);
      return find("beside", id) ?? find("begun before", id) ?? findWithoutPlace();
    }
    // A signal that a step has prompted goes to the next wait for it, even after new steps. But
    // the time of a sleep counts from the step just before it.
    const placed = find("follows", this.idOf(previous)) ??
      (isSignal ? find("follows", this.#anchors[previous] ?? -1) : undefined);
    // The step that began last may be another task's, which says nothing of a wait after a new step.
    return placed ?? (this.#isNew(previous) ? undefined : findWithoutPlace());
  }

  /** Whether a step that has begun stands for none from before the repair; false for -1. */
  #isNew(step: number): boolean {
    return (this.#anchors[step] ?? -1) !== this.idOf(step);
  }

  /** A child keeps its key through a repair, and a new child must not get the key of an old one. */
  #chooseKey(command: StepCommand, known: string | undefined): void {
    let key = known ?? command.detail;
    while (known === undefined && this.#childKeys.has(key)) key += "+";
    this.#childKeys.add(key);
    if (key !== undefined && key !== command.detail) setChildKey(command, key);
  }

  #first(
    key: string,
    fits: (step: SetAsideStep) => boolean = () => true,
  ): SetAsideStep | undefined {
    return this.#index.get(key)?.values().find(fits);
  }

  #keysOf(step: SetAsideStep): string[] {
    const name = nameOfStep(step);
    if (step.call !== undefined) return [`${name} call ${step.call}`];
    const isLoose = this.#matching?.loose.has(step.id);
    return [
      name,
      `${name} ${identityOf(step)}`,
      ...step.begunBefore === undefined ? [] : [`${name} begun before ${step.begunBefore}`],
      ...isLoose ? [`${name} loose`] : [],
    ];
  }
}

/** How many values two inputs have in the same places. */
export function countEqual(a: unknown, b: unknown): number {
  if (typeof a !== "object" || a === null) return Number(a !== undefined && a === b);
  const other = fieldsOf(b);
  const own = fieldsOf(a);
  let sum = 0;
  for (const name in own) sum += countEqual(own[name], other[name]);
  return sum;
}

function identityOf(step: SetAsideStep): string {
  if (!isWait(step)) return `with ${step.digest}`;
  if (step.place === undefined) return `begun after ${step.begunAfter}`;
  const [follows, rival] = step.place;
  return rival === undefined ? `follows ${follows}` : `beside ${rival}`;
}

/** A wait without a timeout cannot stand for one that has timed out, unless that one is redone. */
const canEnd = ({ kind, end, verdict }: SetAsideStep, { ms }: StepCommand): boolean =>
  kind !== "signal" || end?.[0] !== "timed out" || ms !== undefined || verdict === "redo";

/** Whether two sleeps are equally long, or end at the same time. */
function hasSameTime(
  { since, dueAt }: SetAsideStep,
  { ms }: StepCommand,
  wallNow: number,
): boolean {
  if (dueAt === undefined || ms === undefined) return dueAt === ms;
  return dueAt - since === Math.ceil(ms) || Math.max(dueAt, wallNow) === Math.ceil(wallNow + ms);
}
