// The messages of a workflow. Their schemas are made of the definition's own, whichever library those are from, and pass
// values on as they were sent: a run stores them so, and reads them at each replay.

import type { Answering, AnyMessage, Nothing, Protocol } from "../agent.ts";
import type { DeepReadonly } from "../data/data.ts";
import { readJson } from "../data/json.ts";
import { fieldsOf, mapValues } from "../data/record.ts";
import {
  type InferInput,
  type Schema,
  type SchemaIssue,
  toJsonSchema,
  validate,
  wrapping,
} from "../schema.ts";
import { withoutTags } from "../tags.ts";
import type { Returned, Workflow } from "./flow.ts";
import type { Run, RunStatus, Waiter } from "./run.ts";
import { isAbsentSignal, nullAsAbsent } from "../absent.ts";

/** The messages between a parent and its child. They are the same for all workflows, and no client may send them. */
export const childTypes = {
  start: "workflow.start",
  cancel: "workflow.cancel",
  answer: "workflow.run",
} as const;

/** @internal */
type Keyed<Fields = unknown> = Schema<
  & { key: string }
  & (Fields extends Record<string, never> ? unknown : Fields extends void ? Nothing : Fields)
>;

/**
 * The protocol of a workflow with these schemas of its input, its output and its signals.
 *
 * @internal
 */
export type WorkflowProtocol<I, O, Sig extends Protocol, P extends Protocol> = Answering<
  & {
    start: Keyed<
      undefined extends InferInput<I> ? { input?: InferInput<I>; wait?: boolean }
        : { input: InferInput<I>; wait?: boolean }
    >;
    result: Keyed;
    status: Keyed;
    cancel: Keyed<{ force?: boolean }>;
    run: Schema<{ status: RunStatus; output?: Returned<O>; error?: string }>;
  }
  & { [K in keyof Sig]: Keyed<InferInput<Sig[K]>> }
  & { [K in Exclude<keyof P, OwnRequest | "run" | keyof Sig>]: P[K] },
  { readonly [K in OwnRequest | keyof Sig]: "run" }
>;

/** @internal */
type OwnRequest = "start" | "result" | "status" | "cancel";

const statuses: readonly RunStatus[] = [
  "unknown",
  "running",
  "done",
  "failed",
  "cancelled",
  "stuck",
];

export function answerOf(
  { status, output, error }: DeepReadonly<Run>,
  waiter: Waiter = "clients",
): AnyMessage {
  return {
    type: waiter === "clients" ? "run" : childTypes.answer,
    status,
    output,
    error,
  } as AnyMessage;
}

/** The fields of a signal, without those of its message. */
export function signalFieldsOf(message: unknown): Fields {
  const { type: _, key: _key, ...fields } = withoutTags(message as AnyMessage);
  return fields;
}

type Fields = Record<string, unknown>;
type Issues = readonly SchemaIssue[] | undefined;

/** The JSON Schema is made only when somebody wants it. */
function schemaOf(issuesOf: (value: unknown) => Issues, input: () => Fields): Schema<unknown> {
  const validate = (value: unknown) => {
    const issues = issuesOf(value);
    return issues === undefined ? { value } : { issues };
  };
  return { "~standard": { version: 1, vendor: "ovid", validate, jsonSchema: { input } } };
}

function issuesBy(schema: Schema<unknown>, value: unknown): Issues {
  const verdict = validate(schema, value);
  return verdict.ok ? undefined : verdict.issues;
}

function jsonSchemaOf(schema: Schema<unknown>): Fields {
  const made = toJsonSchema(schema);
  if (made === undefined) throw new TypeError("The schema has no JSON Schema");
  return made;
}

/** Accepts what `schema` or `other` accepts, and converts nothing. */
export function asSent(schema: Schema<unknown>, other?: Schema<unknown>): Schema<unknown> {
  const wrapper = schemaOf(
    (value) =>
      other !== undefined && validate(other, value).ok ? undefined : issuesBy(schema, value),
    () => jsonSchemaOf(schema),
  );
  return wrapping(schema, wrapper);
}

