// The types of `queue.by`. The type check is the test.

import { z } from "zod";
import { defineAgent } from "../../../core/definitions/define.ts";
import { defineWorkflow } from "../../../core/workflow/define.ts";
import type { ActivityDeclarations } from "../../../core/contract/activity.ts";
import type { Activities } from "../../../core/contract/activity_types.ts";

const job = { input: z.object({ tenant: z.string().default("") }), output: z.int() };

Deno.test("queue.by gets the input's type, and handlers keep theirs", () => {
  const agent = defineAgent({
    type: "jobs",
    protocol: { go: z.object({}) },
    on: {
      go(_state, _message, ctx) {
        ctx.run("job", {});
        // @ts-expect-error The input is a string.
        ctx.run("plain", 1);
      },
    },
    activities: {
      job: { ...job, attempts: 3, queue: { by: (input, key) => input.tenant + key.trim() } },
      plain: { input: z.string(), output: z.null() },
    },
    onResult: { job: (_state, result) => void (result.ok && result.value.toFixed()), plain() {} },
  });
  ({ job: ({ tenant }) => tenant.length, plain: () => null }) satisfies Activities<typeof agent>;
  defineWorkflow({
    type: "flow",
    ...job,
    activities: {
      job: {
        input: job.input,
        output: z.int(),
        queue: { by: ({ tenant }) => tenant, concurrency: 2 },
      },
      // @ts-expect-error The input has no such field.
      wrong: { ...job, queue: { by: (input) => input.customer } },
    },
    *run(flow, input) {
      return yield* flow.run("job", input);
    },
  });
});

Deno.test("a function may pass on activities of any type", () => {
  const flowOf = <Act extends ActivityDeclarations>(activities: Act) =>
    defineWorkflow({
      type: "flow",
      ...job,
      activities,
      *run(flow) {
        yield* flow.sleep(1);
        return 1;
      },
    });
  flowOf({ job });
});
