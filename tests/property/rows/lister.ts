// Asks all questions of a page or a count, as a client does.

import { assert } from "@std/assert";
import {
  advanceCount,
  advanceList,
  beginCount,
  beginList,
} from "../../../core/messages/list_steps.ts";
import type { Placement } from "../lists/placements.ts";

const stepsMax = 5000;

const nothing = { items: [], count: 0, counts: [], sum: 0 };

export class Lister {
  /** @param findsNothing Whether the model has no row for a question. */
  constructor(
    readonly placement: Placement,
    readonly tell: (line: string) => void,
    readonly findsNothing: (question: object) => boolean,
  ) {}

  page(query: object) {
    return this.#complete(beginList({ type: "ovid.list", ...query }), advanceList).page;
  }

  count(query: object) {
    return this.#complete(beginCount({ type: "ovid.count", ...query }), advanceCount);
  }

  #complete(progress, advance) {
    for (let steps = 0; progress.question !== undefined; steps++) {
      assert(steps < stepsMax, "a page or a count ends");
      advance(progress, this.#ask(progress.question));
    }
    return progress;
  }

  #ask(question) {
    this.tell(JSON.stringify(question));
    for (let waitMs = 15;; waitMs *= 2) {
      const [answer] = this.placement.send([question]);
      if (answer.type === "ovid.result") return answer;
      // In place of an empty result, Ovid points out that no id has the type of a bound.
      if (/is compared with/.test(answer.why) && this.findsNothing(question)) return nothing;
      assert(answer.code === "indexing" && waitMs < 100_000, answer.why);
      this.placement.wait(waitMs);
    }
  }
}
