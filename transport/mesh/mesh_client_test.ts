// Clients outside the grid. They join by a hello, and may send only in their own name.

import { assertEquals, assertLessOrEqual, assertMatch } from "@std/assert";
import { agentId } from "../../core/id.ts";
import { SendQueueLimit } from "./backlog.ts";
import { MemoryNetwork } from "../memory.ts";
import { Rig, withRig } from "../../tests/rigs/mesh_rig.ts";

const hello = 'hello {"client":"c1"}\n';

function rig(): Rig {
  return new Rig(["a", "b"], new MemoryNetwork());
}

Deno.test("Mesh: a client joins by hello, sends mail in its own name, and gets answers on its link", async () => {
  await withRig(rig(), async (rig) => {
    const a = await rig.start("a");
    const raw = await rig.dial("a", hello + 'mail c1 1 {"type":"ask"}\n');
    await rig.until("its mail is there", () => a.log.length === 2);
    assertEquals(a.log, ["client c1", "from client c1 to 1 ask"]);
    const client = agentId("c1");
    const envelope = { from: agentId("1"), to: client, message: { type: "answer" } };
    assertEquals(a.mesh.sendToClient(client, envelope), "sent");
    await rig.until("the answer is there", () => raw.lines.length === 2);
    assertEquals(raw.lines[0]?.startsWith("hello {"), true);
    assertEquals(raw.lines[1], 'mail 1 c1 {"type":"answer"}');
    raw.close();
    await rig.until("it has left", () => a.count("client c1 left") === 1);
    assertEquals(a.mesh.sendToClient(client, envelope), "down");
  });
});

Deno.test("Mesh: a client that speaks in another's name, broadcasts, or says hello twice, is closed", async () => {
  await withRig(rig(), async (rig) => {
    const a = await rig.start("a");
    for (
      const line of ['mail 1 2 {"type":"ask"}', "chatroom c1 hi", "msg 1 2 3 hi", hello.trim()]
    ) {
      const raw = await rig.dial("a", `${hello}${line}\n`);
      await rig.until(`${line} closes`, () => raw.closed);
    }
    assertEquals(
      a.log.some((entry) => entry.startsWith("mail") || entry.startsWith("broadcast")),
      false,
    );
  });
});

Deno.test("Mesh: a client cannot become a box by a second hello", async () => {
  await withRig(rig(), async (rig) => {
    const a = await rig.start("a");
    const raw = await rig.dial("a", `${hello}hello {"box":"b"}\n`);
    await rig.until("it is closed", () => raw.closed);
    assertEquals(
      raw.lines.at(-1),
      'hello {"refused":"it\\u0020said\\u0020who\\u0020it\\u0020is\\u0020already"}',
    );
    assertEquals(a.mesh.links().map(({ kind }) => kind), [undefined]);
  });
});

Deno.test("Mesh: a box may turn a client away, and a silent connection is no client", async () => {
  await withRig(rig(), async (rig) => {
    await rig.start("a", { on: { clientCame: () => "not today" } });
    const raw = await rig.dial("a", hello);
    await rig.until("it is turned away", () => raw.closed);
    const nameless = await rig.dial("a", "hello {}\n");
    await rig.until("it is closed", () => nameless.closed);
  });
});

Deno.test("Mesh: a newer link of a client replaces the older", async () => {
  await withRig(rig(), async (rig) => {
    const a = await rig.start("a");
    const old = await rig.dial("a", hello);
    await rig.until("it is greeted", () => old.lines.length === 1);
    const fresh = await rig.dial("a", hello + 'mail c1 1 {"type":"ask"}\n');
    await rig.until("the older is closed", () => old.closed);
    await rig.until("its mail is there", () => a.count("from client") === 1);
    assertEquals(a.log, ["client c1", "client c1 left", "client c1", "from client c1 to 1 ask"]);
    const envelope = { from: agentId("1"), to: agentId("c1"), message: { type: "answer" } };
    assertEquals(a.mesh.sendToClient(agentId("c1"), envelope), "sent");
    await rig.until("the answer is there", () => fresh.lines.length === 2);
  });
});

