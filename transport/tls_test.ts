import { Buffer } from "node:buffer";
import { connect } from "node:tls";
import { assertEquals, assertRejects } from "@std/assert";
import { Authority, days } from "../tests/rigs/certificates.ts";
import { testTransport } from "../tests/rigs/transport_contract.ts";
import { formatRevocation } from "./identity.ts";
import { tcp } from "./tcp.ts";
import { tls as hastyTls, type TlsKeys, type TlsOptions } from "./tls.ts";
import { tlsOver } from "./tls_over.ts";
import type { Connection } from "./transport.ts";
import { slow } from "../tests/rigs/slow.ts";

const never = new AbortController().signal;
const authority = new Authority();
const keys = await authority.keysFor("box", "127.0.0.1:5000");

/** The runtime times a handshake, so no test clock reaches it. This limit only guards against hanging. */
const tls = (options: TlsOptions) => hastyTls({ handshakeMs: 60_000, ...options });

testTransport("tls", () => ({ transport: tls({ keys: () => keys }), address: "127.0.0.1:0" }));

Deno.test("tls() reads the certificates anew for each connection, and uses the last ones if it cannot", async () => {
  let current: TlsKeys | undefined = keys;
  const refused: string[] = [];
  const transport = tls({
    keys() {
      if (current === undefined) throw new Error("no such file");
      return current;
    },
    refused: (reason) => refused.push(reason),
  });
  const listener = await transport.listen("127.0.0.1:0");
  const names = async () => {
    const dialled = tls({ keys: () => keys }).dial(listener.address, never);
    const ends = [await dialled, await listener.accept()];
    for (const end of ends) end?.close();
    return ends.map((end) => end?.identity?.name);
  };
  assertEquals(await names(), ["127.0.0.1:5000", "127.0.0.1:5000"]);
  current = await authority.keysFor("box", "127.0.0.1:5001");
  assertEquals(await names(), ["127.0.0.1:5001", "127.0.0.1:5000"]);
  current = undefined;
  assertEquals(await names(), ["127.0.0.1:5001", "127.0.0.1:5000"]);
  assertEquals(refused, ["used the previous certificate: no such file"]);
  listener.close();
});

Deno.test("tls() accepts no connection if the authority's certificate is empty", async () => {
  const transport = tls({ keys: () => ({ ...keys, ca: "" }) });
  await assertRejects(() => transport.listen("127.0.0.1:0"), Error, "authority is missing");
  await assertRejects(() => transport.dial("127.0.0.1:1", never), Error, "authority is missing");
});

slow.test("tls() limits how many connections are in their handshake, and keeps the others", async () => {
  const transport = tls({ keys: () => keys });
  const listener = await transport.listen("127.0.0.1:0");
  const near = await transport.dial(listener.address, never);
  const far = await listener.accept();
  const silent = await Promise.all(
    Array.from({ length: 300 }, () => tcp.dial(listener.address, never)),
  );
  const ends = silent.map((each) => each.read().catch(() => undefined));
  assertEquals(await Promise.race(ends), undefined);
  await near.write(new Uint8Array([7]));
  assertEquals(await far?.read(), Buffer.from([7]));
  listener.close();
  await Promise.all(ends);
  for (const end of [...silent, near, far]) end?.close();
});

Deno.test("tls() dials boxes only", async () => {
  const client = await authority.keysFor("control", "ops");
  const listener = await tls({ keys: () => client }).listen("127.0.0.1:0");
  await assertRejects(() => tls({ keys: () => keys }).dial(listener.address, never), Error);
  listener.close();
});

Deno.test("tls() refuses a certificate from the moment it is revoked, and ends its connections", async () => {
  const [lost, ours] = await Promise.all(
    ["127.0.0.1:5001", "127.0.0.1:5002"].map((name) => authority.keysFor("box", name)),
  ) as [TlsKeys, TlsKeys];
  const now = new Date();
  const renewed = await authority.keysFor("box", "127.0.0.1:5001", days(0, 1));
  let { ca } = keys;
  const refused: string[] = [];
  const transport = tls({ keys: () => ({ ...keys, ca }), refused: (why) => refused.push(why) });
  const listener = await transport.listen("127.0.0.1:0");
  const link = async (shown: TlsKeys) => {
    const near = await tls({ keys: () => shown }).dial(listener.address, never);
    return { near, far: await listener.accept() };
  };
  const [before, other] = [await link(lost), await link(ours)];

  now.setMilliseconds(0);
  ca += `${formatRevocation({ role: "box", name: "127.0.0.1:5001" }, now)}\n`;
  const after = await link(renewed);
  await assertRejects(async () => await before.far?.read(), Error, "its certificate is revoked");
  await other.near.write(new Uint8Array([7]));
  assertEquals(await other.far?.read(), Buffer.from([7]));

  const late = await tls({ keys: () => lost }).dial(listener.address, never);
  assertEquals(await late.read().catch(() => undefined), undefined);
  assertEquals(refused, ["its certificate is revoked"]);
  // The one who dials looks, too.
  const thief = await tls({ keys: () => lost }).listen("127.0.0.1:0");
  await assertRejects(() => transport.dial(thief.address, never), Error, "is revoked");
  const ends = [before, other, after].flatMap(({ near, far }) => [near, far]);
  for (const end of [...ends, late, listener, thief]) end?.close();
});

for (const [name, make] of [["tls", tls], ["tlsOver", tlsOver.bind(undefined, tcp)]] as const) {
  Deno.test(`${name}() says whose certificate has expired, and calls no other one expired`, async () => {
    const box = "127.0.0.1:5000";
    const expired = await authority.keysFor("box", box, days(-2, -1));
    const foreign = { ...await new Authority().keysFor("box", box), ca: keys.ca };
    const cases = [
      [expired, keys, "its certificate has expired on"],
      [await authority.keysFor("box", box, days(1, 2)), keys, "its certificate is valid from"],
      [foreign, keys, "its certificate is not signed by this grid's authority"],
      [keys, expired, "this program's own certificate has expired on"],
    ] as const;
    for (const [far, near, words] of cases) {
      const listener = await make({ keys: () => far }).listen("127.0.0.1:0");
      const ends: Connection[] = [];
      const accepting = (async () => {
        for (let end; (end = await listener.accept()) !== undefined;) ends.push(end);
      })();
      await assertRejects(
        () => make({ keys: () => near }).dial(listener.address, never),
        Error,
        words,
      );
      listener.close();
      await accepting;
      for (const end of ends) end.close();
    }
  });
}

Deno.test("tls() refuses a client whose certificate has expired, and says so", async () => {
  const refused = Promise.withResolvers<string>();
  const listener = await tls({ keys: () => keys, refused: refused.resolve }).listen("127.0.0.1:0");
  const expired = await authority.keysFor("write", "old", days(-2, -1));
  const port = Number(listener.address.split(":")[1]);
  const socket = connect({ host: "127.0.0.1", port, ...expired }).on("error", () => {});
  assertEquals(await refused.promise, "its certificate has expired, or is of another authority");
  socket.destroy();
  listener.close();
});
