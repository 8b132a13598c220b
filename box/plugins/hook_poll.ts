// Keeps Deno's test runner from reporting a reloaded plugin as a leak. Once a load hook has been
// registered, Deno 2.9.5 polls for modules for ever. The runner accepts an operation that began
// before the first test, so importing this module makes the poll begin then.

// Outside the runner, `Deno.test` is a stub with another name.
if (globalThis.Deno?.test?.name === "test") {
  // This event precedes the first test. So an import inside a test begins no poll, which would leak.
  globalThis.addEventListener?.("load", () => {
    const { registerHooks } = globalThis.process.getBuiltinModule("node:module");
    registerHooks({ load: (url, context, next) => next(url, context) }).deregister();
  });
}
