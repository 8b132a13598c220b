// What a rig and a world share when they ask the questions of core/messages/inspection.ts.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { Json } from "../../core/data/data.ts";
import type { AgentId } from "../../core/id.ts";
import {
  type EntityList,
  type Inspections,
  type InspectionType,
  type ListOptions,
  pageLimits,
  type Results,
  resultType,
  validateInspection,
  type WorkAction,
} from "../../core/messages/inspection.ts";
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
  if (problem !== undefined) throw new TypeError(`Cannot ${act}: ${problem}`);
  const { type, ...result } = withoutTags(exchange(message));
  if (type !== resultType) throw new TypeError(`Cannot ${act}: ${result.why}`);
  return result as Results[T];
}

/** A full page, although those of a host may be short. */
export function askForList(exchange: Exchange, agent: string, options: ListOptions): EntityList {
  const { where = {}, limit = pageLimits.usual } = options;
  const entities: EntityList["entities"][number][] = [];
  let next = options.after;
  do {
    const paging = { limit: limit - entities.length, ...next !== undefined && { after: next } };
    const page = resultOf(exchange, `list ${agent}`, { type: "ovid.list", where, ...paging });
    entities.push(...page.items as typeof entities);
    next = page.next;
  } while (next !== undefined && entities.length < limit);
  return next === undefined ? { entities } : { entities, next };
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
