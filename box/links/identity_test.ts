// A box that asks for certificates, and attempts to reach its agents, its master port and its HTTP port.

import { createServer, type Socket } from "node:net";
import { connect as connectPlain } from "node:net";
import { connect as connectTls, createServer as createTlsServer } from "node:tls";
import type { ConnectionOptions } from "node:tls";
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { TestClock } from "../../tests/rigs/clock.ts";
import { Authority, days } from "../../tests/rigs/certificates.ts";
import { Grounds } from "../../tests/rigs/boxes.ts";
import { boxA, boxB } from "../../tests/rigs/hosts.ts";
import { meshLimitsDefault } from "../../transport/mesh/mesh_options.ts";
import { tls, type TlsKeys } from "../../transport/tls.ts";
import type { Transport } from "../../transport/transport.ts";
import { eventually } from "../../tests/eventually.ts";
import { certify } from "../../admin/keys/certificates.ts";
import { slow } from "../../tests/rigs/slow.ts";

/** Prints whatever reaches it. */
const diary = defineAgent({
  type: "diary",
  version: 1,
  doc: "Prints whatever reaches it.",
  attrs: z.object({}),
  protocol: { note: z.object({ by: z.string() }) },
  devices: ["terminal", "http"],
  init: () => ({}),
  start: (_state, ctx) => ctx.output("http", { type: "listen", hostname: "127.0.0.1", port: 0 }),
  on: {
    note: (_state, { by }, ctx) => ctx.output("terminal", { type: "print", text: by }),
  },
  onDevice: {
    http(_state, event, ctx) {
      if (event.type !== "request") return;
      ctx.output("terminal", { type: "print", text: event.method });
      const answer = { status: 200, contentType: "text/plain", body: "secret" };
      ctx.output("http", { type: "respond", id: event.id, ...answer });
    },
  },
});

const lines = { diary: { type: "diary", box: boxA }, boss: { type: "diary", box: boxB } };
const authority = new Authority();

/** Notes where it listens: for boxes first, then for masters, then for HTTP. */
function noting(transport: Transport, addresses: string[]): Transport {
  return {
    dial: (address, signal) => transport.dial(address, signal),
    async listen(address) {
      const listener = await transport.listen(address);
      addresses.push(listener.address);
      return listener;
    },
  };
}

interface Attempt {
  /** What it shows; undefined for a connection without TLS. */
  readonly tls?: ConnectionOptions;
  readonly port: "boxes" | "masters" | "http";
  readonly says: string | Uint8Array;
}

const note = 'mail boss diary {"type":"note","by":"boss"}\n';
const asBoxB = `hello {"box":"${boxB}"}\n${note}`;
const asClient = (name: string) =>
  `hello {"client":"${name}"}\nmail ${name} diary {"type":"note","by":"${name}"}\n`;
const request = (method: string) =>
  `${method} / HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n`;

