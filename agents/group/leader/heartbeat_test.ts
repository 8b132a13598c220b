import { assert, assertEquals } from "@std/assert";
import * as paxos from "../../../tests/rigs/paxos_group.ts";
import * as vr from "../../../tests/rigs/vr_group.ts";
import { untilTick } from "./heartbeat.ts";

const protocols = {
  vr: { ...vr, make: vr.groupOf, beat: "commit", answer: "prepareOk", leader: "primary" },
  paxos: {
    ...paxos,
    make: (options) => new paxos.SimulatedGroup(options),
    ...{ beat: "ping", answer: "pong", leader: "leader" },
  },
};

Deno.test("untilTick() leads to the next multiple, even from just before one", () => {
  const ticks = [0, 1, 49, 50, 99.9999999].map((now) => Math.round(now + untilTick(now, 50)));
  assertEquals(ticks, [50, 50, 50, 100, 150]);
});

for (const [name, { make, put, get, beat, answer, leader }] of Object.entries(protocols)) {
  const idleGroup = (options = {}) => {
    const group = make(options);
    group.ask(put("a", "1"));
    group.runFor(3000);
    return group;
  };

  Deno.test(`${name}: an idle leader sends 20 heartbeats a second, of which 4 are answered`, () => {
    const group = idleGroup();
    const first = group[leader]();
    const mail = vr.countMail(group);
    group.runFor(5000);
    assertEquals(Object.fromEntries(mail), { [beat]: 2 * 100, [answer]: 2 * 20 });
    assertEquals(group[leader](), first);
  });

  const resting = { attrs: { idleMs: 250 } };

  Deno.test(`${name}: with idleMs it sends 4, one may be lost, and work ends its rest at once`, () => {
    const group = idleGroup(resting);
    const mail = vr.countMail(group);
    for (const box of ["br1", "br2"]) group.world.drop("br0", box, beat);
    group.runFor(5000);
    assertEquals(Object.fromEntries(mail), { [beat]: 2 * 19, [answer]: 2 * 19 });
    mail.clear();
    group.ask(put("a", "2"));
    group.runFor(100);
    assert(mail.get(beat) >= 2 * 4);
    group.runFor(3000);
    group.world.crash("br0");
    group.runUntil(() => ![undefined, "r0"].includes(group[leader]()), 660, "a new leader");
  });

  Deno.test(`${name}: a read brings the lease of an idle leader back, for the next reads`, () => {
    const group = idleGroup({ attrs: { leaseMs: 100 } });
    for (let reads = 0; reads < 5; reads++) {
      assertEquals(group.ask(get("a")), vr.found("1"));
      assertEquals(group.notes.get(`${name}.lease_read`) ?? 0, reads);
      group.runFor(1500);
    }
  });

  Deno.test(`${name}: an idle leader that stands still is replaced as soon as a busy one`, () => {
    for (let seed = 1n; seed <= 5n; seed++) {
      const group = idleGroup({ seed });
      const first = group[leader]();
      group.world.pause(`b${first}`);
      group.runUntil(() => ![undefined, first].includes(group[leader]()), 200, "a new leader");
    }
  });

  Deno.test(`${name}: an idle leader hands over to a live member, whenever its box stops`, () => {
    for (let ms = 0; ms < 250; ms += 60) {
      const group = idleGroup();
      assertEquals(group[leader](), "r0");
      group.world.crash("br1");
      group.runFor(500 + ms);
      group.world.stop("br0");
      group.runUntil(() => group[leader]() === "r2", 40, "r2 to lead");
      assert(group.notes.has(`${name}.hands_over`));
    }
  });
}
