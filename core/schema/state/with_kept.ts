import { type Fields, isFields, setProperty } from "../../data/data.ts";
import { areInOrder } from "../parse.ts";

/** Puts the fields with these names back into the output of a schema that cannot be taken apart. */
export function withKept(given: unknown, output: unknown, kept: ReadonlySet<string>): unknown {
  if (given === output || kept.size === 0) return output;
  if (Array.isArray(given) && Array.isArray(output)) {
    // The user's function may have sorted or filtered the list.
    const isAligned = given.length === output.length && areInOrder(given, output);
    return isAligned ? output.map((each, at) => withKept(given[at], each, kept)) : output;
  }
  if (given instanceof Map && output instanceof Map) {
    return new Map(
      Array.from(output, ([key, each]) => [key, withKept(given.get(key), each, kept)]),
    );
  }
  if (!isFields(given) || !isFields(output)) return output;
  const fields: Fields = { ...output };
  for (const [name, part] of Object.entries(given)) {
    if (Object.hasOwn(output, name)) setProperty(fields, name, withKept(part, output[name], kept));
    else if (kept.has(name) && part !== undefined) setProperty(fields, name, part);
  }
  return fields;
}
