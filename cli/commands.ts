// The subcommands of the program: a summary of each, and its module, which is loaded only when it
// is called.

import type { Command, CommandEntry } from "./shell/command.ts";

type Load = () => Promise<{ readonly command: Command }>;

type Group = Readonly<Record<string, readonly [summary: string, load: Load]>>;

/**
 * The subcommands by task. `ovid help` describes those of the first group, and only names the
 * others.
 */
const groups: Readonly<Record<string, Group>> = {
  "Build and run a service": {
    new: ["Create a working service, an agent or a lab", () => import("./project/new.ts")],
    box: ["Run the boxes of a grid, all of them or one", () => import("./box/box.ts")],
    send: [
      "Send a message to an agent of a running grid, and print the answer",
      () => import("./send/send.ts"),
    ],
    check: [
      "List every mistake in a grid file, or what it would run",
      () => import("./project/check.ts"),
    ],
    sim: [
      "Simulate a grid in virtual time, with faults drawn from a seed",
      () => import("./sim/sim.ts"),
    ],
    export: [
      "Write a file that runs a grid under Docker Compose, Kubernetes or systemd",
      () => import("./export/export.ts"),
    ],
    apply: [
      "Change a running grid: its agents, boxes, routes and shards",
      () => import("./operate/apply.ts"),
    ],
    status: [
      "Show the boxes of a running grid, their groups, links and journals",
      () => import("./operate/status.ts"),
    ],
    entities: [
      "List the entities of a running agent, or find some",
      () => import("./repair/entities.ts"),
    ],
    work: [
      "List the work that fails, and retry, hold, cancel or resolve it",
      () => import("./repair/work.ts"),
    ],
    backup: [
      "Copy the data of a running grid, once or continuously",
      () => import("./operate/backup.ts"),
    ],
    restore: [
      "Write the data of a grid's boxes from a backup",
      () => import("./operate/restore.ts"),
    ],
  },
  Inspect: {
    watch: ["Watch a running grid in the browser", () => import("./operate/watch.ts")],
    trace: ["Print each message of a running grid", () => import("./operate/trace.ts")],
    entity: [
      "Show the state and the pending work of one entity",
      () => import("./repair/entity.ts"),
    ],
    dump: [
      "Print all entities of an agent as JSON lines, as of one moment",
      () => import("./operate/dump.ts"),
    ],
    grid: [
      "Print the grid that runs, or that of a backup",
      () => import("./operate/grid.ts"),
    ],
    graph: ["Draw the boxes, agents and routes of a grid", () => import("./graph/graph.ts")],
    agents: ["List the types of agents, or describe one", () => import("./project/agents.ts")],
  },
  Operate: {
    keys: [
      "Write certificates for the boxes and clients of a grid",
      () => import("./operate/keys.ts"),
    ],
    init: ["Let the empty boxes of a new grid begin", () => import("./operate/init.ts")],
    release: ["Let the activities of a restored grid run", () => import("./operate/release.ts")],
    points: [
      "List the times to which a continuous backup can restore",
      () => import("./operate/points.ts"),
    ],
    compact: [
      "Remove deleted and overwritten data from the files of a running grid",
      () => import("./operate/compact.ts"),
    ],
    gobby: [
      "Use the keys, locks and elections of a running Gobby, Ovid's lock service",
      () => import("./gobby/gobby.ts"),
    ],
    completions: [
      "Print a script for shell completion",
      async () => ({ command: (await import("./completions.ts")).completing(commands) }),
    ],
  },
  Test: {
    test: ["Run the tests of agents of your own", () => import("./project/test.ts")],
    explore: ["Try every order of events in a small grid", () => import("./sim/explore.ts")],
    play: [
      "Watch a simulated grid in the browser, and break it by hand",
      () => import("./sim/play.ts"),
    ],
    judge: [
      "Check whether a history of calls and answers is linearizable",
      () => import("./sim/judge.ts"),
    ],
    bench: [
      "Measure messages, round trips, puts and starts, and compare them with bare sockets",
      () => import("./bench.ts"),
    ],
  },
  Teach: {
    grade: [
      "Run a folder of scripts and compare their output with what is expected",
      () => import("./grade/grade.ts"),
    ],
    pack: ["Write an assignment as an archive for Gradescope", () => import("./grade/pack.ts")],
    lab: ["Run one of Ovid's own servers of a course's lab", () => import("./grade/lab.ts")],
    master: [
      "Start, command and crash boxes, by script or by hand",
      () => import("./grade/master.ts"),
    ],
    maelstrom: [
      "Run a program written for Maelstrom's challenges, in any language, and check it",
      () => import("./sim/maelstrom.ts"),
    ],
  },
  "Ported programs": {
    chatroom: ["Run one server of the numeric chatroom", () => import("./grade/chatroom.ts")],
    vr: ["Run a replica of a key-value store, or a client", () => import("./box/vr.ts")],
    generate: [
      "Write the grid of a paxos_chatroom that survives the loss of F replicas",
      () => import("./project/generate.ts"),
    ],
    consistency: [
      "Compare the dumps of paxos_replicas line by line",
      () => import("./grade/consistency.ts"),
    ],
  },
};

/** All subcommands, in the order of the help. */
export const commands: readonly CommandEntry[] = Object.entries(groups).flatMap(([group, table]) =>
  Object.entries(table).map(([name, [summary, load]]) => ({
    name,
    group,
    summary,
    load: async () => (await load()).command,
  }))
);
