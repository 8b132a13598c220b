// The `ask` option of a list: runs one of the agent's own queries for each entity of a page, within
// the list's step. The query is validated like a direct one. Its answer goes into the page instead
// of being sent, and an answer in a later step is dropped.

import type { AnyMessage } from "../../contract/agent.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import { optionsOf, withoutTags } from "../../contract/tags.ts";
import {
  Interruption,
  type LimitedCall,
  type TimeLimit,
  timeLimits,
  withinLimit,
} from "../../contract/time_limit.ts";
import { copyJson, type Json } from "../../data/data.ts";
import { digestOf } from "../../data/digest.ts";
import { assert } from "../../error.ts";
import { bodyFor } from "../../schema/fields/message.ts";
import { parseBy } from "../../schema/fields/unknown.ts";
import { exposedBy, findExposed } from "../../grid/gateway.ts";
import { failureOf, type Invalid, invalidAt } from "../../messages/failure.ts";
import type { ItemAnswer } from "../../messages/inspection.ts";
import { anything, describeIssues, issuePath } from "../../schema/schema.ts";
import type { Handler, MessageIntake, Scope, Step } from "../step.ts";
import { InspectionRefusal } from "./refusal.ts";

/** One entity's answer or error. An answer comes with the entity's durable state. */
type EntityAnswer = ItemAnswer & { readonly durable?: unknown };

/**
 * Returns a function that runs the query `ask` on the entity with a given key.
 *
 * @throws {Refusal} if the query is invalid or forbidden, whatever the entity.
 */
export function askerOf(step: Step, ask: AnyMessage): (key: string) => EntityAnswer {
  const { instance, instance: { definition }, scope } = step;
  const { keyedBy = "", on: { [ask.type]: unguarded } } = definition;
  requireQuery(step, ask);
  const intake = instance.intakes.of(ask.type);
  assert(intake !== undefined, "a query has a handler");
  const body = withoutTags(ask);
  const isValid = ["1", 1].some((key) => intake.quick({ ...body, [keyedBy]: key }));
  const query = { ...isValid ? body : checkedQuery(definition, body), [keyedBy]: "" };
  // A handler may mutate its message, so a query with nested objects is deep-copied per entity.
  const isFlat = Object.values(query).every((value) => typeof value !== "object");
  const limit = timeLimits()?.ofAgent(step.self);
  // Lists with the same query share a call id, so the time limit treats them as retries of one
  // request. The next list then skips an entity whose query has just been interrupted.
  const id = limit && digestOf(query) | 0;
  /**
   * The caller that the handler's wrappers (`withDedup`) built for the first answer. The rest of
   * the page reuses it, and calls the bare handler.
   */
  let admitted: Scope["caller"];
  let hasFailed = false;
  return (key) => {
    const rollBack = step.savepoint();
    try {
      const [handler, message] = addressed(intake, isFlat ? query : copyJson(query), keyedBy, key);
      if (typeof handler !== "function") return failed("invalid", handler.why);
      // The handler's wrappers cannot be skipped if they have to pass on a message that the schema
      // has transformed, or to put a numeric `id` into the caller.
      const isPlain = handler === intake.handler && typeof message.id !== "number";
      const shared = isPlain ? admitted : undefined;
      const chosen = (shared && unguarded) ?? handler;
      step.scope = shared
        ? { caller: { ...shared, listed: key }, isQuery: true, isLaterInPage: true }
        : { listed: key };
      const call = { kind: "message", name: ask.type, key, message, instance, id };
      runLimited(limit, call, () => chosen(instance.state, message, step));
      const { listedAnswer, caller, entity, hasSent } = step.scope;
      if (hasSent && scope !== undefined) scope.hasSent = true;
      if (listedAnswer !== undefined) {
        if (isPlain) admitted ??= caller;
        return { answer: listedAnswer as Json, durable: entity?.durable };
      }
      return failed("unanswered", `${ask.type} did not answer at once, and a list cannot wait`);
    } catch (error) {
      if (!(error instanceof Interruption)) {
        rollBack();
        // Only the first fault of a page is reported, which keeps the log readable.
        step.recoverEntity(key, error, !hasFailed);
        hasFailed = true;
      } else if (error.hasRun || !error.isFinal) throw error;
      return failed("threw", error);
    } finally {
      step.scope = scope;
    }
  };
}

const failed = (code: string, error: unknown): ItemAnswer => ({
  error: { code, why: String(failureOf(undefined, error).why) },
});

