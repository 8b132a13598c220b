// Long runs for the pages of `ovid sim --report`.

import type { Trace } from "../../web/viewer/trace.ts";

/** A run that happens again and again, until it has so many events. */
export function repeat({ head, calls, events }: Trace, count: number): Trace {
  const rounds = Array.from({ length: Math.ceil(count / events.length) }, (_, round) => round);
  const lengthUs = 1 + (events.at(-1)?.atUs ?? 0);
  return {
    head,
    calls: rounds.flatMap((round) =>
      calls.map(({ returnUs, ...call }) => ({
        ...call,
        invokeUs: call.invokeUs + round * lengthUs,
        ...returnUs === undefined ? {} : { returnUs: returnUs + round * lengthUs },
      }))
    ),
    events: rounds.flatMap((round) =>
      events.map(({ cause, ...event }) => ({
        ...event,
        atUs: event.atUs + round * lengthUs,
        ...cause === undefined ? {} : { cause: cause + round * events.length },
      }))
    ),
  };
}
