// What a NATS server adds to the contract of a transport: it may be lost, and so may a message. The tests of the mesh
// run over NATS, too.

import { connect as connectSocket, createServer, type Socket } from "node:net";
import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { connect } from "@nats-io/transport-node";
import { eventually } from "../../eventually.ts";
import { freePorts } from "../shared/support.ts";
import { testMesh } from "../../rigs/mesh_contract.ts";
import { Rig, textMail, withRig } from "../../rigs/mesh_rig.ts";
import { natsForTests, NatsServer } from "../../rigs/nats_server.ts";
import { testTransport } from "../../rigs/transport_contract.ts";
import { NatsTransport } from "../../../transport/nats.ts";
import { pause } from "../../../transport/pause.ts";
import type { Connection } from "../../../transport/transport.ts";

const never = new AbortController().signal;
const server = await natsForTests();
if (server !== undefined) {
  testTransport("nats", () => ({ transport: new NatsTransport(server), address: "127.0.0.1:0" }));
  testMesh("nats", () => new NatsTransport(server));

  Deno.test("nats: names a server that cannot be reached", async () => {
    const transport = new NatsTransport({ url: "nats://127.0.0.1:1" });
    const reason = "cannot reach the NATS server 127.0.0.1:1: connection refused";
    for (const act of ["listen on", "dial"]) {
      const attempt = () => act === "dial" ? transport.dial("a:1", never) : transport.listen("a:1");
      await assertRejects(attempt, Error, `Cannot ${act} a:1: ${reason}`);
    }
  });

  Deno.test("nats: a box that is too busy to answer keeps its address", async () => {
    const transport = new NatsTransport(server);
    const busy = await connect({ servers: server.url });
    const subscription = busy.subscribe("ovid.busy:1", { callback() {} });
    await busy.flush();
    await assertRejects(() => transport.listen("busy:1"), Error, "the address is in use");
    subscription.unsubscribe();
    await busy.flush();
    (await transport.listen("busy:1")).close();
    await Promise.all([busy.close(), transport.close()]);
  });

  Deno.test("nats: of boxes that start at the same moment, exactly one gets the address", async () => {
    const transports = Array.from({ length: 3 }, () => new NatsTransport(server));
    // Once all are connected, each asks the server before any has its answer.
    for (const transport of transports) (await transport.listen("127.0.0.1:0")).close();
    const results = await Promise.allSettled(transports.map((each) => each.listen("same:1")));
    for (const result of results) if (result.status === "fulfilled") result.value.close();
    await Promise.all(transports.map((each) => each.close()));
    const refusal = "Cannot listen on same:1: the address is in use";
    const outcomes = results.map((each) =>
      "reason" in each ? each.reason.message.slice(0, refusal.length) : ""
    );
    assertEquals(outcomes.sort(), ["", refusal, refusal]);
  });

  Deno.test("nats: a box that has lost the server does not share an address that was taken meanwhile", async () => {
    const [first, second] = [new NatsTransport(server), new NatsTransport(server)];
    const listener = await first.listen("taken:1");
    const lost = assertRejects(() => listener.accept(), Error, "lost the NATS server");
    await first.close();
    await lost;
    const other = await eventually(
      "the address is free",
      () => second.listen("taken:1").catch(() => undefined),
    );
    await assertRejects(() => listener.accept(), Error, "the address is in use");
    for (const each of [listener, other]) each.close();
    await Promise.all([first.close(), second.close()]);
  });

  Deno.test("nats: a wildcard subscriber neither takes an address nor frees one", async () => {
    const watcher = await connect({ servers: server.url });
    for (const subject of [">", "ovid.127.0.0.*"]) watcher.subscribe(subject, { callback() {} });
    await watcher.flush();
    const [first, second] = [new NatsTransport(server), new NatsTransport(server)];
    const listener = await first.listen("127.0.0.1:5000");
    await assertRejects(() => second.listen("127.0.0.1:5000"), Error, "the address is in use");
    listener.close();
    await Promise.all([watcher.close(), first.close(), second.close()]);
  });

  Deno.test("nats: cuts what is written to the server's max_payload", async () => {
    const config = await Deno.makeTempFile();
    await Deno.writeTextFile(config, "max_payload: 1000");
    await using small = await NatsServer.start({ config });
    await withPair(small, async ({ near, far }) => {
      const sent = Uint8Array.from({ length: 70_000 }, (_, index) => index % 251);
      await near.write(sent);
      const got: number[] = [];
      while (got.length < sent.length) {
        const piece = await far.read();
        assert(piece !== undefined);
        got.push(...piece);
      }
      assertEquals(Uint8Array.from(got), sent);
    });
    await Deno.writeTextFile(config, "max_payload: 8");
    await using tiny = await NatsServer.start({ config });
    const listening = () => new NatsTransport(tiny).listen("a:1");
    await assertRejects(listening, Error, "has a max_payload of 8, expected at least 9");
    await Deno.remove(config);
  });

  Deno.test("nats: goes on with the next server of a list, and names all that fail", async () => {
    const first = await NatsServer.start();
    const second = await NatsServer.start();
    const transport = new NatsTransport({ url: `${first.url}, ${second.url}` });
    await withRig(new Rig(["a", "b"], transport), async (rig) => {
      const [a, b] = await rig.startAll();
      if (a === undefined || b === undefined) throw new Error("Cannot start two boxes");
      await first[Symbol.asyncDispose]();
      await rig.until("both links are back", () => a.count("up") + b.count("up") === 4);
      a.mesh.send(b.box, textMail("back"));
      await rig.until("mail arrives", () => b.count("mail a text back") === 1);
    });
    await second[Symbol.asyncDispose]();
    const lost = new NatsTransport({ url: `${first.url},${second.url}` });
    const { message } = await assertRejects(() => lost.listen("a:1"), Error);
    for (const { url } of [first, second]) assert(message.includes(new URL(url).host), message);
  });

  Deno.test("nats: a peer whose process has died is known to who writes to it", async () => {
    await withPair(server, async ({ near, far, farTransport }) => {
      await farTransport.close();
      await assertRejects(() => far.read(), Error, "lost the NATS server");
      let isOver = false;
      const read = near.read().finally(() => isOver = true);
      // The server takes what comes before it has noticed the death itself.
      for (; !isOver; await pause(1)) await near.write(new Uint8Array(1)).catch(() => {});
      assertEquals(await read, undefined);
    });
  });

  Deno.test("nats: a missing message breaks the connection", async () => {
    await withPair(server, async ({ near, far }) => {
      const other = await connect({ servers: server.url });
      const subject = Promise.withResolvers<string>();
      other.subscribe("ovid.>", { callback: (_, message) => subject.resolve(message.subject) });
      await other.flush();
      await near.write(new Uint8Array(1));
      // The 9th message to the same end, after the 2nd.
      other.publish(await subject.promise, Uint8Array.of(0, 0, 0, 0, 9, 1));
      assertEquals((await far.read())?.length, 1);
      await assertRejects(() => far.read(), Error, "lost a message");
      await other.close();
    });
  });

  Deno.test("nats: a peer that sends more than the reader grants is cut off", async () => {
    const transport = new NatsTransport(server);
    const listener = await transport.listen("127.0.0.1:0");
    const client = await connect({ servers: server.url });
    const answer = Promise.withResolvers<string>();
    client.subscribe("greedy", { callback: (_, { reply = "" }) => answer.resolve(reply) });
    // Room for one byte, then data without end.
    const dial = Uint8Array.of(1, 0, 0, 0, 0, 0, 0, 0, 1);
    client.publish(`ovid.${listener.address}`, dial, { reply: "greedy" });
    const far = await listener.accept();
    for (let number = 1; number < 10; number++) {
      const piece = new Uint8Array(1 << 16);
      piece[4] = number;
      client.publish(await answer.promise, piece);
    }
    // There is no room for the second byte, so this waits until the connection ends.
    const written = far?.write(new Uint8Array(2));
    await assertRejects(async () => await written, Error, "more than there was room for");
    for (const end of [far, listener]) end?.close();
    await Promise.all([client.close(), transport.close()]);
  });

  Deno.test("nats: a peer that claims to be another box is refused as over TCP", async () => {
    await withRig(new Rig(["a", "b", "c"], new NatsTransport(server)), async (rig) => {
      const [a, b] = await rig.startAll();
      // An unknown box, this box itself, one that it dials, and one whose link is alive.
      for (const box of ["x", "b", "a", "c"]) {
        const raw = await rig.dial("b", `ping ${box}\n`);
        await rig.until("the connection is closed", () => raw.closed);
        assertEquals(raw.lines, []);
      }
      assertMatch(JSON.stringify(b?.notes), /claims to be .*x.*, which is not in the grid/);
      assertEquals([a?.count("down"), b?.count("down")], [0, 0]);
    });
  });

  Deno.test("nats: names what the server does not let a box hear", async () => {
    const config = await Deno.makeTempFile();
    const user = 'user: ann, password: x, permissions: { subscribe: ["ovid-beat", "ovid.*.*"] }';
    await Deno.writeTextFile(config, `authorization { users = [{ ${user} }] }`);
    await using strict = await NatsServer.start({ config });
    const transport = new NatsTransport({ url: strict.url.replace("//", "//ann:x@") });
    const listening = () => transport.listen("127.0.0.1:5000");
    await assertRejects(listening, Error, 'Subscription to "ovid.127.0.0.1:5000"');
    await transport.close();
    await Deno.remove(config);
  });

  Deno.test("nats: the beats of many earlier programs do not hide those of a peer", async () => {
    await withPair(server, async ({ near, far, farTransport }) => {
      const client = await connect({ servers: server.url });
      for (let program = 0; program < 12_000; program++) {
        client.publish("ovid-beat", undefined, { reply: `program${program}` });
        if (program % 6000 > 0) continue;
        await client.flush();
        farTransport.beat();
        await far.write(new Uint8Array(1));
        await near.read();
      }
      await client.flush();
      await far.write(new Uint8Array(1));
      await near.read();
      assert(near.aliveAt !== undefined);
      await client.close();
    });
  });

  Deno.test("nats: a listener returns, even if the server is lost again meanwhile", async () => {
    // Ends a connection to the server as soon as a program asks for `cutsAt`.
    let cutsAt: string | undefined;
    const sockets = new Set<Socket>();
    const way = createServer((near) => {
      const far = connectSocket(Number(new URL(server.url).port), "127.0.0.1");
      for (const end of [near, far]) sockets.add(end.on("error", () => {}));
      near.on("close", () => far.destroy());
      far.on("close", () => near.destroy()).pipe(near);
      near.on("data", (bytes) => {
        if (cutsAt === undefined || !bytes.includes(cutsAt)) return far.write(bytes);
        cutsAt = undefined;
        near.destroy();
      });
    });
    await new Promise<void>((done) => way.listen(0, "127.0.0.1", done));
    const { port } = way.address() as { port: number };
    const transport = new NatsTransport({ url: `nats://127.0.0.1:${port}` });
    const listener = await transport.listen("127.0.0.1:0");
    const lost = assertRejects(() => listener.accept(), Error, "lost the NATS server");
    cutsAt = `SUB ovid.${listener.address}`;
    for (const socket of sockets) socket.destroy();
    await lost;
    const accept = (): Promise<Connection | undefined> => listener.accept().catch(accept);
    const accepted = accept();
    const other = new NatsTransport(server);
    const dial = (): Promise<Connection> => other.dial(listener.address, never).catch(dial);
    for (const end of [await dial(), await accepted, listener]) end?.close();
    assertEquals(cutsAt, undefined);
    await Promise.all([transport.close(), other.close()]);
    way.close();
  });

  Deno.test("nats: a server that restarts costs each link once", async () => {
    const [port = 0] = freePorts(1);
    const first = await NatsServer.start({ port });
    const options = { url: first.url };
    await withRig(new Rig(["a", "b"], new NatsTransport(options)), async (rig) => {
      const [a, b] = await rig.startAll();
      if (a === undefined || b === undefined) throw new Error("Cannot start two boxes");
      await first[Symbol.asyncDispose]();
      await rig.until("both links are down", () => a.count("down b") + b.count("down a") === 2);
      await using _second = await NatsServer.start({ port });
      await rig.untilLinked([a, b]);
      a.mesh.send(b.box, textMail("back"));
      await rig.until("mail arrives", () => b.count("mail a text back") === 1);
      assertEquals([a.count("up"), b.count("up")], [2, 2]);
    });
  });
}

/** A connection between two transports with a connection to the server each. */
async function withPair(
  server: NatsServer,
  body: (
    pair: {
      readonly near: Connection;
      readonly far: Connection;
      readonly farTransport: NatsTransport;
    },
  ) => Promise<void>,
): Promise<void> {
  const nearTransport = new NatsTransport(server);
  const farTransport = new NatsTransport(server);
  const listener = await farTransport.listen("127.0.0.1:0");
  const near = await nearTransport.dial(listener.address, never);
  const far = await listener.accept();
  if (far === undefined) throw new Error("Cannot accept: the listener says that it is closed");
  try {
    await body({ near, far, farTransport });
  } finally {
    for (const end of [near, far, listener]) end.close();
    await Promise.all([nearTransport.close(), farTransport.close()]);
  }
}
