// Lists the entities of an agent with `index`, in small pages, during the faults and after them. A list must have its
// keys in order, and each entity that was not written meanwhile must be as the agent had it when the list began.
//
// A crash may take back a write that no client was told of. So the state with which the agent starts again counts too.

import { fieldsOf } from "../../core/data/record.ts";
import type { Entities } from "../../core/definitions/entities.ts";
import { type IndexFields, indexFieldsOf } from "../../core/contract/index_fields.ts";
import { type EntityList, type Results, resultType } from "../../core/messages/inspection.ts";
import { shardIn } from "../../core/grid/parts.ts";
import { deriveSeed, pick, type Random, randomInteger, seededRandom } from "../../core/random.ts";
import { shardOf } from "../../core/grid/shard.ts";
import { rowKeyOf } from "../../core/store.ts";
import { hostBroke } from "../runs/run.ts";
import type { Stage } from "../runs/scenario.ts";
import type { Runner } from "./work_checks.ts";

/** The longest pause between two lists. */
const pauseMsMax = 800;

/** The index fields that the entities of an agent or a shard had at one moment. */
interface Sample {
  readonly runner: Runner;
  readonly fields: ReadonlyMap<string, IndexFields>;
}

/** A list that is under way. */
interface Listing {
  readonly where: IndexFields;
  readonly limit: number;
  readonly isLast: boolean;
  readonly samples: Sample[];
  /** What any box has appended since it began. */
  readonly records: string[];
  readonly entities: EntityList["entities"][number][];
}

function sampleOf(runner: Runner): Sample {
  const fields = new Map<string, IndexFields>();
  for (const [key, durable] of fieldsOf(runner.state).durable as Entities) {
    try {
      fields.set(key, indexFieldsOf(runner.definition ?? {}, durable) as IndexFields);
    } catch {
      // An entity that older code has stored is listed without fields.
      fields.set(key, {});
    }
  }
  return { runner, fields };
}

function owns({ name, agent }: Runner, key: string): boolean {
  const { shard = 0, into = 1 } = shardIn(name, agent) ?? {};
  return shardOf(key, into) === shard;
}

/** A log quotes its records once more, so only the end of the key that needs no escapes is looked for. */
function mayBeWritten(key: string, records: readonly string[]): boolean {
  const [end = ""] = /[\w .:-]*$/.exec(key) ?? [];
  return records.some((record) => record.includes(`${end}"`) || record.includes(`${end}\\`));
}

/** What is wrong with a whole list; undefined if nothing is. */
function validateListing({ where, samples, records, entities }: Listing): string | undefined {
  const keys = entities.map(({ key }) => key);
  const odd = keys.find((key, at) => at > 0 && rowKeyOf(key) <= rowKeyOf(keys[at - 1] ?? ""));
  if (odd !== undefined) return `has ${JSON.stringify(odd)} twice, or out of order`;
  const listed = new Map(entities.map(({ key, index }) => [key, JSON.stringify(index)]));
  const fits = (fields: IndexFields) =>
    Object.keys(where).every((field) => fields[field] === where[field]);
  for (const key of new Set([...keys, ...samples.flatMap(({ fields }) => [...fields.keys()])])) {
    const allowed = samples.filter(({ runner }) => owns(runner, key)).map(({ fields }) =>
      fields.get(key)
    )
      .map((fields) => fields && fits(fields) ? JSON.stringify(fields) : "nothing");
    const found = listed.get(key) ?? "nothing";
    if (allowed.length === 0 || allowed.includes(found) || mayBeWritten(key, records)) continue;
    return `has ${found} for ${JSON.stringify(key)}, expected ${allowed[0]}`;
  }
}

export class ListWatch {
  readonly agent: string;
  readonly #stage: Stage<string>;
  readonly #runners: () => readonly Runner[];
  readonly #random: Random;
  #listing: Listing | undefined;
  #phase: "faults" | "healed" | "finished" = "faults";

  constructor(stage: Stage<string>, agent: string, runners: () => readonly Runner[]) {
    this.agent = agent;
    this.#stage = stage;
    this.#runners = () =>
      runners().filter((each) => each.agent === agent && each.definition?.index);
    this.#random = seededRandom(deriveSeed(stage.world.seed, `lists of ${agent}`));
    stage.world.observe((event) => {
      if (event.kind === "append") this.#listing?.records.push(event.append.record);
    });
    this.#pause();
  }

  /** Call it after every event. */
  look(): void {
    const { samples } = this.#listing ?? {};
    if (samples === undefined) return;
    for (const now of this.#runners()) {
      const isKnown = samples.some(({ runner }) =>
        runner.state === now.state && runner.term === now.term
      );
      if (!isKnown) samples.push(sampleOf(now));
    }
  }

  heal(): void {
    this.#phase = "healed";
  }

  /** Begins the last list, and returns whether that is over. */
  finish(): boolean {
    if (this.#phase === "healed" && this.#listing === undefined) this.#begin();
    return this.#phase === "finished";
  }

  #pause(): void {
    const { world } = this.#stage;
    world.at(world.now + randomInteger(this.#random, 1, pauseMsMax), () => {
      if (this.#phase === "faults") this.#begin();
    });
  }

  #begin(): void {
    const random = this.#random;
    const samples = this.#runners().map(sampleOf);
    const all = samples.flatMap(({ fields }) => [...fields.values()]);
    const some = Object.entries(pick(random, all) ?? {}).filter(([, value]) =>
      value !== undefined && random() < 0.5
    );
    const limit = randomInteger(random, 1, 3) + Math.min(all.length >> 3, 100);
    const [where, isLast] = [Object.fromEntries(some), this.#phase === "healed"];
    this.#askForPage(this.#listing = { where, limit, isLast, samples, records: [], entities: [] });
  }

  #askForPage(listing: Listing, after?: string): void {
    const { where, limit } = listing;
    const question = { type: "ovid.list", where, limit, ...after !== undefined && { after } };
    this.#stage.world.operator.ask(this.agent, question, (answer) => {
      // Old code may lack the index, and the last entity with a field may have changed.
      if (answer.code === "invalid") return this.#end(false);
      if (answer.type !== resultType) return this.#fail(listing, `has failed: ${answer.why}`);
      const { items, next } = answer as typeof answer & Results["ovid.list"];
      listing.entities.push(...items as typeof listing.entities);
      if (next !== undefined) return this.#askForPage(listing, next);
      const problem = validateListing(listing);
      if (problem !== undefined) this.#fail(listing, problem);
      this.#stage.count("lists checked");
      this.#end(listing.isLast);
    });
  }

  #end(isLast: boolean): void {
    this.#listing = undefined;
    if (isLast) this.#phase = "finished";
    else this.#pause();
  }

  #fail({ where }: Listing, what: string): never {
    return this.#stage.violated(
      `${hostBroke}: the list of ${this.agent} where ${JSON.stringify(where)} ${what}`,
    );
  }
}
