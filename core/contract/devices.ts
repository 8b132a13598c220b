// Devices connect an agent to the world outside its grid. Each has a real driver in box/ and a simulated one in sim/,
// so that an agent that uses a terminal or a file can also run in the simulator under a seed.

import type { ActivityEvent, ActivityOutput } from "./activity.ts";
import { fieldsOf } from "../data/record.ts";
import { valueBytesMax } from "../data/lengths.ts";
import { isPort } from "./text.ts";

/** The commands that each device takes from an agent. */
export interface DeviceOutputs {
  /** The terminal, for one agent of a grid. `print` writes a line; `prompt` is shown only to a person. */
  readonly terminal: Print | { readonly type: "prompt"; readonly text: string };
  /** The output of the box, for any number of agents. It takes no input. */
  readonly console: Print;
  /** A file below the box's data folder. */
  readonly file: FileOutput;
  /** Other boxes of the grid, as child processes that end with this box. */
  readonly process: ProcessOutput;
  /** An HTTP port of the box, open to clients outside the grid. */
  readonly http: HttpOutput;
}

/** Commands for files. */
export type FileOutput =
  /** Appends a line; `stamp` puts the date and time before it. */
  | {
    readonly type: "append";
    readonly path: string;
    readonly text: string;
    readonly stamp?: boolean;
  }
  /** Replaces the whole content by these lines, atomically. */
  | { readonly type: "write"; readonly path: string; readonly lines: readonly string[] };

/** Commands for boxes. An agent can start only boxes of the same grid, and kill only boxes that it started. */
export type ProcessOutput =
  /** Starts a box that loses messages between agents with the probability `loss`. */
  | { readonly type: "start"; readonly box: string; readonly loss: number }
  /** Kills a box without warning. */
  | { readonly type: "kill"; readonly box: string }
  /** Ends this box gracefully, and all boxes that it has started. */
  | { readonly type: "end" };

/** Answers to HTTP requests. Output for a finished exchange is ignored. */
export type HttpOutput =
  /** Moves the listener to this address; port 0 chooses a free one. Ends all earlier exchanges. */
  | {
    readonly type: "listen";
    readonly hostname: string;
    readonly port: number;
    /** Further names in the Host header that are accepted, such as a proxy's, in small letters. */
    readonly hosts?: readonly string[];
    /** Web pages of these other origins may send requests, and read the refusals that the driver gives itself. */
    readonly origins?: readonly string[];
  }
  /** The whole answer to a request. */
  | HttpAnswer & {
    readonly type: "respond";
    readonly body: string;
    /** Has a real box put its metrics in place of the body. @internal */
    readonly "~isMetrics"?: true;
  }
  /** The beginning of an answer that goes on until `end`. */
  | HttpAnswer & { readonly type: "begin" }
  | { readonly type: "chunk"; readonly id: number; readonly text: string }
  | { readonly type: "end"; readonly id: number };

/** The head of an answer. The driver adds the framing headers, forbids content sniffing, and by default caching. */
export interface HttpAnswer {
  /** The number of the request, from its event. */
  readonly id: number;
  /** The HTTP status code. */
  readonly status: number;
  /** The media type of the body, such as `application/json`. */
  readonly contentType: string;
  /** Further headers. One that is the driver's own, or has other characters than visible ASCII, is dropped and logged. */
  readonly headers?: { readonly [name: string]: string };
  /** The values of `Set-Cookie`, the one header that cannot be joined into a line. */
  readonly cookies?: readonly string[];
}

/** Writes a line as it is. */
export interface Print {
  /** Distinguishes it from the other commands of a terminal. */
  readonly type: "print";
  /** The line, without a line feed. */
  readonly text: string;
}

/** The events that each device sends to an agent. */
export interface DeviceEvents {
  /** A line that was typed or piped, without its line feed. At the end of input, one `eof`. */
  readonly terminal: { readonly type: "line"; readonly text: string } | { readonly type: "eof" };
  /** The console sends no events. */
  readonly console: never;
  /** A write that failed. */
  readonly file: { readonly type: "failed"; readonly path: string; readonly reason: string };
  /** What became of a box that the agent wanted to start or kill. */
  readonly process: ProcessEvent;
  /** Requests, and the state of the port and of the exchanges. */
  readonly http: HttpEvent;
}

/** Reports on boxes that an agent has started, or tried to start or kill. */
export type ProcessEvent =
  | { readonly type: "started"; readonly box: string }
  /** Its process has ended; `code` is null if a signal ended it. */
  | { readonly type: "exited"; readonly box: string; readonly code: number | null }
  /** Nothing was done. */
  | { readonly type: "failed"; readonly box: string; readonly reason: string };

/** Events of the HTTP port. */
export type HttpEvent =
  | { readonly type: "listening"; readonly hostname: string; readonly port: number }
  /** The port is not open, so no requests can arrive. */
  | { readonly type: "failed"; readonly reason: string }
  | HttpRequest & { readonly type: "request" }
  /** The client does not wait for the rest of the answer: it has gone, timed out, or read too slowly. */
  | { readonly type: "closed"; readonly id: number };

