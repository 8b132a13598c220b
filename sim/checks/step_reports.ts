// Turns committed steps into what `onChange` and `onRequest` of an invariant get. A request is
// reported with the step that answers it, which may be a later one, and of another entity.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { isWorkflow } from "../../core/contract/is_workflow.ts";
import { encodeData } from "../../core/data/data.ts";
import { outline } from "../../core/data/outline.ts";
import { fieldsOf, mapValues } from "../../core/data/record.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { failureType } from "../../core/messages/failure.ts";
import type { StepPointer } from "../world/failure.ts";
import { isAskerType } from "../world/plain_grid.ts";
import type { World } from "../world/world.ts";
import type { CommittedStep } from "./committed_steps.ts";
import { asOfClient, viewOfRun } from "./run_view.ts";
import { sharingCopy } from "./sharing_copy.ts";
import { addressOf, isNumbered, type RecordedCall } from "./step_recorder.ts";
import type { AnsweredRequest, EntityChange, EntityStates } from "./step_views.ts";
import { unlessThrown } from "../../core/error.ts";
import { decodeRows } from "./row_texts.ts";

/** Maps an agent's state to what invariants see of it; undefined hides the agent from them. */
export type Shown = (definition: AgentDefinition, state: object) => object | undefined;

export interface StepReport {
  /** The type of the request that was answered; undefined for a change. */
  readonly request: string | undefined;
  /** The steps that a failure points to. */
  readonly pointers: readonly StepPointer[];
  /**
   * Builds the argument of the invariant's function; undefined if there is nothing to show.
   *
   * @param reader The invariant's `agent`, which may be of a later version than the running code.
   */
  view(reader: AgentDefinition): AnsweredRequest | EntityChange | undefined;
}

type CallingStep = CommittedStep & { readonly call: RecordedCall };

const hasCall = (step: CommittedStep): step is CallingStep => step.call !== undefined;

export class StepReports {
  readonly #world: Pick<World, "grid" | "inspect">;
  readonly #shown: Shown;
  /** The first steps of the unanswered requests, by their agents and addresses. */
  readonly #unanswered = new Map<string, CallingStep>();
  /** The latest call of each entity, by its agent and key. */
  readonly #latest = new Map<string, RecordedCall>();
  /** The last reply that was reported for each request. */
  readonly #reported = new Map<string, string>();
  readonly #runViews = new WeakMap<object, object>();

  constructor(world: Pick<World, "grid" | "inspect">, shown: Shown) {
    this.#world = world;
    this.#shown = shown;
  }

  /** The reports that follow from a step. Pass each step once, in order. */
  of(step: CommittedStep): StepReport[] {
    const reports: StepReport[] = [];
    const { agent, call, replies } = step;
    const caller = call?.caller;
    const own = caller && `${agent} ${addressOf(caller)}`;
    if (hasCall(step)) {
      this.#latest.set(entityOf(step), step.call);
      if (own !== undefined) this.#unanswered.set(own, step);
      const { before, after, rowsBefore, rowsAfter } = step.call;
      if (after !== before || rowsAfter !== rowsBefore) reports.push(this.#change(step));
    }
    for (const { address, message } of replies) {
      const id = `${agent} ${address}`;
      const first = this.#unanswered.get(id);
      if (first === undefined) continue;
      this.#unanswered.delete(id);
      if (!this.#isRepeated(id, first, message)) reports.push(this.#answered(first, step, message));
    }
    // Requests without a number share their address, so a later answer could be that of another.
    if (own !== undefined && !isNumbered(caller)) this.#unanswered.delete(own);
    return reports;
  }

  /** A query runs again when it is repeated, and so does a request whose failure is not stored. */
  #isRepeated(id: string, { call }: CallingStep, reply: AnyMessage): boolean {
    if (!isNumbered(call.caller)) return false;
    const text = encodeData([call.key ?? null, call.handler, reply]);
    if (this.#reported.get(id) === text) return true;
    this.#reported.set(id, text);
    return false;
  }

  #change(step: CallingStep): StepReport {
    const { definition, call, pointer } = step;
    const view = (reader: AgentDefinition) => {
      const states = this.#statesOf(step, call, reader);
      if (states === undefined) return undefined;
      const parts = [states, ...Object.values(states.rows)];
      if (parts.every(({ before, after }) => after === before)) return undefined;
      const isMessage = isWorkflow(definition) && call.handler.startsWith("on.");
      const message = isMessage ? asOfClient(call.input as AnyMessage) : undefined;
      const handler = message ? `on.${message.type}` : call.handler;
      return { ...states, handler, input: message ?? call.input } as EntityChange;
    };
    return { request: undefined, pointers: pointer ? [pointer] : [], view };
  }

  #answered(first: CallingStep, last: CommittedStep, reply: AnyMessage): StepReport {
    const plain = (message: AnyMessage) =>
      isWorkflow(first.definition) ? asOfClient(message) : message;
    const request = plain(first.call.input as AnyMessage);
    const { type, code, why } = reply;
    const outcome = type === failureType
      ? { failure: { ...typeof code === "string" && { code }, message: String(why) } }
      : { answer: plain(reply) };
    const latest = this.#latest.get(entityOf(first)) ?? first.call;
    const view = (reader: AgentDefinition) => {
      const states = this.#statesOf(first, latest, reader);
      return states && { ...states, request, ...outcome };
    };
    const pointers = [...new Set([first, last])].flatMap(({ pointer }) => pointer ?? []);
    return { request: request.type, pointers, view };
  }

