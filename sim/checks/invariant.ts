// Invariants: a user's own read-only checks on the states of a simulated grid's agents. They run
// after every handler, and after every event that may have changed what they read. The requests and
// changes of an agent are shown to them once they are committed.

import { WholeAgents } from "../../core/host/whole_agents.ts";
import type { Done } from "../../core/contract/agent.ts";
import type { CollectionOf } from "../../core/contract/rows.ts";
import type { DeepReadonly, Json } from "../../core/data/data.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { isAgentDefinition } from "../../core/definitions/validate_definition.ts";
import { messageOf, unlessThrown } from "../../core/error.ts";
import type { AgentEntry, Grid } from "../../core/grid/grid.ts";
import type { AgentId } from "../../core/id.ts";
import { roleOf } from "../../core/grid/parts.ts";
import { isCodeError, validateAnswer, ViewError } from "./code_errors.ts";
import { PastViews, type Scene, type Sighting } from "./past_views.ts";
import { ReadOnly, withBuiltInsForViews } from "./read_only.ts";
import { statesAround, statesToShow } from "./shown_states.ts";
import { CommittedSteps, type WorldWithSteps } from "./committed_steps.ts";
import { describeView, type Shown, type StepReport, StepReports } from "./step_reports.ts";
import type { AnsweredRequest, EntityChange, RequestTypeOf, RowsView } from "./step_views.ts";
import { fieldsOf, ownValue } from "../../core/data/record.ts";
import { sourceOf } from "../../core/data/view_source.ts";
import { StateChanges, watchSyncs } from "./state_changes.ts";
import type { StandIn } from "../world/devices/stand_in.ts";
import { describeThrown, placeOfThrow } from "../world/thrown.ts";
import { placesIn } from "../world/workflow_runs.ts";
import type { World } from "../world/world.ts";
import { outsideHandlers } from "../../core/in_handlers.ts";
import type { FailureCause } from "../world/failure.ts";
import { type OptionTable, validateOptions } from "../../core/text/option_table.ts";
import { agentIn } from "../../core/host/inner_view.ts";
import { isInfrastructure } from "../world/service_words.ts";
import { decodeRows, type RowTexts, rowTextsOf, validateCollection } from "./row_texts.ts";

/** An agent as an invariant sees it. */
export interface AgentView<S> {
  /** The agent's name in the grid file. */
  readonly id: string;
  /** The box that runs the agent now. */
  readonly box: string;
  /** The `type` in the agent's definition, whatever the grid file calls that type. */
  readonly type: string;
  /** The agent's state in memory. While `synced` is false, a crash may still undo some of it. */
  readonly state: DeepReadonly<S>;
  /** Whether everything that the agent's box has appended is on disk. */
  readonly synced: boolean;
  /**
   * Set once the faults have ended, if the agent's box stays cut off for good, as `faults.quorum`
   * allows.
   */
  readonly isLeftOut?: true;
}

/** A grid as an invariant sees it. */
export interface View {
  /** Virtual milliseconds since the run began, with the time that was skipped. */
  readonly now: number;
  /** The true time of day. The `ctx.wallNow` of each box is a little off. */
  readonly wallNow: number;
  /**
   * The running agents, in the order of the grid file. Agents on boxes that are down have no state
   * to show.
   */
  readonly agents: readonly AgentView<unknown>[];
  /**
   * The agents of one type. The definition also gives their states a TypeScript type.
   *
   * @throws {TypeError} if the grid has none.
   */
  of<S>(definition: AgentDefinition<S>): readonly AgentView<S>[];
  /** The entities of all agents of a type with `keyedBy`, from every running shard. */
  entities<D>(
    definition: AgentDefinition<{ readonly durable: ReadonlyMap<string, D> }>,
  ): ReadonlyMap<string, DeepReadonly<D>>;
  /**
   * All rows that an entity has in a collection, in the order of their ids. An entity that
   * `entities` lacks has none.
   *
   * @throws {TypeError} if the agent has no such collection.
   */
  rows<G extends AgentDefinition, Name extends CollectionOf<G>>(
    definition: G,
    key: string,
    collection: Name,
  ): RowsView<G, Name>;
  /**
   * The state of a stand-in.
   *
   * @throws {TypeError} if the grid names none of this name.
   */
  standIn<S>(standIn: StandIn<S>): DeepReadonly<S>;
  /** The lines that an agent has printed so far. A crash does not undo them. */
  printed(agent: string): readonly string[];
}

