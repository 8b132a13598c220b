// A box must survive anything that connects to its port.

import { assert, assertEquals, assertGreater, assertMatch } from "@std/assert";
import { seededRandom } from "../../core/random.ts";
import { settle } from "../../tests/rigs/clock.ts";
import { MemoryNetwork } from "../memory.ts";
import {
  type Member,
  type MemberOptions,
  type RawPeer,
  Rig,
  textMail,
  withRig,
} from "../../tests/rigs/mesh_rig.ts";
import { tcp } from "../tcp.ts";
import { descriptors, linuxTest } from "../../tests/rigs/linux.ts";

// Two linked boxes that record everything that happens to their link.
async function withPair(
  options: MemberOptions,
  transport: typeof tcp,
  body: (rig: Rig, a: Member, b: Member) => Promise<void>,
): Promise<void> {
  await withRig(new Rig(["a", "b", "c"], transport), async (rig) => {
    const a = await rig.start("a", options);
    const b = await rig.start("b", options);
    await rig.until("a and b are linked", () => a.count("up b") + b.count("up a") === 2);
    await body(rig, a, b);
    a.mesh.send(b.box, textMail("still here"));
    b.mesh.send(a.box, textMail("here too"));
    await rig.until("the link still works", () => a.count("mail b") + b.count("mail a") === 2);
    assertEquals(a.count("up b") + a.count("down b"), 1);
    assertEquals(b.count("up a") + b.count("down a"), 1);
  });
}

// Why `member` closed a connection that said `said`.
async function reasonFor(rig: Rig, member: Member, said: string | Uint8Array): Promise<string> {
  const before = member.notes.length;
  const raw = await rig.dial(member.box);
  await raw.say(said).catch(() => {});
  await rig.clock.advanceUntil("the connection is closed", () => raw.closed);
  assertEquals(raw.lines, []);
  const reasons = member.notes.slice(before).map(({ detail }) => JSON.stringify(detail));
  return reasons.join();
}

