// Finds the entities that a failure is about.

import { wordsOf } from "../../world/service_words.ts";
import type { Entity, Entry } from "./entry.ts";

/** What is noted of the invariant that has failed last. */
export interface InvariantReads {
  /** The entities that it was looking at, with the types of their agents. */
  entities: readonly { readonly type: string; readonly key: string }[];
  /** Whether `eventually` is asked all along. That may change the order in which it gets the entities. */
  readonly looksEarly: boolean;
  lapse?: Lapse | undefined;
}

/** Since when an `eventually` has been false. */
export interface Lapse {
  /** When it was last true. */
  readonly heldAtUs: number;
  /** What it said last, and when that has changed since. */
  said: boolean | string;
  readonly changedAtUs: number[];
}

/** What is known of a failure. */
export interface Clues {
  /** What it says, without Ovid's own figures, which could be taken for keys. */
  readonly text: string;
  /** The steps that have thrown its error, or served the calls whose answers are wrong or missing. */
  readonly steps: readonly Entry[];
  /** Whether its invariant was looking at an entity when it failed. */
  readonly wasRead: (entity: Entity) => boolean;
}

/** Empty if nothing points to any. */
export function focusOf(entries: readonly Entry[], { text, steps, wasRead }: Clues): Entity[] {
  const all = [...new Set(entries.flatMap(({ entity }) => entity ?? []))];
  const words = wordsOf(text.replaceAll(/\.(?=\s|$)/g, ""));
  const named = all.filter(({ key }) =>
    key !== undefined && ((key !== "" && words.has(key)) || text.includes(JSON.stringify(key)))
  );
  const known = [...steps.flatMap(({ entity }) => entity ?? []), ...all.filter(wasRead)];
  // An invariant may also read all entities by their keys, and only then find something wrong.
  const isMisleading = steps.length === 0 && named.length > 0 && !named.some(wasRead);
  const found = isMisleading ? [] : known;
  // Entities of several agents may have the same key.
  const others = named.filter(({ key }) => !found.some((each) => each.key === key));
  const ofNamedAgent = others.filter(({ agent }) => words.has(agent));
  const linked = others.filter((other) =>
    entries.some(({ entity, cause }) =>
      found.some((each) =>
        (entity === each && cause?.entity === other) || (entity === other && cause?.entity === each)
      )
    )
  );
  return [
    ...new Set([...found, ...[ofNamedAgent, linked].find(({ length }) => length > 0) ?? others]),
  ];
}
