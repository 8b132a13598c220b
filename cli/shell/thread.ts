// A second thread, for what must happen while the first one is busy: signals, timers and messages wait there.

/**
 * Starts a thread, which is `ready` once it has called `main`.
 *
 * @param main Gets a function that ends the whole process, and `input`. The thread gets it as text, so it cannot use
 * anything outside of itself.
 */
export function startThread<T>(
  main: (exit: (code: number) => void, input: T) => void,
  input: T,
): { readonly worker: Worker; readonly ready: Promise<unknown> } {
  const source =
    `onmessage = ({ data }) => { onmessage = null; (${main})(${exitProcess}, data); postMessage("ready"); }`;
  const worker = new Worker(`data:text/javascript,${encodeURIComponent(source)}`, {
    type: "module",
  });
  worker.postMessage(input);
  return { worker, ready: new Promise((resolve) => worker.onmessage = resolve) };
}

/** Runs in the thread. `Deno.exit` would only end the thread. */
function exitProcess(code: number): void {
  const libraries = { linux: "libc.so.6", darwin: "libSystem.dylib", windows: "msvcrt.dll" };
  const library: string | undefined = libraries[Deno.build.os as keyof typeof libraries];
  try {
    const symbols = { _exit: { parameters: ["i32"], result: "void" } } as const;
    Deno.dlopen(library, symbols).symbols._exit(code);
  } catch {
    // Without this library the process still ends, but with another exit code.
    Deno.kill(Deno.pid, "SIGKILL");
  }
}