/** Something that must be true. Give it to {@linkcode defineInvariant}. */
export interface Invariant<M = unknown, G = unknown> {
  /** What must be true, as a sentence. */
  readonly doc: string;
  /**
   * Creates what the invariant remembers from one check to the next, once for each run. A step that
   * a crash has undone causes no failure by being remembered.
   */
  memory?(): M;
  /**
   * Checks the grid after every handler, and after every event that may have changed what the last
   * check read. Throws an error if it finds something that must never happen. To return
   * false, a text or an error is a mistake, which fails the run.
   */
  always?(view: View, memory: M): Done;
  /**
   * Returns true once everything that must happen has happened; until then false, or a string that
   * says what is missing. Called as often as `always`, once the faults are over and every request
   * is answered. The first call's view omits the agents with `isLeftOut`.
   */
  eventually?(view: View, memory: M): boolean | string;
  /** Checks the grid for the last time, and throws as `always` does. */
  atEnd?(view: View, memory: M): Done;
  /** The definition of the agent or workflow that `onRequest` and `onChange` check. */
  readonly agent?: G;
  /**
   * By their types, checks of the agent's requests and queries. Each is called once for a request,
   * when its answer is committed, and throws as `always` does. `before` is the state before the
   * request's first step, and `after` that after the step that answers.
   */
  readonly onRequest?: {
    readonly [T in RequestTypeOf<G>]?: (answered: AnsweredRequest<G, T>, memory: M) => Done;
  };
  /**
   * Checks each committed step of the agent that has changed a durable state or rows, and throws as
   * `always` does.
   */
  onChange?(change: EntityChange<G>, memory: M): Done;
}

const invariantOptions: OptionTable<Invariant> = {
  doc: true,
  memory: true,
  always: true,
  eventually: true,
  atEnd: true,
  agent: true,
  onRequest: true,
  onChange: true,
};

/**
 * Makes an invariant from its definition, for a module that the "simulation" of a grid names.
 *
 * @example Two agents never hold the same lock.
 * ```ts
 * import { defineAgent } from "ovid";
 * import { defineInvariant } from "ovid/sim";
 * import { z } from "zod";
 *
 * const worker = defineAgent({
 *   type: "worker",
 *   doc: "Works while it holds the lock.",
 *   protocol: { grant: z.object({}) },
 *   init: () => ({ holds: false }),
 *   on: { grant: (state) => void (state.holds = true) },
 * });
 *
 * const exclusion = defineInvariant({ // To be the default export of a file.
 *   doc: "One worker at a time holds the lock.",
 *   always(view) {
 *     const holders = view.of(worker).filter(({ state }) => state.holds);
 *     if (holders.length > 1) throw new Error(`${holders.map(({ id }) => id)} hold the lock`);
 *   },
 * });
 * ```
 *
 * @throws {TypeError} if the definition contradicts itself.
 */
export function defineInvariant<M = undefined, G = unknown>(invariant: Invariant<M, G>): Invariant {
  const problem = validateInvariant(invariant);
  if (problem !== undefined) throw new TypeError(`Cannot define an invariant: ${problem}`);
  // The cast is safe: an invariant gets only its own memory, and the steps of its own agent.
  return Object.freeze(invariant) as Invariant;
}

export function validateInvariant(value: unknown): string | undefined {
  if (typeof value !== "object" || value === null) return "it is not an object";
  const unknown = validateOptions(value, invariantOptions);
  if (unknown !== undefined) return unknown;
  const { doc, memory, always, eventually, atEnd, agent, onRequest, onChange } = value as Partial<
    Invariant
  >;
  if (typeof doc !== "string" || doc === "") {
    return "doc is empty, expected a sentence on what must be true";
  }
  for (const [name, part] of Object.entries({ memory, always, eventually, atEnd, onChange })) {
    if (part !== undefined && typeof part !== "function") return `${name} is not a function`;
  }
  if ((onRequest ?? onChange) !== undefined) return validateStepChecks(agent, onRequest);
  if (agent !== undefined) return "agent needs onRequest or onChange";
  return always === undefined && eventually === undefined && atEnd === undefined
    ? "it looks at nothing, expected always, eventually, atEnd, onRequest or onChange"
    : undefined;
}

