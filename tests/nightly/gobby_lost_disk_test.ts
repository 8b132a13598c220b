// A box of Gobby loses its disk, and so does everything on it: the server, its replica and the replica's client. Once the
// group has taken the replica in again, the server must be as good a master as any other.

import { assert } from "@std/assert";
import { gobbyLimits } from "../../agents/gobby/machine/limits.ts";
import { vrClientRules } from "../../agents/group/client/client.ts";
import type { Json } from "../../core/data/data.ts";
import { gobbyAgents, gobbyGrid, type GobbyParts } from "../../sim/scenarios/gobby/grid.ts";
import { boxOf, namesOf } from "../../sim/scenarios/suite.ts";
import { World } from "../../sim/world/world.ts";

const leaseMs = 1000;

/** A Gobby of three servers, a client, and an administrator. */
class Setting {
  readonly world: World;
  /** The server that began to serve last. */
  master = "";
  #asked = 0;

  constructor(engine: string, seed: number, parts: GobbyParts) {
    const server = { leaseMs, maxLeaseMs: leaseMs };
    const options = { servers: 3, clients: 1, hasAdministrator: true, engine, server };
    this.world = new World({
      grid: gobbyGrid({ ...options, isFirst: true }),
      laterGrid: gobbyGrid({ ...options, isFirst: false }),
      definitions: gobbyAgents(parts, gobbyLimits),
      seed: BigInt(seed),
    });
    this.world.observe((event) => {
      if (event.kind !== "note" || event.note.event !== "gobby.serves") return;
      this.master = event.note.agent ?? "";
    });
    this.world.start();
  }

  /** Types a line at the terminal of a user, and waits until it prints the answer. Returns how long that took. */
  ask(user: string, line: { readonly [field: string]: Json }): number {
    const { world } = this;
    const [since, printed] = [world.now, world.printed(user).length];
    world.line(user, JSON.stringify(line));
    world.runUntil(() => world.printed(user).length > printed, { what: "an answer" });
    return world.now - since;
  }

  /** Returns the longest wait for an answer. */
  put(count: number): number {
    const operation = { kind: "put", key: "k", value: "v" };
    const waits = Array.from({ length: count }, () => {
      this.world.runFor(50);
      return this.ask("c1", { type: "ask", id: ++this.#asked, operation, deadlineMs: 60_000 });
    });
    return Math.max(...waits);
  }
}

/** The longest wait for an answer while the server that has lost its disk becomes the master again. */
function pauseMs(engine: string, seed: number, parts: GobbyParts = {}): number {
  const setting = new Setting(engine, seed, parts);
  const { world } = setting;
  // The master's client has used many request numbers by then.
  setting.put(30);
  const lost = setting.master;
  world.crash(boxOf(lost), "written");
  world.loseDisk(boxOf(lost));
  setting.put(10);
  world.start(boxOf(lost));
  setting.ask("admin", { kind: "reconfigure", replicas: namesOf("r", 3) });
  // Until the new group has begun on a majority, it needs the majority of the old one, which has lost one replica.
  setting.put(20);
  let longest = 0;
  while (setting.master !== lost && longest < 10_000) {
    const box = boxOf(setting.master);
    world.crash(box, "written");
    longest = Math.max(longest, setting.put(1));
    world.start(box);
    setting.put(20);
  }
  return longest;
}

for (const engine of ["vr_replica", "paxos_member"]) {
  Deno.test(`a server that has lost its disk takes over as fast as others, on ${engine}`, () => {
    for (let seed = 1; seed <= 8; seed++) {
      const ms = pauseMs(engine, seed);
      assert(ms < leaseMs + 200, `seed ${seed}: ${ms} ms`);
    }
  });

  Deno.test(`a server whose client counts from 1 again after a lost disk stalls Gobby, on ${engine}`, () => {
    const group = { ...vrClientRules, firstIncarnation: () => 1 };
    assert(pauseMs(engine, 1, { group }) > 10_000);
  });
}
