// Schemas of objects that come in several kinds, such as operations and their results.

import { z } from "zod";

type Shape = Readonly<Record<string, z.core.$ZodType>>;

type Variant<Key extends string, Shapes, Common> = {
  [Kind in keyof Shapes & string]: z.ZodObject<
    Common & Readonly<Record<Key, z.ZodLiteral<Kind>>> & Shapes[Kind],
    z.core.$strict
  >;
}[keyof Shapes & string];

type Variants<Key extends string, Shapes, Common> = z.ZodDiscriminatedUnion<
  [Variant<Key, Shapes, Common>, ...Variant<Key, Shapes, Common>[]],
  Key
>;

/**
 * The schema of objects whose field `key` names their kind. Each kind has the fields that `shapes` gives it, after those
 * that all have in common.
 *
 * @example
 * ```ts
 * import { z } from "zod";
 *
 * variants("kind", { add: { amount: z.int() }, read: {} }).parse({ kind: "add", amount: 2 });
 * ```
 */
export function variants<
  Key extends string,
  Shapes extends Readonly<Record<string, Shape>>,
  Common extends Shape = Readonly<Record<never, never>>,
>(key: Key, shapes: Shapes, common?: Common): Variants<Key, Shapes, Common> {
  return unionOf(z.strictObject, key, shapes, common) as Variants<Key, Shapes, Common>;
}

/** The same for what clients are told. They ignore fields that they do not know, so a later version may add some. */
export const answerVariants: typeof variants = (key, shapes, common) =>
  unionOf(z.object, key, shapes, common) as never;

function unionOf(
  object: (shape: Shape) => z.ZodObject,
  key: string,
  shapes: Readonly<Record<string, Shape>>,
  common: Shape | undefined,
): unknown {
  const [first, ...others] = Object.entries(shapes).map(([kind, shape]) =>
    object({ ...common, [key]: z.literal(kind), ...shape })
  );
  if (first === undefined) throw new TypeError("There are no kinds");
  return z.discriminatedUnion(key, [first, ...others]);
}
