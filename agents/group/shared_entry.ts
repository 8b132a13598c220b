// The operations of one request share a log entry, or a read under the lease. A leader takes as many of them
// as it can, and the client sends the others again.

import type { Json } from "../../core/data/data.ts";
import { jsonLength, validateSize } from "../../core/data/lengths.ts";
import { isOperation } from "../machine/machine.ts";
import { applyTo } from "./execute.ts";
import type { Entry, Outcome } from "./protocol.ts";
import { applicationOf, type Step } from "./step.ts";

/** A result's length is known only once it is there. After so many characters, a line still has room for the longest. */
const resultsLengthOf = ({ lengths }: Step): number => Math.floor(lengths.part / 8);

/**
 * The operations up to the first one that would be refused. After a first read only reads follow: another copy of the
 * request may be answered under a lease, and its client would then send the writes again.
 */
function takeOperations(
  { machine }: Step,
  first: Json,
  more: readonly Json[],
  countMax: number,
): Json[] {
  const onlyReads = machine.isRead(first);
  const operations = [first];
  for (const operation of more) {
    if (operations.length === countMax || !isOperation(machine, operation)) break;
    if (onlyReads && !machine.isRead(operation)) break;
    operations.push(operation);
  }
  return operations;
}

/** Answers the first reads of a request. The caller must hold the lease. */
export function readAll(step: Step, first: Json, more: readonly Json[]): Outcome {
  const { machine, rules } = step;
  const reads = takeOperations(step, first, more, Infinity);
  const read = (operation: Json) => applyTo(applicationOf(step), machine, operation);
  return { kind: "appliedAll", results: rules.applyAll(reads, resultsLengthOf(step), read) };
}

/** The first operations of a request for a shared entry, and their length; undefined if only the very first can be logged. */
export function share(
  step: Step,
  first: Json,
  more: readonly Json[],
): { readonly content: Entry["shared"]; readonly length: number } | undefined {
  // An executor gathers its records itself, and leader/versions.ts looks for their versions only in `apply`.
  if (step.machine.journal !== undefined) return undefined;
  const operations = takeOperations(step, first, more, step.ctx.attrs.batch.operations);
  if (operations.length === 1) return undefined;
  const content = { operations, resultsLength: resultsLengthOf(step) };
  const length = jsonLength(content);
  const fits = validateSize(content, step.lengths.operation, length) === undefined;
  // The entry's null command takes room too.
  return fits ? { content, length: length + 14 } : undefined;
}