slow.test("Box with certificates: only the right one reaches an agent, a master port, or an HTTP port", async () => {
  const own = await authority.own;
  const foreign = new Authority();
  const keys = await authority.keysFor("box", boxA);
  const [b, c, reader, writer, other, controller] = await Promise.all([
    authority.keysFor("box", boxB),
    authority.keysFor("box", "127.0.0.1:5002"),
    authority.keysFor("read", "reader"),
    authority.keysFor("write", "writer"),
    authority.keysFor("write", "other"),
    authority.keysFor("control", "controller"),
  ]);
  const signedByClient = await certify(writer, { role: "box", name: boxB }, days(-1, 1));

  const addresses: string[] = [];
  const transport = noting(tls({ keys: () => keys, handshakeMs: 60_000 }), addresses);
  await using place = await new Grounds(lines, [diary], transport, new TestClock())
    .start(boxA, { masterPort: 0, addressOf: () => "127.0.0.1:0" });
  await eventually("it listens for HTTP", () => addresses.length === 3);
  const portOf = (attempt: Pick<Attempt, "port">) =>
    Number(addresses[["boxes", "masters", "http"].indexOf(attempt.port)]?.split(":")[1]);

  const open = (attempt: Attempt): Socket => {
    const where = { host: "127.0.0.1", port: portOf(attempt) };
    const socket = attempt.tls === undefined
      ? connectPlain(where, () => socket.write(attempt.says))
      : connectTls({ ...where, ...attempt.tls, rejectUnauthorized: false }, () => {
        socket.write(attempt.says);
      });
    return socket;
  };
  /** What the other end says until it closes. */
  const hear = (socket: Socket) =>
    new Promise<string>((done) => {
      let heard = "";
      socket.on("data", (bytes) => heard += bytes);
      socket.on("error", () => {});
      socket.on("close", () => done(heard));
    });

  // A connection that is allowed, recorded on its way.
  const recorded: Uint8Array[] = [];
  const relay = createServer((near) => {
    const far = connectPlain(portOf({ port: "boxes" }), "127.0.0.1");
    near.on("data", (bytes) => (recorded.push(bytes), far.write(bytes)));
    far.pipe(near);
    near.on("close", () => far.destroy());
  });
  await new Promise<void>((done) => relay.listen(0, "127.0.0.1", done));
  const { port } = relay.address() as { port: number };
  const good = connectTls({ port, host: "127.0.0.1", ...b, rejectUnauthorized: false }, () => {
    good.write(asBoxB);
  });
  good.on("error", () => {});
  await eventually("the real box is heard", () => place.printed() === "boss\n");
  good.destroy();
  relay.close();
  const record = new Uint8Array(recorded.flatMap((bytes) => [...bytes]));

  // A client that stays, so that another may want its name.
  const first = open({ tls: writer, port: "boxes", says: asClient("writer-1") });
  await eventually("a client is heard", () => place.printed() === "boss\nwriter-1\n");
  const before = place.printed();

  const boxes = { port: "boxes", says: asBoxB } as const;
  const attempts: { readonly [what: string]: Attempt } = {
    "no TLS, as a box": boxes,
    "no TLS, as a box that greets as GoOvid does": { ...boxes, says: `ping ${boxB}\n${note}` },
    "no TLS, as a client": { ...boxes, says: asClient("c") },
    "no certificate": { ...boxes, tls: {} },
    "an older version of TLS": { ...boxes, tls: { ...b, maxVersion: "TLSv1.2" } },
    "a foreign authority": { ...boxes, tls: await foreign.keysFor("box", boxB) },
    "an expired certificate": {
      ...boxes,
      tls: await authority.keysFor("box", boxB, days(-2, -1)),
    },
    "a certificate that is not valid yet": {
      ...boxes,
      tls: await authority.keysFor("box", boxB, days(0.5, 1)),
    },
    "a certificate signed by a client": { ...boxes, tls: { ...writer, ...signedByClient } },
    "the certificate of the authority itself": { ...boxes, tls: own },
    "a certificate whose name contains that of a box": {
      ...boxes,
      tls: await authority.keysFor("write", `x, URI:ovid:box/${boxB}`),
    },
    "another box's certificate": { ...boxes, tls: c },
    "another box's certificate, in a ping": { ...boxes, tls: c, says: `ping ${boxB}\n${note}` },
    "the certificate of the box itself": { ...boxes, tls: keys },
    "a client's certificate, as a box": { ...boxes, tls: controller },
    "a client that speaks as an agent": { ...boxes, tls: writer, says: asClient("boss") },
    "a client that takes another's name": { ...boxes, tls: other, says: asClient("writer-1") },
    "a client that may only read": { ...boxes, tls: reader, says: asClient("reader-1") },
    "a recorded connection": { ...boxes, says: record },
    "a master without TLS": { port: "masters", says: "alive\n" },
    "a master without a certificate": { port: "masters", tls: {}, says: "alive\n" },
    "a master that may only write": { port: "masters", tls: writer, says: "alive\n" },
    "a box as a master": { port: "masters", tls: b, says: "alive\n" },
    "HTTP without TLS": { port: "http", says: request("GET") },
    "HTTP without a certificate": { port: "http", tls: {}, says: request("GET") },
    "HTTP POST of a client that may only read": {
      ...{ port: "http", tls: reader, says: request("POST") },
    },
  };
  await Promise.all(
    Object.entries(attempts).map(async ([what, attempt]) => {
      const socket = open(attempt);
      // After a refusal the HTTP port lingers, and the clock stands still.
      if (what.startsWith("HTTP POST")) socket.once("data", () => socket.destroy());
      const words = await hear(socket);
      if (what.startsWith("HTTP POST")) return assertStringIncludes(words, "403");
      // A client is told why.
      if (what.startsWith("a client that")) return assertStringIncludes(words, '"refused":');
      // Without TLS they hear its handshake or an alert, but no word of the box.
      assertEquals(
        attempt.tls === undefined ? words.match(/ping|hello|alive|HTTP/) : words || null,
        null,
        what,
      );
    }),
  );
  assertEquals(place.printed(), before);
  const refusal = "the certificate of client reader allows it to read, not to write";
  assert(place.logged().some((line) => line.includes(refusal)));
  assertEquals(first.destroyed, false);
  first.destroy();

  // The same words with the right certificates.
  const master = open({ port: "masters", tls: controller, says: "alive\n" });
  master.once("data", () => master.destroy());
  assertStringIncludes(await hear(master), "alive");
  const page = open({ port: "http", tls: reader, says: request("GET") });
  assertStringIncludes(await hear(page), "secret");
});

Deno.test("Box with certificates: says nothing to a program that listens in the place of another box", async () => {
  const keys = await authority.keysFor("box", boxB);
  const impostors: { readonly [what: string]: TlsKeys } = {
    "a client": await authority.keysFor("control", "controller"),
    "another box": await authority.keysFor("box", "127.0.0.1:5002"),
    "a foreign authority": await new Authority().keysFor("box", boxA),
    "expired": await authority.keysFor("box", boxA, days(-2, -1)),
  };
  for (const [what, shown] of Object.entries(impostors)) {
    let heard = "";
    let ends = 0;
    const server = createTlsServer({ ...shown }, (socket) => {
      socket.on("data", (bytes) => heard += bytes);
      socket.on("error", () => {});
    });
    server.on("connection", (socket) => socket.on("close", () => ends++));
    server.on("tlsClientError", (_error, socket) => socket.destroy());
    await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
    const { port } = server.address() as { port: number };
    const addressOf = (box: string) => `127.0.0.1:${box === boxA ? port : 0}`;
    const clock = new TestClock();
    const place = await new Grounds(lines, [diary], tls({ keys: () => keys }), clock)
      .start(boxB, { addressOf });
    await clock.until(`${what} is left alone`, () => ends >= 2, {
      skipMsMax: meshLimitsDefault.redialMsMax,
    });
    await place[Symbol.asyncDispose]();
    server.close();
    assertEquals(heard, "", what);
  }
});
