// Tells from the stack whether a function was called by a package, or by the user's own code.

// deno-lint-ignore ban-types -- the stack may begin below any function
type Callee = Function;

/** A call in the code of a package. */
export interface PackageCall {
  readonly package: string;
  /** The frame of the stack that has made the call. */
  readonly frame: string;
}

/** The name of a package in a path: in node_modules, in Deno's cache of npm, or in JSR. */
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

/** Ovid may be installed as a package too. */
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

/** The frames of the runtime, such as that of `Array.from`, count as a part of their caller. */
const isInFile = (frame: string): boolean =>
  /:\d+:\d+\)?$/.test(frame) && !/[ (](?:ext|node):/.test(frame);

/** The package that has called `callee`; undefined if the user's own code has. */
export function packageCalling(callee: Callee): PackageCall | undefined {
  const callerAmong = (frames: number) => stackBelow(callee, frames).split("\n").find(isInFile);
  // Each frame takes time, and mostly the first is enough.
  const frame = callerAmong(1) ?? callerAmong(12) ?? "";
  const name = packageIn(frame);
  return name === undefined || name === ovid ? undefined : { package: name, frame };
}