Deno.test("Mesh: answers the pings of a client, and closes it once they stop", async () => {
  await withRig(rig(), async (rig) => {
    const a = await rig.start("a", { limits: { clientSilenceMs: 400 } });
    const silent = await rig.dial("a", hello);
    const raw = await rig.dial("a", hello.replace("c1", "c2"));
    for (let ping = 1; ping <= 5; ping++) {
      await raw.say("ping c2\n");
      await rig.until("it is answered", () => raw.lines.length === 1 + ping);
      assertEquals(raw.lines.at(-1), "ping a");
      await rig.clock.advance(299);
      assertEquals(raw.closed, false);
    }
    await rig.clock.advance(101);
    assertEquals(raw.closed, true);
    assertEquals(a.count("client c2 left"), 1);
    assertEquals(silent.closed, false, "a client that never sends pings is not timed");
  });
});

Deno.test("Mesh: what waits for silent clients has one limit, and the others are served", async () => {
  await withRig(rig(), async (rig) => {
    const backlog = new SendQueueLimit(1_000_000);
    const a = await rig.start("a", { limits: { backlog } });
    const b = await rig.start("b");
    await rig.until("a and b are linked", () => a.count("up b") === 1);
    const names = Array.from({ length: 40 }, (_, index) => `silent-${index}`);
    for (const name of names) await rig.dial("a", hello.replace("c1", name), false);
    const reader = await rig.dial("a", hello);
    await rig.until("all are in", () => a.count("client") === 41);
    const from = agentId("1");
    const text = "x".repeat(10_000);
    const send = (name: string, text: string) => {
      const to = agentId(name);
      return a.mesh.sendToClient(to, { from, to, message: { type: "answer", text } });
    };
    // Each alone could have 16 Mi characters.
    const outcomes = new Set(
      names.flatMap((name) => Array.from({ length: 50 }, () => send(name, text))),
    );
    assertEquals(outcomes, new Set(["sent", "refused"]));
    assertLessOrEqual(backlog.total, 1_000_000);
    assertEquals(send("c1", text), "sent");
    assertEquals(a.mesh.send(b.box, { from, to: from, message: { type: "put", text } }), "sent");
    await rig.until("both have it", () => reader.lines.length === 2 && b.count("mail a put") === 1);
    assertLessOrEqual(backlog.total, 1_000_000);
  });
});

Deno.test("Mesh: an entrance takes clients, but no boxes", async () => {
  const clients = new MemoryNetwork();
  await withRig(new Rig(["a", "b"], new MemoryNetwork()), async (rig) => {
    const a = await rig.start("a", { entrance: { transport: clients, address: "a" } });
    const { signal } = new AbortController();
    const lines = async (said: string) => {
      const connection = await clients.dial("a", signal);
      await connection.write(new TextEncoder().encode(said));
      const answer = await connection.read();
      connection.close();
      return new TextDecoder().decode(answer);
    };
    assertMatch(await lines('hello {"client":"kim"}\n'), /^hello /);
    assertEquals(await lines('hello {"box":"b"}\n'), "");
    assertMatch(JSON.stringify(a.notes), /claims to be .*b.*, at the entrance for clients/);
    assertEquals(a.count("up"), 0);
  });
});

Deno.test("Mesh: a full box admits commands, and probes even after many commands", async () => {
  await withRig(rig(), async (rig) => {
    await rig.start("a", { limits: { clientsMax: 1 } });
    let count = 0;
    const admits = async (fields = {}) => {
      const said = JSON.stringify({ client: `c${count++}`, ...fields });
      const raw = await rig.dial("a", `hello ${said}\n`);
      await rig.until("it is answered", () => raw.lines.length > 0);
      return !raw.lines[0]?.includes("refused");
    };
    assertEquals([await admits(), await admits()], [true, false]);
    for (let at = 0; at <= 64; at++) assertEquals(await admits({ command: true }), at < 64);
    assertEquals([await admits({ status: true }), await admits({ backsUp: true })], [true, true]);
  });
});

Deno.test("Mesh: an idle client gets heartbeats, and may be silent for longer", async () => {
  await withRig(rig(), async (rig) => {
    await rig.start("a");
    const idle = await rig.dial("a", `${hello}ping c1\nidle\n`);
    const woken = await rig.dial("a", `${hello.replace("c1", "c2")}idle\nping c2\n`);
    await rig.clock.advanceUntil("several heartbeats", () => idle.lines.length > 6);
    assertEquals([idle.lines.at(-1), idle.closed, woken.closed], ["ping a", false, true]);
  });
});
