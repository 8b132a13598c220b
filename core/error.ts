// Errors that callers act on, and assertions that are always on.

const brandOf = (name: string): symbol => Symbol.for(`ovid.${name}`);

/** The brand of `NonRetryableError`, by which code fails on purpose. */
export const nonRetryableBrand = "nonRetryable";

/**
 * Makes `instanceof` accept the instances of every copy of an error class. A bundler may put several
 * copies of Ovid into one process, as Next.js does. `name` is given since minifiers rename classes.
 */
export function brandError(errorClass: { readonly prototype: Error }, name: string): void {
  const brand = brandOf(name);
  Object.defineProperty(errorClass.prototype, brand, { value: true });
  Object.defineProperty(errorClass, Symbol.hasInstance, {
    value(this: unknown, value: unknown): boolean {
      // Subclasses inherit this method, and must not accept every instance of their base.
      return Function.prototype[Symbol.hasInstance].call(this, value) ||
        (this === errorClass && readField(value, brand) === true);
    },
  });
}

/** An error with a code that a program can act on. */
export class OvidError extends Error {
  /** The name of the class, which logs show. */
  override readonly name = "OvidError";

  /** Makes an error with a code, and perhaps with the error behind it as its `cause`. */
  constructor(
    /** What kind of error, in dotted lower case: `journal.corrupt`. */
    readonly code: string,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }

  static {
    brandError(this, "OvidError");
  }
}

/**
 * Throws if an invariant is broken. Assertions are always on, since a box must not go on after
 * that.
 *
 * @throws {Error} if `condition` is false.
 */
export function assert(condition: boolean, belief: string): asserts condition {
  if (!condition) throw Object.assign(new Error(`Broken belief: ${belief}`), { isAssertion: true });
}

/** Whether {@linkcode assert} has thrown this. That ends the box, even if an activity has led to it. */
export function isBrokenBelief(error: unknown): boolean {
  return readField(error, "isAssertion") === true;
}

/** Whether the stack has overflowed, or an error has that as its cause. */
export function isStackOverflow(error: unknown): boolean {
  for (let depth = 0; depth < causeLimits.depth && error instanceof Error; depth++) {
    // V8 throws a SyntaxError if it happens while a regular expression is compiled.
    if (error instanceof RangeError || error instanceof SyntaxError) {
      const { message } = error;
      if (message === overflowMessage) return true;
      const isOfPattern = message.startsWith("Invalid regular expression: ");
      if (
        isOfPattern && (message.endsWith(overflowMessage) || message.endsWith("Stack overflow"))
      ) {
        return true;
      }
    }
    error = error.cause;
  }
  return false;
}

export const overflowMessage = "Maximum call stack size exceeded";

/** The stack of any thrown value, with its message. A huge one loses its middle. */
export function stackOf(error: unknown): string {
  shortenMessage(error);
  const stack = error instanceof Error ? readField(error, "stack") : undefined;
  return typeof stack === "string" ? withinTextLimit(stack) : messageOf(error);
}

/**
 * Cuts a huge message in its error. Deno builds a stack when it is first read, and aborts the process
 * if that gives too long a string.
 */
export function shortenMessage(error: unknown): void {
  const message = error instanceof Error ? readField(error, "message") : undefined;
  if (typeof message !== "string" || message.length <= textLengthMax) return;
  Reflect.set(error as Error, "message", withinTextLimit(message));
}

/** The message of any thrown value. A huge one loses its middle. */
export function messageOf(error: unknown): string {
  try {
    const message: unknown = error instanceof Error ? error.message : error;
    // The usual message needs no further call, for which there may be no room after a stack overflow.
    if (typeof message === "string" && message.length <= textLengthMax) return message;
    return isSlowToShow(message) ? cannotBeShown : withinTextLimit(String(message));
  } catch {
    return cannotBeShown;
  }
}

export const cannotBeShown = "it threw a value that cannot be shown";

/** Whether a value is a long or a nested list, which `String` may take minutes to join. */
function isSlowToShow(value: unknown): boolean {
  if (ArrayBuffer.isView(value)) return value.byteLength > textLengthMax;
  return Array.isArray(value) && (value.length > errorLengthMax || value.some(isList));
}

