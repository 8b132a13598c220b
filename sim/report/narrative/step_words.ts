// The wording of a step in a story: why its handler runs, and what it calls on its context.

import { plural } from "../../../core/text/wording.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import type { RecordingContext } from "../../../core/host/handlers/context.ts";
import { parseTimerKey } from "../../../core/host/work/entities.ts";
import { formatSpan } from "../../../core/text/span.ts";
import { shortId } from "../../world/service_words.ts";
import { formatMessage, formatValue } from "./entry.ts";
import type { ContextCall, TracedCall } from "./traced.ts";
import { changesRows } from "../../world/row_calls.ts";

/** The name of a timer or an alarm, with its key if it has one. */
export const timerName = (name: unknown, key: unknown): string =>
  key === undefined ? `${name}` : `${name} ${formatValue(key)}`;

/** Describes why a handler runs, for any cause but a message or the outcome of a question. */
export function describeTrigger({ part, name, args, ctx }: TracedCall): string {
  const [id = "", work] = ctx.scope?.work ?? [];
  if (part === "onTimer") {
    const isKeyed = ctx.instance.definition.keyedBy !== undefined;
    const key = isKeyed ? parseTimerKey(String(args[2]))[1] : args[2];
    return `${work ? "alarm" : "timer"} ${timerName(name, key)}`;
  }
  if (part === "onDevice") return `${name}: ${formatMessage(args[1])}`;
  if (part !== "onResult") return part;
  const { ok, value, error, cancelled } = fieldsOf(args[1]);
  const activity = `${name} ${shortId(id)}`;
  if (ok) return `${activity} returns ${formatValue(value ?? null)}`;
  if (cancelled) return `${activity} is cancelled`;
  return `${activity} gives up after ${plural((work?.failures ?? 0) + 1, "attempt")}: ${error}`;
}

/** Describes a context call that has an effect, except messages and updates; else undefined. */
export function describeEffect(
  { method, args, result }: ContextCall,
  ctx: RecordingContext,
): string | undefined {
  const [first, second, third] = args;
  if (changesRows(method)) {
    const id = method.endsWith(".add") ? [result] : [];
    return [method, ...[...id, ...args].map((each) => formatValue(each))].join(" ");
  }
  switch (method) {
    case "append":
      return `append ${formatValue(first)}`;
    case "delete":
    case "stop":
      return method;
    case "publish":
      return `publish ${formatMessage(first)}`;
    case "output":
      return `${first} ${formatMessage(second)}`;
    case "run":
      return `run ${first} ${shortId(String(result))} ${formatValue(second ?? null)}`;
    case "cancel":
      return result ? `cancel ${shortId(String(first))}` : undefined;
    case "setTimer":
      return `setTimer ${timerName(first, third)} in ${
        [second].flat().map(Number).map(formatSpan).join(" to ")
      }`;
    case "setAlarm": {
      const ms = Number(second) - ctx.wallNow;
      const when = ms < 0 ? `${formatSpan(-ms)} in the past` : `in ${formatSpan(ms)}`;
      return `setAlarm ${timerName(first, third)} ${when}`;
    }
  }
}
