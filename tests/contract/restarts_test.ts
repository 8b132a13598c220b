// Which faults stop an agent: those that follow from its own start do, and those of others' messages do not.

import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { vrClient } from "../../agents/group/client/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { Box } from "../../box/box.ts";
import { memoryJournal, MemoryStore } from "../../box/journal/memory.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { faultsMax } from "../../core/host/host.ts";
import { World } from "../../sim/world/world.ts";
import { MemoryNetwork } from "../../transport/memory.ts";
import { TestClock } from "../rigs/clock.ts";
import { deployments } from "./deployments.ts";

const protocol = { hello: z.object({}), bad: z.object({}), ok: z.object({}) };
const { boxes } = deployments["three boxes"];
const places = { first: { box: boxes[0] }, second: { box: boxes[1] }, all: { boxes } };

/** Greets `peer` at each start, and throws for `bad`. */
const victimOf = (more) =>
  defineAgent({
    type: "victim",
    protocol,
    start: (_, ctx) => ctx.sendTo("peer", { type: "hello" }),
    on: {
      bad() {
        throw new Error("a bug");
      },
    },
    ...more,
  });

const peers = {
  replies: { on: { hello: (_state, _, ctx) => ctx.reply({ type: "bad" }) } },
  "passes it on": {
    on: {
      hello: (_state, _, ctx) =>
        ctx.self === "peer"
          ? ctx.sendTo("third", { type: "hello" })
          : ctx.sendTo("victim", { type: "bad" }),
    },
  },
  pesters: {
    timers: ["again"],
    start: (_, ctx) => ctx.self === "peer" ? ctx.setTimer("again", 200) : undefined,
    on: { hello() {} },
    onTimer: {
      again(_, ctx) {
        ctx.sendTo("victim", { type: "bad" });
        ctx.setTimer("again", 200);
      },
    },
  },
};

function programOf(peer, [home, peerHome], more = {}) {
  const agents = {
    victim: { type: "victim", ...places[home] },
    peer: { type: "peer", ...places[peerHome] },
    third: { type: "peer", box: boxes[2] },
  };
  const { grid, problems } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined, JSON.stringify(problems));
  const types = [
    victimOf(more),
    defineAgent({ type: "peer", protocol, ...peers[peer], ...more }),
    vrClient,
  ];
  const definitions = withParts(new Map(types.map((each) => [each.type, each])), grid);
  return { grid: asNew(grid, definitions), definitions };
}

/** What has become of the victim after each of its faults. */
function fatesIn(program, ms) {
  const world = new World({ ...program, seed: 1n, allowFaults: true });
  world.start();
  for (let at = 0; at < ms && world.failures.length < 100; at++) world.runFor(1);
  return world.failures.filter(({ fault }) => fault.agent === "victim").map(({ fault }) =>
    fault.then
  );
}

/** The first fault does not count, since only a start after a fault is followed. */
const untilStopped = [...Array(faultsMax).fill("rebuild"), "stopped"];

for (const home of ["first", "all"]) {
  for (const peerHome of Object.keys(places)) {
    const where = `on ${home} and ${peerHome}`;
    for (const peer of ["replies", "passes it on"]) {
      Deno.test(`an agent stops if each start makes it throw, since a peer ${peer}: ${where}`, () => {
        const fates = fatesIn(programOf(peer, [home, peerHome]), 6000);
        // With `boxes`, each box gives up in turn.
        const copies = home === "all" ? boxes.length : 1;
        assertEquals(fates.filter((fate) => fate === "stopped").length, copies);
        assert(fates.length <= copies * untilStopped.length, fates.join());
      });
    }

    Deno.test(`a peer that the start has greeted cannot stop an agent: ${where}`, () => {
      const fates = fatesIn(programOf("pesters", [home, peerHome]), 4000);
      assertEquals([new Set(fates), fates.length > 2 * faultsMax], [new Set(["rebuild"]), true]);
    });
  }
}

Deno.test("a replica is stopped by its own start, and not by the messages of another replica", () => {
  const replica = { replica: "own", attrs: z.object({ bootstrap: z.boolean().optional() }) };
  const fatesWith = (peer) => fatesIn(programOf(peer, ["first", "second"], replica), 4000);
  const fates = fatesWith("pesters");
  assertEquals([new Set(fates), fates.length > 2 * faultsMax], [new Set(["rebuild"]), true]);
  assertEquals(fatesWith("replies"), untilStopped);
});

Deno.test("an agent stops if each start makes it throw: on real boxes", async () => {
  const [clock, transport, lines] = [new TestClock(), new MemoryNetwork(), []];
  const program = programOf("passes it on", ["first", "second"]);
  const log = { debug() {}, info() {}, warn() {}, error: (line) => void lines.push(line) };
  const started = await clock.run(Promise.all(program.grid.boxes.map((box) => {
    const journal = memoryJournal(new MemoryStore());
    return Box.start({ ...program, box, transport, clock, journal, log, seed: 1n });
  })));
  try {
    await clock.run(Promise.all(started.map((box) => box.linked)));
    // The first greeting may have come before the links.
    started[0].addGuest("me", () => {}).send("victim", { type: "bad" });
    await clock.advanceUntil("the stop", () => lines.join().includes("agent victim was stopped"));
  } finally {
    await clock.run(Promise.all(started.map((box) => box.close())));
  }
});
