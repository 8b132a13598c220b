// The system that the activity calls, and the process that runs its code. It draws how each attempt
// ends, and writes down what it sees.

import { assert } from "@std/assert";
import { RetryAfterError } from "../../core/contract/retry_after.ts";
import type { PrescribedOutcome, SimulatedAttempt } from "../../sim/world/devices/activities.ts";
import type { StandIn } from "../../sim/world/devices/stand_in.ts";
import { Dice } from "../repairs/dice.ts";
import { jobInput } from "./agent.ts";
import type { Limits } from "./draw.ts";
import type { Attempt, History, Job } from "./history.ts";
import type { Service } from "./service.ts";

type End = NonNullable<Attempt["end"]>;

export interface OutsideOptions {
  readonly seed: number;
  readonly limits: Limits;
  readonly tell: (line: string) => void;
  /** For canaries: what a wrong driver does in place of reporting an interruption. */
  readonly onInterruption?: "reports a failure" | "repeats the attempt" | "reports a success";
}

export class Outside {
  readonly standIn: StandIn = {
    name: "outside",
    state: () => ({}),
    activities: { deliver: () => this.#answer() },
  };
  readonly #history: History;
  readonly #options: OutsideOptions;
  readonly #dice: Dice;
  /** For each attempt that has arrived, whether its box still waits for it. */
  readonly #isAwaited = new Map<Attempt, () => boolean>();
  /** The end of the attempt for which the stand-in is called. */
  #ending: End | undefined;

  constructor(history: History, options: OutsideOptions) {
    this.#history = history;
    this.#options = options;
    this.#dice = new Dice(options.seed, "outside");
  }

  /** Takes an attempt that a box has just started. */
  begin(started: SimulatedAttempt, service: Service): PrescribedOutcome {
    const { world } = service;
    const attempt = this.#see(started, service.now);
    const drawn = this.#drawOutcome(attempt.job);
    const { onInterruption } = this.#options;
    const finish = (as: End["outcome"]) => {
      const retryAfterMs = as === "fails" && this.#dice.oneIn(4) ? 800 : 0;
      this.#ending = attempt.end = { at: service.now, outcome: as, retryAfterMs };
      const wait = retryAfterMs > 0 ? `, and asks for a wait of ${retryAfterMs} ms` : "";
      this.#options.tell(`  job ${attempt.job.number} ${as}${wait}`);
    };
    if (drawn === "is interrupted" && onInterruption === undefined && this.#dice.oneIn(2)) {
      finish(drawn);
      return { acts: false, isInterrupted: true };
    }
    const hold = (goOn: () => void, isAwaited: () => boolean) => {
      this.#isAwaited.set(attempt, isAwaited);
      world.at(world.now + this.#dice.pick([1, 30, 150, 400]), () => {
        // Few attempts meet a hold while they run, so those are interrupted more often.
        const isHeld = [attempt.job, "all" as const]
          .some((target) => this.#history.isHeld(target, service.now));
        const outcome = isHeld && this.#dice.oneIn(2) ? "is interrupted" : drawn;
        finish(outcome);
        if (outcome === "is interrupted" && isAwaited()) {
          if (onInterruption === "repeats the attempt") this.#see(started, service.now);
          const { agent, start: { id, run } } = started;
          const event = { type: "interrupted", id, run } as const;
          // The failure that follows is from an attempt that is over, and must not count either.
          if (onInterruption === undefined) world.tell(agent, { device: "activity", event });
        }
        goOn();
      });
    };
    return { acts: false, hold };
  }

  #see({ box, start: { input, attempt: number } }: SimulatedAttempt, startedAt: number): Attempt {
    const { jobs, attempts } = this.#history;
    const job = jobs[jobInput.parse(input).job];
    assert(job !== undefined, "an attempt is for a job that was submitted");
    const alongside = attempts.filter((other) =>
      other.box === box && other.end === undefined && this.#isAwaited.get(other)?.()
    );
    const attempt = { job, number, box, startedAt, alongside };
    attempts.push(attempt);
    this.#options.tell(`  job ${job.number} starts attempt ${number} on ${box}`);
    return attempt;
  }

  #drawOutcome(job: Job): End["outcome"] {
    const earlier = this.#history.attemptsOf(job).length - 1;
    const { retryMs, perSecond } = this.#options.limits;
    // Where it takes little time, one job fails more than ten times.
    if (job.number === 0 && retryMs < 100 && perSecond >= 20 && earlier < 11) return "fails";
    if (earlier >= 3) return "succeeds";
    return this.#dice.pick(["succeeds", "succeeds", "fails", "is interrupted"]);
  }

  #answer(): null {
    const { outcome, retryAfterMs = 0 } = this.#ending ?? {};
    if (outcome === "succeeds") return null;
    if (outcome === "is interrupted" && this.#options.onInterruption === "reports a success") {
      return null;
    }
    throw retryAfterMs > 0 ? new RetryAfterError("busy", retryAfterMs) : new Error("down");
  }
}
