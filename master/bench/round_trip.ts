// Measures a round trip between agents in two boxes, and one between two bare sockets.

import { pause } from "../../transport/pause.ts";
import { bareCommand } from "./bare_command.ts";
import { Boxes } from "./boxes.ts";
import { type Contender, contender, type Contest, median } from "./contest.ts";
import { Process, type Self } from "./process.ts";

const sliceMs = 600;

/** The median round trip during one measurement, in microseconds. */
async function medianRoundTripUs(player: Process): Promise<number> {
  await player.say("go");
  await pause(sliceMs);
  const times: number[] = JSON.parse(await player.ask("stop"));
  if (times.length === 0) throw new Error("Not one ball came back");
  return 1000 * median(times);
}

/** Round trips between the agents of two boxes. */
async function rallyingBoxes(self: Self): Promise<Contender> {
  const agents = [
    [{ id: "server", type: "load_player", routes: { partner: ["partner"] } }],
    [{ id: "partner", type: "load_player", routes: { partner: ["server"] } }],
  ];
  const boxes = new Boxes(self, agents);
  const [server] = boxes.processes;
  if (server === undefined) throw new Error("There are no boxes");
  // Wait for the links: the agent answers only once the boxes are connected.
  await server.ask("stop");
  return contender(() => medianRoundTripUs(server), boxes);
}

async function bareSocket(self: Self): Promise<Contender> {
  const echo = new Process(bareCommand(self, ["echo"]));
  const player = new Process(bareCommand(self, ["player", await echo.hear()]));
  return contender(() => medianRoundTripUs(player), player, echo);
}

/** The contest of `ovid bench round-trip`. */
export const roundTripContest: Contest = {
  name: "round-trip",
  title: "a text from an agent to one in another box, and back",
  ceilingTitle: "the same line through a bare socket, and back",
  unit: "µs in the median",
  more: false,
  wanted: 2,
  reference: 50,
  ovid: rallyingBoxes,
  ceiling: bareSocket,
};
