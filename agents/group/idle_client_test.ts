import { assertEquals } from "@std/assert";
import { rig } from "../../sim/rig.ts";
import { vrClient } from "./client.ts";

Deno.test("vr_client leaves no timer running after a call or an inquiry", () => {
  const agent = rig(vrClient, { id: "c", attrs: { replicas: ["r0"] }, peers: ["r0", "t"] });
  const place = { epoch: 0, view: 0 };
  const last = () => [agent.sent.at(-1)?.message.type, agent.nextTimerMs];
  agent.deliver("t", { type: "invoke", id: 1, command: { kind: "apply", operation: "any" } });
  for (const outcome of [{ kind: "opened", session: 7 }, { kind: "applied", result: null }]) {
    const { client, session, request } = Object(agent.sent.at(-1)?.message);
    agent.deliver("r0", { type: "reply", client, session, request, ...place, outcome });
  }
  assertEquals(last(), ["result", undefined]);
  agent.deliver("t", { type: "invoke", id: 2, command: { kind: "members" } });
  const replicas = [{ agent: "r0", incarnation: 0 }];
  agent.deliver("r0", { type: "group", ...place, primary: "r0", replicas, incarnation: 0 });
  assertEquals(last(), ["result", undefined]);
});
