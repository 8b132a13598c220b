// A real grid whose boxes and clients talk by mutual TLS, while every certificate is replaced.

import { assertEquals, assertRejects } from "@std/assert";
import { GobbyClient } from "../../../client/gobby.ts";
import { tls, type TlsKeys } from "../../../transport/tls.ts";
import { eventually } from "../../eventually.ts";
import { ovid, Running, Workspace } from "../shared/support.ts";

const upMsMax = 60_000;

Deno.test("three boxes keep working while all certificates are replaced, even that of the authority", async () => {
  using workspace = new Workspace().copy("examples", "machines");
  const grid = workspace.file("grid.json");
  const { agents } = JSON.parse(await Deno.readTextFile(grid));
  const boxes: string[] = agents.locks.boxes;
  const read = (name: string) => Deno.readTextFileSync(workspace.file(`keys/${name}`));
  const keys = (): TlsKeys => ({
    ca: read("ca.crt"),
    cert: read("client.crt"),
    key: read("client.key"),
  });
  const start = (box: string, ...flags: string[]) =>
    new Running(["box", grid, box, "--supervised", ...flags]);

  assertEquals((await ovid(["keys", grid])).stdout, "4 certificates written, 0 kept\n");
  const old = keys();
  await using running = new AsyncDisposableStack();
  const [first, ...others] = boxes.map((box) => running.use(start(box, "--new")));
  await using gobby = new GobbyClient({
    servers: Object.fromEntries(boxes.map((box, index) => [`locks/s${index + 1}`, box])),
    transport: tls({ keys }),
    deadlineMs: upMsMax,
    warn() {},
  });
  await gobby.put("count", "0");

  // A new authority, so that nothing signed by the old one is accepted any more.
  for (const name of ["ca.crt", "ca.key"]) await Deno.remove(workspace.file(`keys/${name}`));
  const renewed = await ovid(["keys", grid, "--renew"]);
  assertEquals(renewed.stdout, "4 certificates written, 0 kept\n");
  await gobby.put("count", "1");

  // The first box comes back with new certificates, and the others take it in.
  await first?.[Symbol.asyncDispose]();
  const again = running.use(start(boxes[0] ?? ""));
  await eventually("the box is linked", () => again.linksMade() >= others.length, upMsMax);
  await gobby.put("count", "2");
  assertEquals((await gobby.get("count"))?.value, "2");

  const address = boxes[1] ?? "";
  const { signal } = new AbortController();
  await assertRejects(() => tls({ keys: () => old }).dial(address, signal), Error, "Cannot dial");
  const shown = { ...old, ca: keys().ca };
  const refused = await tls({ keys: () => shown }).dial(address, signal);
  await refused.write(new TextEncoder().encode('hello {"client":"c"}\n')).catch(() => {});
  assertEquals(await refused.read().catch(() => undefined), undefined);
  refused.close();
});
