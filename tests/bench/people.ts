// A large service on real boxes, for the benchmarks of operators' commands. Linux only.

import { AgentClient } from "../../client/agent_client.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";

const code = `
import { defineAgent } from "ovid";
import { z } from "zod";
const [person, note] = [z.string(), z.string()];
export default defineAgent({
  type: "person",
  keyedBy: "person",
  protocol: { set: z.object({ person, note }), erase: z.object({ person }), done: z.object({}) },
  requests: { set: "done", erase: "done" },
  durable: z.object({ note: note.default("") }),
  index: ({ note }) => ({ start: note.slice(0, 16) }),
  on: {
    set(_, { note }, ctx) {
      ctx.update({ note });
      ctx.answer({ type: "done" });
    },
    erase(_, __, ctx) {
      ctx.delete();
      ctx.answer({ type: "done" });
    },
  },
});`;

export async function repeat(what: string, count: number, call: (at: number) => Promise<unknown>) {
  let next = 0;
  const timer = setInterval(() => console.log(`  ${what}: ${next} of ${count}`), 10_000);
  await Promise.all(Array.from({ length: 512 }, async () => {
    while (next < count) await call(next++);
  })).finally(() => clearInterval(timer));
}

/** The resident memory of a process: `VmRSS` now, or `VmHWM` at its peak. */
export function megabytesOf(pid: number, field = "VmRSS"): number {
  const [, kibibytes = 0] =
    new RegExp(`${field}:\\s*(\\d+)`).exec(Deno.readTextFileSync(`/proc/${pid}/status`)) ?? [];
  return Number(kibibytes) * 1024 / 1e6;
}

export function startPeople(stack: AsyncDisposableStack, boxCount: number) {
  const site = stack.use(new RealBoxes({ boxes: boxCount, supervised: true }));
  const boxes = site.addresses;
  const place = boxCount === 1 ? { box: boxes[0] } : { boxes };
  site.writeFile("person.js", code);
  site.writeFile(site.grid, { people: { type: "./person.js", ...place } });
  const running = site.startBoxes("--new");
  const client = stack.use(new AgentClient({ agent: "people", boxes, deadlineMs: 60_000 }));
  return { site, workspace: site.workspace, grid: site.grid, running, client };
}
