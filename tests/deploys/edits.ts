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
  /** Each has the wallet's euros, or its default. It is a string if its name begins with `text`. */
  readonly extras: readonly string[];
  /** The extra that was removed last, and the version at that time. */
  readonly removed?: { readonly name: string; readonly version: number } | undefined;
  /** The extras that may be out of date, since their removal was undone. */
  readonly outdated: readonly string[];
  readonly steps: readonly Step[];
  readonly readsVersion: boolean;
  /** Whether the `upgrade` converts only a state that has the old field. */
  readonly isIdempotent: boolean;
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
    outdated: [],
    steps: [],
    readsVersion: false,
    isIdempotent: false,
    layout: 0,
    library: "zod",
  };
}

/** The `upgrade` of some code, in one of the layouts that authors and formatters give it. */
function upgradeOf({ steps, readsVersion, isIdempotent, isNested, layout }: Code): unknown {
  const [old, quote, gap] =
    [["old", '"', " "], ["stored", "'", "\n  /* a comment */ "]][layout % 2];
  const holder = isNested ? `${old}[${quote}box${quote}]` : old;
  const statements = steps.map(({ version, from, to, factor }) => {
    const body = `const { ${from}, ...rest } = ${holder};${gap}` +
      `${holder} = { ...rest, ${to}: ${from} * ${factor}${layout % 2 ? "," : ""} };`;
    if (isIdempotent) return `if (${quote}${from}${quote} in ${holder}) { ${body} }`;
    return readsVersion ? `if (from < ${version}) { ${body} }` : body;
  });
  const parameters = readsVersion ? `${old}, from` : layout === 3 ? `${old}, _from` : old;
  const head = layout < 2 ? `(${parameters}) =>` : `function (${parameters})`;
  return new Function(`return ${head} {${gap}${statements.join(gap)} return ${old}; }`)();
}

const isText = (name: string): boolean => name.startsWith("text");

function schemaOf({ field, isNested, extras, library }: Code) {
  const object = library === "zod" ? z.object : v.object;
  const number = library === "zod" ? z.number().default(0) : v.optional(v.number(), 0);
  const text = library === "zod" ? z.string().default("") : v.optional(v.string(), "");
  const fields = [field, ...extras].map((name) => [name, isText(name) ? text : number]);
  const own = object(Object.fromEntries(fields));
  if (!isNested) return own;
  return object({ box: library === "zod" ? own.prefault({}) : v.optional(own, {}) });
}

const protocol = {
  add: z.looseObject({ euros: z.int() }),
  has: z.object({ euros: z.number(), stale: z.array(z.string()) }),
};

export function definitionOf(code: Code): AgentDefinition {
  const { version, keyedBy, field, isNested, unit, steps, extras, outdated } = code;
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
        const own = isNested ? durable.box : durable;
        const stale = extras.filter((name) =>
          !outdated.includes(name) && ![0, own[field] / unit].includes(Number(own[name]))
        );
        const sum = own[field] + euros * unit;
        const copies = extras.map((name) => [name, isText(name) ? `${sum / unit}` : sum / unit]);
        const fields = { [field]: sum, ...Object.fromEntries(copies) };
        if (euros > 0) ctx.update(isNested ? { box: fields } : fields);
        ctx.answer({ type: "has", euros: sum / unit, stale });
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

function converted(code: Code, to: string, readsVersion: boolean): Partial<Code> {
  const { version, steps } = raised(code);
  // Each version has a factor of its own, so no two steps are the same.
  const step = { version, from: code.field, to, factor: version };
  const all = [...readsVersion ? steps : [], step];
  const unit = code.unit * version;
  return { version, readsVersion, isIdempotent: false, steps: all, field: to, unit };
}

/** Raises the version, and keeps an `upgrade` that ignores it. */
function kept({ version, steps, readsVersion }: Code, dice: Dice): Partial<Code> | undefined {
  if (steps.length === 0 || readsVersion) return undefined;
  return { version: version + 1, layout: dice.upTo(3) };
}

export const rightEdits: Record<string, Edit> = {
  "add a field": ({ extras }, name) => ({ extras: [...extras, name] }),
  "remove a field": ({ extras: [name, ...extras], version }) =>
    name === undefined ? undefined : { extras, removed: { name, version } },
  "undo a removal": ({ extras, outdated, removed, version }) =>
    removed?.version !== version ? undefined : {
      extras: [...extras, removed.name],
      outdated: [...outdated, removed.name],
      removed: undefined,
    },
  "replace a field by one of another type": (code, name) => {
    const [gone = "", ...rest] = code.extras;
    return { ...raised(code), extras: [...rest, isText(gone) ? name : `text${name}`] };
  },
  "reformat": (_code, _name, dice) => ({ layout: dice.upTo(3) }),
  "change the library": ({ library }) => ({ library: library === "zod" ? "valibot" : "zod" }),
  "raise the version": raised,
  "remove a finished upgrade": () => ({ steps: [] }),
  "change the unit": (code, _name, dice) => converted(code, code.field, dice.pick([false, true])),
  "rename with an upgrade": (code, name, dice) => converted(code, name, dice.pick([false, true])),
  "rename with an idempotent upgrade": (code, name) => (
    { ...converted(code, name, false), isIdempotent: true }
  ),
  "raise the version, and keep an idempotent upgrade": (code, _name, dice) =>
    code.isIdempotent ? kept(code, dice) : undefined,
  "rename the key": (code, name) =>
    code.keyedBy === undefined ? undefined : { ...raised(code), keyedBy: name, owner: name },
};

export const wrongEdits: Record<string, Edit> = {
  "rename": (_code, field) => ({ field }),
  "rename, and raise the version": (code, field) => ({ ...raised(code), field }),
  "key by another field": ({ keyedBy }) => keyedBy === undefined ? undefined : { keyedBy: "team" },
  "raise the version, and keep the upgrade": (code, _name, dice) =>
    code.isIdempotent ? undefined : kept(code, dice),
  "raise the version, and use a removed name again": (code) =>
    code.removed &&
    { ...raised(code), extras: [...code.extras, code.removed.name], removed: undefined },
};
