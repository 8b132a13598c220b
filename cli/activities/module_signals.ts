// The signal listeners of modules in an activity process. Operators send signals to the box, which
// must know what to forward: a signal without a listener would end this process.

import { systemHas } from "../../box/system.ts";

/** How long the listeners for a stop signal may take, for example to close a connection pool. */
const listenersMs = 500;

export class ModuleSignals {
  readonly #signals = new Set<Deno.Signal>();

  /**
   * @param onFirstListener Called when a signal gets its first listener, also through `process.on`.
   */
  constructor(onFirstListener: (signal: Deno.Signal) => void) {
    const listen = Deno.addSignalListener;
    Reflect.set(Deno, "addSignalListener", (signal: Deno.Signal, listener: () => void) => {
      listen(signal, listener);
      if (this.#signals.has(signal)) return;
      this.#signals.add(signal);
      // The box keeps forwarding the signal after the module has removed its listener, and without
      // any listener the signal would end this process.
      listen(signal, () => {});
      onFirstListener(signal);
    });
  }

  /** Runs the listeners for a signal, if there are any. */
  raise(signal: Deno.Signal): void {
    // On Windows, signals come from the console, which sends them to this process too.
    if (systemHas.signals && this.#signals.has(signal)) Deno.kill(Deno.pid, signal);
  }

  /** Runs the listeners for a stop signal, until one calls `exit` or their time is over. */
  async stop(signal: Deno.Signal): Promise<void> {
    if (!this.#signals.has(signal)) return;
    await new Promise((resolve) => {
      for (const owner of [Deno, process]) Reflect.set(owner, "exit", resolve);
      setTimeout(resolve, listenersMs);
      this.raise(signal);
    });
  }
}
