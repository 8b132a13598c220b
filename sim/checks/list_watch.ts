// Lists, searches, counts and sums the entities of an agent with `index`, or the rows of one
// collection, in small pages, during the faults and after them. It draws its filters from the values
// that they have. list_checks.ts judges the answers.

import { listOptionsOf, type RowId } from "../../core/contract/rows.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { type IndexedFields, type IndexValue, valuesOf } from "../../core/contract/index_fields.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { type Inspections, type Results, resultType } from "../../core/messages/inspection.ts";
import { advanceCount, beginCount } from "../../core/messages/list_steps.ts";
import { deriveSeed, pick, type Random, randomInteger, seededRandom } from "../../core/random.ts";
import type { Stage } from "../search/scenario.ts";
import {
  type IndexSample,
  type OpenListQuery,
  sampleOf,
  validateCount,
  validateList,
  validateRowList,
  validateUnique,
} from "./list_checks.ts";
import { asciiWordsOf, type Listed } from "./plain_list.ts";
import { StateChanges } from "./state_changes.ts";
import type { LocatedAgent } from "./work_checks.ts";
import { brokenPromise } from "../world/failure.ts";
import { sampleKeyOf, sampleRows } from "./row_samples.ts";
import {
  type ListOperator,
  type Operators,
  operatorTable,
  type RangeOperator,
  rangeOperators,
} from "../../core/messages/list_operators.ts";

/** The longest pause between two lists. */
const pauseMsMax = 800;

const fieldsIn = (samples: readonly IndexSample[]): IndexedFields[] =>
  samples.flatMap(({ fields }) => [...fields.values()]);

const lacksIndex = ([sample]: readonly IndexSample[], rows: string | undefined): boolean =>
  rows !== undefined && !sample?.runner.definition.derived?.rowIndexes?.has(rows);

function uncommittedKeysOf({ host, isCommitted }: LocatedAgent): string[] {
  if (host === undefined || isCommitted) return [];
  return host.agents.flatMap((id) => {
    const data = host.instanceOf(id)?.data;
    return data ? [...data.entities.changedStates.keys(), ...data.rows.changedKeys("entity")] : [];
  });
}

/** Draws a condition on a field from the values of one entity, and of another. */
function drawCondition(
  random: Random,
  own: readonly IndexValue[],
  others: readonly IndexValue[],
  isSortable: boolean,
): IndexValue | Operators {
  const value = pick(random, own) ?? null;
  const among = { in: [value, ...others.slice(0, 3)] };
  const draws: Record<Exclude<ListOperator, RangeOperator>, () => Operators> = {
    in: () => among,
    not: () => ({ not: random() < 0.5 ? value : among }),
    all: () => ({ all: own.slice(0, 3) }),
  };
  const chance = random();
  if (chance < 0.3) return value;
  if (chance < 0.45) return draws.not();
  if (chance < 0.55) return draws.all();
  if (!isSortable || value === null || typeof value === "boolean") return draws.in();
  const ranges = rangeOperators.flatMap((operator): Operators[] => {
    if (operatorTable[operator].kind === "bound") return [{ [operator]: value }];
    return typeof value === "string" ? [{ [operator]: value.slice(0, -1) }] : [];
  });
  return pick(random, ranges) ?? value;
}

/** Draws one or two words of an entity's text, the last of them cut short; undefined without any. */
function drawSearch(random: Random, samples: readonly IndexSample[]): string | undefined {
  const text = pick(random, samples.flatMap(({ texts }) => [...texts.values()])) ?? "";
  const words = asciiWordsOf(text).filter(({ length }) => length <= 100);
  const last = pick(random, words);
  if (last === undefined) return undefined;
  const prefix = last.slice(0, randomInteger(random, 1, last.length));
  return random() < 0.5 ? prefix : `${pick(random, words)} ${prefix}`;
}

