// What a host is made of.

import type { AnyMessage } from "../contract/agent.ts";
import type { AgentDefinition } from "../definitions/define.ts";
import type { Grid } from "../grid/grid.ts";
import type { AgentId, BoxId } from "../id.ts";
import type { Random } from "../random.ts";
import type { Published, SubscriberTable } from "./subscriber_table.ts";
import type { Storage } from "./store/storage.ts";
import type { Room } from "./disk/room.ts";
import type { Budget } from "./budget.ts";
import type { Attempts } from "./step.ts";
import type { Monitor } from "../definitions/monitor.ts";
import type { SpanMaker } from "../messages/trace_context.ts";
import type { Envelope } from "../messages/envelope.ts";

/** The options of a host. */
export interface HostOptions {
  /** The box whose agents to run. */
  readonly box: BoxId;
  /** The whole grid: it says where mail goes. */
  readonly grid: Grid;
  /**
   * The definitions of the types of all agents in this box. If it also has those of other boxes, `ctx.accepts` knows
   * what their agents take.
   */
  readonly definitions: ReadonlyMap<string, AgentDefinition>;
  /** An unsigned 64-bit seed for the randomness of all agents, and for lost messages. */
  readonly seed: bigint;
  /** What all agents draw from; default: each has its own numbers, which depend on `seed`. */
  readonly random?: Random;
  /** The probability that a message between agents is lost, mail within the box included; default 0. */
  readonly loss?: number;
  /** Whether a box takes typed mail; called for each message. Default: every box does. */
  readonly takesTyped?: (box: BoxId) => boolean;
  /**
   * Whether an id that is not in the grid belongs to a client: a program that sends to agents of this box, and that
   * they may answer. Mail for clients is handed out as mail for this box. Default: the box has no clients.
   */
  readonly isGuest?: (agent: AgentId) => boolean;
  /** Called for a question to an agent that `grid` lacks. Returns whether the driver can reach it; default: no. */
  readonly discover?: (name: string) => boolean;
  /** Whether such a name is certainly a program's, which is told when its mail is refused. Default: none is. */
  readonly isClient?: (agent: AgentId) => boolean;
  /** Whether a message for an agent of this box is handed out all the same, as one for another shard is; default: never. */
  readonly leavesBox?: (message: AnyMessage) => boolean;
  /**
   * The newest stored format that all replicas of the agent can read. It never falls; default: the newest of this build.
   *
   * @internal
   */
  readonly format?: () => number;
  /**
   * Whether the attrs of its agents are stored among their records; default true. See records/recorded_attrs.ts.
   *
   * @internal
   */
  readonly recordsAttrs?: boolean;
  /**
   * Where agents with `keyedBy` keep their data; default: in stores in memory, which the host flushes itself.
   *
   * @internal
   */
  readonly storage?: Storage | undefined;
  /** The number of the shard that its one agent is, for the addresses of answers; default: there are no shards. */
  readonly shard?: number | undefined;
  /**
   * The subscribers of its agents, to take over from an earlier host of which no event is missing; default: none.
   *
   * @internal
   */
  readonly subscriberTables?: Map<AgentId, SubscriberTable>;
  /**
   * The attempts of its agents that the driver still runs for an earlier host; default: none.
   *
   * @internal
   */
  readonly attempts?: Map<AgentId, Attempts>;
  /**
   * Whether a client runs in this process, so that no link limits its mail; default: none does.
   *
   * @internal
   */
  readonly isInProcess?: (agent: AgentId) => boolean;
  /**
   * Is told of each event when its handler has returned, which is before the commit.
   *
   * @internal
   */
  readonly published?: (published: Published) => void;
  /** Whether no alarm fires, no activity starts and no durable question is sent, until an operator retries it; default false. */
  readonly holdsWork?: boolean | undefined;
  /**
   * The room on the box's disk; default: enough.
   *
   * @internal
   */
  readonly room?: (() => Room) | undefined;
  /** The time of day in milliseconds; default: the monotonic time of the step. */
  readonly wallNow?: () => number;
  /**
   * Whether each agent's `check` runs after every handler, and a handler throws that sends what its agent's protocol
   * does not have, or stores what no snapshot can hold; default false.
   */
  readonly checks?: boolean;
  /**
   * Whether the agents depend on copies of their states. A handler then throws that stores what cannot be copied, as
   * long as the state is small enough to search. Default false.
   */
  readonly needsCopies?: boolean;
  /**
   * Whether all steps return the same batch object, for a driver that carries out each batch before the next step, or
   * keeps a copy. Default false.
   */
  readonly reuseBatch?: boolean;
  /** How many messages a step delivers before its driver gets its turn; default 1024. */
  readonly stepMailMax?: number;
  /**
   * For the host in an executor: the budget of the executor's own host.
   *
   * @internal
   */
  readonly outerBudget?: Budget | undefined;
  /** Whether steps with inputs leave pending work to `Host.settle`, which an executor calls once for each commit. @internal */
  readonly defersWork?: boolean;
  /** How many messages may wait inside the host; default 100,000. Further ones are dropped and counted. */
  readonly queueMax?: number;
  /**
   * Makes each call of a handler of a service.
   *
   * @internal
   */
  readonly monitor?: Monitor | undefined;
  /** Set if the box exports traces. @internal */
  readonly spans?: SpanMaker | undefined;
  /** Is told of each handler, so that another thread can notice one that never returns. */
  readonly acting?: Acting | undefined;
}

/** What a host tells of the handlers that it runs. */
export interface Acting {
  /** A handler of `agent` begins. */
  begin(agent: AgentId): void;
  /** It has returned, or thrown. */
  end(): void;
  /**
   * Makes the same for the host in which an executor runs its agent.
   *
   * @internal
   */
  inner?(): Acting;
}

/**
 * The points at which a box measures its mail. A host reads no clock, so it only reports them.
 *
 * @internal
 */
export interface MailMeter {
  /** Mail begins to wait for an agent of the box. */
  queued(envelope: Envelope): void;
  /** Its receiver gets it. */
  delivered(envelope: Envelope): void;
  /** Mail leaves the host, after the sync that it waited for. */
  released(envelope: Envelope): void;
}
