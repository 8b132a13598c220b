// An update leaves a value alone if the field has it already, so that a transform does not run on its own output. But new
// input may equal the stored output, as 500 euros equal 500 cents. Values alone cannot tell the two cases apart, so this
// file looks at where the value, or the object around it, came from.

import { type Fields, isFields } from "../../data/data.ts";
import { isEqual } from "../../data/equal.ts";
import { fieldsOf, isObject } from "../../data/record.ts";

/** Three forms of one value. */
export interface Skip {
  /** As the handler has given it. */
  readonly given: unknown;
  /** As it would be stored, with the skipped parts as they are. */
  readonly kept: unknown;
  /** As the schema would make it of new input. */
  readonly parsed: unknown;
}

/** Whether each skipped part is an object of the stored value itself, or lies in one, and so cannot be new input. */
export function isFromState(skip: Skip, stored: unknown): boolean {
  const own = new Set(partsIn(stored).filter(isObject));
  const isOwn = ({ given, kept, parsed }: Skip): boolean => {
    if (own.has(given as object) || isEqual(kept, parsed)) return true;
    const parts = childrenOf(given);
    const keptParts = childrenOf(kept);
    const parsedParts = childrenOf(parsed);
    return parts.size > 0 &&
      parts.entries().every(([key, part]) =>
        isOwn({ given: part, kept: keptParts.get(key), parsed: parsedParts.get(key) })
      );
  };
  return isOwn(skip);
}

/**
 * Whether the primitive value that an update gives to a field seems to come from the handler's
 * input. In an update that repeats the whole state, only an input field of the same name counts.
 */
export function isFromInput(name: string, update: Fields, state: Fields, input: unknown): boolean {
  const value = update[name];
  const names = Object.keys(state);
  const isWhole = names.length > 1 && names.every((each) => Object.hasOwn(update, each));
  if (isWhole) return fieldsOf(input)[name] === value;
  // The number of a question is not its content.
  const content = isFields(input) ? { ...input, id: undefined } : input;
  return partsIn(content).includes(value);
}

function childrenOf(value: unknown): Map<unknown, unknown> {
  if (value instanceof Map) return value;
  if (Array.isArray(value) || value instanceof Set) return new Map([...value].entries());
  return new Map(isFields(value) ? Object.entries(value) : []);
}

/** A value and all that is in it. */
function partsIn(value: unknown): unknown[] {
  const parts = [value];
  const seen = new Set<unknown>();
  for (const part of parts) {
    if (!isObject(part) || seen.has(part)) continue;
    seen.add(part);
    for (const child of childrenOf(part).values()) parts.push(child);
  }
  return parts;
}
