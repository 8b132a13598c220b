// Synchronous writes to an inherited pipe.

import { writeSync } from "node:fs";
import { writeAll } from "../../box/streams.ts";
import { systemHas } from "../../box/system.ts";
import { startThread } from "../../box/isolation/thread.ts";

const states = { writing: 0, written: 1, broken: 2 } as const;

/** Makes a function that returns once its text is in the pipe, and throws if the pipe is broken. */
export async function pipeWriter(fd: number): Promise<(text: string) => void> {
  const file = { writeSync: (bytes: Uint8Array) => writeSync(fd, bytes) };
  if (systemHas.pipesAsFiles) return (text) => writeAll(file, text);
  // Writing to a socket needs a running event loop, so another thread writes while this one blocks.
  const state = new Int32Array(new SharedArrayBuffer(4));
  const { worker, ready } = startThread((_, { fd, state, states }) => {
    const pipe = new (process.getBuiltinModule("node:net").Socket)({ fd, readable: false });
    pipe.on("error", () => {});
    addEventListener("message", (event) => {
      pipe.write((event as MessageEvent).data, (error) => {
        Atomics.store(state, 0, error ? states.broken : states.written);
        Atomics.notify(state, 0);
      });
    });
  }, { fd, state, states });
  await ready;
  return (text) => {
    Atomics.store(state, 0, states.writing);
    worker.postMessage(text);
    // Wait in a loop: the notification for the previous write may arrive late.
    while (Atomics.load(state, 0) === states.writing) Atomics.wait(state, 0, states.writing);
    if (state[0] === states.broken) throw new Deno.errors.BrokenPipe();
  };
}
