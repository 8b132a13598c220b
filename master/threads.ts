// Reads from /proc how the scheduler treats processes; see proc(5). On systems other than Linux, it
// finds no processes.

import { unlessThrown } from "../core/error.ts";

/** What the scheduler has counted for a thread since its start. */
export interface ThreadTimes {
  readonly ranMs: number;
  /** The time in the run queue. A wait is counted only when it ends. */
  readonly waitedMs: number;
  /** Whether the thread needs a processor now. */
  readonly isRunnable: boolean;
}

/** Some processes, with their descendants and the members of their sessions. */
export class ProcessFamily {
  /** Whether each process that has been seen is a member. */
  readonly #isMember = new Map<number, boolean>();
  readonly #trusted = new Set<number>();

  /**
   * @param isTrusted Whether the process never stops itself, so that time spent stopped counts as
   * starvation.
   */
  add(pid: number, isTrusted: boolean): void {
    this.#isMember.set(pid, true);
    if (isTrusted) this.#trusted.add(pid);
  }

  /** The threads of all members, by their ids. `earlier` is the result of the last call. */
  threads(earlier: ReadonlyMap<number, ThreadTimes>): ReadonlyMap<number, ThreadTimes> {
    const threads = new Map<number, ThreadTimes>();
    for (const pid of idsIn("/proc").filter((pid) => this.#includes(pid))) {
      for (const id of idsIn(`/proc/${pid}/task`)) {
        const path = `${pid}/task/${id}`;
        const [ranNs = 0, waitedNs] = readProc(`${path}/schedstat`).split(" ").map(Number);
        if (waitedNs === undefined) continue;
        const ranMs = ranNs / 1e6;
        const before = earlier.get(id);
        // Skip reading the state of a thread that has not run, since runtimes have many idle
        // threads.
        const isIdle = id !== pid && before?.ranMs === ranMs && !before.isRunnable;
        const state = isIdle ? "S" : statusOf(path).state;
        const isRunnable = state === "R" || state === "T" && this.#trusted.has(pid);
        threads.set(id, { ranMs, waitedMs: waitedNs / 1e6, isRunnable });
      }
    }
    return threads;
  }

  #includes(pid: number): boolean {
    if (!this.#isMember.has(pid)) {
      const { parent, session } = statusOf(`${pid}`);
      this.#isMember.set(pid, [parent, session].some((other) => this.#isMember.get(other)));
    }
    return this.#isMember.get(pid) === true;
  }
}

/** How many processes need a processor now, apart from this one and its children. */
export function countCompetitors(): number {
  return idsIn("/proc").filter((pid) => {
    const { state, parent } = statusOf(`${pid}`);
    return state === "R" && pid !== Deno.pid && parent !== Deno.pid;
  }).length;
}

/** A file below /proc; empty if it cannot be read. */
export function readProc(path: string): string {
  return unlessThrown(() => Deno.readTextFileSync(`/proc/${path}`)) ?? "";
}

function statusOf(path: string): { state: string; parent: number; session: number } {
  const text = readProc(`${path}/stat`);
  // The program's name comes before these fields, and may contain blanks and parentheses.
  const [state = "", parent, , session] = text.slice(text.lastIndexOf(")") + 2).split(" ", 4);
  return { state, parent: Number(parent), session: Number(session) };
}

function idsIn(folder: string): number[] {
  const entries = unlessThrown(() => [...Deno.readDirSync(folder)]) ?? [];
  return entries.map(({ name }) => Number(name)).filter(Number.isInteger);
}
