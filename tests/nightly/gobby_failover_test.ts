// How long Gobby is unavailable after its master was killed, in virtual time: an upper bound for every kill, and the
// share of each step.

import { assert, assertEquals } from "@std/assert";
import { gobbyLimits } from "../../agents/gobby/machine/limits.ts";
import type { Json } from "../../core/data/data.ts";
import { gobbyAgents, gobbyGrid } from "../../sim/scenarios/gobby/grid.ts";
import { boxOf } from "../../sim/scenarios/suite.ts";
import { World } from "../../sim/world/world.ts";

const kills = 60;

const leaseMs = 1000;
/**
 * Besides the lease: the turn of another server that was asked first and failed, or half an attempt; then two round
 * trips for the lease, three for the term, with their syncs, and one for the client. A round of the lease may take 200.
 */
const extraMs = 100;

/** The same if the master hands over, since its box stops gracefully. */
const stopMs = 20;

const attrs = { servers: 3, clients: 2, server: { leaseMs, maxLeaseMs: leaseMs } };

/** A Gobby in virtual time, and two clients. */
class Setting {
  readonly world: World;
  /** The server that began to serve last. */
  master = "";
  readonly #answers = new Map<string, Json>();
  readonly #noted = new Map<string, number>();
  #asked = 0;

  constructor(engine: string, seed: number) {
    this.world = new World({
      grid: gobbyGrid({ ...attrs, engine, isFirst: true }),
      laterGrid: gobbyGrid({ ...attrs, engine, isFirst: false }),
      definitions: gobbyAgents({}, gobbyLimits),
      seed: BigInt(seed),
    });
    this.world.observe((event) => {
      if (event.kind === "note") {
        const { event: name, agent } = event.note;
        this.#noted.set(name, this.world.now);
        if (name === "gobby.serves") this.master = agent ?? "";
      } else if (event.kind === "output") {
        const { output } = event.output.output;
        if (output.type !== "print") return;
        const { type, id, outcome } = JSON.parse(output.text);
        if (type === "answer") this.#answers.set(`${event.output.agent} ${id}`, outcome);
      }
    });
    this.world.start();
  }

  /** Sends a request, and returns the key of its answer. */
  ask(user: string, operation: { readonly [field: string]: Json }, session = false): string {
    const id = ++this.#asked;
    this.world.line(
      user,
      JSON.stringify({ type: "ask", id, operation, session, deadlineMs: 60_000 }),
    );
    return `${user} ${id}`;
  }

  /** Waits for an answer, and returns how long that took. */
  wait(name: string): number {
    const since = this.world.now;
    this.world.runUntil(() => this.#answers.has(name), { what: name });
    return this.world.now - since;
  }

  result(name: string): { readonly kind?: string; readonly token?: number } {
    return Object(Reflect.get(Object(this.#answers.get(name)), "result"));
  }

  /** When a note of this name was last made. */
  notedAt(name: string): number {
    return this.#noted.get(name) ?? NaN;
  }
}

const acquire = { kind: "acquire", key: "l", mode: "exclusive", waitMs: 60_000 };
const put = { kind: "put", key: "k", value: "v" };

/** Ends the master while one client holds a lock that another waits for. Returns how long each part took. */
function end(how: "crash" | "stop", engine: string, seed: number) {
  const setting = new Setting(engine, seed);
  const { world } = setting;
  const first = setting.ask("c1", acquire, true);
  setting.wait(first);
  const second = setting.ask("c2", acquire, true);
  // At any moment between two renewals of the lease, and between two refreshes of the waiting client.
  world.runFor(1500 + 37 * seed);
  const killedAt = world.now;
  if (how === "stop") world.stop(boxOf(setting.master));
  else world.crash(boxOf(setting.master), "written");
  const putMs = setting.wait(setting.ask("c1", put));
  const since = (name: string) => setting.notedAt(name) - killedAt;
  const parts = {
    lease: since("lease.acquired"),
    term: since("gobby.term_begun") - since("lease.acquired"),
    deadlines: since("gobby.serves") - since("gobby.term_begun"),
    client: putMs - since("gobby.serves"),
  };
  const { token = 0 } = setting.result(first);
  setting.wait(setting.ask("c1", { kind: "release", key: "l", token }));
  setting.wait(second);
  assertEquals(setting.result(second).kind, "acquired");
  return { putMs, lockMs: world.now - killedAt, parts };
}

for (const engine of ["vr_replica", "paxos_member"]) {
  Deno.test(`without its master, Gobby on ${engine} is without service for the lease and ${extraMs} ms at most`, () => {
    const all = Array.from({ length: kills }, (_, index) => end("crash", engine, index + 1));
    for (const [index, { putMs, lockMs, parts }] of all.entries()) {
      const what = `seed ${index + 1}: ${putMs} ms, ${JSON.stringify(parts)}`;
      assert(putMs <= leaseMs + extraMs, what);
      // Granting the lock takes two more requests.
      assert(lockMs <= leaseMs + extraMs + 50, `${what}, the lock after ${lockMs} ms`);
      // No client has waited for the end of a back-off.
      assert(parts.client <= 50, what);
    }
    const median = all.map(({ putMs }) => putMs).sort((a, b) => a - b)[all.length >> 1] ?? Infinity;
    assert(median <= leaseMs, `the median is ${median} ms`);
  });
}

for (const engine of ["vr_replica", "paxos_member"]) {
  Deno.test(`a master whose box stops hands over, and Gobby on ${engine} is without service for ${stopMs} ms at most`, () => {
    for (let seed = 1; seed <= kills; seed++) {
      const { putMs, parts } = end("stop", engine, seed);
      assert(putMs <= stopMs, `seed ${seed}: ${putMs} ms, ${JSON.stringify(parts)}`);
    }
  });
}

for (const engine of ["vr_replica", "paxos_member"]) {
  Deno.test(`a master whose machine was suspended answers no old read, on ${engine}`, () => {
    for (let seed = 1; seed <= 10; seed++) {
      const setting = new Setting(engine, seed);
      const { world } = setting;
      setting.wait(setting.ask("c1", put));
      const suspended = setting.master;
      // Its monotonic clock stands still half of the time. It is connected only to c1, and c1 only to it.
      world.driftClock(boxOf(suspended), -500_000);
      for (const server of ["s1", "s2", "s3"].filter((each) => each !== suspended)) {
        world.cut(boxOf(suspended), boxOf(server));
        world.cut(boxOf("c1"), boxOf(server));
      }
      setting.wait(setting.ask("c2", { ...put, value: "new" }));
      const read = setting.ask("c1", { kind: "get", key: "k" });
      world.runFor(100);
      world.heal();
      setting.wait(read);
      assertEquals(Object(setting.result(read)).entry.value, "new");
    }
  });
}

Deno.test("a wait for a lock ends after its time, though the master is killed meanwhile", () => {
  const setting = new Setting("vr_replica", 1);
  setting.wait(setting.ask("c1", acquire, true));
  const waiting = setting.ask("c2", { ...acquire, waitMs: 3000 }, true);
  setting.world.runFor(1500);
  setting.world.crash(boxOf(setting.master), "written");
  const ms = 1500 + setting.wait(waiting);
  assertEquals(setting.result(waiting).kind, "waitCancelled");
  assert(ms < 3500, `it took ${ms} ms`);
});
