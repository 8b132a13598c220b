// The messages between the parts of an agent that lives on several boxes. A proxy, one on every box of the grid, has the
// agent's name there: it takes the mail for the agent, and hands out what the agent sends. An executor, one on each of the
// agent's own boxes, can run the agent; one of them does. The journal keeps the records.

import { z } from "zod";
import type { Json } from "../../core/data/data.ts";
import { lengths } from "../../core/data/lengths.ts";
import { quickParse } from "../../core/schema/quick_check.ts";
import { agentSchema, json } from "../group/protocol.ts";
import { pieceSchema } from "./handover/protocol.ts";
import { newestFormat } from "../../core/contract/stored_format.ts";

const count = z.int().nonnegative();

/** A message of any protocol. */
const message = z.looseObject({ type: z.string() }) as unknown as z.ZodType<
  { type: string; [field: string]: Json | undefined }
>;

/**
 * A message on its way through a proxy: who has sent it, its place in the order of arrival, and the term of the
 * executor that it was passed on to. Boxes of the version before do not number it.
 */
const mail = {
  from: agentSchema,
  message,
  number: count.optional(),
  term: count.optional(),
};

/** A message from the agent, for an agent or a client on the proxy's box. */
const handed = z.object({ to: agentSchema, message });

/**
 * The messages between proxies and executors. Their names must differ from those of all agents. The field `door` names a
 * proxy; older boxes know it by that name.
 */
export const proxyProtocol = {
  /**
   * A proxy asks an executor whether it runs the agent, and tells it the latest term that it knows of. With `claims`, the
   * sender is an executor that takes over once it has the answer.
   */
  "ovid.who": z.object({ door: agentSchema, term: count, claims: z.boolean().optional() }),
  /** A proxy reaches no executor that runs the agent, and asks this one to do it. */
  "ovid.lead": z.object({ door: agentSchema }),
  /**
   * An executor is taking over, or copying a large state. Proxies and the other executors wait for it, until it says
   * that it acts.
   */
  "ovid.busy": z.object({ term: count }),
  /** An executor runs the agent, for the given term. */
  "ovid.acting": z.object({ term: count }),
  /** A message for the agent, which came to a proxy. */
  "ovid.mail": z.object({ door: agentSchema, ...mail }),
  /** A message of which nothing was committed: another executor should have it. */
  "ovid.back": z.object(mail),
  /** What the agent sends. Only the proxy on the executor's box gets `more`, which older boxes would drop. */
  "ovid.hand": handed.extend({ term: count, more: z.array(handed).optional() }),
};

/** The messages by which an executor fetches the data of an agent that has lived on one box. */
export const formerProtocol = {
  /** Asks for the text of the durable state, from an offset on. */
  "ovid.old": z.object({ offset: count, takesRows: z.boolean().optional() }),
  /** The answer of a store to an executor that takes rows. It pulls them as in a handover. */
  "ovid.oldRows": z.object({}),
  /** A part of that text, the length of all of it, and the version that it is of. */
  "ovid.oldPart": z.object({ offset: count, length: count, version: count, text: z.string() }),
};

/** The length of such a part. As JSON it is at most twice as long, since it is JSON itself. */
export const oldPartLength: number = Math.floor(lengths.operation * 0.4);

/** How many characters the records of one operation may have, as JSON within JSON. The rest of the operation is short. */
export const stepLengthMax: number = lengths.operation - 200;

/** The version of the executor's code; left out for 1. Earlier releases left it out for all. */
const version = count.optional();

/** The operations of a journal. */
export const journalOperation = z.discriminatedUnion("kind", [
  /**
   * An executor begins to run the agent, and so ends the term of every other. `awaits` says that a handover brings the data:
   * until then no executor may run the agent. From format 5 on, `storesLedger` moves the ledger to the stores.
   */
  z.object({
    kind: z.literal("take"),
    attrs: json,
    version,
    awaits: z.boolean().optional(),
    storesLedger: z.literal(true).optional(),
  }),
  /** Commits records, as JSON, unless another executor has taken over. */
  z.object({ kind: z.literal("append"), term: count, records: z.array(z.string()), version }),
  /** A part of the text of the state with which a new version begins. The last one raises the group's version. */
  z.object({
    kind: z.literal("upgrade"),
    term: count,
    version: count,
    offset: count,
    text: z.string(),
    isLast: z.boolean(),
  }),
  /** Begins with the data from before, in parts, unless there are data already. */
  formerProtocol["ovid.oldPart"].extend({ kind: z.literal("adopt"), term: count }),
  /** Takes pieces of the data that another place hands over, unless there are data already. The last one completes them. */
  z.object({ kind: z.literal("arrive"), term: count, pieces: z.array(pieceSchema), version }),
  /** The step to format 4: records may come in bundles, and be of new kinds. Earlier releases stop at this entry. */
  z.object({ kind: z.literal("newFormat") }),
  /** The step to a later format, which includes all earlier ones. A build that lacks the format stops at this entry. */
  z.object({ kind: z.literal("format"), format: z.int().min(5).max(newestFormat) }),
  /** For an agent with `keyedBy`: its entities are in stores from now on, and the group has this version. */
  z.object({
    kind: z.literal("store"),
    term: count,
    version,
    hasUpgrade: z.literal(true).optional(),
  }),
  /** Like `arrive`, for rows that go to such stores. They come in bundles. */
  z.object({ kind: z.literal("rows"), term: count, records: z.array(z.string()), version }),
  /** Ends the agent's life in this group, unless another executor has taken over. Nothing is written after it, in any term. */
  z.object({ kind: z.literal("close"), term: count }),
  /** Asks for the current term. */
  z.object({ kind: z.literal("confirm") }),
  /** Reads the durable state, without what is in stores. */
  z.object({ kind: z.literal("read") }),
  /** Asks what the executor of a term has to copy. `slice` is unused, but earlier releases refuse an entry without it. */
  z.object({ kind: z.literal("copy"), term: count, slice: count }),
]);

/**
 * The result of any operation: the term, and the durable state, if that was asked for and there is
 * one. `adopted` says that it began with data from before. `agreed` is the group's version, in the answer to `copy`;
 * left out for 1. `closed` says that the journal takes nothing any more, and `awaits` that its data are still to come.
 */
export const journalResult = z.object({
  term: count,
  snapshot: z.object({ version: count, durable: z.array(z.string()) }).optional(),
  /** In the answer to `copy`: the version of the durable state, if the journal has one in that term. */
  version: count.optional(),
  adopted: z.boolean().optional(),
  agreed: count.optional(),
  /** Set in place of `version` if the entities are in stores: what these have. */
  stored: z.enum(["blank", "arriving", "filled"]).optional(),
  /** In the answer to a read: the journal has had its entry `newFormat`. */
  newFormat: z.boolean().optional(),
  /** In the answer to a read: its stored format, from 5 on. */
  format: count.optional(),
  /** In the answer to a read: how many records the stores have, if they have only the ledger. */
  ledger: count.optional(),
  closed: z.boolean().optional(),
  awaits: z.boolean().optional(),
});

/** Reads the result of an operation. */
export const parseResult = quickParse(journalResult);