function validateStepChecks(agent: unknown, onRequest: unknown = {}): string | undefined {
  if (!isAgentDefinition(agent)) {
    return "onRequest and onChange need agent, the definition of an agent or a workflow";
  }
  if (typeof onRequest !== "object" || onRequest === null) {
    return "onRequest is not an object, expected a function for each type of request to check";
  }
  const types = Object.keys({ ...agent.requests, ...agent.queries });
  for (const [type, check] of Object.entries(onRequest)) {
    if (typeof check !== "function") return `onRequest.${type} is not a function`;
    if (!types.includes(type)) {
      return `onRequest.${type} names no request or query of ${agent.type}, which has ${
        types.join(", ") || "none"
      }`;
    }
  }
}

/** The type of the agent whose steps an invariant checks. */
const checkedTypeOf = ({ agent }: Invariant): string | undefined =>
  (agent as AgentDefinition | undefined)?.type;

/** An invariant, and its name in reports. */
export interface NamedInvariant {
  /** The name that failures are reported under. */
  readonly name: string;
  /** What must be true. */
  readonly invariant: Invariant;
}

/** The parts of a world that invariants read. */
export type Watched =
  & Pick<World, "grid" | "types" | "now" | "wallNow" | "inspect" | "printed" | "observe">
  & Partial<Pick<World, "handlers" | "staging" | "hostOf" | "clock" | "nowUs">>
  & { readonly skippedMs?: number; readonly activities: Pick<World["activities"], "states"> }
  & {
    /** The rows of an agent, in a world without `hostOf`. */
    rowsOf?(agent: AgentId): RowTexts;
  };

export type { Shown };

type Placed = readonly [agent: Sighting, since: number];

type When = "always" | "eventually" | "atEnd";

interface Tracked extends NamedInvariant {
  memory: unknown;
  /** The `PastViews.revision` from which `memory` was built. */
  revision: number;
  /** The calls of `onRequest` and `onChange`, by how many checks `PastViews` had at the time. */
  readonly stepCalls: Map<number, (() => unknown)[]>;
  /** The cached result of each check function, valid until the counters of `StateChanges` grow. */
  readonly answers: { [when in When]: Answer | undefined };
}

/** The result of a check function, with the counters of `StateChanges` that it depends on. */
interface Answer {
  readonly value: unknown;
  readonly states: number;
  readonly syncs: number | undefined;
}

/** What a check has read of its view. Each level includes the lower ones. */
const reading = {
  nothing: 0,
  states: 1,
  synced: 2,
  /** The check has read the time, printed lines, or the states of Ovid's own agents. */
  anything: 3,
} as const;

/** The worlds of `ovid explore` do not tell of their handlers. */
const hasSteps = (world: Watched): world is Watched & WorldWithSteps =>
  world.handlers !== undefined;

/** With a type that the grid lacks, an invariant would always hold. */
function requireType({ types }: Watched, type: string): void {
  if (types.has(type)) return;
  throw new ViewError(`the grid has no agent whose definition has the type "${type}"`);
}

