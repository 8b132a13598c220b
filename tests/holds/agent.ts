// The agent of the model. Each request runs one activity, and its entity keeps every result.

import { z } from "zod";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import type { Limits } from "./draw.ts";

export const jobInput = z.object({ job: z.int(), tenant: z.string() });

export const resultList = z.array(z.object({ job: z.int(), result: z.string() }));

export function courierOf({ queueConcurrency, ...limits }: Limits): AgentDefinition {
  return defineAgent({
    type: "courier",
    keyedBy: "key",
    protocol: {
      submit: jobInput.extend({ key: z.string() }),
      submitted: z.object({ id: z.string() }),
      report: z.object({ key: z.string() }),
      reported: z.object({ results: resultList }),
    },
    requests: { submit: "submitted" },
    queries: { report: "reported" },
    activities: {
      deliver: {
        input: jobInput,
        output: z.null(),
        ...limits,
        queue: { by: ({ tenant }) => tenant, concurrency: queueConcurrency },
      },
    },
    durable: z.object({ results: resultList.default([]) }),
    on: {
      submit: (_state, { job, tenant }, ctx) =>
        ctx.answer({ type: "submitted", id: ctx.run("deliver", { job, tenant }) }),
      report: ({ durable: { results } }, _message, ctx) =>
        ctx.answer({ type: "reported", results }),
    },
    onResult: {
      deliver({ durable: { results } }, outcome, ctx, { job }) {
        const result = outcome.ok ? "ok" : outcome.cancelled ? "cancelled" : outcome.error;
        ctx.update({ results: [...results, { job, result }] });
      },
    },
  });
}
