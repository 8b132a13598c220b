// Expands the requests and queries that are declared with their schemas into `protocol`, so that
// all else knows only that form.

import type { CalledDefinition } from "../contract/calls.ts";
import type { RequestDeclaration } from "../contract/declared_requests.ts";
import type { Protocol } from "../contract/message.ts";
import { fieldsOf, isObject, mapValues } from "../data/record.ts";
import type { Schema } from "../schema/schema.ts";
import { type OptionTable, validateOptions } from "../text/option_table.ts";

const declarationOptions: OptionTable<RequestDeclaration> = { input: true, output: true };

/** The messages of an agent, and the type of the answer to each of its requests and queries. */
interface Expanded {
  readonly protocol: Protocol;
  readonly requests?: Readonly<Record<string, string | null>>;
  readonly queries?: Readonly<Record<string, string>>;
}

const answerTypeOf = (type: string): string => `${type}.done`;

const declarationsIn = (table: unknown): [type: string, RequestDeclaration][] =>
  Object.entries(fieldsOf(table)).filter((entry): entry is [string, RequestDeclaration] =>
    isObject(entry[1])
  );

/** Describes what is wrong with a declaration; undefined if all are valid. */
export function validateDeclarations(
  { protocol, requests, queries }: CalledDefinition,
  isSchema: (value: unknown) => value is Schema<unknown>,
): string | undefined {
  for (const [part, table] of Object.entries({ requests, queries })) {
    for (const [type, declared] of declarationsIn(table)) {
      const name = `${part}.${type}`;
      if (isSchema(declared)) return `${name} is a schema, expected { input, output }`;
      const unknown = validateOptions(declared, declarationOptions);
      if (unknown !== undefined) return `${name}: ${unknown}`;
      if (!isSchema(declared.input)) return `${name}.input is not a schema`;
      const mayLackOutput = part === "requests" && !("output" in declared);
      if (!mayLackOutput && !isSchema(declared.output)) return `${name}.output is not a schema`;
      const own = [type, answerTypeOf(type)].find((each) =>
        Object.hasOwn(fieldsOf(protocol), each)
      );
      if (own !== undefined) {
        return `${name} declares ${own}, which is in protocol too. Remove it there`;
      }
    }
  }
}

/** The parts that replace those of a definition, or of a part of one. */
export function expandDeclarations(
  { protocol = {}, requests, queries }: CalledDefinition,
): Expanded {
  const added = [requests, queries].flatMap(declarationsIn).flatMap(([type, { input, output }]) =>
    output === undefined ? [[type, input]] : [[type, input], [answerTypeOf(type), output]]
  );
  if (added.length === 0) {
    return { protocol, ...requests && { requests }, ...queries && { queries } } as Expanded;
  }
  const answerOf = (declared: RequestDeclaration | string | null, type: string) =>
    isObject(declared) ? declared.output === undefined ? null : answerTypeOf(type) : declared;
  return {
    protocol: { ...protocol, ...Object.fromEntries(added) },
    ...requests && { requests: mapValues(requests, answerOf) },
    ...queries && { queries: mapValues(queries, answerOf) as Record<string, string> },
  };
}