/** Draws a query: a filter by some fields of one entity, and often words, orders or `fields`. */
function drawQuery(
  random: Random,
  samples: readonly IndexSample[],
  rows: string | undefined,
): OpenListQuery["query"] {
  const all = fieldsIn(samples);
  const { sortable } = listOptionsOf(samples[0]?.runner.definition ?? {}, rows);
  const own = pick(random, all) ?? {};
  if (lacksIndex(samples, rows)) return { rows, ...drawRange(random, own) };
  const names = Object.keys(own).filter((field) => own[field] !== undefined);
  const where: Record<string, IndexValue | Operators> = {};
  for (const field of names.filter(() => random() < 0.5)) {
    const others = valuesOf(pick(random, all) ?? {}, field);
    where[field] = drawCondition(random, valuesOf(own, field), others, sortable.includes(field));
  }
  const orderBy: Record<string, "asc" | "desc"> = {};
  while (random() < 0.6) {
    const field = pick(random, sortable);
    if (field !== undefined) orderBy[field] = random() < 0.5 ? "asc" : "desc";
  }
  const search = random() < 0.4 ? drawSearch(random, samples) : undefined;
  const fields = Object.keys({ ...where, ...orderBy });
  return {
    where,
    ...search !== undefined && { search },
    ...Object.keys(orderBy).length > 0 && { orderBy },
    ...rows === undefined ? random() < 0.25 && { fields } : { rows },
  };
}

/** Draws a query that needs no index: for all rows, or for some ids of one row's entity. */
function drawRange(random: Random, row: IndexedFields): OpenListQuery["query"] {
  const [key] = valuesOf(row, "key");
  if (key === undefined || random() < 0.3) return { where: {} };
  const id = random() < 0.5 && drawCondition(random, valuesOf(row, "id"), [], true);
  return {
    where: { key, ...id !== false && { id } },
    orderBy: { id: random() < 0.5 ? "asc" : "desc" },
  };
}

export class ListWatch {
  readonly agent: string;
  /** The collection whose rows are listed; undefined for the entities. */
  readonly #rows: string | undefined;
  readonly #stage: Stage<string>;
  readonly #runners: () => readonly LocatedAgent[];
  readonly #random: Random;
  readonly #unique: readonly string[];
  readonly #changes: StateChanges;
  /** The value of `StateChanges.states` at the last call of `look`. */
  #sampledAt: number | undefined;
  #reading: OpenListQuery | undefined;
  #phase: "faults" | "healed" | "finished" = "faults";

