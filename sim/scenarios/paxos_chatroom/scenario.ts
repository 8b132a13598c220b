// The scenario `paxos_chatroom`: GoOvid's paxos grid, as its generator writes it, under all kinds
// of faults. All dumps must be prefixes of one sequence, which has each client's commands once
// each, in that client's order.

import { faultMarks } from "../suite.ts";
import { paxosClient } from "../../../agents/course/goovid/paxos_chatroom/client.ts";
import { paxosController } from "../../../agents/course/goovid/paxos_chatroom/controller.ts";
import { controllerId, generateGrid } from "../../../agents/course/goovid/paxos_chatroom/grid.ts";
import { paxosReplica } from "../../../agents/course/goovid/paxos_chatroom/replica.ts";
import type { Json } from "../../../core/data/data.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import { agentsOf, type Grid } from "../../../core/grid/grid.ts";
import { randomInteger } from "../../../core/random.ts";
import { type PlainAgent, plainGrid } from "../../world/plain_grid.ts";
import {
  defineScenario,
  type Exposure,
  type Play,
  type Scenario,
  type Sizes,
  type Stage,
} from "../../search/scenario.ts";
import type { World } from "../../world/world.ts";
import { groupTimes } from "../group/scenario.ts";
import { PaxosWatch } from "../paxos/judge.ts";
import {
  type Dump,
  findDifference,
} from "../../../agents/course/goovid/paxos_chatroom/consistency.ts";

const sizes = {
  failures: [1, 2],
  clients: [1, 3],
  /** How many commands each client issues. `every` is the interval between them, in ms. */
  requests: [1, 25],
  every: [1, 60],
  retry: [40, 200],
  /** How long replicas wait for a silent leader, in ms. */
  patience: [10, 150],
  checkpoint: [3, 30],
  keep: [0, 12],
  /** How many of the first slots the first replica skips. */
  skip: [0, 3],
} as const;

type ChatroomSizes = Sizes<keyof typeof sizes>;

function chatroomGrid(sizes: ChatroomSizes): Grid {
  const { failures, clients } = sizes;
  const generated = generateGrid({ failures, clients, mode: "script" });
  const more: Record<string, { readonly [name: string]: Json }> = {
    paxos_client: { requests: sizes.requests, everyMs: sizes.every, retryMs: sizes.retry },
    paxos_replica: {
      viewChangeMs: sizes.patience,
      heartbeatMs: Math.ceil(sizes.patience / 5),
      checkpointOperations: sizes.checkpoint,
      keepOperations: sizes.keep,
    },
  };
  const agents: Record<string, PlainAgent> = {};
  for (const [id, agent] of Object.entries(generated)) {
    const skip = id === "1"
      ? { skip: Array.from({ length: sizes.skip }, (_, i) => 2 + 3 * i) }
      : {};
    agents[id] = { ...agent, attrs: { ...agent.attrs, ...more[agent.type], ...skip } };
  }
  return plainGrid(agents);
}

function placesOf(grid: Grid): DumpPlace[] {
  return [...grid.agents.values()].flatMap(({ id, type, box, attrs: { output } }) =>
    type === "paxos_replica" ? [{ replica: id, box, path: String(output) }] : []
  );
}

function exposure(sizes: ChatroomSizes): Exposure {
  const grid = chatroomGrid(sizes);
  const replicas = placesOf(grid).map(({ box }) => box);
  const others = grid.boxes.filter((box) =>
    agentsOf(grid, box).every(({ type }) => type === "paxos_client")
  );
  return {
    victims: [...replicas, ...replicas, ...others],
    quorum: { boxes: replicas, size: sizes.failures + 1 },
    ambushes: ["append", "sync", "paxos.leads", "paxos.preempted", "paxos.behind", "paxos.dumped"],
  };
}

/** How many commands of a client are committed, as far as it knows; undefined while it is down. */
export function committedOf(world: World, client: string): number | undefined {
  const { count, waiting } = fieldsOf(fieldsOf(world.inspect(client)?.state).durable);
  return typeof count === "number" && Array.isArray(waiting) ? count - waiting.length : undefined;
}

