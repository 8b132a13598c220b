// Lets the handler of a request or a query answer by returning, and answers the requests that are
// declared with `null`. Both call `ctx.answer` within the handler, so hosts know only that form.

import type { Done } from "../contract/agent.ts";
import { doneType } from "../contract/calls.ts";
import type { AgentDefinition } from "../contract/definition.ts";
import { withDerived } from "../contract/own_parts.ts";
import { isFields } from "../data/data.ts";
import { fieldsOf, mapValues, ownValue } from "../data/record.ts";
import { plainSchema, type Schema } from "../schema/schema.ts";

type Handler = AgentDefinition["on"][string];

interface AnsweringContext {
  /** What the handler's latest call of `ask`, `askTo`, `run` or `cancel` has returned. */
  readonly returned?: unknown;
  answer(message: object): void;
}

/** The schema of the answer to a request that is declared with `null`. */
export const doneSchema: Schema<unknown> = plainSchema((value) => ({ value }), {
  type: "object",
  properties: {},
});

const nullRequestsOf = ({ requests }: AgentDefinition): string[] =>
  Object.keys(fieldsOf(requests)).filter((type) => requests?.[type] === null);

/** Describes why a definition cannot have its `null` requests; undefined if it can. */
export function validateNullRequests(definition: AgentDefinition): string | undefined {
  const [type] = nullRequestsOf(definition);
  const own = ownValue(fieldsOf(definition.protocol), doneType) ?? doneSchema;
  if (type === undefined || own === doneSchema) return undefined;
  return `requests.${type} is null, so its answer is ${doneType}, but protocol has its own ${doneType}. ` +
    `Rename that message, or declare the answer of ${type}`;
}

/** The parts that replace those of a definition, so that its `null` requests have the answer `done`. */
export function nullRequestParts(definition: AgentDefinition): Partial<AgentDefinition> {
  const { protocol, requests = {}, derived } = definition;
  const added = nullRequestsOf(definition);
  if (added.length === 0) return {};
  return {
    ...withDerived(definition, { nullRequests: [...derived?.nullRequests ?? [], ...added] }),
    protocol: { ...protocol, [doneType]: doneSchema },
    requests: mapValues(requests, (answer) => answer ?? doneType),
  };
}

/** The handlers that replace those in `on`. Call it before {@linkcode nullRequestParts}. */
export function returningParts(definition: AgentDefinition): Partial<AgentDefinition> {
  const { on, requests, queries } = definition;
  if (requests === undefined && queries === undefined) return {};
  const answers: Readonly<Record<string, string | null>> = { ...requests, ...queries };
  return {
    on: mapValues(on, (handler, name) => {
      const type = ownValue(answers, name);
      if (type === undefined) return handler;
      return type === null ? answeringDone(handler, name) : answeringReturned(handler, type);
    }),
  };
}

function answeringDone(handler: Handler, request: string): Handler {
  return function (this: unknown, state, message, context): Done {
    const ctx = context as AnsweringContext;
    const result: unknown = handler.call(this, state, message, ctx);
    // An arrow function returns the result of its call. The host has a better error for a promise.
    if (result !== undefined && result !== ctx.returned && !saysNoMoreThanDone(result)) {
      if (result instanceof Promise) return result as unknown as Done;
      throw new TypeError(
        `on.${request} has returned a value, but requests.${request} is null, so its caller would get only ${doneType}. Declare its answer in requests, or return nothing`,
      );
    }
    ctx.answer({ type: doneType });
  };
}

const saysNoMoreThanDone = (result: unknown): boolean =>
  result === null ||
  (isFields(result) &&
    Object.entries(result).every(([name, value]) => name === "type" && value === doneType));

function answeringReturned(handler: Handler, type: string): Handler {
  return function (this: unknown, state, message, ctx): Done {
    const result: unknown = handler.call(this, state, message, ctx);
    if (result === undefined || !isFields(result)) return result as Done;
    // The type comes first, as in a written answer, and no field of that name replaces it.
    const answer = { type, ...result };
    answer.type = type;
    (ctx as AnsweringContext).answer(answer);
  };
}
