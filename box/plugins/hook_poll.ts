// Keeps Deno's test runner from reporting a reloaded plugin as a leak. Once a load hook has been
// registered, Deno 2.9.5 polls for modules for ever. The runner accepts such an operation only if
// it began before the first test.

/** Makes the poll begin before the first test. It does nothing outside the test runner, or inside a test. */
export function beginHookPollBeforeTests(): void {
  // Outside the runner, `Deno.test` is a stub with another name.
  if (globalThis.Deno?.test?.name !== "test") return;
  // The runner dispatches this event after a file's static imports, and before its tests.
  globalThis.addEventListener?.("load", () => {
    const { registerHooks } = globalThis.process.getBuiltinModule("node:module");
    registerHooks({ load: (url, context, next) => next(url, context) }).deregister();
  });
}
