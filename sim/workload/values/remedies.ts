// Finds the places in a schema at which no drawn value is ever accepted, and learns a "remedy": a
// rule for what to draw there. Such places exist because a JSON Schema shows only the first stage
// of a pipe, and a text that is drawn for one pattern seldom matches the others. All other places
// keep their usual draws, on which recorded seeds rely.

import type { Json } from "../../../core/data/data.ts";
import { randomInteger, seededRandom } from "../../../core/random.ts";
import { type SchemaIssue, stepsOf } from "../../../core/schema/schema.ts";
import type { Path } from "../../../core/text/wording.ts";
import { firstWallMs } from "../../world/clock.ts";
import { attempts, type DrawTarget, replaced, withFixed } from "./attempts.ts";
import { guess } from "./guesses.ts";
import { Hints } from "./hints.ts";
import { drawByRule, type DrawRule, type Leaf, placeOf, type Remedy } from "./rules.ts";
import type { ValueSupply } from "./scalars.ts";

const limits = {
  /**
   * How often the search is repeated: a schema's later stage runs only once the earlier ones pass.
   */
  rounds: 4,
  /** How many values are drawn to find the places. */
  samples: 12,
  /** How often a rule is tried at one place. */
  draws: 30,
  /** How many guesses are validated for one place, and how many accepted ones are kept. */
  guesses: 600,
  accepted: 24,
  depth: 6,
};

/**
 * The rules that are tried before any guess. Their values vary more, and their times follow the
 * run's clock.
 */
const plainRules: readonly DrawRule[] = [
  { type: "string" },
  ...["email", "uri", "uuid", "date-time", "date", "duration"].map((format) => ({ format })),
  { type: "integer" },
  { type: "boolean" },
];

/** A part of a value that is to be replaced. */
interface Gap {
  readonly value: Json;
  readonly path: Path;
  readonly name: string;
}

/** Finds a rule for each place whose draws are all refused, keyed by {@linkcode placeOf}. */
export function findRemedies(target: DrawTarget): ReadonlyMap<string, Remedy> {
  const search = new Search(target);
  const remedies = new Map<string, Remedy>();
  const tried = new Set<string>();
  for (let round = 0; round < limits.rounds; round++) {
    const before = remedies.size;
    for (const [place, { leaf: { field, path }, value }] of search.refusedPlaces(remedies)) {
      const gap = { value, path, name: field.name };
      if (tried.has(place) || search.shareOf({ ...field.rule, type: field.type }, gap) > 0) {
        continue;
      }
      tried.add(place);
      const remedy = search.remedyFor(gap);
      if (remedy !== undefined) remedies.set(place, remedy);
    }
    if (remedies.size === before) break;
  }
  return remedies;
}

const beginsWith = (path: Path, start: Path): boolean =>
  start.every((step, at) => String(step) === String(path[at]));

/**
 * Whether an issue is at, below or above `path`. A union reports its issue above the wrong part.
 */
function concerns(issue: SchemaIssue, path: Path): boolean {
  const steps = stepsOf(issue);
  return beginsWith(steps, path) || beginsWith(path, steps);
}

class Search {
  readonly #target: DrawTarget;
  readonly #random = seededRandom(0n);
  readonly #supply: ValueSupply = {
    random: this.#random,
    key: () => randomInteger(this.#random, 1, 3),
    keyFields: new Set(),
    wallNow: firstWallMs,
    boundaryShare: 0.3,
    wideShare: 0.3,
  };

  constructor(target: DrawTarget) {
    this.#target = target;
  }

  /**
   * The places at which every sample was refused, each with the value that had the fewest issues.
   */
  refusedPlaces(remedies: ReadonlyMap<string, Remedy>) {
    const refused = new Map<string, { leaf: Leaf; value: Json; issues: number }>();
    const accepted = new Set<string>();
    for (let sample = 0; sample < limits.samples; sample++) {
      let drawn: readonly Leaf[] | undefined;
      for (
        const { value, issues, leaves } of attempts(this.#target, this.#supply, () => remedies)
      ) {
        // A repair may have replaced the parent of a leaf, so a repaired value counts only if it is
        // valid.
        const isRepaired = leaves === drawn;
        if (isRepaired && issues.length > 0) continue;
        for (const leaf of drawn = leaves) {
          const place = placeOf(leaf);
          if (!issues.some((issue) => concerns(issue, leaf.path))) accepted.add(place);
          else if (issues.length <= (refused.get(place)?.issues ?? Infinity)) {
            refused.set(place, { leaf, value, issues: issues.length });
          }
        }
      }
    }
    return [...refused].filter(([place]) => !accepted.has(place));
  }

  /** The share of the draws by a rule that are accepted. */
  shareOf(rule: DrawRule, gap: Gap, draws = limits.draws): number {
    const parts = Array.from({ length: draws }, () => drawByRule(rule, this.#supply, {}, gap.name));
    return parts.filter((part) => part !== "" && this.#issuesWith(gap, part).length === 0).length /
      draws;
  }

  remedyFor(gap: Gap): Remedy | undefined {
    if (gap.path.length > limits.depth) return undefined;
    // A message must be an object, so try no other rule for the whole value.
    if (gap.path.length === 0 && this.#target.fixed !== undefined) return this.#objectFor(gap);
    return plainRules.find((rule) => this.shareOf(rule, gap, 8) > 0.5) ?? this.#objectFor(gap) ??
      this.#listFor(gap) ?? this.#guessesFor(gap);
  }

  #with({ value, path }: Gap, part: Json): Json {
    return withFixed(this.#target, replaced(value, path, () => part));
  }

  #issuesWith(gap: Gap, part: Json): SchemaIssue[] {
    return this.#target.issuesOf(this.#with(gap, part)).filter((each) => concerns(each, gap.path));
  }

  /** A rule for an object with the fields that the schema reports as missing from an empty one. */
  #objectFor(gap: Gap): Remedy | undefined {
    const names = this.#issuesWith(gap, {}).map((issue) => stepsOf(issue)[gap.path.length]);
    if (names.some((name) => name === undefined)) return undefined;
    const value = this.#with(gap, {});
    const required = [...new Set(names.map(String))];
    const properties: [string, Remedy][] = [];
    for (const name of required) {
      const remedy = this.remedyFor({ value, path: [...gap.path, name], name });
      if (remedy === undefined) return undefined;
      properties.push([name, remedy]);
    }
    return { type: "object", required, properties: Object.fromEntries(properties) };
  }

  #listFor(gap: Gap): Remedy | undefined {
    const isWithin = (issue: SchemaIssue) => stepsOf(issue).length > gap.path.length;
    const minItems = [1, 2, 3].find((length) =>
      this.#issuesWith(gap, Array(length).fill(null)).every(isWithin)
    );
    if (minItems === undefined) return undefined;
    const value = this.#with(gap, Array(minItems).fill(null));
    const items = this.remedyFor({ ...gap, value, path: [...gap.path, 0] });
    return items && { type: "array", items, minItems };
  }

  #guessesFor(gap: Gap): Remedy | undefined {
    const hints = new Hints();
    const accepted = new Set<Json>();
    for (let turn = 0; turn < limits.guesses && accepted.size < limits.accepted; turn++) {
      const part = guess(hints, 1 + turn % 99, this.#random);
      const issues = this.#issuesWith(gap, part);
      if (issues.length === 0) accepted.add(part);
      for (const issue of issues) hints.learn(issue);
    }
    const [first] = accepted;
    const type = typeof first === "number" ? "number" : "string";
    return first === undefined ? undefined : { type, accepted: [...accepted] };
  }
}
