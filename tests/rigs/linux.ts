// Tests that need Linux, and what they read from /proc.

/** A test that is skipped on other systems, where its name says why. */
export function linuxTest(name: string, fn: () => void | Promise<void>): void {
  const ignore = Deno.build.os !== "linux";
  Deno.test({ name: ignore ? `${name} (needs Linux)` : name, ignore, fn });
}

/** The processes whose command line has this text. */
export function processesWith(text: string): number[] {
  const pids = Array.from(Deno.readDirSync("/proc"), ({ name }) => Number(name));
  return pids.filter(Number.isInteger).filter((pid) => {
    try {
      return Deno.readTextFileSync(`/proc/${pid}/cmdline`).includes(text);
    } catch {
      return false; // It has ended meanwhile.
    }
  });
}

/** How much memory a process has in use. */
export function residentBytes(pid: number): number {
  const status = Deno.readTextFileSync(`/proc/${pid}/status`);
  return 1024 * Number(/^VmRSS:\s+(\d+)/m.exec(status)?.[1]);
}

/** How many descriptors a process has open. */
export function descriptors(pid: number): number {
  return [...Deno.readDirSync(`/proc/${pid}/fd`)].length;
}

/** Whether a process can get a mount namespace of its own. */
export function canMount(): boolean {
  try {
    return new Deno.Command("unshare", { args: ["-rm", "true"] }).outputSync().success;
  } catch {
    return false;
  }
}