/** Checks the invariants of one run. */
export class InvariantWatch {
  shown: Shown = (_definition, state) => state;
  /**
   * During a change of the grid: the stage at which an agent or its group came to its place. Once
   * an agent has run in its new place, the old instance is hidden, though it may not know yet that
   * it was replaced.
   *
   * @internal
   */
  sinceOf: (entry: AgentEntry) => number = () => 0;
  /** The invariant that was broken, or not true yet, at the last check. */
  broken: FailureCause | undefined;
  readonly #world: Watched;
  readonly #grid: Grid;
  readonly #violated: (finding: FailureCause) => never;
  readonly #tracked: readonly Tracked[];
  /** Undefined without invariants. */
  readonly #changes: StateChanges | undefined;
  /** What the running check has read so far, as a level of `reading`. */
  #read: number = reading.nothing;
  /** The history of views, for rebuilding memories; undefined unless an invariant has a memory. */
  #past: PastViews<When> | undefined;
  /**
   * An error from a check in the middle of a step. It is thrown later, since the host would take it
   * for a fault of its agent.
   */
  #failure: { readonly error: unknown; readonly states: { [name: string]: Json } } | undefined;
  /** The states that a failed `onRequest` or `onChange` has seen. */
  #shownStates: { [name: string]: Json } | undefined;
  /** The agents that have had an output since the last check. */
  readonly #printers: AgentId[] = [];
  /**
   * False until the first check after an event. Until then boxes start one by one, and an invariant
   * must never see only a part of a grid that has had no crash.
   */
  #hasBegun = false;
  readonly #own = new Map<AgentId, boolean>();
  /** The agents on boxes that stay cut off after the faults have ended. */
  #leftOut: ReadonlySet<string> = new Set();
  readonly #readOnly = new ReadOnly();
  /**
   * By shard, the latest term of each replicated agent. An executor of an earlier term may not know
   * that it was replaced.
   */
  readonly #terms = new Map<string, number>();
  /** By agent, the highest {@linkcode sinceOf} among the places in which the agent has run. */
  readonly #places = new Map<string, number>();
  /** Undefined unless an invariant has an `agent`. */
  #steps: { readonly committed: CommittedSteps; readonly reports: StepReports } | undefined;
  readonly #isSynced: (box: string) => boolean = () => true;

