import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent, defineWorkflow } from "../../mod.ts";
import { isWorkflow, refusalOfRepair, repairError } from "./is_workflow.ts";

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

Deno.test("refusalOfRepair() tells a refusal from the run's own error", () => {
  const error = repairError("workflow.delete", "it is open");
  assertEquals(refusalOfRepair("workflow.delete", { error }), "Cannot delete the run: it is open");
  assertEquals(refusalOfRepair("workflow.repair", { error }), undefined);
  assertEquals(refusalOfRepair("cancel", { error: "Cannot cancel the run: 503" }), undefined);
});
