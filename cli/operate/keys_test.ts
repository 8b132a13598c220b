import { X509Certificate } from "node:crypto";
import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { join } from "@std/path";
import { describeProblem } from "../../core/config/problem.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { parseCall } from "../shell/command.ts";
import { readCertificate } from "../../admin/keys/certificates.ts";
import { command } from "./keys.ts";
import { clientHere, openTransport } from "../../admin/keys/security.ts";
import { warnOfExpiry } from "../grid/security.ts";
import { slow } from "../../tests/rigs/slow.ts";

const security = { ca: "keys/ca.crt", cert: "keys/{name}.crt", key: "keys/{name}.key" };
const agents = { 1: { type: "dummy", box: "10.0.0.1:5000" } };

slow.test("ovid keys: keeps existing files, and only their owner reads private keys", async () => {
  const folder = await Deno.makeTempDir({ prefix: "ovid-keys-" });
  const file = join(folder, "grid.json");
  const keys = async (...args: string[]) => {
    const call = parseCall(command, [file, ...args]);
    return call === undefined ? undefined : await command.run(call);
  };
  const read = (name: string) => Deno.readTextFile(join(folder, "keys", name));
  try {
    await Deno.writeTextFile(file, JSON.stringify({ agents }));
    await assertRejects(() => keys("--insecure"), Error, 'it does not say where; add "security"');
    const text = JSON.stringify({ agents, security });
    await Deno.writeTextFile(file, text);
    await keys("--days", "20");
    const names = ["10.0.0.1_5000", "ca", "client"];
    for (const name of names) {
      const { mode } = await Deno.stat(join(folder, "keys", `${name}.key`));
      if (Deno.build.os !== "windows") assertEquals((mode ?? 0) & 0o777, 0o600, name);
    }
    const before = await Promise.all(names.map((name) => read(`${name}.crt`)));
    await keys();
    assertEquals(await Promise.all(names.map((name) => read(`${name}.crt`))), before);

    const { grid, source } = parseGrid(text, file);
    const warnings = async () =>
      grid === undefined ? [] : (await warnOfExpiry(grid, source)).map(describeProblem);
    assertEquals((await warnings()).length, 2);
    assertMatch(
      (await warnings())[0] ?? "",
      /warning: security.cert names .*10.0.0.1_5000.crt, which expires on/,
    );
    await assertRejects(
      () => keys("--client", "ca", "--renew"),
      Error,
      "ca.crt is that of the auth",
    );
    await keys("--renew");
    assertEquals(await warnings(), []);
    assertEquals(await read("ca.crt"), before[1]);
    await Deno.writeTextFile(join(folder, "keys", "client.crt"), "half a cert");
    assertMatch((await warnings()).join(), /client.crt, which is not a certificate/);
    await keys("--renew");
    const revokedBefore = new Date(Math.floor(Date.now() / 1000) * 1000);
    const stolen = await Promise.all(["crt", "key"].map((end) => read(`10.0.0.1_5000.${end}`)));
    // A hard link stays with a file that is replaced, as the mount of a container does.
    await Deno.link(join(folder, "keys", "ca.crt"), join(folder, "keys", "mounted"));
    await keys("--revoke", "10.0.0.1:5000");
    const lines = (await read("mounted")).split("\n");
    const revocation = /^Revoked: box 10.0.0.1:5000 before (.*)$/.exec(lines.at(-2) ?? "");
    assert(Date.parse(revocation?.[1] ?? "") >= revokedBefore.getTime());
    await assertRejects(() => read("10.0.0.1_5000.crt"), Deno.errors.NotFound);
    for (const [index, end] of ["crt", "key"].entries()) {
      await Deno.writeTextFile(join(folder, "keys", `10.0.0.1_5000.${end}`), stolen[index] ?? "");
    }
    const use = () => openTransport({ file, security }, "10.0.0.1:5000");
    await assertRejects(use, Error, "10.0.0.1_5000.crt is revoked");
    await keys("--renew");
    await use();
    const { validFrom } = new X509Certificate(await read("10.0.0.1_5000.crt"));
    assertEquals(Date.parse(validFrom), Date.parse(revocation?.[1] ?? ""));
    assertEquals(await warnings(), []);
    await assertRejects(() => keys("--revoke", "a b"), Error, 'Cannot revoke "a b"');
    await assertRejects(() => keys("--revoke", "ca"), Error, "ca.crt is that of the auth");
    await assertRejects(() => keys("--revoke", "client", "--renew"), Error, "with other flags");
    const [, , client] = before;
    await Deno.copyFile(join(folder, "keys", "ca.key"), join(folder, "keys", "client.key"));
    const fault = "client.key is not the private key of";
    await assertRejects(() => openTransport({ file, security }, "client"), Error, fault);
    assert(await read("client.crt") !== client);
    assertEquals(await keys(), 1, "an existing certificate that cannot be used");
    await Deno.remove(join(folder, "keys", "client.key"));
    assertEquals(await keys(), 0, "a lost private key is written again");
    assertEquals(await keys("--client", "viewer"), 0);
    assertEquals(await keys("--client", "viewer", "--may", "read"), 1, "it may write");
    await Deno.copyFile(join(folder, "keys", "client.key"), join(folder, "keys", "ca.key"));
    await assertRejects(() => keys("--renew"), Error, "ca.key is not the private key of");
    const combined = { ...security, key: security.cert };
    await Deno.writeTextFile(file, JSON.stringify({ agents, security: combined }));
    await assertRejects(() => keys(), Error, "one file for two purposes");
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

Deno.test("clientHere() is the box of this machine if there is no certificate for a client", async () => {
  const folder = await Deno.makeTempDir({ prefix: "ovid-keys-" });
  const boxes = { ...agents, 2: { type: "dummy", box: "10.0.0.2:5000" } };
  const { grid } = parseGrid(
    JSON.stringify({ agents: boxes, security: { ...security, cert: "{name}.crt" } }),
    join(folder, "grid.json"),
  );
  assert(grid !== undefined);
  const found = [clientHere(grid)];
  for (const name of ["10.0.0.2_5000", "client"]) {
    await Deno.writeTextFile(join(folder, `${name}.crt`), "");
    found.push(clientHere(grid));
  }
  assertEquals(found, ["client", "10.0.0.2:5000", "client"]);
  await Deno.remove(folder, { recursive: true });
});

/** A folder with a grid, and the command to write its keys. */
async function withKeys(grid: object) {
  const folder = await Deno.makeTempDir({ prefix: "ovid-keys-" });
  const file = join(folder, "grid.json");
  await Deno.writeTextFile(file, JSON.stringify(grid));
  return {
    file,
    path: (name: string) => join(folder, name),
    certificate: (name: string) => new X509Certificate(Deno.readTextFileSync(join(folder, name))),
    async keys(...args: string[]) {
      const call = parseCall(command, [file, ...args]);
      return call === undefined ? undefined : await command.run(call);
    },
    [Symbol.asyncDispose]: () => Deno.remove(folder, { recursive: true }),
  };
}

slow.test("ovid keys --renew renews every client, and changes no right", async () => {
  for (const cert of ["keys/{name}.crt", "{name}/tls.crt", "keys/a-{name}-{name}.pem"]) {
    const grid = { agents, security: { ...security, cert } };
    await using folder = await withKeys(grid);
    const { keys, certificate, path, file } = folder;
    const place = (name: string) => cert.replaceAll("{name}", name);
    const clients = { viewer: "read", ops: "control", client: "read" };
    const all = () => Object.keys(clients).map((name) => certificate(place(name)));
    const rights = () => all().map(({ subjectAltName }) => subjectAltName);
    const wanted = Object.entries(clients).map(([name, may]) => `URI:ovid:${may}/${name}`);
    for (const [name, may] of Object.entries(clients)) {
      await keys("--client", name, "--may", may, "--days", "1");
    }
    const parsed = parseGrid(JSON.stringify(grid), file);
    assert(parsed.grid !== undefined);
    assertEquals((await warnOfExpiry(parsed.grid, parsed.source)).length, 3);
    await keys("--client", "lost");
    const stolen = await Deno.readTextFile(path(place("lost")));
    await keys("--revoke", "lost");
    await Deno.writeTextFile(path(place("lost")), stolen);
    assertEquals(await keys("--renew"), 0);
    assertEquals(await warnOfExpiry(parsed.grid, parsed.source), []);
    assertEquals(await Deno.readTextFile(path(place("lost"))), stolen);
    assertEquals(rights(), wanted);
    await Deno.remove(path("keys/ops.key"));
    await keys("--client", "ops");
    await keys("--client", "viewer", "--renew");
    assertEquals(rights(), wanted);
    await Deno.writeTextFile(path(place("viewer")), "half a cert");
    assertEquals(await keys("--renew"), 1);
    await assertRejects(() => keys("--client", "viewer", "--renew"), Error, "--may RIGHT");
    await keys("--client", "viewer", "--renew", "--may", "write");
    assertEquals(rights()[0], "URI:ovid:write/viewer");
  }
});

Deno.test("ovid keys: the certificate of a box names where its gateway serves", async () => {
  const box = "10.0.0.1:5000";
  const served = { public: true, hostname: "10.9.9.9", hosts: ["locks.example", "fd00::7"] };
  const attrs = { client: "c", port: 8080, token: "0123456789abcdef", ...served };
  await using folder = await withKeys({
    agents: {
      c: { type: "gobby_client", box, attrs: { servers: ["locks/s1"] } },
      g: { type: "gobby_gateway", box, attrs },
      locks: { type: "gobby", boxes: ["10.0.0.2:5000"] },
    },
    security,
  });
  await folder.keys();
  const hostsOf = (name: string) =>
    readCertificate(Deno.readTextFileSync(folder.path(`keys/${name}_5000.crt`)))?.hosts;
  const loopback = ["127.0.0.1", "::1", "localhost"];
  assertEquals(hostsOf("10.0.0.1"), ["10.0.0.1", ...loopback, served.hostname, ...served.hosts]);
  assertEquals(hostsOf("10.0.0.2"), ["10.0.0.2", ...loopback]);
  const own = folder.certificate("keys/10.0.0.1_5000.crt");
  assertEquals([own.checkIP("127.0.0.1"), own.checkHost("locks.example")], [
    "127.0.0.1",
    "locks.example",
  ]);
});
