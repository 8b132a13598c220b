// Random edits of a schema, as a careful or a careless author makes them, each with what it is meant to do to the data.

import { mapValues } from "../../../core/data/record.ts";
import type { Dice, ObjectShape, Shape } from "./shapes.ts";
import { type Fields, isFields } from "../../../core/data/data.ts";

export type Conversion = (state: Fields) => Fields;

export interface Edit {
  readonly kind: typeof editKinds[number];
  readonly shape: ObjectShape;
  /** What the author wants to become of a state. */
  readonly intent: Conversion;
  /** The step that the author adds to `upgrade`, under a new version. */
  readonly upgrade?: Conversion | undefined;
  /** Whether the check must approve it, whatever the data are. */
  readonly isRight: boolean;
  /** A field that leaves the schema. If that is approved without a step, its defaults stay stored. */
  readonly retired?: string;
}

export const editKinds = [
  "add",
  "remove",
  "change a default",
  "rename",
  "convert",
  "rename without upgrade",
  "convert without upgrade",
  "omit in upgrade",
  "remove upgrade",
] as const;

const same: Conversion = (state) => state;

function objectsIn(shape: Shape): ObjectShape[] {
  if (shape.kind !== "object") return "of" in shape ? objectsIn(shape.of) : [];
  return [shape, ...shape.fields.flatMap((field) => objectsIn(field.shape))];
}

/** Replaces the field `name`, wherever it is, by the fields that `change` makes of its value. */
function replacing(name: string, change: (value: unknown) => Fields): Conversion {
  const visit = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(visit);
    if (!isFields(value)) return value;
    const { [name]: found, ...rest } = mapValues(value, visit);
    return found === undefined ? rest : { ...rest, ...change(found) };
  };
  return (state) => visit(state) as Fields;
}

export const dropping = (names: readonly string[]): Conversion => (state) =>
  names.reduce((rest, name) => replacing(name, () => ({}))(rest), state);

export function drawEdit(dice: Dice, before: ObjectShape): Edit {
  const shape = structuredClone(before);
  const holder = dice.pick(objectsIn(shape));
  const field = dice.pick(holder.fields);
  const { name } = field;
  const kind = dice.pick(editKinds);
  const edit = { kind, shape, intent: same, isRight: true };
  const careless = { ...edit, isRight: false, upgrade: dice.pick([undefined, same]) };
  switch (kind) {
    case "add": {
      const added = dice.field(holder === shape ? 0 : 1);
      holder.fields.push(added);
      return { ...edit, isRight: added.mode !== "required" };
    }
    case "remove":
      if (holder.fields.length === 1) return drawEdit(dice, before);
      holder.fields = holder.fields.filter((other) => other !== field);
      return { ...dice.pick([careless, { ...edit, upgrade: dropping([name]) }]), retired: name };
    case "change a default":
      field.initial += 10;
      return edit;
    case "remove upgrade":
      return edit;
    case "omit in upgrade":
      return { ...careless, upgrade: replacing(name, () => ({})) };
    case "rename":
    case "rename without upgrade": {
      const to = field.name = dice.name();
      const intent = replacing(name, (value) => ({ [to]: value }));
      if (kind !== "rename") return { ...careless, intent, retired: name };
      return { ...edit, intent, upgrade: intent };
    }
    default: {
      if (field.shape.kind !== "number") return drawEdit(dice, before);
      field.shape = { kind: "string" };
      const intent = replacing(name, (value) => ({ [name]: `was ${value}` }));
      return kind === "convert" ? { ...edit, intent, upgrade: intent } : { ...careless, intent };
    }
  }
}
