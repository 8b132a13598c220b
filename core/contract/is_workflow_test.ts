import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent, defineWorkflow } from "../../mod.ts";
import { isWorkflow } from "./is_workflow.ts";

Deno.test("isWorkflow() is false for an agent that has a workflow's protocol in order to call it", () => {
  const workflow = defineWorkflow({
    type: "wait",
    input: z.null(),
    output: z.null(),
    *run(flow) {
      yield* flow.sleep(1);
      return null;
    },
  });
  const caller = defineAgent({ type: "caller", protocol: workflow.protocol, on: {} });
  assertEquals([isWorkflow(workflow), isWorkflow(caller)], [true, false]);
});
