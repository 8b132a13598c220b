// Finds what a definition declares about a question: in `calls` if it goes to an agent that is named
// there, and otherwise in `asks`. Messages and records have only the question's type and receiver, so a
// definition can change from one form to the other while questions are open.

import type { AnyMessage } from "../contract/agent.ts";
import { type CalledDefinitions, doneType } from "../contract/calls.ts";
import type { CalledAgent } from "../contract/definition.ts";
import type { Protocol } from "../contract/message.ts";
import { answerField, withoutTags } from "../contract/tags.ts";
import { fieldsOf, isObject, mapValues, ownValue } from "../data/record.ts";
import { bodyFor } from "../schema/fields/message.ts";
import { type Schema, validate } from "../schema/schema.ts";
import { doneSchema } from "./returned_answers.ts";
import { expandDeclarations, validateDeclarations } from "./declared_requests.ts";

/** The parts of an agent or a workflow that declare its questions. */
export interface Asker {
  readonly protocol?: Protocol | undefined;
  readonly asks?: Readonly<Record<string, string | undefined>> | undefined;
  readonly calls?: Readonly<Record<string, CalledAgent>> | undefined;
}

export interface DeclaredQuestion {
  /** The name of its handlers: `stock.reserve` for a call, and otherwise its type. */
  readonly name: string;
  readonly type: string;
  /** The type of its answer. */
  readonly answer: string;
  /** Has the schemas of the question and of its answer. */
  readonly protocol: Protocol;
  /** Its receiver, if it is in `calls`. */
  readonly callee?: string;
}

/** The declaration of a question to the agent `to`; undefined if it has none. */
export function declaredQuestion(
  { calls, asks, protocol = {} }: Asker,
  to: string | undefined,
  type: string,
): DeclaredQuestion | undefined {
  const called = to === undefined ? undefined : ownValue(calls, to);
  const offered = ownValue(called?.requests, type);
  if (to !== undefined && called !== undefined && offered) {
    return { name: `${to}.${type}`, type, answer: offered, protocol: called.protocol, callee: to };
  }
  const answer = ownValue(asks, type);
  return answer === undefined ? undefined : { name: type, type, answer, protocol };
}

/** @throws {TypeError} that says what may be asked in place of this undeclared question. */
export function refuseUndeclared({ calls }: Asker, to: string | undefined, type: string): never {
  const called = ownValue(calls, to ?? "");
  const expected = calls === undefined
    ? "a question that asks declares"
    : called === undefined
    ? `a question that asks declares, or one to an agent in calls: ${Object.keys(calls).join(", ")}`
    : `a request or a query of ${to}: ${Object.keys(called.requests ?? {}).join(", ")}`;
  throw new TypeError(`Cannot ask ${JSON.stringify(type)}, expected ${expected}`);
}

/** The name of a question's handlers. */
export const questionName = (asker: Asker, to: string | undefined, type: string): string =>
  declaredQuestion(asker, to, type)?.name ?? type;

/** All questions that a definition can ask. */
export function declaredQuestions(asker: Asker): DeclaredQuestion[] {
  const { asks = {}, calls = {} } = asker;
  return [
    ...Object.keys(asks).map((type) => declaredQuestion(asker, undefined, type)),
    ...Object.entries(calls).flatMap(([to, { requests = {} }]) =>
      Object.keys(requests).map((type) => declaredQuestion(asker, to, type))
    ),
  ].filter((question) => question !== undefined);
}

/** Questions by their types, or by their full names where several have one type. So a change from `asks` to `calls` keeps a name. */
export function namesOfQuestions(all: readonly DeclaredQuestion[]): Map<string, DeclaredQuestion> {
  const byType = Map.groupBy(all, ({ type }) => type);
  return new Map(
    all.map((each) => [byType.get(each.type)?.length === 1 ? each.type : each.name, each]),
  );
}

/**
 * A message as the handler of a question's answer gets it; undefined if it has another type. Any
 * answer will do in place of `done`: the receiver may have stored it before its request became `null`.
 */
export function asAnswerTo(
  { answer, protocol }: DeclaredQuestion,
  message: AnyMessage,
): AnyMessage | undefined {
  if (message.type === answer) return withoutTags(message);
  if (answer !== doneType || message[answerField] === undefined) return undefined;
  const done = { type: doneType };
  const schema = protocol[doneType] ?? doneSchema;
  return validate(schema, bodyFor(schema, done)).ok ? done : undefined;
}

/** Only a parent sends these requests, to its child workflow. */
const ofParents: readonly string[] = ["workflow.start", "workflow.cancel"];

/** Reduces each called agent to what its caller needs. The result is again a value for `calls`. */
export function calledAgentsOf(calls: CalledDefinitions): Record<string, CalledAgent> {
  return mapValues(calls, (callee) => {
    const { protocol, requests, queries } = expandDeclarations(callee);
    const offered = Object.entries({ ...requests, ...queries })
      .filter(([type]) => !ofParents.includes(type))
      .map(([type, answer]) => [type, answer ?? doneType] as const);
    const schemaOf = (type: string) => protocol[type] ?? (type === doneType ? doneSchema : null);
    return {
      protocol: Object.fromEntries(offered.flat().map((type) => [type, schemaOf(type)])),
      requests: Object.fromEntries(offered),
    } as CalledAgent;
  });
}

/** How to call an agent without importing its file. */
export const partAdvice: string =
  "move its { protocol, requests, queries } as const to a file of its own, " +
  "spread that part in its definition, and name the part in calls";

/** What to do if the files of two agents import each other. */
export const circleAdvice: string =
  `If agents call each other in a circle, one must not import the file of the next: ${partAdvice}`;

/** Describes what is wrong with the `calls` of a definition; undefined if nothing is. */
export function validateCalls(
  { calls = {}, asks = {} }: Asker,
  isSchema: (value: unknown) => value is Schema<unknown>,
): string | undefined {
  if (!isObject(calls) || Array.isArray(calls)) {
    return "calls is not an object with a definition for each agent's name, such as { stock }";
  }
  for (const [agent, callee] of Object.entries(calls)) {
    if (/^(ovid|workflow|)$|[.\s]/.test(agent)) {
      const name = JSON.stringify(agent);
      return `calls names ${name}, expected a name without dots, other than ovid and workflow. Rename that agent, or use asks`;
    }
    if (callee === undefined) return `calls.${agent} is undefined. ${circleAdvice}`;
    const { protocol, requests, queries } = fieldsOf(callee);
    if (![protocol, requests, queries].some(isObject)) {
      return `calls.${agent} is neither the definition of an agent nor a part of one, such as { protocol, requests }`;
    }
    const malformed = validateDeclarations(callee, isSchema);
    if (malformed !== undefined) return `calls.${agent}.${malformed}`;
  }
  for (const [agent, { protocol, requests }] of Object.entries(calledAgentsOf(calls))) {
    const types = Object.keys(requests);
    if (types.length === 0) return `calls.${agent} has no requests and no queries. Use asks`;
    const lacking = Object.keys(protocol).find((type) => !isSchema(protocol[type]));
    if (lacking !== undefined) return `calls.${agent} has no schema for ${lacking} in its protocol`;
    // Otherwise the handlers of the entry in `asks` would never run for this agent.
    const both = types.flatMap((type) => [type, `${agent}.${type}`])
      .find((name) => Object.hasOwn(asks, name));
    if (both === undefined) continue;
    return `asks names ${both}, which calls.${agent} has too. Remove it from asks, and name each of its receivers in calls`;
  }
}
