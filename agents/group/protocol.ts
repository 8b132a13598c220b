// The messages between a replicated group and its clients. They are the same for every protocol, so that a client does
// not know which one its group uses. The sections cited here are those of Liskov and Cowling, "Viewstamped Replication
// Revisited" (2012).

import { z } from "zod";
import type { Received } from "../../core/contract/agent.ts";
import type { Json } from "../../core/data/data.ts";
import { type AgentId, idLengthMax, isToken } from "../../core/id.ts";
import { sessionsMax } from "../machine/sessions.ts";

/** The largest group. */
export const replicasMax = 99;

/** The most characters of entries that stay in the log before a checkpoint. */
export const keptLengthMax = 8 * 1024 * 1024;

/**
 * How many characters of executed entries make a checkpoint due. It executes them again in one step, and so does a
 * replica after a restart.
 */
export const checkpointLength = 128 * 1024;

// A message schema cannot transform its input, so this one checks the id and casts the type.
export const agentSchema = z.string().refine(
  isToken,
  "expected an agent id",
) as unknown as z.ZodType<AgentId>;
export const json = z.unknown() as unknown as z.ZodType<Json>;
const count = z.int().nonnegative();

/**
 * A replica in a configuration. A replica that has lost its disk comes back under a new incarnation. It belongs to the
 * group again once a reconfiguration names that incarnation.
 */
export const memberSchema = z.object({ agent: agentSchema, incarnation: count });

/** See {@linkcode memberSchema}. */
export type Member = z.infer<typeof memberSchema>;

/** The members of a configuration. */
export const members = z.array(memberSchema).min(1).max(replicasMax).readonly();

/** What a client may ask of the group. */
export const commandSchema = z.discriminatedUnion("kind", [
  /** Opens a session for one life of a client; the request number is the client's incarnation: section 4.5. */
  z.object({ kind: z.literal("open") }),
  /** An operation of the machine. */
  z.object({ kind: z.literal("apply"), operation: json }),
  /** RECONFIGURATION of section 7.1: ends `epoch`, and begins the next with `replicas`. */
  z.object({ kind: z.literal("reconfigure"), epoch: count, replicas: members }),
  /** CHECKEPOCH of section 7.3: answers the epoch in which it is executed. */
  z.object({ kind: z.literal("checkEpoch") }),
  /** Raises the version of the group's machine. Only a leader may log it. */
  z.object({ kind: z.literal("upgrade"), version: count }),
]);

/** See {@linkcode commandSchema}. */
export type Command = z.infer<typeof commandSchema>;

/** What identifies a request. */
export const mark = {
  client: z.string().min(1).max(idLengthMax),
  /** The session that the client has opened; 0 in a request that opens one. */
  session: count,
  request: count,
};

/** What an entry of a log executes. */
export const content = {
  /** Null in a shared entry. Earlier releases then stop with an error; they would skip a command of an unknown kind. */
  command: commandSchema.nullable(),
  /** Several operations of one request. They are executed until their results have more than `resultsLength` characters. */
  shared: z.object({ operations: z.array(json).readonly(), resultsLength: count }).optional(),
};

/** A request of a client in a log, with the numbers that identify it. */
export const entrySchema = z.object({ ...mark, ...content });

/** See {@linkcode entrySchema}. */
export type Entry = z.infer<typeof entrySchema>;

/** The outcome of a command. */
export const outcomeSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("opened"), session: count }),
  z.object({ kind: z.literal("applied"), result: json }),
  /** The results of a request's first operations. The others were not executed, and this request never will execute them. */
  z.object({ kind: z.literal("appliedAll"), results: z.array(json).readonly() }),
  z.object({ kind: z.literal("epoch"), epoch: count }),
  /** The command was certainly not executed, and a retry would not help. */
  z.object({ kind: z.literal("refused"), why: z.string() }),
  /** The command was not executed now. It may have been executed earlier: its session is forgotten. */
  z.object({ kind: z.literal("expired") }),
  /** No session was opened, since a later life of the client has one. */
  z.object({ kind: z.literal("outlived"), incarnation: count }),
]);

/** See {@linkcode outcomeSchema}. */
export type Outcome = z.infer<typeof outcomeSchema>;

/** What a `vr_client` can be asked to do. */
export const callSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("apply"), operation: json }),
  /**
   * Changes the group to these replicas; the client finds out their incarnations. With `epoch`, only if that is still
   * the current one.
   */
  z.object({
    kind: z.literal("reconfigure"),
    replicas: z.array(agentSchema).min(1).max(replicasMax).readonly(),
    epoch: count.optional(),
  }),
  z.object({ kind: z.literal("checkEpoch") }),
  /** Asks for the members of the group, as far as the replicas that answer know them. */
  z.object({ kind: z.literal("members") }),
]);

/** See {@linkcode callSchema}. */
export type Call = z.infer<typeof callSchema>;