export const paxosChatroomScenario: Scenario = defineScenario({
  name: "paxos_chatroom",
  doc: "GoOvid's paxos grid: all dumps agree, and no command is lost or repeated.",
  sizes,
  grid: chatroomGrid,
  definitions: [paxosReplica, paxosClient, paxosController],
  exposure,
  ...groupTimes,
  play: playDumps,
  sometimes: [
    "note.paxos.retry",
    "note.paxos.skipped",
    "note.paxos.preempted",
    "leader changed",
    "crash.leader",
    "note.paxos.learned",
    "note.paxos.snapshot_installed",
    "note.paxos.truncated",
    ...faultMarks(
      "fullDisk",
      "tornTail",
      "unsyncedBytes",
      "ambush",
      "partition",
      "oneWay",
      "pause",
    ),
  ],
});

/** Requests dumps again and again, and checks them. */
function playDumps(stage: Stage<keyof ChatroomSizes>): Play {
  const { world, sizes, random, violated } = stage;
  const places = placesOf(world.grid);
  const clients = [...world.grid.agents.values()].filter(({ type }) => type === "paxos_client");
  const boxes = new Map(places.map(({ replica, box }) => [replica, box]));
  const judge = new PaxosWatch(stage, boxes).group;
  /** The replicas, with their boxes, that must answer the final `dump` with their logs. */
  let present = places;
  let committed = 0;
  let isHealed = false;
  world.observe((event) => {
    if (event.kind === "note" && event.note.event === "paxos.committed") committed++;
  });
  const judgeDumps = () => {
    const problem = validateDumps(readDumps(world, places));
    if (problem !== undefined) violated(problem);
  };
  const dump = () => {
    world.line(String(controllerId), "dump");
    judgeDumps();
    world.at(world.now + randomInteger(random, 20, 200), dump);
  };
  world.at(0, dump);
  return {
    committed: () => committed,
    healed(core) {
      isHealed = true;
      present = places.filter(({ box }) => core.includes(box));
    },
    done: () => isHealed && clients.every(({ id }) => committedOf(world, id) === sizes.requests),
    converged() {
      const dumps = readDumps(world, present);
      const total = sizes.clients * sizes.requests;
      return dumps.length === present.length && dumps.every((dump) => commandsOf(dump) === total) &&
        judge.agree(present.map(({ replica }) => replica));
    },
    conclude() {
      judgeDumps();
      judge.requireEqual(present.map(({ replica }) => replica));
    },
  };
}

/** Where a replica's dump is. */
export interface DumpPlace {
  readonly replica: string;
  readonly box: string;
  readonly path: string;
}

export function readDumps(world: World, places: readonly DumpPlace[]): Dump[] {
  return places.flatMap(({ replica, box, path }) => {
    const text = world.file(box, path);
    return text === undefined ? [] : [{ name: `replica ${replica}`, text }];
  });
}

export function commandsOf({ text }: Dump): number {
  return text.split("\n").length - 1;
}

/**
 * What is wrong with dumps: two of them differ, or one has a client's commands in a different order
 * than the client issued them, or has one of them twice, or not at all.
 */
export function validateDumps(dumps: readonly Dump[]): string | undefined {
  const difference = findDifference(dumps);
  if (difference !== undefined) {
    const { line, first, second } = difference;
    return `line ${line} is ${first.text} for ${first.name}, and ${second.text} for ${second.name}`;
  }
  for (const { name, text } of dumps) {
    const latest = new Map<string, number>();
    for (const line of text.split("\n").slice(0, -1)) {
      const [, client, number] = /^(\S+), (\d+) : '.*'$/.exec(line) ?? [];
      if (client === undefined) return `${name} has a line ${JSON.stringify(line)}`;
      const request = Number(number);
      const want = (latest.get(client) ?? 0) + 1;
      if (request !== want) return `${name} has command ${request} of ${client}, expected ${want}`;
      latest.set(client, request);
    }
  }
}
