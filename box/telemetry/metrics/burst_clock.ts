// A clock that is read once for each burst of requests. Three readings for each would cost a twentieth of a query.

import type { Clock } from "../../../transport/clock.ts";

/** What happens to a request. */
export type RequestStage = "arrived" | "begun" | "answered";

const resolved = Promise.resolve();

/** A burst ends with another stage, or when the running code returns. A step's budget of time bounds its length. */
export class BurstClock {
  readonly #clock: Pick<Clock, "now">;
  #stage: RequestStage | undefined;
  #now = 0;
  readonly #end = () => this.#stage = undefined;

  constructor(clock: Pick<Clock, "now">) {
    this.#clock = clock;
  }

  now(stage: RequestStage): number {
    if (stage === this.#stage) return this.#now;
    if (this.#stage === undefined) void resolved.then(this.#end);
    this.#stage = stage;
    return this.#now = this.#clock.now();
  }
}