/**
 * Whether a workflow run has asked for this list: the question is durable, and not from a client.
 * A gateway is no client either, but it never asks durably.
 */
const isOfRun = (step: Step): boolean =>
  optionsOf(step.scope?.tag)?.durable === true && !step.isClient(step.from);

/** Throws unless `ask` is a query without the entity's key. `fromClients` limits all callers but a run. */
function requireQuery(step: Step, ask: AnyMessage): void {
  const { definition, definition: { keyedBy = "", queries = {}, volatile } } = step.instance;
  const isLimited = !isOfRun(step);
  const own = Object.keys(queries).filter((type) => !volatile?.includes(type));
  const isQuery = own.includes(ask.type);
  if (isLimited ? findExposed(definition, ask.type)?.kind !== "query" : !isQuery) {
    const name = JSON.stringify(ask.type.slice(0, 100));
    if (isQuery) {
      throw new InspectionRefusal(`ask: ${name} is not in the agent's fromClients`, "forbidden");
    }
    const known = isLimited
      ? exposedBy(definition).flatMap(({ kind, type }) => kind === "query" ? type : [])
      : own;
    const hint = known.length > 0
      ? `expected one of ${known.join(", ")}`
      : `and the agent has none${isLimited ? " for clients" : ""}`;
    throw new InspectionRefusal(invalidAt("ask", `${name} is not a query, ${hint}`));
  }
  if (Object.hasOwn(ask, keyedBy)) {
    throw new InspectionRefusal(
      invalidAt("ask", `leave out ${keyedBy}, which the list fills in for each entity`),
    );
  }
}

/**
 * Validates a query that has no entity key yet. Returns it with the numeric `id` that a client
 * would add, if its schema needs one.
 *
 * @throws {Refusal} if the schema refuses more than the missing key.
 */
function checkedQuery(definition: AgentDefinition, query: AnyMessage): AnyMessage {
  const schema = definition.protocol[query.type] ?? anything;
  const issuesOf = (message: AnyMessage) => {
    const call = { kind: "schema", name: query.type, message, isPure: true };
    const verdict = withinLimit(
      definition,
      call,
      () => parseBy(definition, schema, bodyFor(schema, message)),
    );
    const all = verdict.ok ? [] : verdict.issues;
    const others = all.filter((issue) => issuePath(issue) !== definition.keyedBy);
    // An issue of a union schema has no path and may be about the missing key. It is ignored unless
    // another issue names the key.
    return others.length < all.length ? others : others.filter(({ path }) => path?.length);
  };
  const issues = issuesOf(query);
  if (issues.length === 0) return query;
  const numbered = { id: 1, ...query };
  const remaining = issuesOf(numbered);
  if (remaining.length === 0) return numbered;
  const fewest = remaining.length < issues.length ? remaining : issues;
  throw new InspectionRefusal(invalidAt("ask", describeIssues(fewest)));
}

/**
 * Adds an entity's key to the query, and returns the handler or validation error with the message.
 * Keys are stored as text, but the schema may want a number, so both are tried.
 */
function addressed(
  intake: MessageIntake,
  query: AnyMessage,
  keyedBy: string,
  key: string,
): readonly [Handler | Invalid, AnyMessage] {
  // A plain spread is faster than one with a computed name.
  const byText: { type: string; [field: string]: Json | undefined } = { ...query };
  byText[keyedBy] = key;
  if (intake.quick(byText)) return [intake.handler, byText];
  if (String(Number(key)) !== key) return [intake.read(byText), byText];
  const byNumber = { ...query, [keyedBy]: Number(key) };
  if (intake.quick(byNumber)) return [intake.handler, byNumber];
  const read = intake.read(byText);
  return typeof read !== "function" ? [intake.read(byNumber), byNumber] : [read, byText];
}

/**
 * Runs one entity's query under the time limit. An interruption ends the whole step. If a retry of
 * the list will skip this entity, the interruption is made non-final, so the caller gets no
 * failure.
 */
function runLimited(limit: TimeLimit | undefined, call: LimitedCall, act: () => unknown): void {
  if (limit === undefined) return void act();
  try {
    limit.run(call, act, true);
  } catch (error) {
    const mayRepeat = error instanceof Interruption && error.hasRun && isSkipped(limit, call);
    throw mayRepeat ? new Interruption(error.message, { isFinal: false }) : error;
  }
}

function isSkipped(limit: TimeLimit, call: LimitedCall): boolean {
  try {
    return limit.run(call, () => false, true);
  } catch {
    return true;
  }
}
