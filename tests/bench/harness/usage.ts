// The processor time and memory of the servers, from Linux's /proc. Servers are all the processes
// below the driver, so activity processes and commands count too.

import { readFileSync } from "node:fs";
import process from "node:process";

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

function descendantsOf(pid: number): number[] {
  const children = (read(pid, `task/${pid}/children`).match(/\d+/g) ?? []).map(Number);
  return children.flatMap((child) => [child, ...descendantsOf(child)]);
}

/** The fields utime and stime of proc(5), and then cutime and cstime, which count ended children. */
function ticksOf(pid: number): number[] {
  return read(pid, "stat").replace(/.*\) /, "").split(" ").slice(11, 15).map(Number);
}

function processorUs(): number {
  const ofEnded = ticksOf(process.pid).slice(2);
  return tickUs * sum([...ofEnded, ...descendantsOf(process.pid).flatMap(ticksOf)]);
}

/** The processor time so far of one server, with the processes below it. */
export function processorUsOf(pid: number): number {
  return tickUs * sum([pid, ...descendantsOf(pid)].flatMap(ticksOf));
}

export interface Cost {
  readonly elapsedMs: number;
  /** The processor time of the servers. */
  readonly processorUs: number;
}

export async function costOf(work: () => Promise<unknown>): Promise<Cost> {
  const [usBefore, beganAt] = [processorUs(), performance.now()];
  await work();
  return { elapsedMs: performance.now() - beganAt, processorUs: processorUs() - usBefore };
}

/** The proportional set size: pages that processes share count once. */
export function memoryMbOf(...pids: number[]): number {
  const kibibytesOf = (pid: number) => /^Pss: +(\d+)/m.exec(read(pid, "smaps_rollup"))?.[1] ?? 0;
  return sum(pids.map(kibibytesOf).map(Number)) * 1024 / 1e6;
}

/** The memory of all servers. */
export const memoryMb = (): number => memoryMbOf(...descendantsOf(process.pid));

const samplingMs = 100;

/** The most that a memory has been during some work, from a sample every 100 ms. */
export async function peakMbOf(work: () => Promise<unknown>, readMb = memoryMb): Promise<number> {
  let peakMb = 0;
  const sampler = setInterval(() => peakMb = Math.max(peakMb, readMb()), samplingMs);
  await work().finally(() => clearInterval(sampler));
  return Math.max(peakMb, readMb());
}
