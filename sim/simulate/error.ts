// The error by which a simulation fails a test.

/** A seed has failed. The message has all that the fields have. */
export class SimulationError extends Error {
  /** Tells it from other errors where `instanceof` cannot. */
  override readonly name = "SimulationError";
  /** The first seed that failed, in decimal digits. */
  readonly seed: string;
  /**
   * `safety`: something happened that must not. `liveness`: something did not happen that must. `determinism`: the seed
   * does not always give the same run. `unknown`: its history is too hard to judge.
   */
  readonly verdict: "safety" | "liveness" | "determinism" | "unknown";
  /** What was wrong, in a line or a few. */
  readonly failure: string;
  /** The events that led to it, a line each, in the shortest run of this seed that was found. */
  readonly story: readonly string[];
  /** The command line that repeats that run. */
  readonly command: string;

  /** Makes the error of one seed. */
  constructor(message: string, found: Omit<SimulationError, keyof Error>) {
    super(message);
    this.seed = found.seed;
    this.verdict = found.verdict;
    this.failure = found.failure;
    this.story = found.story;
    this.command = found.command;
  }
}
