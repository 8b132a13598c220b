import { assert, assertEquals, assertLess, assertMatch, assertThrows } from "@std/assert";
import { seededRandom } from "../../core/random.ts";
import { TestClock } from "../../tests/rigs/clock.ts";
import { type Faults, FaultyTransport } from "../../tests/rigs/faulty_transport.ts";
import { MemoryNetwork } from "../memory.ts";
import { wireVersion } from "../wire_version.ts";
import { meshLimitsDefault } from "./mesh_options.ts";
import { testMesh } from "../../tests/rigs/mesh_contract.ts";
import { type Member, Rig, textMail, typedMail, withRig } from "../../tests/rigs/mesh_rig.ts";
import { tcp } from "../tcp.ts";
import type { Transport } from "../transport.ts";

testMesh("memory", () => new MemoryNetwork());
testMesh("tcp", () => tcp);

Deno.test("Mesh: a box that starts late is found within the longest pause", async () => {
  await withRig(new Rig(["a", "b"], new MemoryNetwork()), async (rig) => {
    const { redialMsMax } = meshLimitsDefault;
    const b = await rig.start("b", { limits: { redialMsMax } });
    await rig.clock.advance(5000);
    assertEquals(b.notes[0]?.event, "dial.failed");
    assertEquals(b.mesh.links().map(({ peer, up }) => ({ peer, up })), [{
      peer: rig.box("a"),
      up: false,
    }]);
    const a = await rig.start("a");
    await rig.clock.advance(redialMsMax);
    assertEquals([a.log, b.log], [["up b"], ["up a"]]);
    assertEquals(b.notes.length, 1);
  });
});

Deno.test("Mesh.links(): counts what passed, and says who the peer is", async () => {
  await withRig(new Rig(["a", "b"], new MemoryNetwork()), async (rig) => {
    const [a, b] = await rig.startAll();
    assert(a && b);
    a.mesh.send(b.box, textMail("one"));
    a.mesh.send(b.box, typedMail("two"));
    a.mesh.broadcastTo([b.box], "three");
    await rig.until("all has arrived", () => b.count("broadcast") === 1);
    const [there] = a.mesh.links();
    const [here] = b.mesh.links();
    assert(there && here);
    assertEquals([there.peer, there.up, there.kind], [b.box, true, "ovid"]);
    assertEquals(there.hello, { ovid: wireVersion, box: "b" });
    assertEquals([there.mailOut, there.broadcastsOut, there.refused, there.ups], [2, 1, 0, 1]);
    assertEquals([here.mailIn, here.broadcastsIn, here.mailOut], [2, 1, 0]);
    assertEquals(here.bytesIn, there.bytesOut);
    assertEquals(there.queuedCharacters, 0);
  });
});

Deno.test("Mesh.ping(): is heard, and is all that a quiet peer hears", async () => {
  await withRig(new Rig(["a", "b"], new MemoryNetwork()), async (rig) => {
    const [a, b] = await rig.startAll();
    assert(a && b);
    const before = b.heard.get(a.box) ?? 0;
    a.mesh.ping(rig.boxes);
    await rig.until("b hears a", () => (b.heard.get(a.box) ?? 0) > before);
    assertEquals(b.log, ["up a"]);
  });
});

Deno.test("Mesh: a peer is heard while a long line of it arrives", async () => {
  await withRig(new Rig(["a", "b"], new MemoryNetwork({ readBytesMax: 1000 })), async (rig) => {
    const [a, b] = await rig.startAll();
    assert(a && b);
    const before = b.heard.get(a.box) ?? 0;
    a.mesh.send(b.box, textMail("x".repeat(100_000)));
    await rig.until("the mail arrives", () => b.count("mail") === 1);
    assertLess(before + 100, b.heard.get(a.box) ?? 0);
  });
});

Deno.test("Mesh.send(): refuses what cannot be sent, counts it, and notes it once a second", async () => {
  await withRig(new Rig(["a", "b"], new MemoryNetwork()), async (rig) => {
    const [a, b] = await rig.startAll({ limits: { lineBytesMax: 200, queueCharactersMax: 100 } });
    assert(a && b);
    assertEquals(a.mesh.send(b.box, textMail("x".repeat(200))), "refused");
    for (let i = 0; i < 9; i++) a.mesh.send(b.box, textMail(`number ${i}`));
    a.mesh.broadcastTo([b.box], "no room for this either, or is there any?");
    assertEquals(a.mesh.links()[0]?.refused, 6);
    assertEquals(a.notes, [
      {
        event: "mail.refused",
        detail: { peer: "b", from: "1", to: "2", reason: "the line is too long" },
      },
      { event: "broadcast.refused", detail: { peer: "b", reason: "the queue is full" } },
    ]);
    await rig.until("what was taken arrives", () => b.count("mail") === 5);
    assertEquals(b.log.slice(1), [0, 1, 2, 3, 4].map((i) => `mail a text number ${i}`));
  });
});

