// The key of an entity is a string wherever an agent has `keyedBy`. The type check is the test.

import { z } from "zod";
import type { Activities } from "../../../core/contract/activity_types.ts";
import type { ContextOf } from "../../../core/contract/agent.ts";
import { defineAgent } from "../../../core/definitions/define.ts";
import { defineWorkflow } from "../../../core/workflow/define.ts";

const activities = { job: { input: z.null(), output: z.string() } };
const parts = {
  protocol: { get: z.object({ name: z.string() }), got: z.object({ key: z.string() }) },
  requests: { get: "got" },
  activities,
} as const;
const keyedParts = { ...parts, keyedBy: "name" } as const;
const onResult = { job() {} };

function answer(ctx: ContextOf<typeof parts>): void {
  ctx.answer({ type: "got", key: ctx.key });
}

function answerKeyed(ctx: ContextOf<typeof keyedParts>): void {
  // @ts-expect-error: The key is a string.
  ctx.key satisfies number;
  answer(ctx);
}

const keyed = defineAgent({
  ...parts,
  type: "keyed",
  keyedBy: "name",
  durable: z.object({}),
  on: {
    get(_state, _get, ctx) {
      answer(ctx);
      answerKeyed(ctx);
    },
  },
  onResult,
});

const whole = defineAgent({
  ...parts,
  type: "whole",
  on: {
    get(_state, _get, ctx) {
      answer(ctx);
      // @ts-expect-error: This agent has no keys.
      ctx.key satisfies string;
    },
  },
  onResult,
});

const workflow = defineWorkflow({
  type: "flow",
  input: z.null(),
  output: z.string(),
  activities,
  *run(flow) {
    return yield* flow.run("job", null);
  },
});

({ job: (_input, { key }) => key }) satisfies Activities<typeof keyed>;
({ job: (_input, { key }) => key }) satisfies Activities<typeof workflow>;
// @ts-expect-error: This agent has no keys.
({ job: (_input, { key }) => key }) satisfies Activities<typeof whole>;
