// The faults that can hit an HTTP call, and the enumeration of all sequences of them.

/**
 * A fault of one HTTP call. `isServed` says whether the server handles the request before the fault
 * hits.
 */
export type HttpFault =
  | { readonly kind: "lost" | "late"; readonly isServed: boolean }
  | { readonly kind: "status"; readonly isServed: boolean; readonly status: number }
  | { readonly kind: "cut"; readonly isServed: true }
  /** Another attempt runs while this call is in flight. */
  | { readonly kind: "overlap"; readonly isServed: false };

const statuses = (isServed: boolean, ...all: number[]): HttpFault[] =>
  all.map((status) => ({ kind: "status", isServed, status }));

/**
 * The faults that are also tried in combination. A fault after the server has acted shows the harm
 * best, so those come first.
 */
export const mainFaults: readonly HttpFault[] = [
  { kind: "lost", isServed: true },
  ...statuses(true, 504),
  { kind: "lost", isServed: false },
  ...statuses(false, 429),
  { kind: "overlap", isServed: false },
  { kind: "late", isServed: false },
];

export const allFaults: readonly HttpFault[] = [
  ...mainFaults.filter(({ isServed }) => isServed),
  ...statuses(true, 500, 502, 503),
  { kind: "cut", isServed: true },
  { kind: "late", isServed: true },
  ...statuses(false, 500, 502, 503, 504, 408),
  ...mainFaults.filter(({ isServed }) => !isServed),
];

/**
 * The response for an error status: HTML as from a proxy, or JSON as from an API, which careless
 * code mistakes for a result.
 */
export function errorResponse(status: number): Response {
  return status === 502 || status === 504
    ? new Response(`<h1>${status}</h1>`, { status, headers: { "Content-Type": "text/html" } })
    : Response.json({ error: "try again" }, { status, headers: { "Retry-After": "0" } });
}

/** A body whose connection breaks half way. */
export function cutOff(body: Uint8Array): ReadableStream<Uint8Array> {
  return new ReadableStream({
    start: (controller) => controller.enqueue(body.slice(0, body.length >> 1)),
    pull: (controller) => controller.error(new TypeError("the connection was closed")),
  });
}

/** Picks one of the alternatives `others`, or undefined for the default behaviour. */
export type Choose = <T>(others: readonly T[]) => T | undefined;

/**
 * Enumerates, depth first, all ways to pick an alternative at most `picksMax` times. Finish the
 * trial that uses one `Choose` before taking the next.
 */
export function* choices(picksMax: number): Generator<Choose, void> {
  let path: number[] = [];
  while (true) {
    const made: { index: number; count: number }[] = [];
    let picks = 0;
    yield (others) => {
      const index = path[made.length] ?? -1;
      made.push({ index, count: picks < picksMax ? others.length : 0 });
      if (index >= 0) picks++;
      return others[index];
    };
    const last = made.findLastIndex(({ index, count }) => index + 1 < count);
    if (last < 0) return;
    path = made.slice(0, last + 1).map(({ index }, at) => at === last ? index + 1 : index);
  }
}
