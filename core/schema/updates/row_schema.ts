// What the schema of a collection says about its rows. They follow the rules of a state: what a handler gives is stored
// or refused, a stored value never passes through the schema again, and a field that only newer code knows stays.

import type { AgentDefinition, RowCodec } from "../../contract/definition.ts";
import { needsStep } from "../../contract/needs_step.ts";
import {
  copyData,
  type Data,
  encodePart,
  type Fields,
  isFields,
  readData,
} from "../../data/data.ts";
import { fieldsOf } from "../../data/record.ts";
import { Sharing } from "../../data/sharing.ts";
import type { Schema } from "../schema.ts";
import { describeMisfit, differencesOf, fillDefaults, isMisfit } from "../state/differences.ts";
import { type Fit, quickFitOf } from "../state/quick_fit.ts";
import { defined, StateSchema } from "./state_schema.ts";
import { unlessThrown } from "../../error.ts";
import { readJson } from "../../data/json.ts";
import { digestOf } from "../../data/digest.ts";
import { fieldPathsOf, placesIn } from "../state/field_paths.ts";
import { defaultsByField } from "../state/defaults.ts";

export class RowSchema implements RowCodec {
  readonly code: AgentDefinition;
  readonly shape: number;
  readonly #schema: StateSchema;
  readonly #fits: Fit;
  /** What comes before the fields in the text of a row of this version. */
  readonly #currentStart: string;
  readonly #hasNoDefaults: boolean;

  constructor(schema: Schema<unknown>, code: AgentDefinition) {
    this.code = code;
    this.#schema = new StateSchema(schema, "row");
    const lastStep = code.derived?.upgradeSteps?.at(-1) ?? 0;
    this.shape = digestOf([lastStep, placesIn(fieldPathsOf(this.#schema.type))]);
    this.#fits = quickFitOf(this.#schema.type);
    this.#currentStart = `{"version":${code.version},"state":`;
    this.#hasNoDefaults = defaultsByField(this.#schema.type).values().every(({ length }) =>
      length === 0
    );
  }

  decode(text: string): Fields {
    return this.#completed(this.#converted(text));
  }

  shownAsStored(text: string): string | undefined {
    if (!text.startsWith(this.#currentStart) || text.includes('{"$')) return undefined;
    const stored = text.slice(this.#currentStart.length, -1);
    // The rules of deploys let a row of this version differ from its schema only by defaults.
    return this.#hasNoDefaults || this.#fits(readJson(stored)) ? stored : undefined;
  }

  upgraded(text: string): string {
    return this.#format(this.decode(text));
  }

  encode(row: unknown, before: string | undefined): string {
    if (!isFields(row)) throw new TypeError("it takes an object with the fields of the row");
    const { defaults, type } = this.#schema;
    // A row that cannot be read can still be replaced.
    const stored = before === undefined ? undefined : unlessThrown(() => this.#converted(before));
    const plain = this.#schema.plainJsonOf(row, stored);
    if (plain !== undefined) return `{"version":${this.code.version},"state":${plain}}`;
    const old = stored ?? copyData(defaults);
    const isClosed = type.kind === "object" && typeof type.rest === "string";
    const cleared: Fields = {};
    for (const name in old) if (!isClosed || type.fields.has(name)) cleared[name] = undefined;
    const changes = this.#schema.changesOf(old, { ...cleared, ...row });
    return this.#format(this.#completed(defined({ ...old, ...changes })));
  }

  #format(state: Fields): string {
    return encodePart({ version: this.code.version, state }, 0, new Sharing());
  }

  #converted(text: string): Fields {
    const { code } = this;
    const { state, version } = storedRowOf(text);
    if (!needsStep(code, version)) return state;
    return code.derived?.updates?.finish(code.upgrade?.(state as Data, version)) as Fields;
  }

  /** Fills in the defaults that a row lacks. */
  #completed(state: Fields): Fields {
    if (this.#fits(state)) return state;
    const differences = differencesOf(this.#schema.type, state);
    const misfit = differences.find(isMisfit);
    if (misfit !== undefined) throw new TypeError(describeMisfit(misfit, "row"));
    fillDefaults(differences);
    return state;
  }
}

/** A row as the code of its version has written it. */
export function storedRowOf(text: string): { readonly state: Fields; readonly version: number } {
  const { state, version } = fieldsOf(readData(text));
  if (!isFields(state)) throw new TypeError("it was damaged on all replicas, and is lost");
  return { state, version: Number(version) };
}