Deno.test("Mesh: a box learns that another one has a grid file without it", async () => {
  await withRig(new Rig(["a", "b"], new MemoryNetwork()), async (rig) => {
    await rig.start("a", { boxes: ["a", "c"] });
    const b = await rig.start("b");
    await rig.until("b is refused", () => b.notes.length > 0);
    assertEquals(b.notes[0]?.detail, {
      peer: "a",
      remote: rig.address("a"),
      reason:
        'the peer refused the link, and said: peer claims to be "b", which is not in the grid',
    });
    assertEquals(b.log, []);
  });
});

Deno.test("Mesh.send(): throws for a box that is not in the grid, or its own", async () => {
  await withRig(new Rig(["a", "b"], new MemoryNetwork()), async (rig) => {
    const a = await rig.start("a");
    assertThrows(() => a.mesh.send(a.box, textMail("x")), RangeError, 'Cannot reach box "a"');
    assertEquals(a.mesh.takesTyped(a.box), false);
  });
});

Deno.test("Mesh: delivers nothing after a drop, not even messages that had already arrived", async () => {
  await withRig(new Rig(["a", "b"], new MemoryNetwork()), async (rig) => {
    const a: Member = await rig.start("a", {
      on: { mail: (peer) => a.mesh.drop(peer, "one is enough") },
    });
    const b = await rig.start("b");
    await rig.untilLinked([a, b]);
    for (let i = 0; i < 5; i++) b.mesh.send(a.box, textMail(`number ${i}`));
    await rig.until("both are up again", () => a.count("up b") === 2);
    assertEquals(a.log, ["up b", "mail b text number 0", "down b: one is enough", "up b"]);
  });
});

Deno.test("Mesh: a peer that does not read does not delay the others", async () => {
  await withRig(new Rig(["a", "b", "c"], tcp), async (rig) => {
    const limits = { queueCharactersMax: 1 << 20 };
    const a = await rig.start("a", { limits });
    const b = await rig.start("b", { limits });
    await rig.dial("a", 'ping c\nhello {"box":"c"}\n', false);
    await rig.until("b and c are up", () => a.count("up") === 2);
    const c = rig.box("c");
    const bulk = textMail("x".repeat(1000));
    let taken = 0;
    // More than the system keeps for c and the queue together.
    for (let i = 0; i < 200 && a.mesh.send(c, bulk) === "sent"; i++) {
      for (let j = 0; j < 200; j++) a.mesh.send(c, bulk);
      taken += 201;
      assertEquals(a.mesh.send(b.box, textMail(`number ${i}`)), "sent");
      await rig.until("b gets its mail", () => b.count("mail") === i + 1);
    }
    assertEquals(a.mesh.send(c, bulk), "refused");
    assertLess(taken * 1000, 40e6);
    assertEquals(a.count("down"), 0);
    a.mesh.ping([b.box]);
  });
});

const heavyFaults: Faults = { pieceBytesMax: 300, delayMsMax: 3 };

Deno.test("Mesh: keeps each sender's order under load, delays and splits, and loses nothing", async () => {
  const clock = new TestClock();
  const transport = new FaultyTransport(new MemoryNetwork(), seededRandom(5n), heavyFaults, clock);
  await withRig(new Rig(["a", "b", "c"], transport, { clock }), async (rig) => {
    const members = await rig.startAll();
    const count = 300;
    for (let i = 0; i < count; i++) {
      for (const { box, mesh } of members) {
        for (const other of rig.boxes) if (other !== box) mesh.send(other, textMail(`${i}`));
      }
      if (i % 10 === 0) await clock.advance(1);
    }
    await clock.advanceUntil(
      "all has arrived",
      () => members.every((each) => each.count("mail") === 2 * count),
    );
    for (const member of members) assertInOrder(rig, member, count);
  });
});

