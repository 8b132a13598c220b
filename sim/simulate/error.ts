// The error by which a simulation fails a test.

/** Thrown when a seed fails. The message includes the content of all the fields. */
export class SimulationError extends Error {
  /** Identifies this error where `instanceof` cannot. */
  override readonly name = "SimulationError";
  /** The first seed that failed, in decimal digits. */
  readonly seed: string;
  /**
   * `safety`: something happened that must not. `liveness`: something that must happen did not.
   * `determinism`: the seed does not always give the same run. `unknown`: the history is too hard
   * to judge.
   */
  readonly verdict: "safety" | "liveness" | "determinism" | "unknown";
  /** What was wrong, in a line or a few. */
  readonly failure: string;
  /**
   * The events that led to the failure, a line each, in the shortest run of this seed that was
   * found.
   */
  readonly story: readonly string[];
  /** The command line that reproduces the failing run. */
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
