// Three-phase commit with a crash at a random moment of each change: no script can try enough of them.

import { assert, assertEquals } from "@std/assert";
import { plainGrid } from "../../../sim/world/plain_grid.ts";
import { World } from "../../../sim/world/world.ts";
import { threePhaseCommit } from "./three_phase_commit.ts";
import { slow } from "../../../tests/rigs/slow.ts";

const servers = ["0", "1", "2"];
const changes = 8;

/** What the master was told of each change, and which changes each server has in the end. */
function run(seed: bigint): { told: (string | undefined)[]; songs: string[][] } {
  const agents = servers.map((id) => [
    id,
    { type: "three_phase_commit", box: id, routes: { all: servers } },
  ]);
  const world = new World({
    grid: plainGrid(Object.fromEntries(agents)),
    definitions: [threePhaseCommit],
    seed,
  });
  let coordinator = "";
  let answer: string | undefined;
  world.observe((event) => {
    if (event.kind !== "output") return;
    const { output } = event.output.output;
    const [word, rest] = output.type === "print" ? output.text.split(" ") : [];
    if (word === "coordinator") coordinator = rest ?? "";
    if (word === "ack") answer = rest;
  });
  world.start();
  world.runFor(5000);
  const told = Array.from(Array(changes), (_, change) => {
    answer = undefined;
    const victim = servers[Math.floor(world.random() * servers.length)] ?? "0";
    world.line(coordinator, `add s${change} u`);
    // A change takes about 3 ms.
    world.runFor(world.random() * 5);
    world.crash(victim);
    world.runFor(4000);
    world.start(victim);
    world.runFor(3000);
    return answer;
  });
  const songs = servers.map((server) => {
    const before = world.printed(server).length;
    for (let change = 0; change < changes; change++) world.line(server, `get s${change}`);
    world.runFor(10);
    return world.printed(server).slice(before);
  });
  return { told, songs };
}

slow.test("three_phase_commit: all servers decide alike, and as the master was told", () => {
  const counts = { commit: 0, abort: 0, unknown: 0 };
  for (let seed = 1n; seed <= 60n; seed++) {
    const { told, songs: [songs = [], ...others] } = run(seed);
    assertEquals(others, [songs, songs], `seed ${seed}`);
    for (const [change, answer] of told.entries()) {
      if (answer === "commit") assertEquals(songs[change], "resp u", `seed ${seed}, s${change}`);
      if (answer === "abort") assertEquals(songs[change], "resp NONE", `seed ${seed}, s${change}`);
      counts[answer === "commit" || answer === "abort" ? answer : "unknown"]++;
    }
  }
  for (const [answer, count] of Object.entries(counts)) assert(count > 10, `${count} ${answer}`);
});
