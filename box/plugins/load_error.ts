// The error for a plugin, or another user module, that cannot be used.

export class LoadError extends Error {
  /** The reason alone if it has a file, a line and a column; otherwise the whole message. */
  readonly brief: string;

  constructor(module: string, reason: string, options?: ErrorOptions) {
    super(`Cannot load ${module}: ${reason}`, options);
    this.brief = /\.\w+:\d+:\d+/.test(reason) ? reason : this.message;
  }
}

/** The error for a tsconfig.json that cannot be read, or whose base is missing. */
export class TsconfigError extends Error {}

/** The error for a module that does not compile; one line for each problem, with its position. */
export class BundleError extends Error {
  override readonly name = "BundleError";

  constructor(
    message: string,
    /** The files that were read, absolute. */ readonly inputs: readonly string[],
  ) {
    super(message);
  }
}
