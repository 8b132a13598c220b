// The operators of a list's conditions. To add one, add it to `Operators`. The compiler then asks
// for its entry in `operatorTable`, and for every place that the entry does not settle.
//
// To keep it so, code that treats some operators by name passes the others on as a `RangeOperator`
// or as `RangeOperands`, or has a `Record` with a key for each.

import type { IndexValue } from "../contract/index_fields.ts";

/** @internal */
export type RangeBounds<Bound> = { readonly [Operator in "gt" | "gte" | "lt" | "lte"]?: Bound };

/** All operators of a field must hold. A bound finds only values of its own type. */
export type Operators = RangeBounds<string | number> & {
  readonly in?: readonly IndexValue[];
  /**
   * Finds exactly the entities that its operand does not find. With `asText`, that may also be
   * `{ gte, lt }`, since a date that a person has typed stands for a period.
   */
  readonly not?: IndexValue | { readonly in: readonly IndexValue[] } | RangeBounds<string>;
  /** Finds the entities that have each of these values. */
  readonly all?: readonly IndexValue[];
  readonly startsWith?: string;
};

export type ListOperator = keyof Operators;

type OperatorDefinition =
  /** Takes several values. `testsWholeArray` is false if one matching element of an array is enough. */
  | { readonly kind: "values"; readonly testsWholeArray: boolean }
  /** Takes a string or a number, and needs a sortable field. */
  | { readonly kind: "bound"; readonly side: "lower" | "upper"; readonly isInclusive: boolean }
  /** Takes a string, and needs a sortable field. */
  | { readonly kind: "prefix" };

/** Every operator, in the order in which errors and the console list them. */
export const operatorTable = {
  in: { kind: "values", testsWholeArray: false },
  not: { kind: "values", testsWholeArray: true },
  all: { kind: "values", testsWholeArray: true },
  gt: { kind: "bound", side: "lower", isInclusive: false },
  gte: { kind: "bound", side: "lower", isInclusive: true },
  lt: { kind: "bound", side: "upper", isInclusive: false },
  lte: { kind: "bound", side: "upper", isInclusive: true },
  startsWith: { kind: "prefix" },
} as const satisfies Record<ListOperator, OperatorDefinition>;

export type OperatorOfKind<Kind extends OperatorDefinition["kind"]> = {
  [Name in ListOperator]: (typeof operatorTable)[Name]["kind"] extends Kind ? Name : never;
}[ListOperator];

/** An operator that needs a sortable field. */
export type RangeOperator = OperatorOfKind<"bound" | "prefix">;

/** The range operators of a condition, once all others have been taken out. */
export type RangeOperands =
  & Pick<Operators, RangeOperator>
  & { readonly [_ in Exclude<ListOperator, RangeOperator>]?: never };

export const isOperator = (name: string): name is ListOperator =>
  Object.hasOwn(operatorTable, name);

/** Whether a field may have an operator several times, each time with another value. */
export const isValueOperator = (operator: ListOperator): operator is OperatorOfKind<"values"> =>
  operatorTable[operator].kind === "values";

export const allOperators: readonly ListOperator[] = Object.keys(operatorTable).filter(isOperator);

export const rangeOperators: readonly RangeOperator[] = allOperators.filter((operator) =>
  !isValueOperator(operator)
);
