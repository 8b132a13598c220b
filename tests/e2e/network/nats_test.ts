// A grid whose boxes reach each other through a NATS server only.

import { assertEquals } from "@std/assert";
import { natsForTests } from "../../rigs/nats_server.ts";
import { eventually } from "../../eventually.ts";
import {
  freePorts,
  onFreePorts,
  ovid,
  projectPath,
  Running,
  Workspace,
} from "../shared/support.ts";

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

Deno.test({
  name: "ovid box: over NATS, a copy with --port-offset does not reach the real boxes",
  ignore: nats === undefined,
  async fn() {
    using real = new Workspace();
    using copy = new Workspace();
    const [a, b] = freePorts(4).map((port) => `127.0.0.1:${port}`);
    const agents = { one: { type: "gobby", boxes: [a, b] } };
    const start = (workspace, box, ...flags) => {
      const path = workspace.file("grid.json");
      Deno.writeTextFileSync(path, JSON.stringify({ agents, links: { nats: nats?.url } }));
      return new Running(["box", path, box, "--new", "--insecure", "--supervised", ...flags]);
    };
    const isLinked = async (workspace, ...flags) => {
      const args = ["status", workspace.file("grid.json"), a, "--insecure", "--json", ...flags];
      return /"up": ?true/.test((await ovid(args)).stdout);
    };
    await using realA = start(real, a);
    {
      // A grid begins only with all its boxes.
      await using realB = start(real, b);
      await Promise.all([realA.up(), realB.up()]);
    }
    await eventually("the real box is alone", async () => !await isLinked(real), 60_000);
    await using copyA = start(copy, a, "--port-offset=2");
    await using copyB = start(copy, b, "--port-offset=2");
    await Promise.all([copyA.up(), copyB.up()]);
    await eventually("the copy links", () => isLinked(copy, "--port-offset=2"), 60_000);
    assertEquals(await isLinked(real), false);
  },
});
