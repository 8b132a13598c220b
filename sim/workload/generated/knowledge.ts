// What generated clients know of a run: its entities, the values that have passed through them, and
// which requests have had an effect. This is read from the handlers' steps, so it includes what a
// real user would learn by email or from an event. A crash may undo a step. Clients then send a
// value that the service has never given out, which any client may do.

import { isWorkflow } from "../../../core/contract/is_workflow.ts";
import { withoutTags } from "../../../core/contract/tags.ts";
import type { AnyMessage } from "../../../core/contract/agent.ts";
import type { Expectation } from "../../../core/contract/definition.ts";
import { encodeData } from "../../../core/data/data.ts";
import { readJson } from "../../../core/data/json.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import type { HandlerCall } from "../../../core/definitions/monitor.ts";
import { unlessThrown } from "../../../core/error.ts";
import type { Step } from "../../../core/host/step.ts";
import { ownState } from "../../../core/host/whole_agents.ts";
import { asRun } from "../../../core/workflow/views.ts";
import type { StepObserver } from "../../checks/purity/step_checks.ts";
import type { TapedCall } from "../../checks/purity/tape.ts";
import { subjectOf } from "../values/field_names.ts";
import type { Scalar } from "../values/scalars.ts";
import { type Fact, FactReader, type FactValue } from "./facts.ts";
import { phaseOf, phaseOfRun } from "./phase.ts";
import { changesRows } from "../../world/row_calls.ts";

/** The target of a request: an entity, or an agent without entities. */
export interface RequestTarget {
  readonly agent: string;
  readonly key: string | undefined;
  /** Set if the target is asked because one of its alarms is about to fire, or has just fired. */
  readonly isAtDeadline?: true;
}

export interface KnownEntity extends RequestTarget {
  /** The entity's key, as a fact with the subject of the key field. */
  readonly identity: Fact;
  phase: string;
  /** The facts in the entity's state. */
  state: readonly Fact[];
  /** The facts in the entity's latest messages, activities and events, oldest first. */
  readonly seen: Fact[];
  /** Set while a run waits for an awaited signal. */
  expectation?: Expectation | undefined;
}

/** A fact, with those of its values (`made`) that are new and that no client has sent. */
export interface NewFact {
  readonly fact: Fact;
  readonly made: readonly FactValue[];
}

/** What clients learn from one handler that has returned. */
export interface Observation {
  readonly entity: KnownEntity;
  /** The message that the handler received, if any. */
  readonly message: AnyMessage | undefined;
  /** The phase of the entity before the handler ran. */
  readonly phase: string;
  /** Whether no earlier step of the entity is known. */
  readonly isNew: boolean;
  readonly hasEffect: boolean;
  /** Whether the effect was only to replace values of the state by those of the message. */
  readonly isOverwrite: boolean;
  readonly hasAnswered: boolean;
  /** Whether the handler has sent a message or a question. */
  readonly hasCalled: boolean;
  /** Whether the handler has cleared an alarm, and set none. */
  readonly endsWait: boolean;
  readonly news: readonly NewFact[];
}

/** How many entities of an agent, and how many facts of an entity's steps, are remembered. */
const limits = { entities: 12, seen: 12 };

/**
 * The context methods that have effects beyond the entity's state, each with the index of the
 * argument that holds data.
 */
const acts: ReadonlyMap<string, number | undefined> = new Map([
  ["run", 1],
  ["ask", 1],
  ["askTo", 1],
  ["send", 1],
  ["sendTo", 1],
  ["publish", 0],
  ["output", 1],
  ["setAlarm", undefined],
  ["setTimer", undefined],
  ["cancel", undefined],
]);

