import { assertEquals } from "@std/assert";
import type { AgentEntry } from "../../core/grid/grid.ts";
import { type AgentId, agentId, type BoxId } from "../../core/id.ts";
import { forgetHeard, HeardReplicas, readHeard } from "./heard.ts";

const [here, there] = ["127.0.0.1:5000", "127.0.0.1:5001"] as [BoxId, BoxId];
const [r1, c1, r2, c2] = [agentId("r1"), agentId("c1"), agentId("r2"), agentId("c2")];
const entry = (id: AgentId, type: string, box: BoxId): [AgentId, AgentEntry] => [
  id,
  { id, type, box, attrs: { replicas: [r1, r2] }, routes: new Map() },
];
const agents = new Map([
  entry(r1, "vr_replica", here),
  entry(c1, "vr_client", here),
  entry(r2, "vr_replica", there),
  entry(c2, "vr_client", there),
]);

Deno.test("HeardReplicas.hear() remembers replicas that write to replicas, over a restart", async () => {
  const folder = await Deno.makeTempDir({ prefix: "ovid-heard-" });
  const heard = new HeardReplicas({ agents }, here, folder);
  const message = { type: "prepare" };
  for (const type of ["request", "reply", "group"]) {
    heard.hear({ from: r2, to: r1, message: { type } });
  }
  heard.hear({ from: r2, to: c1, message });
  heard.hear({ from: c2, to: r1, message });
  assertEquals([heard.names, readHeard(folder)], [[], []]);
  heard.hear({ from: r2, to: r1, message });
  heard.hear({ from: r2, to: r1, message });
  assertEquals([heard.names, readHeard(folder)], [[r2], [r2]]);
  assertEquals(new HeardReplicas({ agents }, here, folder).names, [r2]);
  forgetHeard(folder, new Set([r2]));
  assertEquals(readHeard(folder), []);
  await Deno.remove(folder, { recursive: true });
});
