// Finds the values with which a run accepts an awaited signal. A person reads the revision off a
// page. Generated clients cannot tell which value that is, so they try out the run's `accept`.

import type { AnyMessage } from "../../../core/contract/agent.ts";
import type { KnownEntity } from "./knowledge.ts";

/** A run may count its revisions without showing them. */
const counters = Array.from({ length: 32 }, (_, index) => index);

/**
 * The message itself unless its run refuses it. Otherwise a copy in which one field has a value
 * that the run has shown, and accepts; undefined if there is no such copy.
 */
export function acceptedVariant(
  message: AnyMessage,
  { expectation, state, seen }: KnownEntity,
): AnyMessage | undefined {
  if (!expectation?.refuses(message)) return message;
  const { type: _, key: _key, ...fields } = message;
  const values = new Set([...[...state, ...seen].flat().map(({ value }) => value), ...counters]);
  for (const [field, drawn] of Object.entries(fields)) {
    for (const value of values) {
      const variant = { ...message, [field]: value };
      if (typeof value === typeof drawn && !expectation.refuses(variant)) return variant;
    }
  }
}