/** The outcome of a {@linkcode Call}. */
export const callOutcomeSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("applied"), result: json }),
  z.object({ kind: z.literal("epoch"), epoch: count }),
  /** The members and the primary of an epoch. `present` has the replicas that answered, with their incarnations. */
  z.object({
    kind: z.literal("members"),
    epoch: count,
    primary: agentSchema,
    members,
    present: z.array(memberSchema).readonly(),
  }),
  /** `certain`: the operation did not happen, and will not. Otherwise it may have happened, or may still happen. */
  z.object({ kind: z.literal("failed"), certain: z.boolean(), why: z.string() }),
]);

/** See {@linkcode callOutcomeSchema}. */
export type CallOutcome = z.infer<typeof callOutcomeSchema>;

/** The epoch and the view that the sender is in. */
export const stamp = { epoch: count, view: count };

/** In a pre-vote and its answer: the sender has restarted, and heard no leader since. */
export const cold = { cold: z.boolean().optional() };

/** Only in a heartbeat of an idle leader: whether it can do without an answer, and for how long it rests, if it does. */
export const idleBeat = {
  quiet: z.boolean().optional(),
  restMs: z.number().positive().max(600_000).optional(),
};

/** When the message was sent, by the sender's monotonic clock and its wall clock, and in which life of the sender. */
export const leaseClock = z.object({
  start: count,
  sentAt: z.number(),
  sentAtWall: z.number().optional(),
  /** In an answer: how long the promise lasts, if that is not the usual length. */
  forMs: count.optional(),
});

/** The leader's clock and its number of starts, which a member sends back. Only used with leases. */
export const lease = { lease: leaseClock.optional(), busy: z.boolean().optional() };

/** A part of the text of a checkpoint. */
export const checkpointPartSchema = z.object({
  /** The op-number of the checkpoint. */
  op: count,
  offset: count,
  /** The length of the whole text; `lengthUnknown` while its sender is still encoding it. */
  length: count,
  text: z.string(),
  /** Set if another source may have another text for the same checkpoint. */
  source: z.string().optional(),
  /** Set if the entities are in stores: how many records a store must have. See store_copy.ts. */
  records: count.optional(),
});

/** The record that no open or future promise of a replica lasts longer than `ms`. */
export const leaseRecord = z.object({ kind: z.literal("lease"), ms: count });

/** What a heartbeat says of an audit: the position to compare, and the digests that the leader has so far. */
const auditCall = z.object({
  position: count,
  sums: z.array(z.object({ agent: agentSchema, sum: count })).max(replicasMax).readonly(),
});

/** See {@linkcode auditCall}. */
export type AuditCall = z.infer<typeof auditCall>;

/** What a member tells its leader in an acknowledgement. */
const memberReport = z.object({
  /** The version of its code; default 1. */
  version: count.optional(),
  /** It cannot run its agent: its box stops, its executor has failed, or its code is older than its data. */
  unfit: z.boolean().optional(),
  /** It could, but its store is damaged or full. */
  impaired: z.boolean().optional(),
  /** Its disk is slow or stalled. */
  slowDisk: z.boolean().optional(),
  /** How short of room its disk is: see leader/full_disk.ts. */
  shortage: count.optional(),
  /** How many records its store has. The leader keeps the later ones, so that a short absence needs no copy. */
  records: count.optional(),
  /** It could keep the entities or the ledger of its agent in a store, which the group does not do yet. */
  stores: z.boolean().optional(),
  /** It has no store, and could follow the entry `newFormat`, which its journal lacks. Only leaders of 0.1.0 wait for that. */
  newFormat: z.boolean().optional(),
  /** The newest stored format that it reads, if its journal has an older one. Since format 5. */
  format: count.optional(),
  /** It was in no audit since it started again. */
  restarted: z.boolean().optional(),
  digest: z.object({ position: count, sum: count }).optional(),
});

/** See {@linkcode memberReport}. */
export type Report = z.infer<typeof memberReport>;

/** What a heartbeat carries, whatever the protocol. */
export const heartbeat = {
  ...lease,
  ...idleBeat,
  audit: auditCall.optional(),
  /** Set while the group refuses new data: see leader/full_disk.ts. */
  noRoom: z.boolean().optional(),
};

/** What the answer to a heartbeat carries. `patient` tells an idle leader that the member understands `restMs`. */
export const heartbeatAnswer = {
  ...lease,
  patient: z.boolean().optional(),
  report: memberReport.optional(),
};

const rowsPart = { id: count, supply: z.string(), index: count };

const invoke = z.object({ id: count, command: callSchema, urgent: z.boolean().optional() });

