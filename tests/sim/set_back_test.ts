// A replica's disk is set back to an earlier copy, and its box knows that. The only other replica with
// the latest writes is slow to answer, so the set-back one first meets a replica that knows no better.

import { assert, assertEquals } from "@std/assert";
import { paxosMember, vrReplica } from "../../agents/built_in_replicas.ts";
import { vrClient } from "../../agents/group/client/client.ts";
import { randomInteger, seededRandom } from "../../core/random.ts";
import { plainGrid } from "../../sim/world/plain_grid.ts";
import { World } from "../../sim/world/world.ts";
import { administrator } from "../rigs/group_agents.ts";

const replicas = ["0", "1", "2"].map((index) => `r${index}`);

function gridOf(type: string, bootstrap: boolean) {
  return plainGrid(Object.fromEntries(replicas.flatMap((replica, index) => {
    const box = `b${index}`;
    const attrs = {
      replicas,
      machine: "kv",
      bootstrap,
      checkpointOperations: 8,
      keepOperations: 2,
    };
    return [
      [replica, { type, box, attrs }],
      [`c${index}`, { type: "vr_client", box, attrs: { replicas, replica, deadlineMs: 60_000 } }],
      [`a${index}`, { type: "administrator", box, attrs: { client: `c${index}` } }],
    ];
  })));
}

/** Returns the acknowledged keys that a read has not found. `told` has the kinds of agents that learn of the set-back. */
function lostKeys(type: string, seed: number, told = ["r", "c"]): string[] {
  const random = seededRandom(BigInt(seed));
  const [victim, witness, ignorant] = [0, 1, 2].map((offset) => (seed + offset) % 3);
  const setBack = new Set<string>();
  const world = new World({
    grid: gridOf(type, true),
    laterGrid: gridOf(type, false),
    definitions: [vrReplica, paxosMember, vrClient, administrator],
    seed: BigInt(seed),
    isSetBack: (agent) => setBack.delete(agent),
  });
  function send(index: number, operation: object) {
    const { length } = world.printed(`a${index}`);
    world.line(`a${index}`, JSON.stringify(operation));
    return () => {
      const isAnswered = () => world.printed(`a${index}`).length > length;
      world.runUntil(isAnswered, { what: `an answer in seed ${seed}`, withinMs: 60_000 });
      return JSON.parse(world.printed(`a${index}`).at(-1)).result;
    };
  }
  const keys: string[] = [];
  function write(index: number, least: number): void {
    for (let left = randomInteger(random, least, 12); left > 0; left--) {
      const key = `k${keys.length}`;
      assertEquals(send(index, { kind: "put", key, value: key })(), { kind: "stored" });
      keys.push(key);
    }
  }
  const lost = new Set<string>();
  function read(index: number, key: string, meanwhile = () => {}): void {
    const answer = send(index, { kind: "get", key });
    meanwhile();
    if (answer()?.value !== key) lost.add(key);
  }

  world.start();
  write(victim, 0);
  world.runFor(randomInteger(random, 1, 50));
  const putBack = world.dataOn(`b${victim}`).backUp();
  if (random() < 0.5) {
    world.crash(`b${victim}`);
    world.start(`b${victim}`);
    write(victim, 0);
  }
  world.crash(`b${ignorant}`);
  write(victim, 1);
  world.crash(`b${victim}`);
  world.crash(`b${witness}`);
  putBack();
  for (const kind of told) setBack.add(`${kind}${victim}`);
  world.start(`b${victim}`);
  world.start(`b${ignorant}`);
  read(victim, keys.at(-1), () => {
    world.runFor(randomInteger(random, 0, 4000));
    if (told.includes("r")) world.start(`b${witness}`);
  });
  if (lost.size > 0 || !world.isUp(`b${witness}`)) return [...lost];

  // Once it has rejoined, the group can do without the witness.
  world.runFor(5000);
  world.crash(`b${witness}`);
  write(victim, 1);
  for (const key of keys) read(ignorant, key);
  return [...lost];
}

const seeds = Array.from({ length: 24 }, (_, index) => index + 1);

for (const type of ["vr_replica", "paxos_member"]) {
  Deno.test(`a ${type} whose disk was set back rejoins, and no acknowledged write is lost`, () => {
    for (const seed of seeds) assertEquals(lostKeys(type, seed), [], `seed ${seed}`);
  });

  Deno.test(`a ${type} that votes as before after a set-back loses a write`, () => {
    assert(seeds.some((seed) => lostKeys(type, seed, ["c"]).length > 0));
  });
}
