// The messages between `ovid compact` and a box. The client asks for one phase after another: those of
// core/contract/compaction.ts, and then `rewrite`. The schemas are made on demand, since few boxes ever need them.

import { z } from "zod";
import { compactionPhases, verdicts } from "../../../core/contract/compaction.ts";

const makePositions = () => z.array(z.tuple([z.string(), z.int().nonnegative()]));

export function makeRequestSchema() {
  return z.object({
    type: z.literal("compact"),
    phase: z.enum([...compactionPhases, "rewrite"]),
    at: z.number(),
    positions: makePositions(),
  });
}

export function makeAnswerSchema() {
  return z.discriminatedUnion("type", [
    /** Sent every second during a phase. */
    z.object({ type: z.literal("compact_progress"), text: z.string() }),
    z.object({
      type: z.literal("compact_done"),
      /** What the box should have compacted, and has not. */
      missed: z.array(z.string()),
      /** See `CompactionPass`. */
      kept: z.array(z.object({ text: z.string(), until: z.number().optional() })),
      failures: z.array(
        z.object({
          agent: z.string(),
          name: z.string(),
          verdict: z.enum(verdicts),
          count: z.int(),
        }),
      ).optional(),
      positions: makePositions().optional(),
      /** The size of the journal's folder. */
      bytes: z.object({ before: z.number(), after: z.number() }).optional(),
    }),
  ]);
}

export type CompactionRequest = z.infer<ReturnType<typeof makeRequestSchema>>;

export type CompactionAnswer = z.infer<ReturnType<typeof makeAnswerSchema>>;

export type PhaseReport = Omit<Extract<CompactionAnswer, { type: "compact_done" }>, "type">;
