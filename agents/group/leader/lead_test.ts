import { assert, assertEquals } from "@std/assert";
import { rig } from "../../../sim/rig/rig.ts";
import { vrReplica } from "../../built_in_replicas.ts";

/** One replica of r0, r1 and r2 that was told to lead, and what it has sent since. */
function toldToLead(id: string) {
  const attrs = { replicas: ["r0", "r1", "r2"], machine: "kv", bootstrap: true, leaseMs: 0 };
  const agent = rig(vrReplica, { id, attrs, peers: ["r0", "r1", "r2", "r3", "d"] });
  agent.take();
  agent.deliver("d", { type: "lead" });
  const { status, view } = agent.state;
  return { agent, status, view, sent: agent.take().sent };
}

Deno.test("vr_replica: a backup that is to lead votes for the next view that is its own", () => {
  const { agent, status, view, sent } = toldToLead("r2");
  assertEquals([status, view], ["viewChange", 2]);
  const message = { type: "startViewChange", epoch: 0, view: 2 };
  assertEquals(sent, ["r0", "r1"].map((to) => ({ to, message })));
  // A second request does not restart the view change.
  agent.deliver("d", { type: "lead" });
  assertEquals([agent.take().sent, agent.state.view], [[], 2]);
});

Deno.test("vr_replica: a primary leads already, and a spare never does", () => {
  assertEquals([toldToLead("r0").sent, toldToLead("r0").view], [[], 0]);
  assertEquals([toldToLead("r3").sent, toldToLead("r3").view], [[], 0]);
});

Deno.test("vr_replica: ends with its box at once, unless it leads and another replica can take over", () => {
  const attrs = { replicas: ["r0", "r1", "r2"], machine: "kv", bootstrap: true };
  const make = (id: string) => rig(vrReplica, { id, attrs, peers: ["r0", "r1", "r2"] });
  const backup = make("r1");
  backup.stop();
  assert(backup.stopped);

  const lonely = make("r0");
  lonely.advance(120);
  lonely.stop();
  assert(lonely.stopped, "it has heard no other replica for too long");

  const primary = make("r0");
  primary.stop();
  assertEquals([primary.stopped, primary.state["status"], primary.state["view"]], [
    false,
    "viewChange",
    1,
  ]);
  // No replica answers: the others will notice that it is gone.
  primary.advance(1000);
  assert(primary.stopped);
});
