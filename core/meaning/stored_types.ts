// The kinds of values that an agent stores by a schema, called subjects, and the type of each.

import type { AgentDefinition } from "../contract/definition.ts";
import { isWorkflow } from "../contract/is_workflow.ts";
import { declaredQuestions, namesOfQuestions } from "../definitions/calls.ts";
import { isListing } from "../messages/inspection.ts";
import type { Schema } from "../schema/schema.ts";
import { typeOf } from "../schema/state/type_of.ts";
import type { ValueType } from "../schema/state/value_type.ts";

/** The subject of the durable state. */
export const stateSubject = "state";

const rowsStart = "rows ";

/** The subject of the rows of a collection. */
export const rowsSubject = (collection: string): string => rowsStart + collection;

/** The reverse of {@linkcode rowsSubject}; undefined for any other subject. */
export const collectionIn = (subject: string): string | undefined =>
  subject.startsWith(rowsStart) ? subject.slice(rowsStart.length) : undefined;

/** Whether steps of `upgrade` convert a subject. None converts pending work. */
export const hasSteps = (subject: string): boolean =>
  subject === stateSubject || collectionIn(subject) !== undefined;

/**
 * The types by subject: the state, `rows NAME`, `activity NAME` for an input, `result NAME`, `question NAME`, and what the runs of
 * a workflow receive. A state or a row is stored as its schema gives it, and all else as its schema takes it.
 */
export function storedTypesOf(definition: AgentDefinition): Map<string, ValueType> {
  const { activities = {}, derived: { schema, received = [] } = {} } = definition;
  const questions = declaredQuestions(definition).filter(({ type }) => !isListing(type));
  const schemas = new Map<string, Schema<unknown> | undefined>(received);
  for (const [name, { input, output }] of Object.entries(activities)) {
    schemas.set(`activity ${name}`, input);
    if (!isWorkflow(definition)) schemas.set(`result ${name}`, output);
  }
  for (const [name, { type, protocol }] of namesOfQuestions(questions)) {
    schemas.set(`question ${name}`, protocol[type]);
  }
  const types = new Map(schema && [[stateSubject, typeOf(schema)]]);
  for (const [name, each] of Object.entries(definition.rows ?? {})) {
    types.set(rowsSubject(name), typeOf(each.schema));
  }
  for (const [subject, each] of schemas) if (each) types.set(subject, typeOf(each, "input"));
  return types;
}
