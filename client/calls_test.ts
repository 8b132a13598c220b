import { assertEquals, assertRejects } from "@std/assert";
import { MemoryNetwork } from "../transport/memory.ts";
import { failureCodeOf } from "./calls.ts";
import { AgentClient, GobbyClient, GroupClient, OperationError } from "./mod.ts";

Deno.test("every client gives the code timeout if no answer comes in time", async () => {
  const options = { transport: new MemoryNetwork(), deadlineMs: 20 };
  await using agent = new AgentClient({ ...options, agent: "a", boxes: ["box:1"] });
  await using group = new GroupClient({ ...options, replicas: { r0: "box:1" } });
  await using gobby = new GobbyClient({ ...options, servers: { g0: "box:1" } });
  for (
    const call of [() => agent.ask({ type: "add" }), () => group.invoke(1), () => gobby.get("a")]
  ) {
    const { code, message } = await assertRejects(call, OperationError);
    assertEquals([code, message.includes("box:1")], ["timeout", true], message);
  }
});

Deno.test("failureCodeOf() takes no other reason for a timeout", () => {
  assertEquals(failureCodeOf("the call was cancelled"), undefined);
  assertEquals(failureCodeOf("the machine threw: no answer within 5 ms"), undefined);
});
