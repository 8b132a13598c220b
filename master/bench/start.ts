// Measures sixteen boxes that do nothing but stay linked: their start-up time, their memory, and
// their idle processor time. They are compared with as many bare-socket programs.

import { heartbeatMs } from "../../core/messages/membership.ts";
import { pause } from "../../transport/pause.ts";
import { bareCommand } from "./bare_command.ts";
import { Boxes } from "./boxes.ts";
import { type Contender, contender, type Contest } from "./contest.ts";
import { Process, type Self } from "./process.ts";

const boxes = 16;
/**
 * How long to wait before measuring memory, so that each process has finished starting and is at
 * rest.
 */
const restMs = 2000;
const settleMs = 5000;
const sliceMs = 4000;
/** The unit of processor time in `/proc/PID/stat`. */
const tickMs = 10;

interface Group extends AsyncDisposable {
  readonly processes: readonly Process[];
}

/** Starts the boxes, and waits until all are linked. */
async function startBoxes(self: Self): Promise<Group> {
  const agents = Array.from(
    { length: boxes },
    (_, index) => [{ id: `sink${index}`, type: "load_sink" }],
  );
  const all = new Boxes(self, agents);
  // A box answers terminal input only once it is linked to all others.
  await Promise.all(all.processes.map((process) => process.ask("count")));
  return all;
}

/** Starts bare-socket programs in one role, and returns them with their ports. */
async function startBare(
  self: Self,
  ...role: readonly string[]
): Promise<Group & { readonly ports: readonly number[] }> {
  const stack = new AsyncDisposableStack();
  const processes = Array.from(
    { length: boxes },
    () => stack.use(new Process(bareCommand(self, role))),
  );
  const ports = await Promise.all(processes.map(async (process) => Number(await process.hear())));
  return { processes, ports, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}

/**
 * Reads a file that Linux has for each process, and returns the sum of what `read` finds in them.
 */
async function sumOf(
  { processes }: Group,
  file: string,
  read: (text: string) => number,
): Promise<number> {
  if (Deno.build.os !== "linux") throw new Error("Cannot measure, expected Linux and its /proc");
  const texts = await Promise.all(
    processes.map(({ pid }) => Deno.readTextFile(`/proc/${pid}/${file}`)),
  );
  return texts.reduce((sum, text) => sum + read(text), 0);
}

/** The proportional set size (PSS) of a group's processes at rest, in megabytes. */
async function memory(group: Group): Promise<number> {
  await pause(restMs);
  const kilobytes = (text: string) => Number(/^Pss:\s+(\d+) kB$/m.exec(text)?.[1] ?? 0);
  return await sumOf(group, "smaps_rollup", kilobytes) / 1024;
}

/** The processor time that a group's processes have used, in milliseconds. */
const processorMs = (group: Group) =>
  sumOf(group, "stat", (text) => {
    const fields = text.split(") ")[1]?.split(" ") ?? [];
    return (Number(fields[11]) + Number(fields[12])) * tickMs;
  });

/**
 * Starts a group for each measurement; the result is how long that took, or what `measure` finds.
 */
function trial(start: (self: Self) => Promise<Group>, measure?: (group: Group) => Promise<number>) {
  return (self: Self): Promise<Contender> =>
    Promise.resolve(contender(async () => {
      const began = performance.now();
      await using group = await start(self);
      const ms = performance.now() - began;
      return await measure?.(group) ?? ms;
    }));
}

/** A contender that measures a group's processor time, in milliseconds per second. */
function idleContender(group: Group): Contender {
  return contender(async () => {
    const before = await processorMs(group);
    const began = performance.now();
    await pause(sliceMs);
    return (await processorMs(group) - before) / (performance.now() - began) * 1000;
  }, group);
}

/** The contest of `ovid bench start`. */
export const startContest: Contest = {
  name: "start",
  title: `${boxes} boxes, until each sees all others alive`,
  ceilingTitle: `${boxes} processes, until each listens`,
  unit: "ms",
  more: false,
  wanted: 5,
  reference: 219,
  roundsMax: 5,
  ovid: trial(startBoxes),
  ceiling: trial((self) => startBare(self, "listener")),
};

/** The contest of `ovid bench memory`. */
export const memoryContest: Contest = {
  name: "memory",
  title: `${boxes} boxes that all see each other`,
  ceilingTitle: `${boxes} processes that listen`,
  unit: "MB",
  more: false,
  wanted: 2,
  reference: 200,
  roundsMax: 5,
  ovid: trial(startBoxes, memory),
  ceiling: trial((self) => startBare(self, "listener"), memory),
};

/** The contest of `ovid bench idle`. */
export const idleContest: Contest = {
  name: "idle",
  title: `${boxes} boxes with nothing to do`,
  ceilingTitle: `${boxes} processes that ping each other every ${heartbeatMs.idle} ms`,
  unit: "ms of processor time a second",
  more: false,
  wanted: 2,
  reference: 30,
  roundsMax: 5,
  async ovid(self) {
    const group = await startBoxes(self);
    await pause(settleMs);
    return idleContender(group);
  },
  async ceiling(self) {
    const group = await startBare(self, "pinger", String(heartbeatMs.idle));
    const { processes, ports } = group;
    await Promise.all(
      processes.map((process, index) => process.ask(JSON.stringify(ports.slice(0, index)))),
    );
    return idleContender(group);
  },
};
