// Lets the simulator see a handler's calls of `ctx.rows`, as it sees those of the context's own methods.

import type { RowCollection } from "../../core/contract/rows.ts";
import { mapValues } from "../../core/data/record.ts";

type RowMethod = keyof RowCollection<unknown>;

/** Whether each method can change rows. */
const methods: Readonly<Record<RowMethod, boolean>> = {
  add: true,
  put: true,
  delete: true,
  get: false,
  list: false,
  count: false,
};

/** @param method Such as `rows.messages.add`. */
type RowCallHandler = (method: string, args: unknown[], run: () => unknown) => unknown;

/** A stand-in for `ctx.rows` that passes each call to `handle`. */
export function interceptRows(rows: unknown, handle: RowCallHandler): object {
  return mapValues(
    rows as Record<string, RowCollection<unknown>>,
    (collection, name) =>
      mapValues(methods, (_, method) => (...args: unknown[]) => {
        const run = () => Reflect.apply(collection[method as RowMethod], collection, args);
        return handle(`rows.${name}.${method}`, args, run);
      }),
  );
}

/** Whether a method of a context, as {@linkcode interceptRows} names it, can change rows. */
export function changesRows(method: string): boolean {
  const [part, , name] = method.split(".");
  return part === "rows" && methods[name as RowMethod];
}