const isList = (value: unknown): boolean => Array.isArray(value) || ArrayBuffer.isView(value);

/** The most characters of an error's text. Without a limit, even adding a prefix could throw. */
const textLengthMax = 1 << 20;

/** Cuts the middle out of a huge text. The end of a stack has its frames. */
export function withinTextLimit(text: string): string {
  if (text.length <= textLengthMax) return text;
  // The cuts are at white space, since half of a secret would not be redacted.
  const start = text.slice(0, errorLengthMax * 4);
  const end = text.slice(-errorLengthMax * 4);
  const head = start.slice(0, Math.max(0, start.lastIndexOf(" ")));
  const tail = end.includes("\n") ? end.slice(end.indexOf("\n")) : "";
  return `${head} [${text.length - head.length - tail.length} characters omitted]${tail}`
    .trimStart();
}

/** How many characters of an error's message are stored. */
export const errorLengthMax = 1000;

/** Cuts the middle out of a long error, since its end often has the cause or the advice. */
export function shortError(text: string, lengthMax = errorLengthMax): string {
  if (text.length <= lengthMax) return text;
  const gap = " [...] ";
  const half = Math.floor((lengthMax - gap.length) / 2);
  return (text.slice(0, half) + gap + text.slice(-half)).toWellFormed();
}

/** What is stored of an error beside its message. */
export type StoredCause = {
  readonly name?: string;
  readonly code?: string | number;
  readonly field?: string;
  /** Set for a `NonRetryableError` with another name, which would look like the error of a library. */
  readonly isNonRetryable?: true;
};

/** Whether a stored error was a `NonRetryableError`. */
export const wasNonRetryable = ({ name, isNonRetryable }: StoredCause): boolean =>
  name === "NonRetryableError" || isNonRetryable === true;

/** How many characters of a name or a code are stored, and how many nested errors are searched for a code. */
const causeLimits = { length: 100, depth: 8 };

/**
 * A name or code of this form is redacted only if all of it is a secret. Workflows compare it, so `INVALID_PASSWORD` must
 * stay even if a password is "password".
 */
const wordsOnly = /^(?=.{1,40}$)([A-Z_]+|[a-z_]+|([A-Z][a-z]+)+)$/;

/** The name of a thrown value, and the first code in its chain of causes; undefined if it has neither. */
export function causeOf(
  thrown: unknown,
  redact = (text: string): string => text,
): StoredCause | undefined {
  const stored = (text: string) => {
    const redacted = redact(withinTextLimit(text));
    const isKept = wordsOnly.test(text) && !/^\[[^\]]*\]$/.test(redacted);
    return (isKept ? text : redacted).slice(0, causeLimits.length);
  };
  const name = readField(thrown, "name");
  let named: StoredCause | undefined = typeof name === "string"
    ? { name: stored(name) }
    : undefined;
  // The `cause` of a failed step is no instance, and has the fields of the stored error.
  const isNonRetryable = readField(thrown, brandOf(nonRetryableBrand)) === true ||
    readField(thrown, "isNonRetryable") === true;
  if (isNonRetryable && !wasNonRetryable(named ?? {})) named = { ...named, isNonRetryable };
  let error = thrown;
  for (let depth = 0; depth < causeLimits.depth; depth++) {
    const code = readField(error, "code");
    if (typeof code === "string") return { ...named, code: stored(code) };
    if (typeof code === "number" && Number.isFinite(code)) return { ...named, code };
    error = readField(error, "cause");
  }
  return named;
}

/** A field of any thrown value; undefined if its getter throws. */
function readField(thrown: unknown, field: string | symbol): unknown {
  if (typeof thrown !== "object" || thrown === null) return undefined;
  return unlessThrown(() => Reflect.get(thrown, field));
}

/** What `compute` returns; undefined if it throws. Only for callers to whom the reason makes no difference. */
export function unlessThrown<T>(compute: () => T): T | undefined {
  try {
    return compute();
  } catch {
    return undefined;
  }
}

/** Decodes the spaces and accents in an error's URLs, which the runtime does only in some frames. */
export function decodeUrls(text: string): string {
  return unlessThrown(() => decodeURI(text)) ?? text;
}