  /** @param definitions The agent's definitions in all grids of the run. */
  constructor(
    stage: Stage<string>,
    agent: string,
    runners: () => readonly LocatedAgent[],
    definitions: readonly AgentDefinition[],
    rows?: string,
  ) {
    this.agent = agent;
    this.#rows = rows;
    this.#stage = stage;
    this.#runners = () =>
      runners().filter((each) => each.agent === agent && this.isListedBy(each.definition));
    this.#changes = new StateChanges(stage.world, (each) => each === agent);
    const listed = rows === undefined ? agent : `${agent} ${rows}`;
    this.#random = seededRandom(deriveSeed(stage.world.seed, `lists of ${listed}`));
    // Check unique fields only if one version of the code runs. Another version may leave
    // duplicates, which are allowed to stay.
    const hasOneCode = stage.world.oldBoxes.length === 0 &&
      new Set(definitions.map(({ index }) => index)).size === 1;
    this.#unique = (definitions[0]?.unique ?? []).filter((field) =>
      hasOneCode && rows === undefined && definitions.every(({ unique }) => unique?.includes(field))
    );
    stage.world.observe((event) => {
      if (event.kind === "append") this.#reading?.records.push(event.append.record);
    });
    this.#pause();
  }

  /** Whether this code of the agent serves the lists. */
  isListedBy(definition: AgentDefinition | undefined): boolean {
    const rows = this.#rows;
    return rows === undefined
      ? definition?.index !== undefined
      : Object.hasOwn(definition?.rows ?? {}, rows);
  }

  /** Samples each shard that has restarted during the current query. Call it after every event. */
  look(): void {
    if (this.#reading === undefined || this.#sampledAt === this.#changes.states) return;
    this.#sampledAt = this.#changes.states;
    const { samples, records } = this.#reading;
    for (const now of this.#runners()) {
      const isKnown = samples.some(({ runner }) =>
        runner.state === now.state && runner.term === now.term
      );
      if (isKnown) continue;
      samples.push(this.#sampleOf(now));
      // Treat uncommitted keys as written: their steps may have run after the list, whose answer
      // can leave before any box appends them.
      for (const key of uncommittedKeysOf(now)) records.push(JSON.stringify(key));
    }
  }

  heal(): void {
    this.#phase = "healed";
    // Force a new sample: only the healed boxes count from here on, and one of them may run an
    // earlier term.
    this.#sampledAt = undefined;
  }

  /** Begins the final list, and returns whether that list and the count after it have finished. */
  finish(): boolean {
    if (this.#phase === "healed" && this.#reading === undefined) this.#begin();
    return this.#phase === "finished";
  }

  #pause(): void {
    const { world } = this.#stage;
    world.at(world.now + randomInteger(this.#random, 1, pauseMsMax), () => {
      if (this.#phase === "faults") this.#begin();
    });
  }

  #begin(): void {
    const samples = this.#sample();
    const all = fieldsIn(samples);
    const isLast = this.#phase === "healed";
    const query = drawQuery(this.#random, samples, this.#rows);
    const limit = randomInteger(this.#random, 1, 3) + Math.min(all.length >> 3, 100);
    const reading = this.#reading = { query, samples, records: [] };
    const found: (Listed & { readonly id?: RowId })[] = [];
    const takePage = ({ items, next }: Results["ovid.list"]) => {
      found.push(...items);
      if (next !== undefined) return this.#ask("list", { ...query, limit, after: next }, takePage);
      // A row that cannot be read has no id. Its sample is undecided.
      const rowKeys = found.flatMap(({ key, id }) => id === undefined ? [] : sampleKeyOf(key, id));
      const problem = this.#rows === undefined
        ? validateList(reading, found)
        : validateRowList(reading, rowKeys);
      this.#judge("list", problem);
      this.#count(query, isLast);
    };
    this.#ask("list", { ...query, limit }, takePage);
  }

  #count({ rows, where, search }: OpenListQuery["query"], isLast: boolean): void {
    const random = this.#random;
    const samples = this.#sample();
    const own = pick(random, fieldsIn(samples)) ?? {};
    const fields = lacksIndex(samples, rows) ? ["key"] : Object.keys(own);
    const field = pick(random, [undefined, ...fields]);
    const isSum = field !== undefined && typeof valuesOf(own, field)[0] === "number" &&
      random() < 0.5;
    const query = {
      ...rows !== undefined && { rows },
      where,
      ...search !== undefined && { search },
      ...field !== undefined && (isSum ? { sum: field } : { by: field }),
    };
    const reading = this.#reading = { query, samples, records: [] };
    const progress = beginCount(query);
    const takeStep = (result: Results["ovid.count"]) => {
      advanceCount(progress, result);
      if (progress.question !== undefined) return this.#ask("count", progress.question, takeStep);
      if (progress.problem === undefined) this.#judge("count", validateCount(reading, progress));
      this.#end(isLast);
    };
    this.#ask("count", progress.question ?? query, takeStep);
  }

  #sampleOf(runner: LocatedAgent): IndexSample {
    const rows = this.#rows;
    return rows === undefined ? sampleOf(runner) : sampleRows(this.#stage.world, runner, rows);
  }

  /** Samples all shards, and checks their unique fields. */
  #sample(): IndexSample[] {
    const samples = this.#runners().map((runner) => this.#sampleOf(runner));
    for (const field of this.#unique) {
      const problem = samples.map((sample) => validateUnique(sample, field)).find(Boolean);
      if (problem === undefined) continue;
      throw brokenPromise(`the unique field ${field} of ${this.agent} ${problem}`);
    }
    return samples;
  }

  #ask<Kind extends "list" | "count">(
    kind: Kind,
    question: Inspections[`ovid.${Kind}`],
    then: (result: Results[`ovid.${Kind}`]) => void,
  ): void {
    const message = { type: `ovid.${kind}`, ...question } as AnyMessage;
    this.#stage.world.operator.ask(this.agent, message, (answer) => {
      // A query may rightly be invalid: old code may lack the index, or the last entity with the
      // field may have changed.
      if (answer.code === "invalid") return this.#end(false);
      if (answer.type !== resultType) return this.#judge(kind, `has failed: ${answer.why}`);
      then(answer as typeof answer & Results[`ovid.${Kind}`]);
    });
  }

  #end(isLast: boolean): void {
    this.#reading = undefined;
    if (isLast) this.#phase = "finished";
    else this.#pause();
  }

  #judge(kind: "list" | "count", problem: string | undefined): void {
    if (problem === undefined) return this.#stage.count(`${kind}s checked`);
    const options = Object.entries(this.#reading?.query ?? {}).map(([option, value]) =>
      `${option} ${JSON.stringify(value)}`
    );
    throw brokenPromise(`the ${kind} of ${this.agent} ${options.join(" ")} ${problem}`);
  }
}