  #statesOf(
    step: CallingStep,
    last: RecordedCall,
    reader: AgentDefinition,
  ): EntityStates | undefined {
    const { agent, call: { key, from } } = step;
    const before = this.#show(step, step.call.before);
    const after = this.#show(step, last.after);
    if (before === undefined || after === undefined) return undefined;
    // Rows that cannot be upgraded are hidden, as such a state is.
    const rows = unlessThrown(() =>
      rowsAround(reader, [step.call.rowsBefore, before.state], [last.rowsAfter, after.state])
    );
    if (rows === undefined) return undefined;
    const sender = this.#world.grid.agents.get(from);
    const isAsker = isAskerType(sender?.type);
    const isFromClient = sender === undefined
      ? !this.#world.grid.agents.values().some(({ attrs }) => attrs.name === from)
      : isAsker || sender.isClient === true ||
        this.#world.inspect(from)?.definition.system?.speaksForClients === true;
    return {
      agent,
      key,
      // As in stories, a simulated client has the name of its box.
      from: sender && isAsker ? sender.box : from,
      isFromClient,
      before: before.state,
      after: sharingCopy(after.state, before.state),
      rows,
    };
  }

  /** A state as invariants see it; undefined if it is hidden from them. */
  #show({ definition, call: { key } }: CallingStep, stored: unknown) {
    if (stored === undefined) return { state: undefined };
    if (key !== undefined && isWorkflow(definition)) {
      const build = () => viewOfRun(definition, stored, key);
      return { state: this.#runViews.getOrInsertComputed(fieldsOf(stored), build) };
    }
    const durable = key === undefined ? stored : new Map([[key, stored]]);
    const whole = this.#shown(definition, { durable });
    const shown = fieldsOf(whole).durable;
    return whole && { state: key === undefined ? shown : (shown as Map<string, unknown>).get(key) };
  }
}

type RowsAndState = readonly [rows: RecordedCall["rowsBefore"], state: unknown];

function rowsAround(reader: AgentDefinition, first: RowsAndState, last: RowsAndState) {
  return mapValues(reader.rows ?? {}, (_, name) => {
    const before = decodeRows(reader, name, ...first);
    return { before, after: sharingCopy(decodeRows(reader, name, ...last), before) };
  }) as EntityStates["rows"];
}

/** The line of a failure that says what the invariant was shown. */
export function describeView(view: AnsweredRequest | EntityChange): string {
  const { agent, key, from } = view;
  const entity = key === undefined ? agent : `${agent} ${key}`;
  const format = (value: unknown) =>
    JSON.stringify(outline(value, { depthMax: 4, entriesMax: 12, parts: 40 }));
  if ("handler" in view) {
    const input = view.input === undefined ? "" : ` with ${format(view.input)}`;
    return `${entity} was changed by ${view.handler}${input}`;
  }
  const outcome = view.failure ? `the failure ${format(view.failure)}` : format(view.answer);
  return `${from} sent ${entity} ${format(view.request)}, and got ${outcome}`;
}

const entityOf = ({ agent, call }: CallingStep): string => JSON.stringify([agent, call.key]);
