// What the schema of a collection says about its rows. They follow the rules of a state: what a handler gives is stored
// or refused, a stored value never passes through the schema again, and a field that only newer code knows stays.

import type { RowCodec } from "../../contract/rows.ts";
import { copyData, decodeData, encodePart, type Fields, isFields } from "../../data/data.ts";
import { readJson } from "../../data/json.ts";
import { fieldsOf } from "../../data/record.ts";
import { Sharing } from "../../data/sharing.ts";
import type { Schema } from "../schema.ts";
import { describeMisfit, differencesOf, fillDefaults, isMisfit } from "../state/differences.ts";
import { type Fit, quickFitOf } from "../state/quick_fit.ts";
import { filterFields, StateSchema } from "./state_schema.ts";

export class RowSchema implements RowCodec {
  readonly #schema: StateSchema;
  readonly #fits: Fit;
  readonly #version: number;

  /** @param version That of the agent. */
  constructor(schema: Schema<unknown>, version: number) {
    this.#schema = new StateSchema(schema, "row");
    this.#fits = quickFitOf(this.#schema.type);
    this.#version = version;
  }

  decode(text: string): Fields {
    return this.#completed(stateIn(text));
  }

  encode(row: unknown, before: string | undefined): string {
    if (!isFields(row)) throw new TypeError("it takes an object with the fields of the row");
    const { defaults, type } = this.#schema;
    const old = before === undefined ? copyData(defaults) : stateIn(before);
    const isClosed = type.kind === "object" && typeof type.rest === "string";
    const cleared: Fields = {};
    for (const name in old) if (!isClosed || type.fields.has(name)) cleared[name] = undefined;
    const changes = this.#schema.changesOf(old, { ...cleared, ...row });
    const state = filterFields({ ...old, ...changes }, (_, value) => value !== undefined);
    return encodePart({ version: this.#version, state: this.#completed(state) }, 0, new Sharing());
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

function stateIn(text: string): Fields {
  const { state } = fieldsOf(text.includes('{"$') ? decodeData(text) : readJson(text));
  if (!isFields(state)) throw new TypeError("it was damaged on all replicas, and is lost");
  return state;
}
