// Looks for a likely rename in the first entities of a store. The sweep looks at more, but only after `version` was raised.

import { unlessThrown } from "../../error.ts";
import { textOfRowKey } from "../../store.ts";
import { describeRename } from "../../schema/updates/upgrade_errors.ts";
import type { KeyedData } from "./keyed_data.ts";

/** The agent's start waits for the sample, so it has few entities, and few characters. */
const sampleMax = { entities: 32, length: 100_000 };

/** See {@linkcode describeRename}. Changes no entity, and answers once for a store and its code. */
export function sampleRename(data: KeyedData): string | undefined {
  const { entities, entities: { code: { definition } }, versions } = data;
  if (definition["~updates"] === undefined || versions.oldest !== definition.version) return;
  if (entities.size === 0 || entities.observer.sampledFor === definition) return;
  entities.observer.sampledFor = definition;
  const end = entities.readLength + sampleMax.length;
  // An entity that cannot be read is reported when it is used.
  return unlessThrown(() => {
    for (const rowKey of entities.keys("", sampleMax.entities)) {
      const rename = describeRename(definition, entities.peek(textOfRowKey(rowKey)));
      if (rename !== undefined || entities.readLength >= end) return rename;
    }
  });
}
