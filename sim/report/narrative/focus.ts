// Finds the entities that a failure is about.

import { wordsOf } from "../../world/service_words.ts";
import type { NarratedEntity, StoryEntry } from "./entry.ts";

/** What was recorded about the invariant that failed last. */
export interface InvariantReads {
  /** The entities that the invariant was reading, with the types of their agents. */
  entities: readonly { readonly type: string; readonly key: string }[];
  /**
   * Whether `eventually` is evaluated throughout the run. That may change the order in which it
   * gets the entities.
   */
  readonly looksEarly: boolean;
  lapse?: Lapse | undefined;
}

/** Since when an `eventually` has been false. */
export interface Lapse {
  /** When the condition was last true. */
  readonly heldAtUs: number;
  /** The condition's latest result, and the times at which the result changed after `heldAtUs`. */
  said: boolean | string;
  readonly changedAtUs: number[];
}

/** What is known of a failure. */
export interface Clues {
  /** The failure's text, without Ovid's own numbers, which could be mistaken for keys. */
  readonly text: string;
  /**
   * The steps that threw the failure's error, or served the calls with wrong or missing answers.
   */
  readonly steps: readonly StoryEntry[];
  /** Whether the failed invariant was reading an entity when it failed. */
  readonly wasRead: (entity: NarratedEntity) => boolean;
  /** What should have happened, such as the `doc` of the failed invariant. */
  readonly expected: string;
  /** The `type` of an agent's definition. */
  readonly typeOf: (agent: string) => string;
}

/** The entities that a failure is about; empty if nothing points to any. */
export function focusOf(entries: readonly StoryEntry[], clues: Clues): NarratedEntity[] {
  const { text, steps, wasRead } = clues;
  const all = [...new Set(entries.flatMap(({ entity }) => entity ?? []))];
  const words = wordsOf(text.replaceAll(/\.(?=\s|$)/g, ""));
  const named = all.filter(({ key }) =>
    key !== undefined && ((key !== "" && words.has(key)) || text.includes(JSON.stringify(key)))
  );
  // An invariant that loops over keys has also read earlier entities, so prefer the one it names.
  const suspects = Map.groupBy(all.filter(wasRead), ({ agent }) => agent)
    .values().flatMap((siblings) => narrow(siblings, [(entity) => named.includes(entity)]));
  // A read names only a type and a key, and several agents may have that type.
  const read = Map.groupBy(suspects, ({ agent, key }) => `${clues.typeOf(agent)} ${key}`)
    .values().flatMap((twins) => narrow(twins, mentionsIn(clues)));
  const known = [...steps.flatMap(({ entity }) => entity ?? []), ...read];
  // An invariant may read all entities first and fail later, so its last reads can mislead.
  const isMisleading = steps.length === 0 && named.length > 0 && !named.some(wasRead);
  const found = isMisleading ? [] : known;
  const others = named.filter(({ key }) => !found.some((each) => each.key === key));
  const isLinked = (other: NarratedEntity): boolean =>
    entries.some(({ entity, cause }) =>
      found.some((each) =>
        (entity === each && cause?.entity === other) || (entity === other && cause?.entity === each)
      )
    );
  // Entities of several agents may have the same key.
  const labelled = named.filter((entity) => isLabelled(entity, clues));
  const unlabelled = others.filter(({ key }) => !labelled.some((each) => each.key === key));
  return [
    ...new Set([
      ...found,
      ...labelled.filter((entity) => !wasRead(entity)),
      ...narrow(unlabelled, mentionsIn(clues).toSpliced(1, 0, isLinked)),
    ]),
  ];
}

type Test = (entity: NarratedEntity) => boolean;

/** Applies each test in turn, unless no entity would be left. */
function narrow(entities: NarratedEntity[], tests: readonly Test[]): NarratedEntity[] {
  return tests.reduce((left, test) => left.some(test) ? left.filter(test) : left, entities);
}

/** A text in lower case, with spaces around its words, and without their plural endings. */
const normalize = (text: string): string =>
  ` ${text} `.toLowerCase().replaceAll(/s?\.?[\s,;:"'()[\]{}]+/g, " ");

const mentions = (text: string, words: string): boolean =>
  normalize(text).includes(normalize(words));

/** Tests of whether a failure mentions the agent of an entity, the most reliable one first. */
function mentionsIn({ text, expected, typeOf }: Clues): Test[] {
  return [text, expected].flatMap((where): Test[] => [
    ({ agent }) => mentions(where, agent),
    ({ agent }) => mentions(where, typeOf(agent)),
  ]);
}

/** Whether a failure has the key of an entity right after its agent or type: `invoice key1`. */
function isLabelled({ agent, key }: NarratedEntity, { text, typeOf }: Clues): boolean {
  return [agent, typeOf(agent)].some((name) => mentions(text, `${name} ${key}`));
}
