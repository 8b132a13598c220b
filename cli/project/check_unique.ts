// `ovid check --data` for an agent with `unique`: finds the values that several entities share. The
// stored index may come from older code, so the entities are read. If their values exceed the
// memory limit, each pass takes a part of them, by hash.

import { indexFieldsOf, valuesOf } from "../../core/contract/index_fields.ts";
import { digestOf } from "../../core/data/digest.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";

/**
 * The memory limit of one pass in characters, the overhead of each entry, and how many keys are
 * listed for a value.
 */
const limits = { length: 128 << 20, overhead: 150, keys: 10 };

/** Returns a fresh iteration over all entities and their states. */
export type EntitySource = () => Iterable<readonly [key: string, durable: unknown]>;

export interface Duplicate {
  /** The field and its value, such as `email "ann@example.com"`. */
  readonly claim: string;
  /** The keys of the first entities that have the value. `count` is their total number. */
  readonly keys: string[];
  count: number;
}

export function* findDuplicates(
  agent: AgentDefinition,
  entities: EntitySource,
  lengthMax = limits.length,
): Generator<Duplicate, void> {
  if (!agent.unique?.length) return;
  const parts = [{ modulus: 1, remainder: 0 }];
  for (const part of parts) {
    const isInPart = (claim: string) => Math.abs(digestOf(claim)) % part.modulus === part.remainder;
    const seen = new Map<string, Duplicate>();
    let length = 0;
    for (const [key, durable] of entities()) {
      for (const claim of claimsOf(agent, durable).filter(isInPart)) {
        const entry = seen.getOrInsert(claim, { claim, keys: [], count: 0 });
        if (++entry.count > limits.keys) continue;
        entry.keys.push(key);
        length += lengthOf(claim, key);
      }
      if (length <= lengthMax || seen.size <= 1) continue;
      parts.push({ modulus: 2 * part.modulus, remainder: part.remainder + part.modulus });
      part.modulus *= 2;
      for (const { claim, keys } of seen.values().filter(({ claim }) => !isInPart(claim))) {
        seen.delete(claim);
        for (const each of keys) length -= lengthOf(claim, each);
      }
    }
    yield* seen.values().filter(({ count }) => count > 1);
  }
}

const lengthOf = (claim: string, key: string) => limits.overhead + claim.length + key.length;

function claimsOf(agent: AgentDefinition, durable: unknown): string[] {
  const fields = indexFieldsOf(agent, durable);
  const claims = agent.unique?.flatMap((field) =>
    valuesOf(fields, field).flatMap((value) =>
      value === null ? [] : `${field} ${JSON.stringify(value)}`
    )
  );
  return [...new Set(claims)];
}
