// What a rig and a world share when they ask the questions of core/messages/inspection.ts.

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
} from "../../core/messages/list_calls.ts";
import type { ValueCount } from "../../core/messages/list_steps.ts";
import { withoutTags } from "../../core/contract/tags.ts";

/** The name of the client that asks them. */
export const operatorName = "ovid.operator" as AgentId;

/** Sends a question to an agent, and returns its result or its failure. */
export type Exchange = (question: AnyMessage) => AnyMessage;

/** @throws {TypeError} if the question is wrong, or the agent refuses it. */
function resultOf<T extends InspectionType>(
  exchange: Exchange,
  act: string,
  question: { readonly type: T } & Inspections[T],
): Results[T] {
  const message = question as AnyMessage;
  const problem = validateInspection(message);
  if (problem !== undefined) throw new TypeError(`Cannot ${act}: ${problem.why}`);
  const { type, ...result } = withoutTags(exchange(message));
  if (type !== resultType) throw new TypeError(`Cannot ${act}: ${result.why}`);
  return result as Results[T];
}

/** Asks all questions of a list or a count. */
function complete<Result>(
  exchange: Exchange,
  act: string,
  begin: (errorOf: ErrorOf) => ListCall<Result>,
): Result {
  const call = begin((why) => new TypeError(`Cannot ${act}: ${why}`));
  let step = call.next();
  while (!step.done) {
    step = call.next(resultOf(exchange, act, step.value as { type: InspectionType }));
  }
  return step.value;
}

/** A full page, although those of a host may be short. */
export function askForList<Page>(exchange: Exchange, agent: string, options: object): Page {
  return complete(
    exchange,
    `list ${agent}`,
    (errorOf) => listCall(options, errorOf, console.warn),
  ) as Page;
}

export function askForCount(exchange: Exchange, agent: string, options: object): number {
  return complete(exchange, `count ${agent}`, (errorOf) => countCall(options, errorOf));
}

export function askForCounts<Value>(
  exchange: Exchange,
  agent: string,
  field: string,
  options: object,
): ValueCount<Value>[] {
  const begin = (errorOf: ErrorOf) => countByCall(field, options, errorOf);
  return complete(exchange, `count ${agent}`, begin) as ValueCount<Value>[];
}

export function askForEntity(
  exchange: Exchange,
  agent: string,
  key: string,
): Results["ovid.entity"] {
  return resultOf(exchange, `show an entity of ${agent}`, { type: "ovid.entity", key });
}

/** @throws {RangeError} if the agent has no such work. */
export function askForAction(
  exchange: Exchange,
  action: WorkAction,
  id: string,
  value?: Json,
): void {
  const act = `${action} ${JSON.stringify(id)}`;
  const question = {
    type: "ovid.work",
    action,
    work: id,
    ...value !== undefined && { value },
  } as const;
  if (resultOf(exchange, act, question).work !== undefined) return;
  throw new RangeError(`Cannot ${act}: no pending work has this id`);
}
