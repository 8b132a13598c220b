// Measures messages in one direction, from an agent in one process to an agent in another. Text is
// compared with lines on a bare socket, and typed messages with encoding and checking them.

import { loadMessage, loadProtocol } from "../../agents/load/protocol.ts";
import { validate } from "../../core/schema/schema.ts";
import { pause } from "../../transport/pause.ts";
import { bareCommand } from "./bare_command.ts";
import { Boxes } from "./boxes.ts";
import { type Contender, contender, type Contest } from "./contest.ts";
import { Process, type Self } from "./process.ts";

const textLength = 64;
const leadMs = 200;
const sliceMs = 800;

interface Counted {
  readonly taken: number;
  readonly now: number;
}

/** Measures the messages per second that arrive at a sink. */
export async function arrivalRate(sink: Process): Promise<number> {
  const before: Counted = JSON.parse(await sink.ask("count"));
  await pause(sliceMs);
  const after: Counted = JSON.parse(await sink.ask("count"));
  return (after.taken - before.taken) / (after.now - before.now) * 1000;
}

/** Starts a source, and measures the messages per second that arrive at its sink. */
async function flow(source: Process, sink: Process): Promise<number> {
  await source.say("go");
  await pause(leadMs);
  return await arrivalRate(sink).finally(() => source.say("stop"));
}

/** Two boxes: a source in the first, its sink in the second. */
async function streamingBoxes(self: Self, kind: "text" | "order"): Promise<Contender> {
  const attrs = { kind, length: textLength };
  const agents = [
    [{ id: "source", type: "load_source", attrs, routes: { sink: ["sink"] } }],
    [{ id: "sink", type: "load_sink" }],
  ];
  const boxes = new Boxes(self, agents);
  const [source, sink] = boxes.processes;
  if (source === undefined || sink === undefined) throw new Error("There are no boxes");
  // Wait for the links: the sink answers only once the boxes are connected.
  await sink.ask("count");
  return contender(() => flow(source, sink), boxes);
}

/** The ceiling for text: two processes connected by a socket. */
async function bareSocket(self: Self): Promise<Contender> {
  const sink = new Process(bareCommand(self, ["sink"]));
  const port = await sink.hear();
  const source = new Process(bareCommand(self, ["source", port, String(textLength)]));
  return contender(() => flow(source, sink), source, sink);
}

/**
 * The ceiling for typed messages: how many can be parsed and validated per second, which is the
 * least that a receiver must do.
 */
function readingAlone(): Contender {
  const lines = Array.from(
    { length: 1000 },
    (_, index) => JSON.stringify(loadMessage("order", index, 0)),
  );
  return contender(() => {
    const began = performance.now();
    let count = 0;
    for (; performance.now() - began < sliceMs; count += lines.length) {
      for (const line of lines) {
        const { type: _type, ...body } = JSON.parse(line);
        if (!validate(loadProtocol.order, body).ok) throw new Error(`Cannot read ${line}`);
      }
    }
    return Promise.resolve(count / (performance.now() - began) * 1000);
  });
}

/** The contest of `ovid bench text`. */
export const textContest: Contest = {
  name: "text",
  title: `texts of ${textLength} bytes from an agent in one box to an agent in another`,
  ceilingTitle: "the same lines through a bare socket, written by one loop and split by another",
  unit: "messages a second",
  more: true,
  wanted: 0.25,
  reference: 2_200_000,
  ovid: (self) => streamingBoxes(self, "text"),
  ceiling: bareSocket,
};

/** The contest of `ovid bench typed`. */
export const typedContest: Contest = {
  name: "typed",
  title: "typed messages from an agent in one box to an agent in another, each checked",
  ceilingTitle: "reading the same messages from JSON and checking them, without any link",
  unit: "messages a second",
  more: true,
  wanted: 0.5,
  reference: 400_000,
  ovid: (self) => streamingBoxes(self, "order"),
  ceiling: () => Promise.resolve(readingAlone()),
};