Deno.test("Mesh: keeps each sender's order through cuts, and delivers nothing twice", async () => {
  const clock = new TestClock();
  const transport = new FaultyTransport(new MemoryNetwork(), seededRandom(6n), heavyFaults, clock);
  await withRig(new Rig(["a", "b", "c"], transport, { clock }), async (rig) => {
    const members = await rig.startAll();
    transport.faults = { ...heavyFaults, cut: 0.02, refuse: 0.3 };
    for (let i = 0; i < 400; i++) {
      for (const { box, mesh } of members) {
        for (const other of rig.boxes) if (other !== box) mesh.send(other, textMail(`${i}`));
      }
      await clock.advance(1);
    }
    transport.faults = {};
    await rig.untilLinked(members);
    for (const { box, mesh } of members) {
      for (const other of rig.boxes) if (other !== box) mesh.send(other, textMail("400"));
    }
    await clock.advanceUntil(
      "the last mail of each has arrived",
      () => members.every(({ log }) => log.filter((entry) => entry.endsWith(" 400")).length === 2),
    );
    let downs = 0;
    for (const member of members) {
      assertInOrder(rig, member, undefined);
      downs += member.count("down");
      for (const other of rig.boxes) {
        const states = member.log.filter((entry) =>
          entry.startsWith(`up ${other}`) || entry.startsWith(`down ${other}`)
        );
        states.forEach((entry, i) => assertMatch(entry, i % 2 === 0 ? /^up/ : /^down/));
      }
    }
    // Or the test has tested nothing.
    assert(downs > 4, `only ${downs} links were cut`);
  });
});

function assertInOrder(rig: Rig, { box, log }: Member, count: number | undefined): void {
  for (const other of rig.boxes) {
    if (other === box) continue;
    const prefix = `mail ${other} text `;
    const numbers = log.filter((entry) => entry.startsWith(prefix))
      .map((entry) => Number(entry.slice(prefix.length)));
    for (let i = 1; i < numbers.length; i++) {
      assertLess(numbers[i - 1] ?? NaN, numbers[i] ?? NaN, `mail from ${other} to ${box}`);
    }
    if (count !== undefined) assertEquals(numbers.length, count);
  }
}

Deno.test("Mesh: the numeric dialect links by number, broadcasts, and says no more than ping and msg", async () => {
  await withRig(new Rig(["0", "2", "10"], tcp, { dialect: "numeric" }), async (rig) => {
    const [, , ten] = await rig.startAll();
    assert(ten);
    ten.mesh.broadcastTo(rig.boxes, "I’m ten, hi");
    assertEquals(ten.mesh.send(rig.box("0"), textMail("x")), "refused");
    await rig.until(
      "ten has been heard",
      () => rig.last("0").count("broadcast 10 I’m ten, hi") === 1,
    );
    // 10 dials 2, though "10" sorts before "2".
    await rig.stop(ten);
    const raw = await rig.dial("2", "ping 10\n");
    await rig.until("ten is up again", () => rig.last("2").count("up 10") === 2);
    rig.last("2").mesh.broadcastTo(rig.boxes, "welcome");
    await rig.until("ten hears it", () => raw.lines.length === 2);
    assertEquals(raw.lines, ["ping 2", "msg 2 welcome"]);
    assertEquals(rig.last("2").mesh.takesTyped(rig.box("10")), false);
  });
});

Deno.test("Mesh: goes on accepting after the system could not", async () => {
  const network = new MemoryNetwork();
  let failures = 2;
  const transport: Transport = {
    dial: (address, signal) => network.dial(address, signal),
    listen: async (address) => {
      const listener = await network.listen(address);
      return {
        address: listener.address,
        accept: () =>
          failures-- > 0 ? Promise.reject(new Error("Too many open files")) : listener.accept(),
        close: () => listener.close(),
      };
    },
  };
  await withRig(new Rig(["a", "b"], transport), async (rig) => {
    const [a] = await rig.startAll();
    assertEquals(a?.notes, [{
      event: "accept.failed",
      detail: { reason: "Error: Too many open files" },
    }]);
  });
});

Deno.test("Mesh.measure() finds the round trip to each linked peer, and waits for no other", async () => {
  await withRig(new Rig(["a", "b", "c"], new MemoryNetwork()), async (rig) => {
    const [a, b] = [await rig.start("a"), await rig.start("b")];
    await rig.until("a and b are linked", () => a.count("up b") + b.count("up a") === 2);
    const trips = ({ mesh }: Member) => mesh.links().map(({ roundTripMs }) => roundTripMs);
    assertEquals(trips(a), [undefined, undefined]);
    const measuring = Promise.all([a.mesh.measure(60_000), b.mesh.measure(60_000)]);
    rig.clock.stall(7);
    await rig.clock.run(measuring, 1);
    for (const [first, second] of [trips(a), trips(b)]) {
      assertEquals(first, 7);
      assertEquals(second, undefined);
    }
    assertEquals(a.mesh.links()[0]?.hello, { ovid: wireVersion, box: "b" });
  });
});
