// A run's code, brought to where its history says that it is. This has no effects: it finds what the code wants next, or
// that the code no longer fits the steps that are recorded. A box keeps it, so that a step need not replay the earlier ones.

import type { AnyMessage } from "../agent.ts";
import { copyJson, type Json } from "../data/data.ts";
import { validateMessageBytes } from "../data/lengths.ts";
import { fieldsOf } from "../data/record.ts";
import { assert, errorLengthMax, messageOf, stackOf } from "../error.ts";
import { describeIssues, describeMismatch, type Schema } from "../schema.ts";
import { CancelledError, type Instruction, StepFailedError, type Workflow } from "./flow.ts";
import { Inbox } from "./inbox.ts";
import { childTypes } from "./protocol.ts";
import {
  type Closing,
  type Ending,
  type Run,
  type RunEvent,
  runLimits,
  type RunStep,
} from "./run.ts";
import { type Outcome, Scheduler, type Steps } from "./scheduler.ts";
import { type Command, type FlowState, newFlow } from "./tasks.ts";
import { isAbsentSignal, nullAsAbsent } from "../absent.ts";
import { trimResult } from "../trim_result.ts";
import { answerBodyFor } from "../fields/message.ts";
import { dropUnknown, validateBy } from "../fields/unknown.ts";

/** Why a run cannot go on with this code. */
export class StuckError extends Error {
  /** Where the code has thrown, as `trip.ts:12:5`. It is not stored, since each edit of the file would change it. */
  line: string | undefined;
}

/** Code throws these by mistake, and any other error on purpose. */
const bugClasses = [TypeError, RangeError, ReferenceError, SyntaxError, URIError];
const bugNames = [
  "AssertionError",
  "AmbientError",
  "ZodError",
  "$ZodError",
  "ValiError",
  "TraversalError",
];

const isBug = (thrown: unknown): boolean =>
  bugClasses.some((kind) => thrown instanceof kind) ||
  (thrown instanceof Error && bugNames.includes(thrown.name));

/** How often tasks may go on after one event. A loop over `all([])` takes no step, and would never end. */
const turnsMax = 50 * runLimits.steps;

export const nameOfStep = ({ kind, name }: Pick<RunStep, "kind" | "name">): string =>
  `${kind} ${name}`.trim();

export class Execution implements Steps {
  /** What is not recorded yet: steps, each with the time at which the code asked for it, and ends of steps. */
  readonly commands: (readonly [Command, at: number])[] = [];
  readonly closings: Closing[] = [];
  readonly inbox: Inbox = new Inbox();
  readonly #workflow: Workflow;
  readonly #run: Readonly<Run>;
  readonly #history: readonly RunEvent[];
  readonly #state: FlowState = { isReplaying: false, events: [], unused: new Map() };
  readonly #flow: { wallNow: number };
  readonly #scheduler: Scheduler;
  /** The steps that the code waits for. */
  readonly #open = new Map<number, Command>();
  /** How many events of the history it has had, and how many steps it has begun. */
  #position = 0;
  #count = 0;
  #turns = 0;
  /** The step that has ended last. */
  #latest: number | undefined;

  constructor(workflow: Workflow, run: Readonly<Run>, key: string) {
    const { beginning } = run;
    assert(beginning !== undefined, "only a run that has begun is executed");
    this.#workflow = workflow;
    this.#run = run;
    this.#history = run.history;
    const flow = this.#flow = newFlow(workflow, key, beginning, this.#state);
    this.#scheduler = new Scheduler(main(workflow, flow, beginning.input), this);
  }

  /** The events that it has published, and that are not sent yet. */
  get events(): AnyMessage[] {
    return this.#state.events;
  }

  get restart(): FlowState["restart"] {
    return this.#state.restart;
  }

