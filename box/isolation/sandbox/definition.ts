// A stand-in definition for a type of agent that runs elsewhere: it describes the type but has no code.

import type { Json } from "../../../core/data/data.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import type { Schema } from "../../../core/schema/schema.ts";
import type { SandboxShape } from "./protocol.ts";
import { withDerived } from "../../../core/contract/own_parts.ts";
import { defaultClients } from "../../../core/workflow/protocol.ts";
import { digestOf } from "../../../core/data/digest.ts";
import { mapValues } from "../../../core/data/record.ts";

/** Replaces the URL of the plugin's code in stacks that come from a sandbox. */
export const codeUrl = "sandbox:code";

type Issues = SandboxShape["judged"][number];

/** A schema that looks up the sandbox's verdicts: `judged` has one for each of `known`. It refuses all other attrs. */
export function judgedSchema(
  json: SandboxShape["attrs"],
  known: readonly Json[],
  judged: SandboxShape["judged"],
): Schema<unknown> {
  const verdicts = new Map(
    known.map((attrs, index) => [JSON.stringify(attrs), judged[index] ?? []]),
  );
  const unknown = [{ message: "has not been judged by the plugin's sandbox", path: [] }];
  return schemaOf(json, (value) => verdicts.get(JSON.stringify(value)) ?? unknown);
}

function schemaOf(json: SandboxShape["attrs"], judge: (value: unknown) => Issues): Schema<unknown> {
  const validate = (value: unknown) => {
    const issues = judge(value);
    return issues.length === 0 ? { value } : { issues };
  };
  const given = json === null ? {} : { jsonSchema: { input: () => ({ ...json }) } };
  return { "~standard": { version: 1, vendor: "ovid", validate, ...given } };
}

function byInSandbox(): never {
  throw new TypeError("Cannot call queue.by outside its sandbox");
}

/** A definition that describes a type and has no code. */
export function standIn(
  shape: SandboxShape,
  attrs: Schema<unknown>,
  code: string,
): AgentDefinition {
  const { messages, activities, calls, indexed, stops, judged: _judged, made: _made, ...rest } =
    shape;
  const { searched, served, keyChange, keyless, unsendable, "~meaning": meaning, ...others } = rest;
  const { "~children": children, "~hasDefaultClients": hasDefaultClients, ...last } = others;
  const { "~recordsEdits": recordsEdits, "~hasApply": hasApply, "~rows": rows, ...verbatim } = last;
  const declared = activities &&
    Object.entries(activities).map(([name, { input, output, options, queue }]) => [
      name,
      {
        ...options,
        ...queue && { queue: { ...queue, by: byInSandbox } },
        input: schemaOf(input, () => []),
        output: schemaOf(output, () => []),
      },
    ]);
  const taken = Object.keys(messages).filter((name) => messages[name]?.taken);
  return {
    ...verbatim,
    attrs,
    ...withDerived({}, {
      served,
      keyChange,
      keyless,
      unsendable,
      meaning,
      children,
      ...recordsEdits && { recordsEdits },
      // The box does not analyse the code of a sandbox, so any edit counts as one of `apply`.
      ...hasApply && { applyDigest: digestOf(code) },
      ...hasDefaultClients && { defaultClients },
    }),
    ...declared && { activities: Object.fromEntries(declared) },
    ...calls && { calls: mapValues(calls, (requests) => ({ protocol: {}, requests })) },
    ...indexed && { index: () => Object.fromEntries(indexed.map((field) => [field, null])) },
    ...rows && {
      rows: mapValues(rows, ({ schema, searched, ...options }) => (
        { ...options, schema: schemaOf(schema, () => []), ...searched && { search: () => "" } }
      )),
    },
    ...searched && { search: () => "" },
    ...stops ? { onStop: () => undefined } : {},
    protocol: Object.fromEntries(
      Object.entries(messages).map(([name, { body }]) => [name, schemaOf(body, () => [])]),
    ),
    init() {
      throw new TypeError(`Cannot start ${shape.type} outside its sandbox`);
    },
    on: Object.fromEntries(taken.map((name) => [name, () => undefined])),
  };
}