/** The messages between a group, its clients, and those who call the clients. */
export const groupProtocol = {
  /**
   * With `forward`, a replica that does not lead passes the request on to the leader, and the reply back. `more` has
   * operations to follow that of the command. `applied` and `refused` say that none of them was executed, so a replica
   * may ignore them.
   */
  request: z.object({
    ...mark,
    command: commandSchema,
    more: z.array(json).readonly().optional(),
    forward: z.boolean().optional(),
  }),
  /** `version` is that of the machine's rules, which all members have; left out for 1. */
  reply: z.object({ ...mark, ...stamp, outcome: outcomeSchema, version: count.optional() }),
  /** Sections 4.1 and 7.4: asks for `group`, which is also a replica's answer to a request if it is not the primary. */
  locate: z.object({ asksShares: z.boolean().optional() }),
  /** The group as the sender knows it, and the sender's incarnation. A leader of 0.1.0 logs shared entries once each member `shares`. */
  group: z.object({
    ...stamp,
    primary: agentSchema,
    replicas: members,
    incarnation: count,
    shares: z.boolean().optional(),
  }),

  /**
   * A call from a program or terminal to a `vr_client`, and its result. The caller chooses `id`. An `urgent` call goes
   * to all replicas at once, since the last known primary may be dead.
   */
  invoke,
  /** The same as an `invoke` for each, except that the first does not leave without the others. */
  invokeAll: z.object({ calls: z.array(invoke).readonly() }),
  result: z.object({ id: count, outcome: callOutcomeSchema, version: count.optional() }),
  /** The caller no longer waits: the call is dropped, unless it was sent already. */
  cancel: z.object({ id: count }),

  /** An agent asks the replica on its box to lead the group. The replica may ignore this. */
  lead: z.object({}),
  /** An agent asks the replica on its box whether it would obey `lead`. If so, the replica sends this back. */
  mayLead: z.object({}),
  /** An agent on its box has no more use for this replica's lead, so another one is to lead. */
  stepDown: z.object({}),
  /** A leader asks a follower that `hasActivities` to let their attempts end, since `successor` is about to lead. */
  drain: z.object({ successor: agentSchema }),
  drained: z.object({}),

  /**
   * An agent asks to be told whether this replica leads, now and whenever that changes. The latest to ask is told. It may
   * name the replicas in the order in which they should lead.
   */
  follow: z.object({
    leaderOrder: z.array(agentSchema).optional(),
    hasActivities: z.boolean().optional(),
  }),
  /**
   * With `waits`, an upgrade waits for other boxes, and should go on without them only if it must. With `stores`, the
   * entities or the ledger can move to stores. `format` is a stored format from 5 on that the journal can step to.
   */
  leading: z.object({
    leads: z.boolean(),
    waits: z.boolean().optional(),
    stores: z.boolean().optional(),
    format: count.optional(),
  }),

  /** Reads a replica's own copy of the state, which may be out of date. */
  look: z.object({ id: count, operation: json }),
  /** `result` is null if the operation was not a read. */
  looked: z.object({ id: count, result: json }),

  /** An agent asks the leader on its box for a linearizable read. Without a lease, the answer has no result. */
  leaseRead: z.object({ id: count, operation: json }),
  leaseResult: z.object({ id: count, result: json.optional() }),

  /** An agent asks the replica on its box how far it is. It `votes` if it is a member that lacks nothing. */
  review: z.object({}),
  standing: z.object({
    ...stamp,
    incarnation: count,
    position: count,
    members,
    leads: z.boolean(),
    votes: z.boolean(),
  }),
  /** The replica is to be a member of the next epoch, which `successor` leads. It fetches what `leader` has executed. */
  catchUp: z.object({ ...stamp, position: count, leader: agentSchema, successor: agentSchema }),

  /** A replica asks for a part of the rows after a bookmark, or of the first ones. `version` is that of its code. */
  getRows: z.object({
    ...rowsPart,
    bookmark: z.string().optional(),
    version: count,
    until: count.optional(),
  }),
  /** See `ChunkPart`. `entities` is how many the sender has. */
  rows: z.object({
    ...rowsPart,
    text: z.string(),
    rows: z.enum(["part", "last", "gone"]),
    hasMore: z.boolean(),
    entities: count,
  }),
  /** Some of the entities that a replica with so many records needs from the leader after an upgrade. */
  unsettled: z.object({ version: count, position: count, keys: z.array(z.string()).readonly() }),
};

/** The messages of {@linkcode groupProtocol}. */
export type GroupProtocol = typeof groupProtocol;

const { invoke: _invoke, invokeAll: _all, result: _result, cancel: _cancel, ...ofReplicas } =
  groupProtocol;

/** The messages that replicas take and send: all but the calls to a client. */
export const replicaProtocol = ofReplicas;

/** What a replica takes from programs outside the grid. */
export const requestTypes = ["request", "locate", "look"] as const;

/** See {@linkcode replicaProtocol}. */
export type ReplicaProtocol = typeof replicaProtocol;

/** A message of one type. */
export type GroupMessage<K extends keyof GroupProtocol> = Received<GroupProtocol, K>;

/** How many requests may wait for their replies at a replica. */
export const waitingMax = sessionsMax;
