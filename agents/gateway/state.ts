// The attrs and the state of a gateway. None of the state is durable, since the agents themselves
// deduplicate requests.

import { z } from "zod";
import type { AnyMessage, ContextOf } from "../../core/contract/agent.ts";
import { httpLimits } from "../../core/contract/devices.ts";
import type { Exposed } from "../../core/grid/gateway.ts";
import type { AgentId } from "../../core/id.ts";
import type { RequestSession } from "../../core/messages/retry.ts";
import type { SendWindow } from "../../core/messages/send_window.ts";
import type { Subscriber, Topic } from "../../core/messages/subscriber.ts";
import { answerMs, type GatewayAnswer } from "../http/answer.ts";
import { loopbackUnlessPublic, portAttrs } from "../http/port.ts";
import { agentIdAttr } from "../ids.ts";
import type { Listing } from "./listing.ts";
import type { HangUpStats } from "./hang_ups.ts";
import { newReserve, type PortReserve } from "./reserve.ts";
import type { SystemContext } from "../../core/host/system_agent.ts";
import type { ChangeFollower, OpenQuery, Reader } from "../../core/messages/follower.ts";

const attrs = z.strictObject({
  expose: z.array(agentIdAttr).min(1, "expected at least one agent")
    .describe("The agents whose requests, queries and events it serves"),
  list: z.array(agentIdAttr).default([]).describe(
    "Those of them whose keys it shows: in lists, and in the events of all entities",
  ),
  ...portAttrs,
  token: portAttrs.token.optional()
    .describe(
      `${portAttrs.token.description}; optional unless it is public and the grid has no certificates`,
    ),
  // The gateway must answer before the device does.
  timeoutMs: z.int().min(1).max(httpLimits.answerMs - 5000).default(answerMs)
    .describe("How long to wait for the answer of an agent, in milliseconds"),
  queueMs: z.int().min(1).optional().describe(
    "New calls get 503 while the wait for an agent stays above this, in milliseconds; by default only once most callers hang up",
  ),
  bodyBytesMax: z.int().min(1).max(httpLimits.bodyBytes).optional().describe(
    "A request with a larger body gets 413, in bytes; by default 4 MiB, the limit of all values",
  ),
  metrics: z.boolean().optional().describe(
    "Whether it serves the metrics of its box at /metrics; by default only with a token or certificates",
  ),
}).check(loopbackUnlessPublic);

/** A request or a query to send to its agent. */
export interface GatewayQuestion {
  readonly agent: AgentId;
  readonly exposed: Exposed;
  /** The body, with the type from the path. */
  readonly fields: AnyMessage;
  /** The idempotency key of a request. */
  readonly key?: string | undefined;
  /**
   * The answer for a body that fails the gateway's schema check. A request with an idempotency key
   * is sent anyway, since the agent may have answered it under an earlier schema.
   */
  readonly refusal?: GatewayAnswer | undefined;
  /** The list or count that this question is one step of. */
  readonly listing?: Listing | undefined;
  /** Advice that is appended to the error if the agent finds the question invalid. */
  readonly hint?: string | undefined;
}

/** A request or a query whose HTTP client waits for the answer. */
export interface GatewayCall
  extends Exposed, Pick<GatewayQuestion, "agent" | "refusal" | "hint" | "listing"> {
  /** The call's sequence number in the session with its agent. */
  readonly number: number;
  /** The message with its request tag. Retransmitted copies differ only in their deadline. */
  readonly message: AnyMessage;
  /** The `traceparent` header of the HTTP request. It is set only with telemetry. */
  trace?: string;
  readonly exchange: number;
  readonly origin: string | undefined;
  /** The rough length of the message. */
  readonly length: number;
  /**
   * The send window of the call's shard. Only a large call has one, from its first attempt to send.
   */
  large: LargeCalls | undefined;
  /** How many copies have been sent. */
  sent: number;
  /** How many copies the agent has refused as overloaded. */
  refused: number;
  /** Whether the agent has reported that the call is queued. */
  wasQueued: boolean;
  readonly openedAt: number;
  repeatAt: number;
  endsAt: number;
}

/**
 * The large calls to one shard: those in flight, and those that wait for room in the window, oldest
 * first.
 */
export interface LargeCalls {
  readonly window: SendWindow;
  readonly waiting: Set<GatewayCall>;
}

/** A request for an event stream that has not got its response headers yet. */
export interface EventStreamRequest {
  readonly origin: string | undefined;
  /** The request's `Last-Event-ID` header. */
  readonly lastId: string | undefined;
  /** Whether the request's headers ask for a stream, as those of `EventSource` do. */
  readonly isEventSource: boolean;
  readonly endsAt: number;
}

