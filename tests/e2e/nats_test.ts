// A grid whose boxes reach each other through a NATS server only.

import { assertEquals } from "@std/assert";
import { natsForTests } from "../rigs/nats_server.ts";
import { eventually } from "../eventually.ts";
import { onFreePorts, ovid, projectPath, Running, Workspace } from "./support.ts";

const nats = await natsForTests();

Deno.test({
  name: "ovid box: over NATS, boxes prove who they are to each other, and clients come by TCP",
  ignore: nats === undefined,
  async fn() {
    using workspace = new Workspace();
    const path = workspace.file("grid.json");
    const { $schema: _, ...agents } = JSON.parse(
      onFreePorts(await Deno.readTextFile(projectPath("examples/kvs/grid.json"))),
    );
    const links = { nats: nats?.url };
    const security = { ca: "keys/ca.crt", cert: "keys/{name}.crt", key: "keys/{name}.key" };
    await Deno.writeTextFile(path, JSON.stringify({ agents, links, security }));
    assertEquals((await ovid(["keys", path])).code, 0);
    await using boxes = new Running(["box", path]);
    await boxes.type("put a 1\n");
    await eventually("the other box answers", () => boxes.stdout === "ok\n", 60_000);
    await using client = new Running(["trace", path]);
    const traces = () => client.stderr.split(" traces 127.0.0.1:").length > 2;
    await eventually("a client is linked to both boxes", traces, 60_000);
    await boxes.type("get a\n");
    await eventually("it sees mail", () => client.stdout.includes(" get "), 60_000);
  },
});
