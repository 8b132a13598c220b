// The messages of a handover (see core/grid/handover.ts). A target pulls the text of each source, part by part.

import { z } from "zod";
import type { ContextOf } from "../../../core/contract/agent.ts";
import { configAgentOn, taskDone } from "../../../core/grid/change.ts";
import { lengths } from "../../../core/data/lengths.ts";
import type { Grid } from "../../../core/grid/grid.ts";
import { placeOf, taskOfTarget } from "../../../core/grid/handover.ts";
import { internalsOf } from "../../../core/host/handlers/context.ts";
import type { AgentId } from "../../../core/id.ts";
import type { Infer } from "../../../core/schema/schema.ts";

const count = z.int().nonnegative();

/** The length of a part. As JSON it is at most twice as long, since it is JSON itself, and so fits in an operation. */
export const partLength = Math.floor(lengths.operation * 0.4);

export const handoverProtocol = {
  /** Asks for a part of the text that has this name; for the first part of another one, if that text is gone. */
  "ovid.pull": z.object({
    id: count,
    supply: z.string(),
    index: count,
    isClosing: z.boolean(),
    /** The newest stored format that all boxes of the target read; default 4. */
    format: count.optional(),
    /** Set by a target with a store: see rows.ts. */
    rows: z.object({ bookmark: z.string().optional() }).optional(),
  }),
  /** The answer. Its text is empty if there is nothing new, and then it does not count as a part. */
  "ovid.part": z.object({
    id: count,
    supply: z.string(),
    index: count,
    /** Of the source's code. */
    version: count,
    text: z.string(),
    /** What follows: more at once, more when the source has appended it, or nothing ever. */
    then: z.enum(["more", "later", "end"]),
    /** Set by a source with a store, if rows were asked for: see `ChunkPart`. */
    rows: z.enum(["part", "last", "gone"]).optional(),
  }),
};

export type Pull = Infer<typeof handoverProtocol["ovid.pull"]>;
export type Part = Infer<typeof handoverProtocol["ovid.part"]>;

/** See `Piece` in core/host/transfer/arrival.ts. */
export const pieceSchema = z.object({
  source: count,
  sources: count,
  version: count.optional(),
  text: z.string(),
  isLast: z.boolean().optional(),
});

/** What a side with this timer needs of the context of its agent. */
export type HandoverContext<Timer extends string> = Pick<
  ContextOf<{ protocol: typeof handoverProtocol; timers: readonly [Timer] }>,
  "self" | "from" | "now" | "wallNow" | "random" | "sendTo" | "setTimer" | "note"
>;

/** Tells the config agent of its box that a target has done the task of this stage. Nothing happens for other agents. */
export function reportTask(ctx: { readonly self: AgentId }, { agents }: Grid): void {
  const { box, handover } = agents.get(ctx.self) ?? {};
  const target = handover && placeOf(handover.targets, ctx.self);
  if (box === undefined || handover === undefined || target === undefined) return;
  internalsOf(ctx).sendUnchecked(configAgentOn(box), taskDone(taskOfTarget(handover, target)));
}
