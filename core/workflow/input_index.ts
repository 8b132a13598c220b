// The fields that a workflow's `index` makes of a run's input. They are computed from the stored input
// and never recorded, so a deploy that adds or changes the function also reaches earlier runs. They
// go when an ended run drops its values, since they may be the personal data among those.

import type { IndexedFields } from "../contract/index_fields.ts";
import { isPlainObject } from "../data/data.ts";
import { isObject } from "../data/record.ts";
import { weakField } from "../data/weak_field.ts";
import { literalFieldsOf } from "../definitions/literal_fields.ts";
import { callPure } from "../pure_code.ts";
import { describeIssues } from "../schema/schema.ts";
import type { Workflow } from "./flow.ts";
import type { Run, RunBeginning } from "./run.ts";
import { inputSource, readStored } from "./values.ts";

type RunIndex = (run: Run) => IndexedFields;

/** Extends `own`, the index that every workflow has, if this one has the option `index`. */
export function withInputIndex(workflow: Workflow, own: RunIndex): RunIndex {
  if (workflow.index === undefined) return own;
  // Hosts and tools learn the names of the fields from an entity without a run.
  const names = literalFieldsOf(String(workflow.index)) ?? [];
  const absent = Object.fromEntries(names.map((name) => [name, undefined]));
  // Each step of a run is indexed, and its input may be large.
  const cache = weakField<IndexedFields>();
  return (run) => {
    const { beginning } = run;
    const ownFields = own(run);
    if (beginning === undefined || run.hasDroppedValues) return { ...absent, ...ownFields };
    const fields = cache.get(beginning) ?? fieldsOfInput(workflow, beginning, ownFields);
    cache.set(beginning, fields);
    return { ...ownFields, ...fields };
  };
}

/** @throws {TypeError} if the fields are unknown, so that no list passes over the run in silence. */
function fieldsOfInput(
  workflow: Workflow,
  { input, parsed }: RunBeginning,
  ownFields: IndexedFields,
): IndexedFields {
  const verdict = readStored(workflow, inputSource, input, parsed);
  if (!verdict.ok) {
    throw new TypeError(`The schema refuses the stored input: ${describeIssues(verdict.issues)}`);
  }
  const fields = workflow.index && callPure("index", workflow.index, workflow, verdict.value);
  const cannot = "Cannot use the result of index()";
  if (!isObject(fields) || !isPlainObject(fields)) {
    throw new TypeError(`${cannot}: found no object, expected one such as { user }`);
  }
  const taken = Object.keys(ownFields).find((name) => Object.hasOwn(fields, name));
  if (taken === undefined) return fields as IndexedFields;
  throw new TypeError(`${cannot}: every run has the field ${taken}. Give yours another name`);
}
