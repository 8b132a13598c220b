// A second thread, for work that must happen while the main thread is too busy for signals, timers and messages.

export type ProcessControl = {
  readonly exit: typeof exitProcess;
  readonly replace: typeof replaceProcess;
  readonly onFatalError: typeof onFatalError;
};

/**
 * Starts a thread, which is `ready` once it has called `main`.
 *
 * @param main Gets functions that end and replace the whole process, and `input`. The thread gets it as text, so it cannot use
 * anything outside of itself.
 */
export function startThread<T>(
  main: (control: ProcessControl, input: T) => void,
  input: T,
): { readonly worker: Worker; readonly ready: Promise<unknown> } {
  const source =
    `onmessage = ({ data }) => { onmessage = null; (${main})({ exit: ${exitProcess}, replace: ${replaceProcess}, onFatalError: ${onFatalError} }, data); postMessage("ready"); }`;
  const worker = new Worker(`data:text/javascript,${encodeURIComponent(source)}`, {
    type: "module",
  });
  worker.postMessage(input);
  return { worker, ready: new Promise((resolve) => worker.onmessage = resolve) };
}

/** Runs a command in place of this process, which keeps its id. It returns or throws only if that fails. */
export function replaceProcess(words: readonly string[]): void {
  const bytes = words.map((word) => new TextEncoder().encode(`${word}\0`));
  const addresses = bytes.map((each) => Deno.UnsafePointer.value(Deno.UnsafePointer.of(each)));
  const execv = { parameters: ["buffer", "buffer"], result: "i32" } as const;
  Deno.dlopen(Deno.build.os === "darwin" ? "libSystem.dylib" : "libc.so.6", { execv })
    .symbols.execv(bytes[0] ?? null, new BigUint64Array([...addresses, 0n]));
}

/**
 * Calls `act` on this thread when V8 gives up on another one, as it does when the heap is full. V8
 * raises SIGTRAP then, and the failed thread waits in the handler. If `act` returns, the process
 * dies of that signal, as it would have without a handler.
 */
function onFatalError(act: () => void): void {
  const sigtrap = 5;
  const { signal, raise } = Deno.dlopen(
    Deno.build.os === "darwin" ? "libSystem.dylib" : "libc.so.6",
    {
      signal: { parameters: ["i32", "function"], result: "pointer" },
      raise: { parameters: ["i32"], result: "i32" },
    },
  ).symbols;
  const handler = Deno.UnsafeCallback.threadSafe({ parameters: ["i32"], result: "void" }, () => {
    signal(sigtrap, null);
    try {
      act();
    } finally {
      raise(sigtrap);
    }
  });
  signal(sigtrap, handler.pointer);
}

/** Ends the whole process from the second thread, where `Deno.exit` would only end the thread. */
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
