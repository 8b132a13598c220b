// Measures what a scenario costs: the messages of its boxes by type, and how long its clients wait.

import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { Call } from "../checker/history.ts";
import type { Changes } from "./plan.ts";
import { runScenario, type RunVerdict } from "./run.ts";
import type { Scenario } from "./scenario.ts";

/** The latencies of answers: `medianMs` is the median, and `slowMs` the 99th percentile. */
export interface Waits {
  readonly answered: number;
  readonly medianMs: number;
  readonly slowMs: number;
}

/** The totals over the measured runs. */
export interface Measured {
  /** The verdict of the first run that failed; `fine` if none did. */
  readonly verdict: RunVerdict;
  /** The seeds that failed. */
  readonly failed: readonly string[];
  readonly answered: number;
  readonly unanswered: number;
  /**
   * How many messages were sent between boxes, including lost ones and those of clients. `types`
   * counts them by type.
   */
  readonly messages: number;
  readonly types: { readonly [type: string]: number };
  /** How long clients waited for their answers, all together and by the kind of the operation. */
  readonly waits: Waits;
  readonly kinds: { readonly [kind: string]: Waits };
  /**
   * The longest outage: a time in which a client waited and no client was answered. `withoutMs` is
   * the sum of all outages above 100 ms.
   */
  readonly longestMs: number;
  readonly withoutMs: number;
}

/** Runs a scenario once for each seed. */
export function measure(
  scenario: Scenario,
  seeds: Iterable<bigint>,
  changes: Changes = {},
): Measured {
  const types = new Map<string, number>();
  const failures: { readonly verdict: RunVerdict; readonly seed: string }[] = [];
  const waitsMs: { readonly kind: string; readonly ms: number }[] = [];
  const outagesMs: number[] = [];
  let unanswered = 0;
  for (const seed of seeds) {
    const { verdict } = runScenario(scenario, seed, {
      changes,
      brief: true,
      observer(event) {
        if (event.kind !== "mail" || event.fate === "unsent") return;
        const { type } = event.envelope.message;
        types.set(type, (types.get(type) ?? 0) + 1);
      },
      history(calls) {
        for (const { operation, invokeUs, returnUs } of calls) {
          if (returnUs === undefined) unanswered++;
          else waitsMs.push({ kind: kindOf(operation), ms: (returnUs - invokeUs) / 1000 });
        }
        outagesMs.push(...timesWithoutService(calls));
      },
    });
    if (verdict !== "fine") failures.push({ verdict, seed: String(seed) });
  }
  const byKind = Object.entries(Object.groupBy(waitsMs, ({ kind }) => kind));
  return {
    verdict: failures[0]?.verdict ?? "fine",
    failed: failures.map(({ seed }) => seed),
    answered: waitsMs.length,
    unanswered,
    messages: [...types.values()].reduce((sum, count) => sum + count, 0),
    types: Object.fromEntries([...types].sort(([a], [b]) => a < b ? -1 : 1)),
    waits: waitsOf(waitsMs),
    kinds: Object.fromEntries(
      byKind.sort(([a], [b]) => a < b ? -1 : 1).map(([kind, own = []]) => [kind, waitsOf(own)]),
    ),
    longestMs: Math.round(outagesMs.reduce((most, ms) => Math.max(most, ms), 0)),
    withoutMs: Math.round(outagesMs.reduce((sum, ms) => ms > 100 ? sum + ms : sum, 0)),
  };
}

function waitsOf(waits: readonly { readonly ms: number }[]): Waits {
  const sorted = waits.map(({ ms }) => ms).sort((a, b) => a - b);
  const waitOf = (share: number) => sorted[Math.ceil(share * sorted.length) - 1] ?? 0;
  return { answered: sorted.length, medianMs: waitOf(0.5), slowMs: waitOf(0.99) };
}

/**
 * The name of an operation: its `kind` as in the built-in models, or the type of the message that
 * it is.
 */
function kindOf(operation: Json): string {
  const { kind, type, f } = fieldsOf(operation);
  return String(kind ?? type ?? f ?? "other");
}

/**
 * For each answer, the length of the outage before it: the time in which a client waited and no
 * client was answered.
 */
export function timesWithoutService(calls: readonly Call[]): number[] {
  const answered = calls.flatMap(({ invokeUs, returnUs }) =>
    returnUs === undefined ? [] : [{ invokeUs, returnUs }]
  ).sort((a, b) => b.returnUs - a.returnUs);
  const times: number[] = [];
  let askedUs = Infinity;
  for (const [index, { invokeUs, returnUs }] of answered.entries()) {
    // `askedUs` is the earliest start of any call that is answered now or later.
    askedUs = Math.min(askedUs, invokeUs);
    const before = answered[index + 1]?.returnUs ?? 0;
    times.push(Math.max(0, returnUs - Math.max(before, askedUs)) / 1000);
  }
  return times;
}
