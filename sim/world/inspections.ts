// Asks the inspection questions of core/messages/inspection.ts, for both the rig and the world.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { Json } from "../../core/data/data.ts";
import type { AgentId } from "../../core/id.ts";
import {
  type Inspections,
  type InspectionType,
  type Results,
  resultType,
  validateInspection,
  type WorkAction,
} from "../../core/messages/inspection.ts";
import {
  countByCall,
  countCall,
  type ErrorOf,
  type ListCall,
  listCall,
  sumCall,
} from "../../core/messages/list_calls.ts";
import type { ValueCount } from "../../core/messages/list_steps.ts";
import { withoutTags } from "../../core/contract/tags.ts";

/** The name of the client that sends inspection questions. */
export const operatorName = "ovid.operator" as AgentId;

/** Inspects one agent. Each method throws a `TypeError` if its question is invalid or refused. */
export class AgentInspector {
  /** @param exchange Sends a question to the agent, and returns its result or its failure. */
  constructor(readonly agent: string, readonly exchange: (question: AnyMessage) => AnyMessage) {}

  /** Returns a full page of entities, asking again if the host returns a short page. */
  list<Page>(options: object): Page {
    return this.#complete("list", (errorOf) => listCall(options, errorOf)) as Page;
  }

  count(options: object): number {
    return this.#complete("count", (errorOf) => countCall(options, errorOf));
  }

  countBy<Value>(field: string, options: object): ValueCount<Value>[] {
    const counts = this.#complete("count", (errorOf) => countByCall(field, options, errorOf));
    return counts as ValueCount<Value>[];
  }

  sum(field: string, options: object): number {
    return this.#complete("sum", (errorOf) => sumCall(field, options, errorOf));
  }

  entity(key: string): Results["ovid.entity"] {
    return this.#ask(`show an entity of ${this.agent}`, { type: "ovid.entity", key });
  }

  /** @throws {RangeError} if the agent has no such work. */
  work(action: WorkAction, id: string, value?: Json): void {
    const act = `${action} ${JSON.stringify(id)}`;
    const fields = { action, work: id, ...value !== undefined && { value } };
    if (this.#ask(act, { type: "ovid.work", ...fields }).work !== undefined) return;
    throw new RangeError(`Cannot ${act}: no pending work has this id`);
  }

  #ask<T extends InspectionType>(act: string, question: { type: T } & Inspections[T]): Results[T] {
    const message = question as AnyMessage;
    const problem = validateInspection(message);
    if (problem !== undefined) throw new TypeError(`Cannot ${act}: ${problem.why}`);
    const { type, ...result } = withoutTags(this.exchange(message));
    if (type !== resultType) throw new TypeError(`Cannot ${act}: ${result.why}`);
    return result as Results[T];
  }

  /** Asks all questions of a list or a count. */
  #complete<Result>(verb: string, begin: (errorOf: ErrorOf) => ListCall<Result>): Result {
    const act = `${verb} ${this.agent}`;
    const call = begin((why) => new TypeError(`Cannot ${act}: ${why}`));
    let step = call.next();
    while (!step.done) step = call.next(this.#ask(act, step.value as { type: InspectionType }));
    return step.value;
  }
}
