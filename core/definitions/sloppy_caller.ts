// Tells whether code runs in sloppy mode, as a CommonJS file without "use strict" does. The language has no test for
// that, but V8's stack traces hide the function of each strict frame.

interface Frame {
  getFunction(): unknown;
}

/** Whether the code that has called the running function `callee` is in sloppy mode. */
export function hasSloppyCaller(callee: (...args: never[]) => unknown): boolean {
  const hook = "prepareStackTrace";
  const before: unknown = Reflect.get(Error, hook);
  Reflect.set(Error, hook, (_: unknown, [top]: Frame[]) => top?.getFunction() !== undefined);
  try {
    const trace: { stack?: unknown } = {};
    Error.captureStackTrace(trace, callee);
    return trace.stack === true;
  } finally {
    Reflect.set(Error, hook, before);
  }
}
