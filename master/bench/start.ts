// Measures sixteen boxes that only see each other: how long they take until then, how much memory they have, and how much
// processor time they take with nothing to do. They are compared with as many programs of bare sockets.

import { heartbeatMs } from "../../core/messages/membership.ts";
import { pause } from "../../transport/pause.ts";
import { bareCommand } from "./bare_command.ts";
import { Boxes } from "./boxes.ts";
import { type Contender, contender, type Contest } from "./contest.ts";
import { Process, type Self } from "./process.ts";

const boxes = 16;
/** After so long a process has all the memory that its start takes, and then nothing more to do with it. */
const restMs = 2000;
const settleMs = 5000;
const sliceMs = 4000;
/** The unit of `/proc/PID/stat`. */
const tickMs = 10;

interface Group extends AsyncDisposable {
  readonly processes: readonly Process[];
}

/** Boxes that all see each other. */
async function startBoxes(self: Self): Promise<Group> {
  const agents = Array.from(
    { length: boxes },
    (_, index) => [{ id: `sink${index}`, type: "load_sink" }],
  );
  const all = new Boxes(self, agents);
  // A box takes lines for its terminal once it is linked to all others.
  await Promise.all(all.processes.map((process) => process.ask("count")));
  return all;
}

/** Programs of bare sockets in a role, and the port at which each listens. */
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

/** Reads a file that Linux has for each process, and returns the sum of what `read` finds in them. */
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

/** The memory that processes at rest have to themselves, and their shares of what they have in common, in megabytes. */
async function memory(group: Group): Promise<number> {
  await pause(restMs);
  const kilobytes = (text: string) => Number(/^Pss:\s+(\d+) kB$/m.exec(text)?.[1] ?? 0);
  return await sumOf(group, "smaps_rollup", kilobytes) / 1024;
}

/** The processor time that processes have had, in milliseconds. */
const processorMs = (group: Group) =>
  sumOf(group, "stat", (text) => {
    const fields = text.split(") ")[1]?.split(" ") ?? [];
    return (Number(fields[11]) + Number(fields[12])) * tickMs;
  });

/** Starts a group for each measurement; the result is how long that took, or what `measure` finds. */
function trial(start: (self: Self) => Promise<Group>, measure?: (group: Group) => Promise<number>) {
  return (self: Self): Promise<Contender> =>
    Promise.resolve(contender(async () => {
      const began = performance.now();
      await using group = await start(self);
      const ms = performance.now() - began;
      return await measure?.(group) ?? ms;
    }));
}

/** What a group takes of the processors in a second, in milliseconds. */
function idling(group: Group): Contender {
  return contender(async () => {
    const before = await processorMs(group);
    const began = performance.now();
    await pause(sliceMs);
    return (await processorMs(group) - before) / (performance.now() - began) * 1000;
  }, group);
}

/** `ovid bench start`. */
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

/** `ovid bench memory`. */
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

/** `ovid bench idle`. */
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
    return idling(group);
  },
  async ceiling(self) {
    const group = await startBare(self, "pinger", String(heartbeatMs.idle));
    const { processes, ports } = group;
    await Promise.all(
      processes.map((process, index) => process.ask(JSON.stringify(ports.slice(0, index)))),
    );
    return idling(group);
  },
};