function flagIssues(message: unknown, flag: string): Issues {
  const { [flag]: value = false } = fieldsOf(message);
  return typeof value === "boolean"
    ? undefined
    : [{ path: [flag], message: "expected true or false" }];
}

/** An object with a field that has a schema of the definition. Its references still lead to the same parts. */
function objectWith(
  properties: Fields,
  required: string[],
  field: string,
  own: Fields = {},
): Fields {
  const text = JSON.stringify(own).replace(
    /"\$ref":"#(?!\/\$defs\/)/g,
    () => `"$ref":"#/$defs/ovid.${field}`,
  );
  const { $schema: _, $id: _id, $defs, ...root } = readJson(text) as Fields;
  const parts = text.includes(`#/$defs/ovid.${field}`)
    ? { ...fieldsOf($defs), [`ovid.${field}`]: root }
    : $defs;
  return {
    type: "object",
    properties: { ...properties, [field]: root },
    required,
    ...parts !== undefined && { $defs: parts },
  };
}

const key = { type: "string", description: "Names the run" };

/** The host checks the key, as for any agent with `keyedBy`. */
const keyOnly = schemaOf(
  () => undefined,
  () => ({ type: "object", properties: { key }, required: ["key"] }),
);

function startSchema(input: Schema<unknown>): Schema<unknown> {
  const wait = { type: "boolean", description: "Whether to answer only when the run has ended" };
  return schemaOf(
    (message) =>
      flagIssues(message, "wait") ??
        issuesBy(input, nullAsAbsent(input, fieldsOf(message).input))?.map((issue) => ({
          ...issue,
          message: issue.message,
          path: ["input", ...issue.path ?? []],
        })),
    () =>
      objectWith(
        { key, wait },
        validate(input, undefined).ok ? ["key"] : ["key", "input"],
        "input",
        toJsonSchema(input),
      ),
  );
}

function signalSchema(schema: Schema<unknown>): Schema<unknown> {
  const issuesOf = (message: unknown): Issues => {
    const fields = signalFieldsOf(message);
    return isAbsentSignal(schema, fields) ? undefined : issuesBy(schema, fields);
  };
  const describe = (): Fields =>
    withKey({ ...jsonSchemaOf(schema), ...isAbsentSignal(schema, {}) && { required: [] } });
  return wrapping(schema, schemaOf(issuesOf, describe));
}

function withKey(own: Fields): Fields {
  const { anyOf, oneOf, properties, required } = own;
  return {
    ...own,
    type: "object",
    properties: { key, ...fieldsOf(properties) },
    required: ["key", ...Array.isArray(required) ? required : []],
    ...Array.isArray(anyOf) && { anyOf: anyOf.map(withKey) },
    ...Array.isArray(oneOf) && { oneOf: oneOf.map(withKey) },
  };
}

/** The output is checked when the run ends. It must stay readable if its schema changes after that. */
function answerSchema(output?: Schema<unknown>): Schema<unknown> {
  const properties = { status: { type: "string", enum: statuses }, error: { type: "string" } };
  const issues = [{ path: ["status"], message: `expected one of ${statuses.join(", ")}` }];
  return schemaOf(
    (message) => statuses.some((each) => each === fieldsOf(message).status) ? undefined : issues,
    () => objectWith(properties, ["status"], "output", output && toJsonSchema(output)),
  );
}

/** The messages that every workflow has, and its signals. */
export function ownProtocolOf(
  { input, output, signals = {} }: Pick<Workflow, "input" | "output" | "signals">,
): Protocol {
  const force = {
    type: "boolean",
    description: "Whether to end the run at once, without any more of its code",
  };
  return {
    start: startSchema(input),
    result: keyOnly,
    status: keyOnly,
    cancel: schemaOf(
      (message) => flagIssues(message, "force"),
      () => objectWith({ key }, ["key"], "force", force),
    ),
    ...mapValues(signals, signalSchema),
    run: answerSchema(output),
    [childTypes.start]: keyOnly,
    [childTypes.cancel]: keyOnly,
    [childTypes.answer]: answerSchema(),
  };
}
