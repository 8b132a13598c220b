// Converts the dates in an operator's filter to milliseconds. An index declares no types, and a
// field may hold dates as strings or as seconds, so the agent is first asked whether the field
// holds milliseconds.

import type { AgentClient } from "../../client/agent_client.ts";
import { fillPage } from "../../client/pages.ts";
import { operatorsOf } from "../../core/host/inspect/conditions.ts";
import type { EntitySummary, Page } from "../../core/messages/inspection.ts";
import type { Filter } from "../../core/messages/list_query.ts";
import { OperationError } from "../../core/messages/operation_error.ts";
import { timeRange } from "../../core/text/index_time.ts";
import { parseZonedMoment } from "../../core/text/moment.ts";
import { quote } from "../../core/text/wording.ts";
import { UsageError } from "../shell/command.ts";
import {
  isOperator,
  type Operators,
  operatorTable,
  type RangeBounds,
  type RangeOperands,
} from "../../core/messages/list_operators.ts";

type Where = NonNullable<Filter["where"]>;

/** Whether a field holds times in milliseconds, in the index of the entities or of a collection. */
export type HasTimes = (field: string, rows?: string) => Promise<boolean>;

const isRefusal = (error: unknown, code: string): boolean =>
  error instanceof OperationError && error.code === code;

/** Returns a function that asks an agent whether a field holds times, and caches the answer. */
export function timeFieldsOf(client: Pick<AgentClient, "inspect">, signal: AbortSignal): HasTimes {
  const hasAny = async (where: Where, rows: string | undefined) => {
    const page = await fillPage(
      { where, rows, limit: 1 },
      (step): Promise<Page<EntitySummary>> =>
        client.inspect("ovid.list", step, { signal }).catch((error) => {
          // An agent that is closed to clients forbids `ovid.list`, so try the operator's list.
          if (!isRefusal(error, "forbidden")) throw error;
          return client.inspect("ovid.entities", step, { signal });
        }),
    );
    return page.items.length > 0;
  };
  const ask = async (field: string, rows?: string) => {
    try {
      if (await hasAny({ [field]: timeRange }, rows)) return true;
      if (await hasAny({}, rows)) return false;
      // An agent without entities shows that a field is numeric only by refusing a string for it.
      return await hasAny({ [field]: { gte: "1970-01-01" } }, rows).catch((error) =>
        isRefusal(error, "invalid")
      );
    } catch (error) {
      // The field is unknown, not sortable or not numeric. The user's own query will report that.
      if (isRefusal(error, "invalid")) return false;
      throw error;
    }
  };
  const known = new Map<string, Promise<boolean>>();
  return (field, rows) => known.getOrInsertComputed(`${rows} ${field}`, () => ask(field, rows));
}

/** Returns `question` with the dates in its filter converted to milliseconds. */
export async function resolveDates<T extends object>(question: T, hasTimes: HasTimes): Promise<T> {
  const { where, asText, rows }: Filter = question;
  if (where === undefined || !asText) return question;
  const resolved = { ...where };
  for (const [field, wanted] of Object.entries(where)) {
    const operators = operatorsOf(wanted ?? null);
    const { not, ...others } = operators;
    const excluded = not === undefined ? [] : operatorsOf(not).in ?? [];
    const hasDate = [...Object.values(others).flat(), ...excluded].some(looksLikeDate);
    if (!hasDate || !await hasTimes(field, rows)) continue;
    resolved[field] = {
      ...rangeOf(field, others),
      ...excluded.length > 0 && { not: rangeOf(field, { in: excluded }) },
    };
  }
  return { ...question, where: resolved };
}

const looksLikeDate = (value: unknown): boolean => /^\d{4}-\d/.test(String(value));

function rangeOf(
  field: string,
  { in: values = [], all = [], ...bounds }: Omit<Operators, "not">,
): RangeBounds<string> {
  if (values.length > 1) {
    throw new UsageError(`Cannot compare ${quote(field)} with several dates; give one, or a range`);
  }
  let gte = -Infinity;
  let lt = Infinity;
  const equalities = [...values, ...all].map((value) => ["in", value] as const);
  const ranges = Object.entries(bounds satisfies RangeOperands);
  for (const [operator, value] of [...ranges, ...equalities]) {
    if (value === undefined) continue;
    const [start, end] = periodOf(field, String(value));
    const definition = isOperator(operator) ? operatorTable[operator] : undefined;
    // Anything but a bound asks for the whole period.
    const { side, isInclusive } = definition?.kind === "bound"
      ? definition
      : { side: "both", isInclusive: true };
    if (side !== "upper") gte = Math.max(gte, isInclusive ? start : end);
    if (side !== "lower") lt = Math.min(lt, isInclusive ? end : start);
  }
  return { ...gte > -Infinity && { gte: `${gte}` }, ...lt < Infinity && { lt: `${lt}` } };
}

/**
 * The day, minute or second that a date names. A filter matches that whole period, so that a
 * rounded date which was copied from a list finds its entity.
 */
function periodOf(field: string, text: string): readonly [start: number, end: number] {
  if (/^-?\d+$/.test(text)) return [Number(text), Number(text) + 1];
  const moment = parseZonedMoment(text);
  if (moment !== undefined) return [moment.at, moment.at + moment.precisionMs];
  const expected = "a day such as 2027-01-05, or a time with a zone, such as 2027-01-05T14:30Z";
  throw new UsageError(`Cannot compare ${quote(field)} with ${quote(text)}, expected ${expected}`);
}
