// The gateway on a real box with certificates, before an agent in a sandbox.

import { assertEquals } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { freePorts, ovid, Running, Workspace } from "../shared/support.ts";

const counter = `import { defineAgent } from "ovid";
import { z } from "zod";
const amount = z.object({ amount: z.int() });
export default defineAgent({
  type: "counter",
  protocol: { add: amount, reset: z.object({}), total: z.object({ total: z.int() }) },
  requests: { add: "total", reset: "total" },
  fromClients: ["add"],
  record: amount,
  durable: () => ({ total: 0 }),
  apply: (durable, { amount }) => void (durable.total += amount),
  on: {
    add(state, { amount }, ctx) {
      ctx.append({ amount });
      ctx.answer({ type: "total", total: state.durable.total });
    },
    reset() {},
  },
});`;

Deno.test("a gateway logs its URL, serves a sandboxed agent, and keys outlive a kill", async () => {
  using workspace = new Workspace();
  const [grid, box] = [workspace.file("grid.json"), `127.0.0.1:${freePorts(1)}`];
  const agents = {
    counter: { type: "./counter.ts", box, sandbox: true },
    web: { type: "gateway", box, attrs: { port: 0, expose: ["counter"] } },
  };
  const security = { ca: "keys/ca.crt", cert: "keys/{name}.crt", key: "keys/{name}.key" };
  Deno.writeTextFileSync(grid, JSON.stringify({ agents, security }));
  Deno.writeTextFileSync(workspace.file("counter.ts"), counter);
  assertEquals((await ovid(["keys", grid])).code, 0);
  const pem = (name: string) => Deno.readTextFileSync(workspace.file(`keys/${name}`));
  const identity = { caCerts: [pem("ca.crt")], cert: pem("client.crt"), key: pem("client.key") };
  for (const total of [3, 4]) {
    await using running = new Running(["box", grid, box, "--sandbox-ms=60000"]);
    using client = Deno.createHttpClient(identity);
    const announced = () =>
      /web listens at (https:\S+);/.exec(running.stdout + running.stderr)?.[1];
    const url = await eventually("the gateway listens", () => announced() ?? false, 60_000);
    // While the box starts its sandbox, a handshake may run out of time.
    assertEquals((await ovid(["status", grid, "--wait", "60000"])).code, 0);
    const post = async (path: string, body: object, more = {}) => {
      const headers = { "content-type": "application/json", ...more };
      const request = { method: "POST", headers, body: JSON.stringify(body), client };
      const response = await fetch(`${url}/counter/${path}`, request);
      const { total, field } = await response.json();
      return [response.status, total ?? field];
    };
    assertEquals(await post("add", { amount: 2 }, { "Idempotency-Key": "once" }), [200, 2]);
    assertEquals(await post("add", { amount: 1 }), [200, total]);
    assertEquals(await post("add", { amount: "1" }), [400, "amount"]);
    assertEquals(await post("reset", {}), [404, undefined]);
  }
});
