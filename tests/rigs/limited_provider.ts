// A payment provider on loopback for examples/recipes/refunds, which refuses calls above its rate.

export class LimitedProvider implements AsyncDisposable {
  /** The idempotency keys of the accepted calls, by ticket. */
  readonly refunds = new Map<string, Set<string | null>>();
  /** It fails every call for these tickets. */
  readonly failing = new Set<string>();
  calls = 0;
  refused = 0;
  /** The times of the calls that it has accepted in the last second. */
  #times: number[] = [];
  readonly #perSecond: number;
  readonly #server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    (request) => this.#answer(request),
  );

  /** @param perSecond How many calls it accepts in any sliding window of a second. */
  constructor(perSecond: number) {
    this.#perSecond = perSecond;
  }

  get url(): string {
    return `http://127.0.0.1:${this.#server.addr.port}`;
  }

  async #answer(request: Request): Promise<Response> {
    const now = performance.now();
    const { ticket } = await request.json();
    this.calls++;
    this.#times = this.#times.filter((time) => time > now - 1000);
    if (this.#times.length >= this.#perSecond) {
      this.refused++;
      return new Response(null, { status: 429, headers: { "Retry-After": "1" } });
    }
    this.#times.push(now);
    if (this.failing.has(ticket)) return new Response(null, { status: 500 });
    this.refunds.getOrInsert(ticket, new Set()).add(request.headers.get("Idempotency-Key"));
    return new Response(null, { status: 204 });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#server.shutdown();
  }
}
