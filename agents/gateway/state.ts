// The attrs and the state of a gateway. Nothing in the state must outlive it: the agents remember the requests.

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
  /** What the schema here says against it. With a key, the agent may have answered it under an earlier schema. */
  readonly refusal?: GatewayAnswer | undefined;
  /** The list or count of which this is a step. */
  readonly listing?: Listing | undefined;
  /** Ends the error if the agent finds the question invalid. */
  readonly hint?: string | undefined;
}

/** A request or a query whose HTTP client waits for the answer. */
export interface GatewayCall
  extends Exposed, Pick<GatewayQuestion, "agent" | "refusal" | "hint" | "listing"> {
  /** Its number in the session with that agent. */
  readonly number: number;
  /** With its tag. Copies differ only in the time left. */
  readonly message: AnyMessage;
  /** The `traceparent` of its HTTP request; only with telemetry. */
  trace?: string;
  readonly exchange: number;
  readonly origin: string | undefined;
  /** The rough length of the message. */
  readonly length: number;
  /** Set once it has been offered, if it is large. */
  large: LargeCalls | undefined;
  /** How many copies have been sent. */
  sent: number;
  /** How many of them the agent has refused as overloaded. */
  refused: number;
  /** Whether the agent has said that it waits in a queue. */
  wasQueued: boolean;
  readonly openedAt: number;
  repeatAt: number;
  endsAt: number;
}

/** The large calls under way to one shard, and those that wait for room among them, oldest first. */
export interface LargeCalls {
  readonly window: SendWindow;
  readonly waiting: Set<GatewayCall>;
}

/** A request for events whose answer has not begun. */
export interface EventStreamRequest {
  readonly origin: string | undefined;
  /** Its `Last-Event-ID`. */
  readonly lastId: string | undefined;
  /** Whether it asks as `EventSource` does. */
  readonly isEventSource: boolean;
  readonly endsAt: number;
}

/** The streams of one topic, by their exchanges. */
export interface Channel {
  readonly agent: AgentId;
  readonly topic: Topic;
  /** Until the subscription holds. */
  readonly waiting: Map<number, EventStreamRequest>;
  readonly open: Set<number>;
  /** The id of the last event before `unsent`; undefined until the subscription holds. */
  id: string | undefined;
  /** What the open streams get next, and the id that they have then. */
  unsent: string;
  latestId: string;
}

/** An agent whose events have been asked for. */
export interface Publisher {
  readonly agent: AgentId;
  readonly subscriber: Subscriber;
  readonly channels: Map<Topic, Channel>;
}

export interface Streams {
  readonly publishers: Map<AgentId, Publisher>;
  /** The channel of each exchange: as many as the device allows. */
  readonly channels: Map<number, Channel>;
  /** The channels whose subscriptions do not hold yet. */
  readonly starting: Set<Channel>;
  /** Those without streams, oldest first, and when each ends. */
  readonly lingering: Map<Channel, number>;
  /** Those with `unsent` text, oldest first. */
  readonly due: Set<Channel>;
  /** The text that is being written, and the streams that do not have it yet. */
  writing: { readonly text: string; readonly exchanges: number[] };
  /** How many ids it has given out. */
  ids: number;
  heartbeatAt: number;
  /** Whether the timer `tick` is set. */
  isTicking: boolean;
}

export interface Gateway {
  /** Tells this life of the gateway from all others. */
  life: string;
  /** Each agent has its own numbers, so that one that is down makes no other keep answers. */
  readonly sessions: Map<AgentId, RequestSession<Map<number, GatewayCall>>>;
  /** The open calls of all sessions, by their exchanges: as many as the device allows. */
  readonly calls: Map<number, GatewayCall>;
  readonly reserve: PortReserve;
  /** The callers' hang-ups for each agent that has queued calls, until no call to it is open. */
  readonly patience: Map<AgentId, HangUpStats>;
  /** By agent and shard, so that a shard that is down holds back no calls of the others. */
  readonly windows: Map<string, LargeCalls>;
  readonly streams: Streams;
  readonly health: {
    /** The Origin of each probe that waits, by its exchange. */
    readonly probes: Map<number, string | undefined>;
    /** How often the agents have been asked for them. The timer `health` is set unless this is 0. */
    asks: number;
  };
  /** Whether the timer `look` is set. */
  isLooking: boolean;
  /** Whether its box is about to stop. */
  isStopping: boolean;
}

export const parts = {
  attrs,
  protocol: {},
  fromClients: [],
  timers: ["look", "tick", "write", "health"],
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
      ids: 0,
      heartbeatAt: 0,
      isTicking: false,
    },
    health: { probes: new Map(), asks: 0 },
    isLooking: false,
    isStopping: false,
  }),
} as const;

export type GatewayContext = ContextOf<typeof parts>;
