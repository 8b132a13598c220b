// Shows the times in an index as dates. An index declares no types, so a time is recognized by both
// its field's name and its size: a barcode has as many digits.

import { dateAt } from "../data/data.ts";

/** The times from 1973 to 2286, in milliseconds. Times in seconds or microseconds are outside. */
export const timeRange = { gte: 1e11, lt: 1e13 } as const;

export const isInTimeRange = (ms: number): boolean => ms >= timeRange.gte && ms < timeRange.lt;

const timeName =
  /(^|_)(at|time|timestamp|date|since|until|due|deadline|created|updated|expires)(_ms)?$/;

/** The value of an index field for a person: a time as a date in UTC, and anything else unchanged. */
export function withDates<T>(field: string, value: T): T | string | unknown[] {
  if (Array.isArray(value)) return value.map((each) => withDates(field, each));
  const isTime = typeof value === "number" && isInTimeRange(value) &&
    timeName.test(field.replace(/(?<=[a-z\d])(?=[A-Z])/g, "_").toLowerCase());
  return isTime ? dateAt(value).toISOString().replace(/\.\d+Z$/, "Z") : value;
}
