// The code of an agent whose entities hold some numbers, and the edits that a careful or a careless author makes to it.

import * as v from "valibot";
import { z } from "zod";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import type { Dice } from "../rigs/schemas/shapes.ts";

/** What one step of `upgrade` does: it drops some fields, and then multiplies one and moves it. */
export interface Step {
  readonly drops: readonly string[];
  readonly move?: { readonly from: string; readonly to: string; readonly factor: number };
  readonly style: "plain" | "condition" | "helper";
}

export interface Code {
  readonly version: number;
  /** The field of a message that has the key; undefined without `keyedBy`. */
  readonly keyedBy: string | undefined;
  /** Where the numbers are: in the state itself, in an object, or in the only item of a list. */
  readonly place: "top" | "object" | "list";
  /** The default of each field; null if it is optional. */
  readonly fields: Readonly<Record<string, number | null>>;
  readonly steps: Readonly<Record<number, Step>>;
  readonly library: "zod" | "valibot";
}

export const drawCode = (dice: Dice): Code => ({
  version: 1,
  keyedBy: dice.pick(["user", "user", undefined]),
  place: dice.pick(["top", "object", "list"] as const),
  fields: { sum: 0, note: null },
  steps: {},
  library: "zod",
});

function withMove(numbers, { from, to, factor }) {
  const { [from]: value, ...rest } = numbers;
  return value === undefined ? rest : { ...rest, [to]: value * factor };
}

function stepOf({ drops, move, style }: Step, place: Code["place"]) {
  const convert = (numbers) => {
    for (const name of drops) delete numbers[name];
    if (move === undefined) return numbers;
    if (style === "helper") return withMove(numbers, move);
    const { [move.from]: value, ...rest } = numbers;
    if (style === "condition") {
      return { ...rest, [move.to]: value > 0 ? value * move.factor : value };
    }
    return Object.assign(rest, value !== undefined && { [move.to]: value * move.factor });
  };
  if (place === "top") return convert;
  return (old) =>
    place === "object" ? { box: convert(old.box) } : { lines: old.lines.map(convert) };
}

function schemaOf({ fields, place, library }: Code) {
  const isZod = library === "zod";
  const object = isZod ? z.object : v.object;
  const numberOf = (value) =>
    isZod
      ? value === null ? z.number().optional() : z.number().default(value)
      : v.optional(v.number(), value ?? undefined);
  const own = object(
    Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, numberOf(value)])),
  );
  if (place === "top") return own;
  if (place === "object") return object({ box: isZod ? own.prefault({}) : v.optional(own, {}) });
  return object({ lines: isZod ? z.array(own).default([]) : v.optional(v.array(own), []) });
}

const protocol = {
  set: z.looseObject({ numbers: z.record(z.string(), z.number()).optional() }),
  has: z.object({ numbers: z.record(z.string(), z.number()) }),
};

export function definitionOf(code: Code): AgentDefinition {
  const { version, keyedBy, place, fields, steps } = code;
  const table = Object.entries(steps).map(([to, step]) => [to, stepOf(step, place)]);
  const numbersIn = (state) => ({ top: state, object: state.box, list: state.lines?.[0] })[place];
  return defineAgent({
    type: "numbers",
    version,
    ...keyedBy && { keyedBy },
    protocol,
    requests: { set: "has" },
    durable: schemaOf(code),
    ...table.length > 0 && { upgrade: version === 2 ? table[0][1] : Object.fromEntries(table) },
    on: {
      set(state, { numbers }, ctx) {
        const next = { ...numbersIn(state.durable), ...numbers };
        if (numbers) {
          ctx.update({ top: numbers, object: { box: next }, list: { lines: [next] } }[place]);
        }
        const shown = Object.entries(numbersIn(state.durable) ?? {})
          .filter(([name, value]) => name in fields && value !== undefined);
        return { numbers: Object.fromEntries(shown) };
      },
    },
  });
}

/** What an author knows when editing. */
export interface Situation {
  readonly code: Code;
  /** A name that no code has used. */
  readonly name: string;
  /** One of the code's fields. */
  readonly field: string;
  /** Other code that has run under this version. */
  readonly earlier: Code | undefined;
  /** The fields that earlier code had, and this code lacks. */
  readonly removed: readonly string[];
  readonly dice: Dice;
}

const without = (fields: Code["fields"], name: string): Code["fields"] =>
  Object.fromEntries(Object.entries(fields).filter(([each]) => each !== name));

const renamed = ({ code: { fields }, field, name }: Situation): Code["fields"] => (
  { ...without(fields, field), [name]: fields[field] }
);

function withStep({ code, removed, dice }: Situation, step: Partial<Step>): Partial<Code> {
  const version = code.version + 1;
  const style = dice.pick(["plain", "condition", "helper"] as const);
  return { version, steps: { ...code.steps, [version]: { drops: removed, style, ...step } } };
}

/** Whether an edit loses a value depends on the data, so the model decides that. */
export const edits: Record<string, (situation: Situation) => Partial<Code> | undefined> = {
  "add a field": ({ code, name, dice }) => (
    { fields: { ...code.fields, [name]: dice.pick([null, 0, 7]) } }
  ),
  "remove a field": ({ code, field }) =>
    Object.keys(code.fields).length > 1 ? { fields: without(code.fields, field) } : undefined,
  "rename": (situation) => ({ fields: renamed(situation) }),
  "change a default": ({ code, field }) => (
    { fields: { ...code.fields, [field]: (code.fields[field] ?? 0) + 1 } }
  ),
  "change the library": ({ code }) => ({ library: code.library === "zod" ? "valibot" : "zod" }),
  "roll back": ({ earlier }) => earlier,
  "switch to another branch": ({ earlier, name }) =>
    earlier && { ...earlier, fields: { ...earlier.fields, [name]: 3 } },
  "raise the version": ({ code }) => ({ version: code.version + 1 }),
  "rename, and raise the version": (situation) => (
    { version: situation.code.version + 1, fields: renamed(situation) }
  ),
  "change a unit by a step": (situation) =>
    withStep(situation, { move: { from: situation.field, to: situation.field, factor: 100 } }),
  "rename by a step": (situation) => ({
    ...withStep(situation, { move: { from: situation.field, to: situation.name, factor: 1 } }),
    fields: renamed(situation),
  }),
  "forget a rename in a step": (situation) => (
    { ...withStep(situation, {}), fields: renamed(situation) }
  ),
  "remove the finished steps": ({ code }) =>
    Object.keys(code.steps).length > 0 ? { steps: {} } : undefined,
  "key by another field": ({ code, name, dice }) =>
    code.keyedBy ? { keyedBy: name, version: code.version + dice.upTo(1) } : undefined,
  "rename the key by a step": (situation) =>
    situation.code.keyedBy ? { ...withStep(situation, {}), keyedBy: situation.name } : undefined,
};
