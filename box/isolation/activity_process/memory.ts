// A box and its activity processes share the memory of one machine or container. The box must act before that is full,
// since Kubernetes then kills all processes of the container.

import { unlessThrown } from "../../../core/error.ts";

/** The share of memory that all activity processes may use, of what the box leaves free. */
const share = 0.8;

const scoreMax = 1000;

/** The memory of a process without the runtime's code, which all processes share. Linux only. */
export function privateBytesOf(pid: number | undefined): number | undefined {
  const status = unlessThrown(() => Deno.readTextFileSync(`/proc/${pid}/status`));
  return 1024 * Number(status?.match(/^RssAnon:\s*(\d+)/m)?.[1]) || undefined;
}

export function activityBytesMax(): number {
  const limit = Math.min(Deno.systemMemoryInfo().total, process.constrainedMemory() || Infinity);
  return share * (limit - (privateBytesOf(Deno.pid) ?? Deno.memoryUsage().rss));
}

/** Makes Linux kill this process, or a program that it has started, before the box if memory runs out. */
export function raiseOomScore(pid: number | undefined): void {
  const path = `/proc/${pid}/oom_score_adj`;
  unlessThrown(() => {
    const inherited = Number(Deno.readTextFileSync(path));
    Deno.writeTextFileSync(path, `${Math.min(inherited + scoreMax, scoreMax)}`);
  });
}
