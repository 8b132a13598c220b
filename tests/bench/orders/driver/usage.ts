// The processor time and memory of processes with their descendants, from Linux's /proc.

import { readFileSync } from "node:fs";

const tickUs = 10_000;

export const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

/** Empty if the process has ended meanwhile. */
function read(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8");
  } catch (error) {
    if (/ENOENT|ESRCH/.test(String(error))) return "";
    throw error;
  }
}

function withDescendants(pid: number): number[] {
  const children = read(pid, `task/${pid}/children`).match(/\d+/g) ?? [];
  return [pid, ...children.map(Number).flatMap(withDescendants)];
}

/** Includes children that have ended: the fields utime, stime, cutime and cstime of proc(5). */
export function processorUs(pids: readonly number[]): number {
  const ticksOf = (pid: number) => read(pid, "stat").replace(/.*\) /, "").split(" ").slice(11, 15);
  return tickUs * sum(pids.flatMap(withDescendants).flatMap(ticksOf).map(Number));
}

/** The proportional set size: pages that processes share count once. */
export function memoryMb(pids: readonly number[]): number {
  const kibibytesOf = (pid: number) => /^Pss: +(\d+)/m.exec(read(pid, "smaps_rollup"))?.[1] ?? 0;
  return sum(pids.flatMap(withDescendants).map(kibibytesOf).map(Number)) * 1024 / 1e6;
}
