// Reads the type of a schema by the reader for its library. A schema of any other library may give any value.

import { fieldsOf } from "../data/record.ts";
import type { Schema } from "../schema.ts";
import { readArktype } from "./read_arktype.ts";
import { readValibot } from "./read_valibot.ts";
import { readZod } from "./read_zod.ts";
import { readZod3 } from "./read_zod_3.ts";
import { anyType, parserOf, type ReadType, type ValueType } from "./value_type.ts";

export function typeOf(root: Schema<unknown>): ValueType {
  const reader = readerFor(root);
  if (reader === undefined) return { ...anyType, parse: parserOf(root) };
  const known = new Map<unknown, ValueType>();
  const read: ReadType = (schema) => {
    const found = known.get(schema);
    if (found !== undefined) return found;
    // A recursive schema meets itself while it is being read.
    const resolve = () => read(schema);
    const later: ValueType = { kind: "lazy", resolve, parse: parserOf(schema), rules: [] };
    known.set(schema, later);
    try {
      known.set(schema, reader(schema, read));
      return resolve();
    } catch (error) {
      known.delete(schema);
      // A getter may name a schema that its module declares after the agent.
      if (error instanceof ReferenceError) return later;
      throw error;
    }
  };
  return read(root);
}

function readerFor(schema: Schema<unknown>): typeof readZod | undefined {
  switch (schema["~standard"].vendor) {
    case "zod":
      return fieldsOf(schema)._zod === undefined ? readZod3 : readZod;
    case "valibot":
      return readValibot;
    case "arktype":
      return readArktype;
  }
}
