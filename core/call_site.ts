// Tells from the stack whether a function was called by a package, or by the user's own code.

// deno-lint-ignore ban-types -- the stack may begin below any function
type Callee = Function;

/** A call in the code of a package. */
export interface PackageCall {
  readonly package: string;
  /** The frame of the stack that has made the call. */
  readonly frame: string;
}

/**
 * Patterns that find a package's name in a path: in node_modules, Deno's npm cache, JSR or a URL.
 */
const packagePaths = [
  /.*\/node(?:_|%5F)modules\/((?:@[^/]+\/)?[^/]+)\//,
  /\/npm\/[^/]+\/((?:@[^/]+\/)?[^/]+)\/\d+\.\d+\.\d+[^/]*\//,
  /https:\/\/jsr\.io\/(@[^/]+\/[^/]+)\//,
  /https:\/\/([^/]+\/[^/]+)\//,
];

function packageIn(text: string): string | undefined {
  const path = text.replaceAll("\\", "/");
  return packagePaths.values().map((each) => each.exec(path)?.[1]).find(Boolean);
}

/**
 * Ovid's own package name, if it is installed as a package. Its calls do not count as a package's.
 */
const ovid = packageIn(import.meta.url);

/** The stack of the code that has called `callee`, whatever limit a test runner has set. */
export function stackBelow(callee: Callee, framesMax: number): string {
  const limit = Error.stackTraceLimit;
  const holder = { stack: "" };
  Error.stackTraceLimit = framesMax;
  Error.captureStackTrace(holder, callee);
  Error.stackTraceLimit = limit;
  return holder.stack;
}

/**
 * Whether a frame is in a source file. Runtime frames, as of `Array.from`, count as their caller.
 */
const isInFile = (frame: string): boolean =>
  /:\d+:\d+\)?$/.test(frame) && !/[ (](?:ext|node):/.test(frame);

/** The package that has called `callee`; undefined if the user's own code has. */
export function packageCalling(callee: Callee): PackageCall | undefined {
  const callerAmong = (frames: number) => stackBelow(callee, frames).split("\n").find(isInFile);
  // Capturing frames is slow, and the first is usually enough.
  const frame = callerAmong(1) ?? callerAmong(12) ?? "";
  const name = packageIn(frame);
  return name === undefined || name === ovid ? undefined : { package: name, frame };
}
