// Types that make the compiler's error about a definition begin with its cause. For a function that
// returns the wrong thing, the compiler prints both signatures first, and the cause lines later. But
// it begins with the name of a missing property. So a function with a mistake must also have a
// property whose name says what is wrong.
//
// These types refuse no function that its signature accepts. In generic code, where the compiler
// cannot decide their conditions, they require nothing.

/**
 * `T` with the properties of `Mistake`. With an intersection, the compiler would print both types first.
 *
 * The compiler reports an interface that extends a type parameter, but gives it the members. The directive is in this
 * comment, so that declaration files keep it.
 *
 * @internal
 * @ts-ignore */
export interface Checked<Mistake extends object, out T extends object> extends Mistake, T {}

/**
 * Infers the type of a definition as its author has written it, and requires nothing of it.
 *
 * @internal
 */
export type AsWritten<Written> = [keyof Written] extends [never] ? Written : unknown;

/** @internal */
type NoMistake = Record<never, never>;

/**
 * A missing property. Its type is what was expected, if the text cannot say that.
 *
 * @internal
 */
export type Says<Text extends string, Expected = never> = [{ [K in Text]: Expected }][0];

/**
 * As `Says`. For an arrow function without a block, the compiler would report the result first. The signature accepts that.
 *
 * @internal
 */
type SaysOfResult<Text extends string> = Says<Text> & (() => unknown);

/**
 * Any function that returns `Result`.
 *
 * @internal
 */
// deno-lint-ignore no-explicit-any
export type Returning<Result> = (...args: any[]) => Result;

/** @internal */
export type PartOf<T, K> = K extends keyof T ? T[K] : unknown;

/**
 * The mistake of the handler `K` in the option `Part`, which may return `Done`, or an `Answer`.
 *
 * @internal
 */
export type HandlerMistake<Written, Part, K, Done, Answer = never> =
  PartOf<PartOf<Written, Part>, K> extends infer Handler
    ? [Handler] extends [Returning<Done | Answer>] ? NoMistake
    : [Handler] extends [Returning<infer Result>]
      ? ResultMistake<Exclude<Result, Done>, Part, Answer>
    : NoMistake
    : NoMistake;

/** @internal */
type ResultMistake<Result, Part, Answer> = [Extract<Result, PromiseLike<unknown>>] extends [never]
  ? [Answer] extends [never] ? SaysOfResult<
      Part extends "on"
        ? "This handler returns a value, but requests and queries declare no answer for it"
        : "Only a handler in on can return an answer. Use ctx.answer"
    >
  : ValueMistake<Result, Answer, "The answer">
  : SaysOfResult<"A handler cannot be async. To await, use ctx.run">;

/**
 * One reason why a returned value does not fit. The compiler would begin otherwise for several missing properties.
 *
 * @internal
 */
export type ValueMistake<Value, Wanted, Subject extends string> =
  OneOf<Misfits<Value, Wanted, "", []>> extends Misfit<infer Kind, infer Path, infer Expected>
    ? Kind extends "missing" ? SaysOfResult<`${Subject} lacks the field ${Path}`>
    : Says<
      Path extends "" ? `${Subject} has the wrong type`
        : `${Subject} has the wrong type in ${Path}`,
      Expected
    >
    : NoMistake;

/** @internal */
interface Misfit<Kind, Path extends string, Expected> {
  readonly kind: Kind;
  readonly path: Path;
  readonly expected: Expected;
}

/**
 * The places where `Value` does not fit, down to a depth of four.
 *
 * @internal
 */
type Misfits<Value, Wanted, Path extends string, Depth extends unknown[]> = Value extends Wanted
  ? never
  : OrElse<
    Depth["length"] extends 4 ? never
      : Value extends readonly (infer Element)[]
        ? NonNullable<Wanted> extends readonly (infer WantedElement)[]
          ? Misfits<Element, WantedElement, `${Path}[]`, [...Depth, 0]>
        : never
      : Value extends object ? FieldMisfits<Value, OptionFor<Value, Wanted>, Path, [...Depth, 0]>
      : never,
    Misfit<"wrong", Path, Wanted>
  >;

/** @internal */
type FieldMisfits<Value, Wanted, Path extends string, Depth extends unknown[]> = Wanted extends
  readonly unknown[] ? never
  : Wanted extends object ? {
      [K in keyof Wanted & string]: K extends keyof Value
        ? Misfits<Value[K], Wanted[K], FieldPath<Path, K>, Depth>
        : NoMistake extends Pick<Wanted, K> ? never
        : Misfit<"missing", FieldPath<Path, K>, never>;
    }[keyof Wanted & string]
  : never;

/** @internal */
type FieldPath<Path extends string, K extends string> = Path extends "" ? K : `${Path}.${K}`;

/**
 * The option of a union that `Value` is meant to be: the only one, or one whose fields it has or lacks, but never contradicts.
 *
 * @internal
 */
type OptionFor<Value, Wanted, Options = NonNullable<Wanted>> = [Options] extends [OneOf<Options>]
  ? Options
  : Options extends unknown ? Value extends Partial<Options> ? Options : never
  : never;

/** @internal */
type OrElse<T, Otherwise> = [T] extends [never] ? Otherwise : T;

/**
 * One member of a union; unknown if it has none.
 *
 * @internal
 */
type OneOf<Union> = (Union extends unknown ? (each: () => Union) => void : never) extends
  (each: infer All) => void ? All extends () => infer Last ? Last : unknown
  : unknown;

/** @internal */
export type KeyedByMistake<Written> = unknown extends Written ? NoMistake
  : "durable" extends keyof Written ? NoMistake
  : Says<"keyedBy needs durable. For entities without fields, write durable: z.object({})">;