/** Matches the workflow records that only log a request, and do not change the run. */
const requestLogRecord = /^\[\["(noticed|waits|answered|kept)"/;

export class Knowledge {
  /** By agent, the entities that have changed, the latest last. */
  readonly #entities = new Map<string, KnownEntity[]>();
  /** The entities that have not changed, and have answered with values. */
  readonly #unchanged: KnownEntity[] = [];
  /** Every value that has appeared in a step. */
  readonly #values = new Set<Scalar>();
  /**
   * The values that came from a service or an activity before any client sent them, each with the
   * subject under which it first appeared.
   */
  readonly #made = new Map<Scalar, readonly string[]>();
  readonly #tell: (observation: Observation) => void;

  constructor(tell: (observation: Observation) => void) {
    this.#tell = tell;
  }

  /** The entities of an agent that have changed, the latest last. */
  entitiesOf(agent: string): readonly KnownEntity[] {
    return this.#entities.get(agent) ?? [];
  }

  /** All entities that have values. */
  get entities(): KnownEntity[] {
    return [this.#unchanged, ...this.#entities.values()].flat();
  }

  find({ agent, key }: RequestTarget): KnownEntity | undefined {
    const isIt = (each: KnownEntity) => each.key === key && each.agent === agent;
    return this.entitiesOf(agent).find(isIt) ?? this.#unchanged.find(isIt);
  }

  /** The subject under which a service first gave out a value; undefined if a client made it up. */
  originOf(value: Scalar): readonly string[] | undefined {
    return this.#made.get(value);
  }

  readonly observe: StepObserver = (call, step) => {
    const aim = { agent: step.self, key: step.scope?.key };
    const { definition } = step.instance;
    const about = entitySubjectOf(definition);
    const before = viewOf(call, step, about);
    return (uses) => {
      const message = call.name.startsWith("on.")
        ? withoutTags(call.args[1] as AnyMessage)
        : undefined;
      const after = step.scope?.isQuery ? before : viewOf(call, step, about);
      const hasChanged = before.text === undefined || after.text === undefined
        ? uses.some((use) => isRecord(use, isWorkflow(definition)))
        : before.text !== after.text;
      const hasChangedRows = uses.some(({ method }) => changesRows(method));
      const hasEffect = hasChanged || hasChangedRows || uses.some(({ method }) => acts.has(method));
      const known = this.find(aim);
      const key = message?.[definition.keyedBy ?? ""] ?? aim.key;
      const identity = typeof key === "string" || typeof key === "number"
        ? [{ subject: about, value: key }]
        : [];
      const entity: KnownEntity = known ?? { ...aim, identity, phase: "", state: [], seen: [] };
      entity.phase = after.phase;
      if (!step.scope?.isQuery) {
        const { durable } = fieldsOf(call.args[0]);
        entity.expectation = definition.derived?.expectation?.(asRun(durable), aim.key ?? "");
      }
      entity.state = [...after.facts, ...progressFacts(entity, about)];
      const news = this.#read(entity, { call, uses, message, about, hasEffect });
      if (hasEffect) this.#promote(entity);
      else if (known === undefined && news.length > 0) {
        keep(this.#unchanged, entity, limits.entities);
      }
      const calls = (name: string) => uses.some(({ method }) => method === name);
      this.#tell({
        entity,
        message,
        phase: before.phase,
        isNew: known === undefined,
        hasEffect,
        isOverwrite: hasEffect && known !== undefined && !isWorkflow(definition) &&
          !hasChangedRows &&
          !uses.some(({ method }) => acts.get(method) !== undefined) &&
          isOverwritten(before, after, message),
        hasAnswered: calls("answer") || calls("reply"),
        hasCalled: ["ask", "askTo", "send", "sendTo"].some(calls),
        endsWait: calls("clearAlarm") && !calls("setAlarm"),
        news,
      });
    };
  };

  /** Remembers the values of a step. Returns the facts that contain new values. */
  #read(entity: KnownEntity, { call, uses, message, about, hasEffect }: Reading): NewFact[] {
    const reader = new FactReader();
    // The plain `id` in the answer to `addComment` is that of a comment.
    const subject = [...new Set([...subjectOf(message?.type ?? "").slice(1), ...about])];
    if (message !== undefined) {
      reader.read(message, about);
      for (const { value } of reader.facts.flat()) this.#values.add(value);
    } else if (!call.name.startsWith("onTimer.")) {
      const [, name = ""] = call.name.split(".");
      const { value = call.args[1] } = fieldsOf(call.args[1]);
      reader.read([value].flat()[0], subjectOf(name));
    }
    for (const use of uses) {
      const at = use.method === "answer" || use.method === "reply" ? 0 : acts.get(use.method);
      if (at === undefined || use.text === "") continue;
      const args = readJson(use.text) as unknown[];
      reader.read(args[at], use.method === "run" ? subjectOf(String(args[0])) : subject);
    }
    // Each entity numbers its rows from 1, so an id is new although its number is known.
    reader.facts.push(...rowIdsIn(uses));
    const news = [...reader.facts, ...entity.state].flatMap((fact) => {
      const made = fact.filter(({ value, isRowId }) => isRowId || !this.#values.has(value));
      for (const { value, subject } of made) {
        this.#values.add(value);
        this.#made.getOrInsert(value, subject);
      }
      return made.length > 0 ? { fact, made } : [];
    });
    // The values of a refused request are no use to the next one.
    if (hasEffect || news.length > 0) {
      for (const fact of reader.facts) if (fact.length > 0) keep(entity.seen, fact, limits.seen);
    }
    return news;
  }

  forget(entity: KnownEntity): void {
    for (const list of [this.#entities.get(entity.agent) ?? [], this.#unchanged]) {
      if (list.includes(entity)) list.splice(list.indexOf(entity), 1);
    }
  }

  #promote(entity: KnownEntity): void {
    this.forget(entity);
    keep(this.#entities.getOrInsert(entity.agent, []), entity, limits.entities);
  }
}

/** For each collection, the last id that a step has got from `add`. */
function rowIdsIn(uses: readonly TapedCall[]): FactValue[][] {
  const last = new Map<string, number>();
  for (const { method, result } of uses) {
    const [part, collection = "", name] = method.split(".");
    if (part === "rows" && name === "add") last.set(collection, Number(result));
  }
  return Array.from(last, ([name, value]) => [{ subject: subjectOf(name), value, isRowId: true }]);
}

function progressFacts({ expectation }: KnownEntity, about: readonly string[]): Fact[] {
  if (expectation === undefined) return [];
  const reader = new FactReader();
  reader.read(expectation.progress, about);
  return reader.facts;
}

/** What the entities of an agent are, such as `["listing"]`. */
export function entitySubjectOf(
  { keyedBy = "", type }: Pick<AgentDefinition, "keyedBy" | "type">,
): readonly string[] {
  const subject = subjectOf(keyedBy);
  return subject.length > 0 ? subject : subjectOf(type);
}

/** Whether a state has kept its shape, and has new values, all of which are from the message. */
function isOverwritten(before: View, after: View, message: AnyMessage | undefined): boolean {
  const valuesOf = (facts: readonly Fact[]) =>
    facts.flat().filter(({ isPart }) => !isPart).map(({ value }) => value);
  const old = valuesOf(before.facts);
  const now = valuesOf(after.facts);
  if (message === undefined || after.text === undefined || old.length !== now.length) return false;
  const reader = new FactReader();
  reader.read(message, []);
  const given = valuesOf(reader.facts);
  const changed = now.filter((value, index) => value !== old[index]);
  // Facts omit flags, so a state may have changed in none of them.
  if (changed.length === 0) return before.text === after.text;
  return changed.every((value) => given.includes(value));
}

function isRecord({ method, text }: TapedCall, isOfWorkflow: boolean): boolean {
  if (method === "append") return !(isOfWorkflow && requestLogRecord.test(text));
  return method === "update" || method === "clear" || method === "delete";
}

interface Reading {
  readonly call: HandlerCall;
  readonly uses: readonly TapedCall[];
  readonly message: AnyMessage | undefined;
  /** What the entity is, such as `["listing"]`. */
  readonly about: readonly string[];
  readonly hasEffect: boolean;
}

function keep<T>(list: T[], item: T, lengthMax: number): void {
  if (list.push(item) > lengthMax) list.shift();
}

/** The state of an entity as clients use it. */
interface View {
  readonly phase: string;
  readonly facts: readonly Fact[];
  /**
   * The state as text, to detect changes; undefined if only the step's records can show a change.
   */
  readonly text: string | undefined;
}

function viewOf({ args: [state] }: HandlerCall, step: Step, about: readonly string[]): View {
  const reader = new FactReader();
  const { durable } = fieldsOf(state);
  if (isWorkflow(step.instance.definition)) {
    const run = asRun(durable);
    reader.read(run.beginning?.input, about);
    reader.read(run.output, about);
    return { phase: phaseOfRun(run), facts: reader.facts, text: undefined };
  }
  const own = { ...ownState(fieldsOf(state)) };
  reader.read(own, about);
  const text = reader.isWhole ? unlessThrown(() => encodeData(own)) : undefined;
  return { phase: phaseOf(durable), facts: reader.facts, text };
}
