// The messages of PaxosLease, as in Trencseni, Gazso and Reinhardt, "PaxosLease: Diskless Paxos for Leases" (2012), and
// under the paper's names. Sections cited in this folder are the paper's.
//
// Messages carry durations, never times of a clock, since no two clocks are ever compared.

import { z } from "zod";
import type { Received } from "../../core/contract/agent.ts";
import { agentSchema } from "../group/protocol.ts";

/** The largest number of nodes. */
export const nodesMax = 31;

/** The longest lease, in milliseconds. */
export const leaseMsMax = 600_000;

const count = z.int().nonnegative();
const ms = z.number().nonnegative().max(2 * leaseMsMax);

/**
 * A ballot. The numbers of one node grow; ballots of different nodes differ in `node`, and those of different starts
 * of a node in `life`: see `startProposer` in proposer.ts.
 */
export const ballotSchema = z.object({ number: count, node: agentSchema, life: count });

/** See {@linkcode ballotSchema}. */
export type LeaseBallot = z.infer<typeof ballotSchema>;

/** An acceptor's answer to a prepare request: section 3, step 2. */
export const answerSchema = z.discriminatedUnion("kind", [
  /** The acceptor holds no other node's lease, and promises to accept nothing below the ballot. */
  z.object({ kind: z.literal("open") }),
  /** The acceptor holds another node's lease for `leftMs` more, and promises nothing. */
  z.object({ kind: z.literal("held"), leftMs: ms, number: count }),
  /** The acceptor has promised a higher ballot, whose number is `number`. */
  z.object({ kind: z.literal("refused"), number: count }),
]);

/** See {@linkcode answerSchema}. */
export type LeaseAnswer = z.infer<typeof answerSchema>;

/** `era` is left out in a grid that was never changed. */
const request = z.object({ ballot: ballotSchema, leaseMs: ms, era: count.optional() });

/** The messages between proposers and acceptors. An agent that embeds a lease adds these to its own protocol. */
export const leaseProtocol = {
  /**
   * Section 3, steps 1 and 2. An acceptor ignores a request whose `leaseMs` is longer than its silence after a restart.
   */
  prepareRequest: request,
  prepareResponse: z.object({ ballot: ballotSchema, answer: answerSchema }),
  /** Section 3, steps 3 and 4. */
  proposeRequest: request,
  /** `number` is the number of the ballot that the acceptor has promised. */
  proposeResponse: z.object({ ballot: ballotSchema, accepted: z.boolean(), number: count }),
  /** Section 7: the sender gives up what it has by this ballot and all lower ones of the same life. */
  released: z.object({ ballot: ballotSchema }),
  /** Asks whether a node is new, and says that it is: see roll_call.ts. `life` is the caller's in both. */
  rollCall: z.object({ life: count }),
  present: z.object({ life: count }),
};

/** The messages of {@linkcode leaseProtocol}. */
export type LeaseProtocol = typeof leaseProtocol;

/** A message of one type. */
export type Lease<K extends keyof LeaseProtocol> = Received<LeaseProtocol, K>;

/** The messages of a `lease_node`: those of the lease, and requests from other agents. */
export const leaseNodeProtocol = {
  ...leaseProtocol,
  /** `acquire` makes the node try to get the lease; `release` makes it stop and give the lease up. */
  acquire: z.object({}),
  release: z.object({}),
  /** Asks who owns the lease. */
  locate: z.object({}),
  /**
   * The owner of the lease, or null if the lease is free, and how much longer it lasts. `sure` if the sender is the
   * owner: other nodes know only what they have accepted, which a majority may not have.
   */
  owner: z.object({ owner: agentSchema.nullable(), leftMs: ms, sure: z.boolean() }),
};
