// One link between two servers of Gobby breaks for good, in virtual time. Each client reaches one server only, as a
// program does on a box of the grid. All clients must be served within two seconds, and without a pause from then on.

import { assert } from "@std/assert";
import { gobbyLimits } from "../../agents/gobby/machine/limits.ts";
import { gobbyAgents, gobbyGrid } from "../../sim/scenarios/gobby/grid.ts";
import { boxOf, namesOf } from "../../sim/scenarios/suite.ts";
import { World } from "../../sim/world/world.ts";

const pauseMs = 50;
const leaseMs = 1000;

/** Servers, and as many clients, which put without end. */
class Setting {
  readonly world: World;
  /** The server that began to serve last. */
  master = "";
  /** The box of the replica that began to lead the group last. */
  leader = "";
  readonly #askedAt = new Map<string, number>();
  readonly #wakeAt = new Map<string, number>();
  #asked = 0;
  /** The longest wait for an answer since the last call of `longest()`. */
  #longestMs = 0;

  constructor(engine: string, servers: number, seed: number) {
    const options = { servers, clients: servers, engine, server: { leaseMs, maxLeaseMs: leaseMs } };
    this.world = new World({
      grid: gobbyGrid({ ...options, isFirst: true }),
      definitions: gobbyAgents({}, gobbyLimits),
      seed: BigInt(seed),
    });
    this.world.observe((event) => {
      if (event.kind === "note") {
        const { event: name, agent = "", detail } = event.note;
        if (name === "gobby.serves") this.master = agent;
        const leads = name === "paxos.leads" || (name === "vr.normal" && Object(detail).primary);
        if (leads) this.leader = event.box;
      }
      if (event.kind !== "output") return;
      const { output } = event.output.output;
      const said = output.type === "print" ? JSON.parse(output.text) : {};
      if (said.outcome?.kind === "done") this.#answered(event.output.agent);
    });
    this.world.start();
    for (const [index, user] of namesOf("c", servers).entries()) {
      for (const [other, server] of namesOf("s", servers).entries()) {
        if (other !== index) this.world.cut(boxOf(user), boxOf(server));
      }
      this.#wakeAt.set(user, 0);
    }
  }

  #answered(user: string): void {
    this.#longestMs = Math.max(this.#longestMs, this.world.now - (this.#askedAt.get(user) ?? NaN));
    this.#askedAt.delete(user);
    this.#wakeAt.set(user, this.world.now + pauseMs);
  }

  runFor(ms: number): void {
    for (const end = this.world.now + ms; this.world.now < end; this.world.runFor(10)) {
      for (const [user, at] of this.#wakeAt) {
        if (at > this.world.now) continue;
        this.#wakeAt.delete(user);
        this.#askedAt.set(user, this.world.now);
        const operation = { kind: "put", key: user, value: "v" };
        const ask = { type: "ask", id: ++this.#asked, operation, deadlineMs: 60_000 };
        this.world.line(user, JSON.stringify(ask));
      }
    }
  }

  /** The longest wait since the last call, including those that go on. */
  longest(): number {
    const open = [...this.#askedAt.values()].map((at) => this.world.now - at);
    const longest = Math.max(this.#longestMs, ...open);
    this.#longestMs = 0;
    return longest;
  }
}

for (const engine of ["vr_replica", "paxos_member"]) {
  for (const servers of [3, 5]) {
    Deno.test(`Gobby serves all clients with any link of its master cut, on ${engine} with ${servers} servers`, () => {
      for (let which = 0; which < servers - 1; which++) {
        const setting = new Setting(engine, servers, which + 1);
        setting.runFor(5000);
        const { world, master } = setting;
        const other = namesOf("s", servers).filter((server) => server !== master)[which] ?? "";
        setting.longest();
        world.cut(boxOf(master), boxOf(other));
        setting.runFor(2000);
        const [first, later] = [setting.longest(), (setting.runFor(5000), setting.longest())];
        const what = `${master} and ${other}: ${first} ms, later ${later} ms`;
        assert(first < 2000 && later < 500, what);
      }
    });
  }
}

for (const engine of ["vr_replica", "paxos_member"]) {
  Deno.test(`Gobby's master regains a leader behind a broken link, on ${engine}`, () => {
    for (let seed = 1; seed <= 4; seed++) {
      const setting = new Setting(engine, 3, seed);
      const { world } = setting;
      setting.runFor(5000);
      // While the master's box stands still, another replica takes the lead. The master keeps its lease.
      const master = boxOf(setting.master);
      world.pause(master);
      world.runUntil(() => setting.leader !== master, { withinMs: 900, what: "another leader" });
      world.resume(master);
      setting.runFor(100 * seed);
      assert(setting.leader !== master && boxOf(setting.master) === master);
      world.cut(master, setting.leader);
      setting.longest();
      setting.runFor(2000);
      const [first, later] = [setting.longest(), (setting.runFor(5000), setting.longest())];
      assert(first < 2000 && later < 500, `seed ${seed}: ${first} ms, later ${later} ms`);
    }
  });
}