  /**
   * @param grid The agents to check: those of the file, without the clients.
   * @param memories What the invariants remember from before; default: nothing.
   */
  constructor(
    world: Watched,
    invariants: readonly NamedInvariant[],
    violated: (finding: FailureCause) => never,
    grid: Grid = world.grid,
    memories?: readonly unknown[],
  ) {
    this.#world = world;
    this.#grid = grid;
    this.#violated = violated;
    this.#tracked = invariants.map((each, index) => ({
      ...each,
      memory: memories ? memories[index] : this.#run(each, () => each.invariant.memory?.()),
      revision: 0,
      stepCalls: new Map(),
      answers: { always: undefined, eventually: undefined, atEnd: undefined },
    }));
    if (invariants.length === 0) return;
    this.#isSynced = watchSyncs(world);
    this.#changes = new StateChanges(world, (agent) => this.#isOwn(agent));
    if (invariants.some(({ invariant }) => invariant.always)) this.#watchHandlers();
    this.#watchSteps();
  }

  #watchSteps(): void {
    const world = this.#world;
    const types = new Set(this.#tracked.flatMap(({ invariant }) => checkedTypeOf(invariant) ?? []));
    if (types.size === 0 || !hasSteps(world)) return;
    for (const tracked of this.#tracked) {
      const type = checkedTypeOf(tracked.invariant);
      if (type !== undefined) this.#run(tracked, () => requireType(world, type));
    }
    this.#steps = {
      committed: new CommittedSteps(world, types, (entry) => this.sinceOf(entry)),
      reports: new StepReports(world, (definition, state) => this.shown(definition, state)),
    };
  }

  #watchHandlers(): void {
    const { handlers } = this.#world;
    if (handlers && this.#tracked.some(({ invariant }) => invariant.memory)) {
      this.#past = new PastViews();
      this.#world.observe((event) =>
        event.kind === "output" && this.#printers.push(event.output.agent)
      );
    }
    const hook = (look: (box: string, agent: AgentId) => void) => (box: string, agent: AgentId) => {
      if (!this.#hasBegun || this.#failure !== undefined || !this.#isOwn(agent)) return;
      try {
        outsideHandlers(() => look(box, agent));
      } catch (error) {
        const mismatch = this.broken?.mismatch;
        this.#failure = { error, states: mismatch ? this.states(mismatch.seen) : {} };
      }
    };
    handlers?.observe({
      starting: hook((box) =>
        this.#past && this.#agents(box).map((each) => this.#past?.follow(each))
      ),
      ended: hook((box, agent) => this.#checkAll("always", box, agent)),
    });
  }

  /**
   * Whether `agent` is one that the grid file names, and no replica. An agent with `boxes` has no
   * grid entry under its own name.
   */
  #isOwn(agent: AgentId): boolean {
    const known = this.#own.get(agent);
    if (known !== undefined) return known;
    const { agents } = this.#world.grid;
    const isOwn = this.#grid.agents.has(agent)
      ? !new WholeAgents(agents.values()).isPart(agent) &&
        !this.#world.inspect(agent)?.definition.replica
      : !agents.has(agent);
    return this.#own.getOrInsert(agent, isOwn);
  }

  /** Notes that the faults have ended for the boxes in `core`. The other boxes stay cut off. */
  heal(core: readonly string[]): void {
    const entries = this.#grid.agents.values().filter(({ box }) => !core.includes(box));
    this.#leftOut = new Set(entries.map(({ id }) => id));
    for (const { answers } of this.#tracked) answers.eventually = undefined;
  }

  /** Checks the grid after an event. */
  checkAlways(): void {
    this.#hasBegun = true;
    this.#checkAll("always");
    this.#checkSteps();
  }

  #checkSteps(): void {
    if (this.#steps === undefined) return;
    for (const step of this.#steps.committed.take()) {
      for (const report of this.#steps.reports.of(step)) {
        for (const tracked of this.#tracked) {
          if (checkedTypeOf(tracked.invariant) === step.definition.type) {
            this.#checkReport(tracked, report);
          }
        }
      }
    }
  }

  #checkReport(tracked: Tracked, { request, pointers, view: build }: StepReport): void {
    const { invariant } = tracked;
    const check = request === undefined
      ? invariant.onChange
      : ownValue(invariant.onRequest, request);
    const view = check && build(invariant.agent as AgentDefinition);
    if (check === undefined || view === undefined) return;
    const call = () => Reflect.apply(check, invariant, [this.#readOnly.show(view), tracked.memory]);
    const part = request === undefined ? "onChange" : `onRequest.${request}`;
    this.#run(tracked, () => this.#callWithMemory(tracked, call), part, (finding) => {
      const broken = {
        ...finding,
        text: `${finding.text}\n${describeView(view)}`,
        steps: pointers,
      };
      this.#shownStates = statesAround(view);
      return broken;
    });
    if (tracked.memory === undefined) return;
    tracked.answers.always = tracked.answers.eventually = undefined;
    const count = this.#past?.checks?.length;
    if (count !== undefined) tracked.stepCalls.getOrInsert(count, []).push(call);
  }

  /** Checks the grid for the last time. */
  end(): void {
    this.#checkSteps();
    this.#checkAll("always");
    this.#checkAll("atEnd");
  }

  /** The first invariant whose `eventually` is not true yet; undefined if all are true. */
  waitsFor(): string | undefined {
    let scene: Scene | undefined;
    for (const tracked of this.#tracked) {
      const { name, invariant } = tracked;
      if (invariant.eventually === undefined) continue;
      const known = this.#knownAnswer(tracked, "eventually");
      const found = known
        ? known.value
        : this.#check(tracked, "eventually", scene ??= this.#capture("eventually"));
      if (found === true) continue;
      const missing = typeof found === "string" ? found : undefined;
      const text = `Invariant ${name} stays false with all work done: ${missing ?? invariant.doc}`;
      const mismatch = { expected: invariant.doc, seen: missing ?? "it never came true" };
      this.broken = { kind: "invariant", subject: name, text, mismatch };
      return `${name}: ${missing ?? invariant.doc}`;
    }
    return undefined;
  }

  /** The states of agents and stand-ins to show with a failure whose text is `seen`. */
  states(seen: string): { [name: string]: Json } {
    if (this.#failure !== undefined) return this.#failure.states;
    if (this.#shownStates !== undefined) return this.#shownStates;
    const whole = new WholeAgents(this.#grid.agents.values());
    const views = this.#agents().filter(({ id }) => {
      // The grid has no entry for the name of a replicated agent.
      const plain = this.#grid.agents.has(id as AgentId) ? this.#world.inspect(id) : undefined;
      return !whole.isPart(id) && !(plain && isInfrastructure(plain.definition));
    });
    return statesToShow(views, this.#world.activities.states, seen, this.#world);
  }

  #checkAll(when: "always" | "atEnd", stepping?: string, actingAgent?: string): void {
    if (this.#failure !== undefined) throw this.#failure.error;
    this.broken = undefined;
    let scene: Scene | undefined;
    for (const tracked of this.#tracked) {
      if (tracked.invariant[when] === undefined || this.#knownAnswer(tracked, when)) continue;
      this.#check(tracked, when, scene ??= this.#capture(when, stepping, actingAgent));
      // The check may have changed the memory, which outdates the cached `eventually`. A result
      // from the middle of a step saw nothing as synced, so it is not cached if it depends on
      // syncs.
      if (tracked.memory !== undefined) tracked.answers.eventually = undefined;
      if (stepping && tracked.answers.always?.syncs !== undefined) {
        tracked.answers.always = undefined;
      }
    }
  }

  /** The cached result of a check, unless something that the check read has changed since. */
  #knownAnswer({ answers }: Tracked, when: When): Answer | undefined {
    const answer = answers[when];
    if (answer === undefined || answer.states !== this.#changes?.states) return undefined;
    return answer.syncs === undefined || answer.syncs === this.#changes.syncs ? answer : undefined;
  }

  #check(tracked: Tracked, when: When, scene: Scene): unknown {
    tracked.answers[when] = undefined;
    this.#read = reading.nothing;
    const value = this.#run(
      tracked,
      () =>
        when === "eventually"
          ? this.#callEventually(tracked, scene)
          : this.#call(tracked, when, this.#view(scene)),
      when,
    );
    const read = this.#read;
    const changes = this.#changes;
    // Cache only results that depend on tracked state. A check that reads nothing of its view must
    // depend on something else.
    if (read === reading.nothing || read === reading.anything || changes === undefined) {
      return value;
    }
    // `PastViews` learns from each check which steps are synced, so a sync must cause a new check.
    const syncs = read === reading.synced || this.#past ? changes.syncs : undefined;
    if (when !== "atEnd") tracked.answers[when] = { value, states: changes.states, syncs };
    return value;
  }

  /** Notes that the running check reads `value`. */
  #reads<T>(level: number, value: T): T {
    this.#read = Math.max(this.#read, level);
    return value;
  }

  /**
   * Calls `eventually` without the agents that stay cut off, since no protocol can reach those. If
   * that fails, it tries with all agents, since the invariant may need to see one that is cut off.
   */
  #callEventually(tracked: Tracked, scene: Scene): unknown {
    const askAll = () => this.#call(tracked, "eventually", this.#view(scene));
    if (this.#leftOut.size === 0) return askAll();
    const survivors = scene.agents().filter(({ id }) => !this.#leftOut.has(id));
    if (survivors.length === scene.agents().length) return askAll();
    const view = this.#view({ ...scene, agents: () => survivors });
    const answer = unlessThrown(() => this.#call(tracked, "eventually", view));
    if (answer === true) return true;
    const ofAll = askAll();
    return ofAll === true ? true : answer ?? ofAll;
  }

  #call(tracked: Tracked, when: When, view: View): unknown {
    const call = () => tracked.invariant[when]?.(view, tracked.memory);
    return this.#callWithMemory(tracked, call, when);
  }

  /**
   * Calls a check. If it fails and its memory includes steps that were undone, rebuilds the memory
   * and calls it again.
   *
   * @param when Undefined for `onRequest` and `onChange`.
   */
  #callWithMemory(tracked: Tracked, call: () => unknown, when?: When): unknown {
    try {
      const answer = call();
      const isMet = when !== "eventually" || answer === true;
      if (isMet || !this.#forgetUndone(tracked, when)) return answer;
    } catch (error) {
      if (!this.#forgetUndone(tracked, when)) throw error;
    }
    return call();
  }

  /**
   * Rebuilds an invariant's memory from the steps that were not undone. Returns whether it did so.
   *
   * @param failed The function that has failed on the latest view, and so must not get it here.
   */
  #forgetUndone(tracked: Tracked, failed: When | undefined): boolean {
    const { invariant } = tracked;
    const past = this.#past;
    if (past === undefined || past.revision === tracked.revision) return false;
    const { checks, revision } = past;
    tracked.revision = revision;
    if (checks === undefined || invariant.memory === undefined) return false;
    tracked.memory = invariant.memory();
    // Each check passed when it first ran, so a failure during the replay is ignored.
    for (const [index, [when, scene]] of checks.entries()) {
      if (failed === undefined || index < checks.length - 1) {
        unlessThrown(() => invariant[when]?.(this.#view(scene), tracked.memory));
      }
      for (const call of tracked.stepCalls.get(index + 1) ?? []) unlessThrown(call);
    }
    return true;
  }

  /** @param explain Adds to a failure what the invariant was shown. */
  #run(
    { name, invariant }: NamedInvariant,
    look: () => unknown,
    part?: string,
    explain = (finding: FailureCause): FailureCause => finding,
  ): unknown {
    let broken: string;
    let place: string | undefined;
    let isBug = true;
    try {
      const answer = withBuiltInsForViews(look);
      const misuse = validateAnswer(answer, part);
      if (misuse === undefined) return answer;
      if (answer instanceof Promise) answer.catch(() => {});
      broken = misuse;
    } catch (error) {
      isBug = isCodeError(error);
      // `isCodeError` does not know every message of the runtime.
      const mayBeBug = isBug || error instanceof TypeError || error instanceof RangeError;
      if (mayBeBug) place = placeOfThrow(error);
      broken = error instanceof Error && error.name !== "Error"
        ? `${error.name}: ${mayBeBug ? describeThrown(error) : error.message}`
        : messageOf(error);
    }
    const text = `Invariant ${name} ${
      isBug ? "has an error in its own code" : "is broken"
    }: ${broken}`;
    const mismatch = { expected: invariant.doc, seen: broken };
    // A bug in the invariant gets no `subject`. Shrinking then matches failures by their place in
    // the code, and cannot turn a violation into a bug.
    const which = isBug ? { isCodeError: true } : { subject: name };
    this.broken = explain({ kind: "invariant", ...which, text, place, mismatch });
    return this.#violated(this.broken);
  }

  /** Captures the present state of the grid, and adds it to the history of views. */
  #capture(when: When, stepping?: string, actingAgent?: string): Scene {
    const world = this.#world;
    let agents: readonly Sighting[] | undefined;
    const scene: Scene = {
      now: world.now + (world.skippedMs ?? 0),
      wallNow: world.wallNow,
      standIns: world.activities.states,
      agents: () => agents ??= this.#agents(stepping),
      printed: (agent) => world.printed(agent),
    };
    for (const agent of this.#printers.splice(0)) {
      if (this.#grid.agents.has(agent)) this.#past?.countLines(agent, world.printed(agent).length);
    }
    this.#past?.add(when, scene, actingAgent);
    return scene;
  }

  #view(scene: Scene): View {
    const world = this.#world;
    let agents: readonly AgentView<unknown>[] | undefined;
    const show = ({ id, box, type, state, synced }: Sighting): AgentView<unknown> => (
      {
        id,
        box,
        type,
        state: this.#readOnly.show(state),
        synced,
        ...this.#leftOut.has(id) && { isLeftOut: true },
      }
    );
    const ofType = ({ type }: { readonly type: string }, level: number) => {
      const found = scene.agents().filter((each) => each.type === type);
      // Finding no agent is fine, since its box may be down.
      if (found.length === 0) requireType(world, type);
      const areOwn = found.every(({ id }) => this.#isOwn(id as AgentId));
      return this.#reads(areOwn ? level : reading.anything, found);
    };
    const unwatched = <T>(value: T) => this.#reads(reading.anything, value);
    return {
      get now() {
        return unwatched(scene.now);
      },
      get wallNow() {
        return unwatched(scene.wallNow);
      },
      get agents() {
        return unwatched(agents ??= scene.agents().map(show));
      },
      // The cast is safe: agents of this definition's type have its type of state.
      of: <S>(definition: AgentDefinition<S>) =>
        ofType(definition, reading.synced).map(show) as readonly AgentView<S>[],
      entities: <D>(definition: AgentDefinition<{ readonly durable: ReadonlyMap<string, D> }>) => {
        if (definition.keyedBy === undefined) {
          throw new ViewError(`the type "${definition.type}" has no keyedBy`);
        }
        const entities = new Map<string, unknown>();
        for (const { state } of ofType(definition, reading.states)) {
          const durable = sourceOf(fieldsOf(state).durable) as ReadonlyMap<string, unknown>;
          for (const [key, entity] of durable.entries()) {
            entities.set(key, this.#readOnly.show(entity));
          }
        }
        return entities as Map<string, DeepReadonly<D>>;
      },
      rows: <G extends AgentDefinition, Name>(definition: G, key: string, name: Name & string) => {
        const problem = validateCollection(definition, name);
        if (problem !== undefined) throw new ViewError(problem);
        // As in `entities`, the last agent that has the entity counts.
        const entityIn = (state: unknown) =>
          (sourceOf(fieldsOf(state).durable) as ReadonlyMap<string, unknown> | undefined)?.get(key);
        const owner = ofType(definition, reading.states).findLast(({ state }) => entityIn(state));
        const rows = decodeRows(definition, name, owner?.rows().get(key), entityIn(owner?.state));
        return this.#readOnly.show(rows) as RowsView<G, Name>;
      },
      standIn: <S>({ name }: StandIn<S>) => {
        const states = scene.standIns;
        if (!states.has(name)) throw new ViewError(`the grid names no stand-in "${name}"`);
        return this.#reads(reading.states, this.#readOnly.show(states.get(name) as S));
      },
      printed: (agent) => unwatched([...scene.printed(agent)]),
    };
  }

  /**
   * @param stepping The box that is in the middle of a step, whose records are not even appended
   * yet.
   */
  #agents(stepping?: string): Sighting[] {
    const views: Placed[] = [];
    for (const entry of this.#grid.agents.values()) {
      const { id, type, box } = entry;
      // Skip the data that a moved agent left on its old box: they have the agent's type, but never
      // change.
      if (roleOf(type) === "former" || roleOf(type) === "importer") continue;
      const own = this.#world.inspect(id);
      if (own?.status !== "running") continue;
      const name = this.#past && this.#isOwn(id) ? id : undefined;
      const rows = () =>
        this.#world.rowsOf?.(id) ?? rowTextsOf(this.#world.hostOf?.(id)?.instanceOf(id));
      const view = this.#sight(own, { id, box, name, rows, synced: this.#isSynced(box) });
      if (view !== undefined) views.push([view, this.sinceOf(entry)]);
    }
    views.push(...this.#replicated());
    for (const [{ id }, since] of views) {
      if (since > (this.#places.get(id) ?? 0)) this.#places.set(id, since);
    }
    return views.filter(([{ id }, since]) => since >= (this.#places.get(id) ?? 0)).map(([view]) =>
      view.box === stepping ? { ...view, synced: false } : view
    );
  }

  /**
   * The replicated agents under their own names, with the state of each shard's latest executor.
   */
  #replicated(): Placed[] {
    const views = new Map<string, Placed>();
    for (const { entry, group } of placesIn(this.#grid)) {
      const { id: executor, box } = entry;
      const running = group === undefined ? undefined : agentIn(this.#world.inspect(executor));
      if (running === undefined) continue;
      const since = this.sinceOf(entry);
      const shard = `${group} ${since}`;
      if ((this.#terms.get(shard) ?? 0) > running.term) continue;
      const { id, term, isCommitted: synced } = running;
      const rows = () => rowTextsOf(running.host.instanceOf(id));
      const view = this.#sight(running, { id, box, name: group, rows, synced });
      this.#terms.set(shard, term);
      if (view === undefined) views.delete(shard);
      else views.set(shard, [view, since]);
    }
    return [...views.values()];
  }

  #sight(
    { definition, state: life }: { readonly definition: AgentDefinition; readonly state: object },
    { id, box, name, rows, synced }: Pick<Sighting, "id" | "box" | "name" | "rows" | "synced">,
  ): Sighting | undefined {
    const { type, keyedBy } = definition;
    const state = this.shown(definition, life);
    const isKeyed = keyedBy !== undefined;
    return state && { id, box, type, isKeyed, state, rows, name, life, synced };
  }
}
