// What can happen to an HTTP call, and the enumeration of all sequences of such choices.

/** `isServed`: whether the server has handled the request by then. */
export type Fault =
  | { readonly kind: "lost" | "late"; readonly isServed: boolean }
  | { readonly kind: "status"; readonly isServed: boolean; readonly status: number }
  | { readonly kind: "cut"; readonly isServed: true }
  /** Another attempt goes on while this call is on its way. */
  | { readonly kind: "overlap"; readonly isServed: false };

const statuses = (isServed: boolean, ...all: number[]): Fault[] =>
  all.map((status) => ({ kind: "status", isServed, status }));

/** Those that are also tried together. A fault after the server has acted shows the harm best, so it comes first. */
export const mainFaults: readonly Fault[] = [
  { kind: "lost", isServed: true },
  ...statuses(true, 504),
  { kind: "lost", isServed: false },
  ...statuses(false, 429),
  { kind: "overlap", isServed: false },
  { kind: "late", isServed: false },
];

export const allFaults: readonly Fault[] = [
  ...mainFaults.filter(({ isServed }) => isServed),
  ...statuses(true, 500, 502, 503),
  { kind: "cut", isServed: true },
  { kind: "late", isServed: true },
  ...statuses(false, 500, 502, 503, 504, 408),
  ...mainFaults.filter(({ isServed }) => !isServed),
];

/** A proxy sends a page, and an API sends JSON, which careless code reads as a result. */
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

/** Picks one of `others`, or nothing for the usual course. */
export type Choose = <T>(others: readonly T[]) => T | undefined;

/** Each way to pick at most `picksMax` times, depth first. Use one up before you take the next. */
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
