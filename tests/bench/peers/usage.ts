// What processes and their descendants use, as Linux tells it.

/** Empty if the process or thread has ended meanwhile. */
function read(path: string): string {
  try {
    return Deno.readTextFileSync(path);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return "";
    throw error;
  }
}

const threadsOf = (pid: number) =>
  Array.from(Deno.readDirSync(`/proc/${pid}/task`), ({ name }) => `/proc/${pid}/task/${name}`);

function withDescendants(pid: number): number[] {
  const children = threadsOf(pid).flatMap((thread) =>
    read(`${thread}/children`).match(/\d+/g) ?? []
  );
  return [pid, ...children.map(Number).flatMap(withDescendants)];
}

/** Starts to count processor time. The function returns the milliseconds a second since then. */
export function countProcessorTime(pids: readonly number[]): () => number {
  // /proc/PID/stat counts in steps of 10 ms, which is too coarse for idle servers.
  const nanoseconds = () =>
    new Map(
      pids.flatMap(withDescendants).flatMap(threadsOf).map((
        thread,
      ) => [thread, parseInt(read(`${thread}/schedstat`)) || 0]),
    );
  const [before, began] = [nanoseconds(), performance.now()];
  return () => {
    let sum = 0;
    for (const [thread, now] of nanoseconds()) sum += Math.max(0, now - (before.get(thread) ?? 0));
    return sum / 1000 / (performance.now() - began);
  };
}

/** The proportional set size, in MB: pages that processes share count once. */
export function memoryOf(pids: readonly number[]): number {
  const kilobytes = pids.flatMap(withDescendants)
    .map((pid) => Number(/^Pss: +(\d+)/m.exec(read(`/proc/${pid}/smaps_rollup`))?.[1] ?? 0));
  return kilobytes.reduce((sum, each) => sum + each, 0) / 1024;
}
