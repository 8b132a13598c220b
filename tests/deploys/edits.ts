// The code of a wallet, and the edits that a careful or a careless author makes to it. Each wallet holds whole euros, in
// a field and a unit that the code chooses. So the model needs to know neither.

import * as v from "valibot";
import { z } from "zod";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import type { Dice } from "../rigs/schemas/shapes.ts";

/** What one version does to the field of the one before. */
interface Step {
  readonly version: number;
  readonly from: string;
  readonly to: string;
  readonly factor: number;
}

export interface Code {
  readonly version: number;
  /** The field of a message that has the wallet's key; undefined without `keyedBy`. */
  readonly keyedBy: string | undefined;
  /** The field that `keyedBy` should name. */
  readonly owner: string;
  readonly field: string;
  readonly isNested: boolean;
  readonly unit: number;
  readonly extras: readonly string[];
  readonly steps: readonly Step[];
  readonly readsVersion: boolean;
  readonly layout: number;
  readonly library: "zod" | "valibot";
}

export function drawCode(dice: Dice): Code {
  return {
    version: 1,
    keyedBy: dice.pick(["user", "user", undefined]),
    owner: "user",
    field: "sum",
    isNested: dice.pick([false, true]),
    unit: 1,
    extras: ["note"],
    steps: [],
    readsVersion: false,
    layout: 0,
    library: "zod",
  };
}

/** The `upgrade` of some code, in one of the layouts that authors and formatters give it. */
function upgradeOf({ steps, readsVersion, isNested, layout }: Code): unknown {
  const [old, quote, gap] =
    [["old", '"', " "], ["stored", "'", "\n  /* a comment */ "]][layout % 2];
  const holder = isNested ? `${old}[${quote}box${quote}]` : old;
  const statements = steps.map(({ version, from, to, factor }) => {
    const body = `const { ${from}, ...rest } = ${holder};${gap}` +
      `${holder} = { ...rest, ${to}: ${from} * ${factor}${layout % 2 ? "," : ""} };`;
    return readsVersion ? `if (from < ${version}) { ${body} }` : body;
  });
  const parameters = readsVersion ? `${old}, from` : layout === 3 ? `${old}, _from` : old;
  const head = layout < 2 ? `(${parameters}) =>` : `function (${parameters})`;
  return new Function(`return ${head} {${gap}${statements.join(gap)} return ${old}; }`)();
}

function schemaOf({ field, isNested, extras, library }: Code) {
  const object = library === "zod" ? z.object : v.object;
  const number = library === "zod" ? z.number().default(0) : v.optional(v.number(), 0);
  const own = object(Object.fromEntries([field, ...extras].map((name) => [name, number])));
  if (!isNested) return own;
  return object({ box: library === "zod" ? own.prefault({}) : v.optional(own, {}) });
}

const protocol = {
  add: z.looseObject({ euros: z.int() }),
  has: z.object({ euros: z.number() }),
};

export function definitionOf(code: Code): AgentDefinition {
  const { version, keyedBy, field, isNested, unit, steps } = code;
  return defineAgent({
    type: "wallet",
    version,
    ...keyedBy && { keyedBy },
    protocol,
    requests: { add: "has" },
    durable: schemaOf(code),
    ...steps.length > 0 && { upgrade: upgradeOf(code) },
    on: {
      add({ durable }, { euros }, ctx) {
        const sum = (isNested ? durable.box : durable)[field] + euros * unit;
        if (euros > 0) ctx.update(isNested ? { box: { [field]: sum } } : { [field]: sum });
        ctx.answer({ type: "has", euros: sum / unit });
      },
    },
  });
}

/** @param name A name that no code has used. */
type Edit = (code: Code, name: string, dice: Dice) => Partial<Code> | undefined;

/** Raises the version, and keeps only an `upgrade` that can tell versions apart. */
const raised = ({ version, steps, readsVersion }: Code) => (
  { version: version + 1, steps: readsVersion ? steps : [] }
);

function converted(code: Code, to: string, dice: Dice): Partial<Code> {
  const { version, steps } = raised(code);
  const readsVersion = dice.pick([false, true]);
  // Each version has a factor of its own, so no two steps are the same.
  const step = { version, from: code.field, to, factor: version };
  const all = [...readsVersion ? steps : [], step];
  return { version, readsVersion, steps: all, field: to, unit: code.unit * version };
}

export const rightEdits: Record<string, Edit> = {
  "add a field": ({ extras }, name) => ({ extras: [...extras, name] }),
  "remove a field": ({ extras }) => ({ extras: extras.slice(1) }),
  "reformat": (_code, _name, dice) => ({ layout: dice.upTo(3) }),
  "change the library": ({ library }) => ({ library: library === "zod" ? "valibot" : "zod" }),
  "raise the version": raised,
  "remove a finished upgrade": () => ({ steps: [] }),
  "change the unit": (code, _name, dice) => converted(code, code.field, dice),
  "rename with an upgrade": converted,
  "rename the key": (code, name) =>
    code.keyedBy === undefined ? undefined : { ...raised(code), keyedBy: name, owner: name },
};

export const wrongEdits: Record<string, Edit> = {
  "rename": (_code, field) => ({ field }),
  "rename, and raise the version": (code, field) => ({ ...raised(code), field }),
  "key by another field": ({ keyedBy }) => keyedBy === undefined ? undefined : { keyedBy: "team" },
  "raise the version, and keep the upgrade": ({ version, steps, readsVersion }, _name, dice) =>
    steps.length === 0 || readsVersion ? undefined : { version: version + 1, layout: dice.upTo(3) },
};
