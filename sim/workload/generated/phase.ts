// The phase of an entity is a summary of its state that omits ids, amounts and free text. Entities
// in the same phase tend to accept the same requests.

import type { Run } from "../../../core/workflow/run.ts";

const limits = { fields: 24, depth: 2 };

/**
 * The phase of a value: its flags, words such as "paid", signs of numbers, and rough list sizes.
 */
export function phaseOf(value: unknown, depth = 0): string {
  if (typeof value === "string") return /^[a-z_-]{0,24}$/i.test(value) ? value : "text";
  if (typeof value === "number") return String(Math.sign(value));
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return sizeOf(value.length);
  if (value instanceof Map || value instanceof Set) return sizeOf(value.size);
  const fields = Object.entries(value);
  if (depth >= limits.depth || fields.length > limits.fields) return sizeOf(fields.length);
  const [first] = fields;
  // The keys are ids, so the phase of the first element represents all elements.
  if (first !== undefined && /[^a-z_]/i.test(first[0])) {
    return `${sizeOf(fields.length)} ${phaseOf(first[1], depth)}`;
  }
  return `{${fields.map(([, part]) => phaseOf(part, depth + 1))}}`;
}

const sizeOf = (size: number) => `[${Math.min(size, 2)}]`;

/** The phase of a workflow's run: its status, and the steps that it waits for. */
export function phaseOfRun({ status, steps }: Run): string {
  const waits = steps.filter(({ end }) => end === undefined);
  return [status, ...waits.map(({ kind, name }) => `${kind} ${name}`)].join();
}

/** Whether a run in a phase waits for a signal. */
export const awaitsSignal = (phase: string, name: string): boolean =>
  phase.split(",").includes(`signal ${name}`);

/** Whether a run in a phase has begun and not ended. */
export const isOpenPhase = (phase: string): boolean => /^(running|stuck)/.test(phase);