  get isOver(): boolean {
    return (this.#scheduler.outcome ?? this.restart) !== undefined;
  }

  get isRecorded(): boolean {
    return this.commands.length + this.closings.length === 0;
  }

  /** False if another box has run the workflow meanwhile, and this one has applied its records to the same state. */
  follows({ history, handled, steps }: Readonly<Run>): boolean {
    return history === this.#history &&
      (this.isRecorded ? handled <= this.#position : handled < this.#position) &&
      steps.length === this.#count - this.commands.length;
  }

  awaits(step: number): boolean {
    return this.#open.has(step) && !this.isOver;
  }

  /**
   * Gives the code the events that it has not had. Returns how the run ends, if it does.
   *
   * @throws {StuckError} after which this execution is of no use.
   */
  catchUp(): Ending | undefined {
    const { history, handled } = this.#run;
    const isFirst = this.#position === 0;
    try {
      for (let event; (event = history[this.#position]) !== undefined; this.#position++) {
        if (this.isOver) continue;
        this.#state.isReplaying = this.#position < handled;
        this.#take(event);
      }
      if (isFirst) this.#requireRecordedSteps();
      return this.#ending();
    } catch (cause) {
      throw cause instanceof StuckError ? cause : this.#stuckBy(cause);
    }
  }

  #stuckBy(cause: unknown): StuckError {
    const latest = this.#latest;
    const place = latest === undefined
      ? "before any step has ended"
      : `after ${this.#describe(latest)}`;
    return new StuckError(`${cause}, ${place}`, { cause });
  }

  #take(event: RunEvent): void {
    const scheduler = this.#scheduler;
    this.#flow.wallNow = Math.max(this.#flow.wallNow, event[1]);
    this.#turns = 0;
    if (event[0] === "cancel") scheduler.cancel();
    else if (event[0] === "signal") this.inbox.add(event[2], event[3]);
    else if (event.length !== 2) this.#endStep(event);
    scheduler.run();
    // Only once all tasks wait, so that the signal that came first wins a race, and none is taken by a loser.
    for (let match; !this.isOver && (match = this.inbox.take()) !== undefined; scheduler.run()) {
      this.#close([match.step, "done"]);
      this.#endStep(["done", event[1], match.step, match.fields]);
    }
  }

  #endStep(event: RunEvent & { 2: number }): void {
    const [, , step] = event;
    if (step >= this.#count) throw this.#lacksStep();
    const command = this.#forget(step);
    // Its end was recorded while the run was stuck, and the code has cancelled it since.
    if (command === undefined) return;
    this.#latest = step;
    this.#scheduler.resume(step, this.#outcomeOf(command, event));
  }

  #outcomeOf({ kind, name, result, isTimed }: Command, event: RunEvent & { 2: number }): Outcome {
    if (event[0] === "failed") return { ok: false, error: new StepFailedError(name, event[3]) };
    if (event[0] === "due" || result === undefined) return { ok: true, value: undefined };
    const isAbsent = kind === "signal" && isAbsentSignal(result, event[3]);
    const stored = isAbsent ? undefined : event[3];
    const shown = kind === "ask" ? answerBodyFor(result, stored) as Json : stored;
    const value = read(
      this.#workflow,
      result,
      shown,
      () => `result of ${this.#describe(event[2])}`,
    );
    // Undefined would look like the timeout.
    if (isAbsent && isTimed) return { ok: true, value: value ?? {} };
    return {
      ok: true,
      value: kind === "ask" ? { ...copyJson(event[3]) as object, ...value as object } : value,
    };
  }

  #forget(step: number): Command | undefined {
    const command = this.#open.get(step);
    this.#open.delete(step);
    if (command?.kind === "signal") this.inbox.stopWaiting(command.name, step);
    return command;
  }

  begin(instruction: Instruction): number {
    const command = instruction as Command;
    const step = this.#count++;
    const recorded = this.#run.steps[step];
    if (recorded === undefined) this.#addCommand(step, command);
    else if (recorded.kind !== command.kind || recorded.name !== command.name) {
      throw this.#otherPath(step, `has "${nameOfStep(command)}" in its place`);
    } else if (recorded.digest !== command.digest) {
      throw this.#otherPath(step, "gives it other arguments");
    }
    this.#open.set(step, command);
    if (command.kind === "signal") this.inbox.wait(command.name, step);
    return step;
  }