/** The event streams of one topic, identified by their HTTP exchanges. */
export interface Channel {
  readonly agent: AgentId;
  readonly topic: Topic;
  /** The requests that wait for the agent to confirm the subscription. */
  readonly waiting: Map<number, EventStreamRequest>;
  readonly open: Set<number>;
  /** The id of the last event before `unsent`; undefined until the subscription is confirmed. */
  id: string | undefined;
  /** The text that the open streams get next. `latestId` is the id of its last event. */
  unsent: string;
  latestId: string;
}

/** An agent to whose events the gateway subscribes. */
export interface Publisher {
  readonly agent: AgentId;
  readonly subscriber: Subscriber;
  readonly channels: Map<Topic, Channel>;
  readonly follower: ChangeFollower<ChangeStream>;
  /** The follower's queries, by their numbers in the session with the agent. */
  readonly queries: Map<
    number,
    { readonly open: OpenQuery<ChangeStream>; readonly endsAt: number }
  >;
}

/** A stream that can be resumed: see change_streams.ts. */
export interface ChangeStream {
  readonly agent: AgentId;
  /** The collection; undefined for emitted events. */
  readonly rows: string | undefined;
  readonly exchange: number;
  readonly origin: string | undefined;
  /** Whether its reader would give up for good after an error, and so is asked to retry instead. */
  readonly retries: boolean;
  /** When its request is turned away, unless the stream has begun. */
  readonly endsAt: number;
  unsent: string;
}

export interface Streams {
  readonly publishers: Map<AgentId, Publisher>;
  /** The channel of each HTTP exchange. The HTTP device's limit on exchanges bounds this map. */
  readonly channels: Map<number, Channel>;
  /** The channels whose subscriptions are not confirmed yet. */
  readonly starting: Set<Channel>;
  /** The channels without streams, oldest first, each with the time at which it closes. */
  readonly lingering: Map<Channel, number>;
  /** The channels with `unsent` text, oldest first. */
  readonly due: Set<Channel>;
  /** The text that is being written, and the streams that do not have it yet. */
  writing: { readonly text: string; readonly exchanges: number[] };
  readonly changes: {
    /** By HTTP exchange. */
    readonly readers: Map<number, Reader<ChangeStream>>;
    /** The streams without their headers, and those with `unsent` text, oldest first. */
    readonly starting: Set<ChangeStream>;
    readonly due: Set<ChangeStream>;
  };
  /** How many event ids the gateway has assigned. */
  ids: number;
  heartbeatAt: number;
  /** Whether the timer `tick` is set. */
  isTicking: boolean;
}

export interface Gateway {
  /** Identifies this start of the gateway, in session names and event ids. */
  life: string;
  /**
   * One session for each agent. With shared sequence numbers, an agent that is down would make the
   * others keep their answers.
   */
  readonly sessions: Map<AgentId, RequestSession<Map<number, GatewayCall>>>;
  /**
   * The open calls of all sessions, by HTTP exchange. The HTTP device's limit on exchanges bounds
   * this map.
   */
  readonly calls: Map<number, GatewayCall>;
  readonly reserve: PortReserve;
  /** The callers' hang-ups for each agent that has queued calls, until no call to it is open. */
  readonly patience: Map<AgentId, HangUpStats>;
  /**
   * The send windows for large calls, by agent and shard, so that a shard that is down delays no
   * calls to the others.
   */
  readonly windows: Map<string, LargeCalls>;
  readonly streams: Streams;
  readonly health: {
    /** The `Origin` header of each waiting health probe, by HTTP exchange. */
    readonly probes: Map<number, string | undefined>;
    /**
     * How many rounds of questions the waiting probes have caused. The timer `health` is set unless
     * this is 0.
     */
    asks: number;
  };
  /** Whether the timer `look` is set. */
  isLooking: boolean;
  /** Whether the gateway's box is about to stop. */
  isStopping: boolean;
}

export const parts = {
  attrs,
  protocol: {},
  fromClients: [],
  timers: ["look", "tick", "write", "writeChanges", "health"],
  devices: ["http"],
  init: (): Gateway => ({
    life: "",
    sessions: new Map(),
    calls: new Map(),
    windows: new Map(),
    reserve: newReserve(),
    patience: new Map(),
    streams: {
      publishers: new Map(),
      channels: new Map(),
      starting: new Set(),
      lingering: new Map(),
      due: new Set(),
      writing: { text: "", exchanges: [] },
      changes: { readers: new Map(), starting: new Set(), due: new Set() },
      ids: 0,
      heartbeatAt: 0,
      isTicking: false,
    },
    health: { probes: new Map(), asks: 0 },
    isLooking: false,
    isStopping: false,
  }),
} as const;

export type GatewayContext = SystemContext<ContextOf<typeof parts>>;