const strangers: readonly [what: string, said: string | Uint8Array, reason: RegExp][] = [
  ["an HTTP request", "GET / HTTP/1.1\r\nHost: a\r\n\r\n", /a web request/],
  [
    "an HTTP request with lines of ours",
    "POST / HTTP/1.1\r\n\r\nping c\nmsg 1 2 1 x\n",
    /a web request/,
  ],
  ["TLS", Uint8Array.of(0x16, 3, 1, 0, 0xf8, 1, 0, 10), /not UTF-8/],
  ["an empty line", "\n", /has one word/],
  ["one word", "crash\n", /has one word/],
  ["a broken ping", "ping a b\n", /names no box/],
  ["a ping from an unknown box", "ping x\n", /not in the grid/],
  ["a hello from an unknown box", 'hello {"box":"x"}\n', /not in the grid/],
  ["a hello without a box", "hello {}\n", /names neither a box nor a client/],
  [
    "a hello from a box with an endless name",
    `hello {"box":"${"x".repeat(999)}"}\n`,
    /names neither a box nor a client/,
  ],
  ["a ping in our name", "ping b\n", /this box's own address/],
  ["a box that we dial", "ping a\n", /which we dial/],
  ["a ping and a hello that differ", 'ping c\nhello {"box":"a"}\n', /peer claims to be \\"a\\"/],
  ["two pings that differ", "ping c\nping a\n", /peer claims to be \\"a\\"/],
  ["an endless line", new Uint8Array(200_000).fill(97), /within 65536 bytes/],
  ["much mail and no name", "msg 1 2 3 x\n".repeat(9000), /within 65536 bytes/],
];

for (const [what, said, reason] of strangers) {
  Deno.test(`Mesh: ${what} closes that connection alone`, async () => {
    await withPair({}, new MemoryNetwork(), async (rig, _, b) => {
      const raw = await rig.dial("b");
      await raw.say(said).catch(() => {});
      await rig.until("the connection is closed", () => raw.closed);
      assertMatch(JSON.stringify(b.notes), reason);
      assertEquals(b.log, ["up a"]);
    });
  });
}

Deno.test("Mesh: closes a connection if the peer does not identify itself in time", async () => {
  await withPair({ limits: { identifyMs: 30 } }, new MemoryNetwork(), async (rig, _, b) => {
    assertMatch(await reasonFor(rig, b, ""), /did not say who it is within 30 ms/);
    assertEquals(rig.clock.now(), 30);
    for (const said of ["ping c", "any thing\n", "msg 1 2 3 x\n"]) await reasonFor(rig, b, said);
    assertEquals(b.log, ["up a"]);
  });
});

Deno.test("Mesh: a box that was held up reads who its peers are before it gives them up", async () => {
  await withRig(new Rig(["a", "b"], new MemoryNetwork()), async (rig) => {
    const a = await rig.start("a", { limits: { identifyMs: 300 } });
    const raw = await rig.dial("a");
    await settle();
    await raw.say('hello {"box":"b"}\n');
    rig.clock.stall(500);
    rig.clock.fireOverdue();
    await rig.until("b is linked or refused", () => a.log.length > 0 || raw.closed);
    assertEquals(a.log, ["up b"]);
  });
});

Deno.test("Mesh: refuses a connection that claims to be a peer whose link is alive", async () => {
  await withRig(new Rig(["a", "b", "c"], new MemoryNetwork()), async (rig) => {
    const [, b, c] = await rig.startAll();
    assert(b && c);
    assertMatch(await reasonFor(rig, b, "ping c\nmsg 1 2 1 forged\n"), /link is alive/);
    const raw = await rig.dial("b", 'hello {"box":"c"}\nmsg 1 2 1 forged\n');
    await settle();
    c.mesh.ping([b.box]);
    await rig.until("the claim is turned away", () => raw.closed);
    assertEquals(raw.lines, []);
    assertEquals(c.mesh.send(b.box, textMail("mine")), "sent");
    await rig.until("c is still c", () => b.log.length === 3);
    assertEquals(b.log.at(-1), "mail c text mine");
  });
});

const newer: readonly [claim: string, limits: MemberOptions["limits"]][] = [
  ['hello {"box":"c"}\n', { incumbentMs: 1e9, heartbeatMsMax: 50 }],
  ["ping c\n", { incumbentMs: 0 }],
];

for (const [claim, limits = {}] of newer) {
  Deno.test(`Mesh: ${claim.trim()} from a peer whose link is silent replaces that link`, async () => {
    await withRig(new Rig(["a", "b", "c"], new MemoryNetwork()), async (rig) => {
      const b = await rig.start("b", { limits });
      const old = await rig.dial("b", 'ping c\nhello {"box":"c"}\n');
      await rig.until("c is up", () => b.log.length === 1);
      const fresh = await rig.dial("b", `${claim}msg 2 1 1 new\n`);
      await rig.clock.advanceUntil("the old one is closed", () => old.closed);
      await rig.clock.advanceUntil("the new one is up", () => b.log.length === 4);
      assertEquals(b.log, ["up c", "down c: the peer made a new link", "up c", "mail c text new"]);
      assertEquals(fresh.closed, false);
    });
  });
}

const peers: readonly [what: string, said: string, reason: RegExp][] = [
  ["speaks in another's name", "chatroom a hi", /in the name of "a"/],
  ["says one word", "quit", /has one word/],
  ["says something broken", "msg 1 2 x y", /has no port/],
  ["turns out to be a browser", "GET / HTTP/1.1", /a web request/],
];

for (const hello of ["", 'hello {"box":"c"}\n']) {
  for (const [what, said, reason] of peers) {
    const kind = hello === "" ? "a foreign peer" : "a peer";
    Deno.test(`Mesh: the link of ${kind} that ${what} is closed with a reason`, async () => {
      await withPair({}, new MemoryNetwork(), async (rig, _, b) => {
        const raw = await rig.dial("b", `ping c\n${hello}`);
        await rig.clock.advanceUntil("c is up", () => b.count("up c") === 1);
        await raw.say(`${said}\nmsg 1 2 1 never told\n`);
        await rig.until("c is down", () => b.count("down c") === 1);
        assertMatch(b.log.at(-1) ?? "", reason);
        await rig.until("the connection is closed", () => raw.closed);
      });
    });
  }
}

Deno.test("Mesh: what a newer peer says beyond our knowledge is ignored, and noted once", async () => {
  await withPair({}, new MemoryNetwork(), async (rig, _, b) => {
    const raw = await rig.dial("b", 'ping c\nhello {"box":"c","ovid":2}\n');
    await raw.say("batch of things\n".repeat(100));
    await raw.say("msg 1 2 1 after\n");
    await rig.until("the mail is told", () => b.count("mail c") === 1);
    assertEquals(b.notes, [{ event: "frame.unknown", detail: { peer: "c", verb: "batch" } }]);
    raw.close();
    await rig.until("c is down", () => b.count("down c") === 1);
  });
});

Deno.test("Mesh: of too many strangers the oldest has to go", async () => {
  await withPair({ limits: { strangersMax: 3 } }, new MemoryNetwork(), async (rig) => {
    // Three, plus one for each other box.
    const raws: RawPeer[] = [];
    for (let i = 0; i < 5; i++) raws.push(await rig.dial("b"));
    raws.push(await rig.dial("b"));
    await rig.until("the first is closed", () => raws[0]?.closed === true);
    assertEquals(raws.map(({ closed }) => closed), [true, false, false, false, false, false]);
    await raws[1]?.say("ping c\n");
    await rig.until("the second is greeted", () => raws[1]?.lines.length === 2);
    // It has identified itself now, so there is room for one more.
    raws.push(await rig.dial("b"));
    raws.push(await rig.dial("b"));
    await rig.until("the third is closed", () => raws[2]?.closed === true);
    assertEquals(raws[1]?.closed, false);
    raws[1]?.close();
  });
});

Deno.test("Mesh: random bytes never do harm", async () => {
  const random = seededRandom(11n);
  await withPair({}, tcp, async (rig, _, b) => {
    for (let i = 0; i < 100; i++) {
      const bytes = Uint8Array.from({ length: 400 }, () => random() * (i % 2 === 0 ? 256 : 128));
      const raw = await rig.dial("b", bytes);
      raw.close();
    }
    assertEquals(b.log, ["up a"]);
  });
});

linuxTest("Mesh: 2,000 connections, 50 at once, leave no descriptors behind", async () => {
  await withPair({}, tcp, async (rig, _, b) => {
    const before = descriptors(Deno.pid);
    const bearable = ["", "ping ", "msg 1 2 1 x\n"];
    const broken = ["GET / HTTP/1.1\r\n\r\n", "\n", "ping x\n"];
    let opened = 0;
    const open = async () => {
      while (opened < 2000) {
        const i = opened++;
        const raw = await rig.dial("b");
        await raw.say((i % 2 === 0 ? bearable : broken)[i % 3] ?? "").catch(() => {});
        if (i % 2 === 1) await rig.until("b closes it", () => raw.closed);
        raw.close();
      }
    };
    await Promise.all(Array.from({ length: 50 }, open));
    // Other tests of this process open some at the same time.
    await rig.until("b has closed them", () => descriptors(Deno.pid) <= before + 200);
    assertEquals(b.count("down a"), 0);
    assertGreater(b.notes.length, 0);
  });
});