/** A request, whole and within the driver's limits. */
export interface HttpRequest {
  /** Names the exchange in the answer. Each request of the agent's life has another one. */
  readonly id: number;
  /** The method in capitals, such as `GET`. */
  readonly method: string;
  /** The target up to the first `?`, and what follows it, neither of them decoded. */
  readonly path: string;
  /** What follows the first `?`; empty without one. */
  readonly query: string;
  /** All headers, by their names in lower case. Repeated ones are joined by `, `, and cookies by `; `. */
  readonly headers: { readonly [name: string]: string };
  /** The body as text, which in UTF-8 is exactly the bytes that were sent; empty without one. */
  readonly body: string;
  /** The fraction of a gateway's reserve that it takes; missing within the port's limits. @internal */
  readonly "~reserveShare"?: number;
}

/** The CORS headers that let a page of `origin` read an answer; none if that is not one of `origins`. */
export function corsHeaders(
  origins: readonly string[],
  origin: string | undefined,
): { readonly [name: string]: string } {
  if (origin === undefined || !origins.includes(origin)) return {};
  // A page can read no other header than those that are named here.
  return {
    "access-control-allow-origin": origin,
    "access-control-expose-headers": "etag",
    vary: "origin",
  };
}

/** The driver's limits. Those on `requests`, `streams` and `connections` are lower in a box that may open few files. */
export const httpLimits = {
  /** Requests that wait for the answer of one agent. Further ones are told to try again. */
  requests: 1024,
  /** Answers that have begun, and requests for events, of all agents of a box. They do not count as `requests`. */
  streams: 10_000,
  /** Connections to all agents of a box. A further one replaces the oldest for which no agent works. */
  connections: 16_384,
  headers: 100,
  headBytes: 16_384,
  bodyBytes: valueBytesMax,
  /** The bodies of all requests to one agent that are not answered yet. */
  allBodiesBytes: 128 * 1024 * 1024,
  /** How much of a stream may wait for a slow reader before it is cut off. */
  waitingBytes: 4 * 1024 * 1024,
  /** Time limits for a request to arrive, for the agent to begin its answer, and for the reader to take anything. */
  requestMs: 10_000,
  answerMs: 60_000,
  readMs: 30_000,
  /** How long a connection waits for its next request: longer than the 60 s for which many proxies keep theirs. */
  idleMs: 75_000,
  /** How long a connection stays open for its reader to take a refusal, or the last answer of an agent that stops. */
  lingerMs: 1000,
};

export type HttpLimits = Readonly<typeof httpLimits>;

/** The name of a device that an agent may declare. */
export type DeviceName = keyof DeviceOutputs;

type Fields = { readonly [name: string]: (value: unknown) => boolean };

const isText = (value: unknown) => typeof value === "string";
const isNumber = (value: unknown) => typeof value === "number";
const isTexts = (value: unknown) => Array.isArray(value) && value.every(isText);

const answer: Fields = {
  id: isNumber,
  status: isNumber,
  contentType: isText,
  cookies: (value) => isTexts(value ?? []),
};

/** What each device takes, by the type of output, and the fields that it needs. */
const outputFields: {
  readonly [D in DeviceName]: { readonly [type in DeviceOutputs[D]["type"]]: Fields };
} = {
  terminal: { print: { text: isText }, prompt: { text: isText } },
  console: { print: { text: isText } },
  file: { append: { path: isText, text: isText }, write: { path: isText, lines: isTexts } },
  process: { start: { box: isText, loss: isNumber }, kill: { box: isText }, end: {} },
  http: {
    listen: {
      hostname: isText,
      port: isPort,
      hosts: (value) => isTexts(value ?? []),
      origins: (value) => isTexts(value ?? []),
    },
    respond: { ...answer, body: isText },
    begin: answer,
    chunk: { id: isNumber, text: isText },
    end: { id: isNumber },
  },
};

/** All devices there are. */
export const deviceNames = Object.keys(outputFields) as readonly DeviceName[];

/**
 * Checks a command before it leaves its agent: a driver that met a wrong one later would end the whole box.
 *
 * @throws {TypeError} if the device does not take it.
 */
export function requireOutput(device: DeviceName, output: unknown): void {
  const types: { readonly [type: string]: Fields } = outputFields[device];
  const given = fieldsOf(output);
  const { type } = given;
  const fields = typeof type === "string" && Object.hasOwn(types, type) ? types[type] : undefined;
  const what = () => `Cannot send ${JSON.stringify(type)} to device ${device}`;
  if (fields === undefined) {
    throw new TypeError(`${what()}, expected ${Object.keys(types).join(" or ")}`);
  }
  for (const name in fields) {
    if (!fields[name]?.(given[name])) {
      throw new TypeError(`${what()}: its ${name} is ${JSON.stringify(given[name])}`);
    }
  }
}

/** A command for a device, carried out once the appends before it are durable. */
export type DeviceOutput =
  | { [D in DeviceName]: { readonly device: D; readonly output: DeviceOutputs[D] } }[DeviceName]
  // No agent declares it: its host uses it for `ctx.run`.
  | { readonly device: "activity"; readonly output: ActivityOutput };

/** An event from a device for an agent. */
export type DeviceEvent =
  | { [D in DeviceName]: { readonly device: D; readonly event: DeviceEvents[D] } }[DeviceName]
  | { readonly device: "activity"; readonly event: ActivityEvent };