  #addCommand(step: number, command: Command): void {
    const problem = this.#state.isReplaying
      ? "the code takes another path, since the run had no such step at this point"
      : validateRoom(step, this.#run) ?? command.validate?.();
    if (problem === undefined) this.commands.push([command, this.#flow.wallNow]);
    else throw new StuckError(`Cannot begin step ${step + 1} (${nameOfStep(command)}): ${problem}`);
  }

  abandon(step: number): void {
    this.#forget(step);
    this.#close([step, "cancelled"]);
  }

  #close(closing: Closing): void {
    if (this.#run.steps[closing[0]]?.end?.[0] === closing[1]) return;
    if (this.#state.isReplaying) throw this.#otherPath(closing[0], "no longer waits for it");
    this.closings.push(closing);
  }

  interrupt(): void {
    this.#state.unused.clear();
  }

  mayGoOn(thrown?: unknown): boolean {
    if (this.#state.mistake !== undefined) throw this.#state.mistake;
    if (thrown instanceof StuckError) throw thrown;
    if (thrown !== undefined && isBug(thrown)) {
      const line = /^ +at .*\/([^/]+:\d+:\d+)\)?$/m.exec(stackOf(thrown))?.[1];
      throw Object.assign(this.#stuckBy(thrown), { line });
    }
    if (++this.#turns > turnsMax) {
      throw new RangeError("The workflow loops without waiting for a step");
    }
    return this.restart === undefined;
  }

  #requireRecordedSteps(): void {
    const { steps } = this.#run;
    if (this.#count < steps.length) throw this.#lacksStep();
    const ended = this.#open.keys().find((step) =>
      this.awaits(step) && steps[step]?.end !== undefined
    );
    if (ended !== undefined) {
      throw this.#otherPath(ended, "still waits for it, though it has ended");
    }
  }

  #ending(): Ending | undefined {
    const { outcome } = this.#scheduler;
    if (!this.isOver) return undefined;
    if (outcome?.ok === false) return failureOf(outcome.error);
    // Only now, since a task may be kept for later. After a restart, a task that waits may still hold some.
    const [unused] = this.#open.size === 0 ? this.#state.unused.values() : [];
    if (unused !== undefined) {
      throw new TypeError(
        `flow.${unused} was called without yield*, so it never ran. If it is not always needed, keep it as () => flow.${unused}(...)`,
      );
    }
    if (outcome === undefined) {
      return this.#run.isCancelled ? failureOf(new CancelledError()) : undefined;
    }
    if (typeof fieldsOf(outcome.value).next === "function") {
      throw new TypeError("Cannot return a generator: write return yield*");
    }
    return endingWith(this.#workflow, outcome.value);
  }

  #describe(step: number): string {
    const recorded = this.#run.steps[step];
    return `step ${step + 1}${recorded === undefined ? "" : ` (${nameOfStep(recorded)})`}`;
  }

  #lacksStep(): StuckError {
    return this.#otherPath(this.#count, this.isOver ? "ends before it" : "does not reach it");
  }

  #otherPath(step: number, how: string): StuckError {
    return new StuckError(`The code takes another path at ${this.#describe(step)}: it ${how}`);
  }
}

function* main(
  workflow: Workflow,
  flow: unknown,
  input: Json | undefined,
): Generator<Instruction, unknown, unknown> {
  return yield* workflow.run(flow as never, read(workflow, workflow.input, input, () => "input"));
}

/** The end of a run that has returned a value. The fields that its schema drops need not be storable. */
function endingWith({ output: schema, unknownFields }: Workflow, returned: unknown): Ending {
  const store = (output: unknown) => {
    const ending = copyJson({ status: "done" as const, output: output as Json });
    const problem = describeMismatch(schema, ending.output, "output") ??
      validateMessageBytes({ type: childTypes.answer, ...ending });
    if (problem !== undefined) throw new TypeError(`Cannot return this: ${problem}`);
    const known = unknownFields === "drop" ? dropUnknown(schema, ending.output) : ending.output;
    return known === ending.output ? ending : { ...ending, output: known as Json };
  };
  try {
    return store(returned);
  } catch (error) {
    const trimmed = trimResult(schema, returned, (candidate) => store(candidate).output);
    if (trimmed === undefined) throw error;
    return store(trimmed.value);
  }
}

/** A copy of a stored value, as its schema reads it. */
function read(
  workflow: Workflow,
  schema: Schema<unknown>,
  stored: Json | undefined,
  nameOf: () => string,
): unknown {
  const verdict = validateBy(workflow, schema, nullAsAbsent(schema, stored && copyJson(stored)));
  if (verdict.ok) return verdict.value;
  throw new StuckError(
    `The schema refuses the stored ${nameOf()}: ${describeIssues(verdict.issues)}`,
  );
}

function validateRoom(step: number, { size }: Readonly<Run>): string | undefined {
  const { steps, historyLength } = runLimits;
  const advice = "Call flow.restart before that, or give parts of the work to children";
  if (step >= steps) return `a run has at most ${steps} steps. ${advice}`;
  if (size.length <= historyLength) return undefined;
  return `its results and signals have more than ${historyLength} characters. ${advice}`;
}

export function failureOf(thrown: unknown): Ending {
  const status = thrown instanceof CancelledError ? "cancelled" : "failed";
  return { status, error: messageOf(thrown).slice(0, errorLengthMax) };
}
