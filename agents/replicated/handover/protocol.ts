// The messages of a handover, which moves an agent's data to other boxes or shards
// (core/grid/handover.ts). Each target pulls a stream of text from each of its sources, part by
// part.

import { z } from "zod";
import type { ContextOf } from "../../../core/contract/agent.ts";
import { configAgentOn, taskDone } from "../../../core/grid/change.ts";
import { lengths } from "../../../core/data/lengths.ts";
import type { Grid } from "../../../core/grid/grid.ts";
import { placeOf, taskOfTarget } from "../../../core/grid/handover.ts";
import type { AgentId } from "../../../core/id.ts";
import type { Infer } from "../../../core/schema/schema.ts";
import type { SystemContext } from "../../../core/host/system_agent.ts";

const count = z.int().nonnegative();

/**
 * The most characters in one part of a stream, an encoded state or a bundle of records. The text is
 * JSON already, so escaping at most doubles it, and a part fits in one log operation.
 */
export const partLength = Math.floor(lengths.operation * 0.4);

export const handoverProtocol = {
  /**
   * Requests part `index` of the stream named `supply`. A source that no longer has that stream
   * answers with the first part of a new one.
   */
  "ovid.pull": z.object({
    id: count,
    supply: z.string(),
    index: count,
    isClosing: z.boolean(),
    /** The newest stored format that all boxes of the target read. */
    format: count,
    /** Set by a target with a store, to request the rows after `bookmark`: see rows.ts. */
    rows: z.object({ bookmark: z.string().optional() }).optional(),
  }),
  /**
   * Answers `ovid.pull`. If the source has nothing new, `text` is empty and the index does not
   * advance.
   */
  "ovid.part": z.object({
    id: count,
    supply: z.string(),
    index: count,
    /** The version of the agent's code on the source. */
    version: count,
    text: z.string(),
    /**
     * Whether further data are available now (`more`), may be appended (`later`), or will never
     * come (`end`).
     */
    then: z.enum(["more", "later", "end"]),
    /**
     * Set if the source sends rows: the chunk continues (`part`), ends here (`last`), or the copy
     * must start over (`gone`).
     */
    rows: z.enum(["part", "last", "gone"]).optional(),
  }),
};

export type Pull = Infer<typeof handoverProtocol["ovid.pull"]>;
export type HandoverPart = Infer<typeof handoverProtocol["ovid.part"]>;

/**
 * The schema of a received part as the target stores it: `TransferChunk` in core/host/transfer/arrival.ts.
 */
export const pieceSchema = z.object({
  source: count,
  sources: count,
  version: count.optional(),
  text: z.string(),
  isLast: z.boolean().optional(),
});

/** The members of an agent's context that a handover's source or target uses. */
export type HandoverContext<Timer extends string> = Pick<
  ContextOf<{ protocol: typeof handoverProtocol; timers: readonly [Timer] }>,
  "self" | "from" | "now" | "wallNow" | "random" | "sendTo" | "setTimer" | "note"
>;

/**
 * Tells the local config agent, which drives the grid change, that this target has finished the
 * current stage. Does nothing if the caller is not a handover's target.
 */
export function reportTask(ctx: SystemContext<{ readonly self: AgentId }>, { agents }: Grid): void {
  const { box, handover } = agents.get(ctx.self) ?? {};
  const target = handover && placeOf(handover.targets, ctx.self);
  if (box === undefined || handover === undefined || target === undefined) return;
  ctx.system.sendUnchecked(configAgentOn(box), taskDone(taskOfTarget(handover, target)));
}
