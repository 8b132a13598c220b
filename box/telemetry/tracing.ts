// Tracers: programs outside the grid that watch a box's mail, each with a filter and a bounded queue. A tracer that
// reads too slowly misses messages and is told how many; the box never waits for it. Tracers can also ask for the
// states of the agents. They get them in outline, now and then, so that even a large state costs little.

import { z } from "zod";
import { isConfigAgent } from "../../core/grid/change.ts";
import type { Envelope } from "../../core/messages/envelope.ts";
import { isLoopback, readBox } from "../../core/config/address.ts";
import { crc32c } from "../../core/data/crc.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { Host } from "../../core/host/host.ts";
import { ownViewOf, stateToShow } from "../../core/host/own_view.ts";
import { WholeAgents } from "../../core/host/whole_agents.ts";
import type { AgentId } from "../../core/id.ts";
import { outline } from "../../core/data/outline.ts";
import { formatAddress } from "../../transport/address.ts";
import type { ClientCaller } from "../../transport/mesh/mesh_options.ts";
import { unlessThrown } from "../../core/error.ts";
import { agentIn } from "../../core/host/inner_view.ts";

/** Which mail a tracer wants. A message must match every filter that is given. */
export interface TraceFilter {
  /** Matches mail sent or received by this agent. */
  readonly agent?: string;
  /** Matches mail of this type. */
  readonly type?: string;
  /** Matches mail with this in its JSON text. */
  readonly text?: string;
}

/** How much of a body is shown, in UTF-16 units. */
export const traceBodyMax = 2000;

/** How many programs may watch one box. */
export const tracersMax = 16;

/** How much may wait for a tracer, in UTF-16 units. */
export const traceQueueMax = 1 << 18;

/** How many agents' states are checked in a tick. */
const outlinesMax = 32;

/** The limits of the outline of a state that a tracer gets. */
const outlineRoom = { depthMax: 6, entriesMax: 50, parts: 400 };

/** What a tracer receives: one delivered message, or the number of messages it missed. */
export type TraceMessage =
  | {
    readonly type: "trace";
    /** The time of delivery, in milliseconds since 1970. */
    readonly at: number;
    readonly from: string;
    readonly to: string;
    /** The type of the mail. */
    readonly mail: string;
    /** Its JSON text, as far as {@linkcode traceBodyMax}. */
    readonly body: string;
    readonly cut: boolean;
    /** The message's id, unique in the grid. */
    readonly id: string;
    /** The `id` of the message whose handler has sent this one; absent if a timer, a device or a client has. */
    readonly cause?: string | undefined;
  }
  | { readonly type: "trace_missed"; readonly count: number }
  /** Sent once, if no agent declares the type in the tracer's filter. */
  | { readonly type: "trace_undeclared"; readonly declared: string[] }
  /** For tracers that want states: the process of the box, before the first of them, and its {@linkcode processSpace}. */
  | { readonly type: "trace_box"; readonly process: number; readonly space: string }
  /** The state of an agent in outline, as JSON text, after a change; `null` if the agent is not running. */
  | {
    readonly type: "trace_state";
    readonly agent: string;
    readonly state: string;
    /** The outline of the agent's {@linkcode ownViewOf}, if it has one. */
    readonly own?: string | undefined;
  };

/**
 * Identifies this process's pid namespace. Pids mean other processes on another machine or in a container, so a signal
 * to a pid from another namespace would hit an unrelated process.
 */
export function processSpace(): string {
  const parts = [
    () => Deno.hostname(),
    () => Deno.readTextFileSync("/proc/sys/kernel/random/boot_id").trim(),
    () => Deno.readLinkSync("/proc/self/ns/pid"),
  ];
  // Only Linux has these files, and programs may lack the permission.
  return parts.map((read) => unlessThrown(read) ?? "").join(" ");
}

export interface TracingOptions {
  /** How much is queued for a tracer. */
  readonly queued: (tracer: AgentId) => number;
  readonly send: (tracer: AgentId, message: TraceMessage) => void;
  readonly date: () => number;
  readonly host: Pick<Host, "agents" | "instanceOf">;
  /** The grid, which says what is a part; default: nothing is. */
  readonly grid?: Pick<Grid, "agents">;
  /** The types of messages that the grid's agents declare. */
  readonly declared: () => string[];
  /** Called for each delivered message, even without tracers. */
  readonly always?: Host["observer"];
  /** Sets the function to call for each delivered message; undefined removes it. */
  readonly watch: (saw: Host["observer"]) => void;
}

interface Tracer {
  readonly filter: TraceFilter;
  /**
   * False for the mail of users' agents alone, without tags; a filter by type still finds any message. True if the agent
   * of the filter stands for its parts too. Undefined for all mail by exact names.
   */
  readonly parts: boolean | undefined;
  readonly wantsStates: boolean;
  /** Whether this tracer has been sent every state that the others have. */
  isUpToDate: boolean;
  missed: number;
  /** The type in its filter, until that has been looked up. */
  uncheckedType: string | undefined;
}

/** The tracers of one box. */
export class Tracing {
  #options: TracingOptions;
  readonly #tracers = new Map<AgentId, Tracer>();
  /** The checksum of the state that all tracers know, for each agent. */
  readonly #known = new Map<AgentId, number>();
  #nextAgent = 0;
  readonly #name = crypto.randomUUID().slice(0, 8);
  #watched = 0;
  #whole: WholeAgents | undefined;

  constructor(options: TracingOptions) {
    this.#options = options;
    options.watch(options.always);
  }

  /** Registers a client as a tracer if its hello says `trace`. Returns the reason if the client must be refused. */
  admit(client: AgentId, caller: ClientCaller): string | undefined {
    const read = helloSchema().safeParse(caller.hello);
    if (!read.success) return "its trace is no filter";
    const { trace: filter, parts, states: wantsStates = false } = read.data;
    if (filter === undefined) return undefined;
    const problem = validateReader(caller);
    if (problem !== undefined) return problem;
    if (this.#tracers.size >= tracersMax) return "too many programs trace this box";
    const tracer = { filter, parts, wantsStates, isUpToDate: false, missed: 0 };
    this.#tracers.set(client, { ...tracer, uncheckedType: filter.type });
    const { always, watch } = this.#options;
    watch((envelope) => {
      const span = always?.(envelope) ?? this.#spanAfter(envelope.trace);
      // A message without a span of its own still needs a unique id.
      this.#saw(envelope, idIn(span === envelope.trace ? this.#spanAfter(span) : span));
      return span;
    });
    return undefined;
  }

  /** Switches to another grid. */
  follow(grid: Pick<Grid, "agents">): void {
    this.#options = { ...this.#options, grid };
    this.#whole = undefined;
  }

  remove(client: AgentId): void {
    if (!this.#tracers.delete(client)) return;
    if (this.#tracers.size > 0) return;
    this.#known.clear();
    this.#options.watch(this.#options.always);
  }

  /** Tells tracers that have caught up how many messages they missed, and which states have changed. */
  tick(): void {
    const curious: [AgentId, Tracer][] = [];
    for (const [id, tracer] of this.#tracers) {
      const hasRoom = this.#hasRoom(id, tracer);
      if (hasRoom) this.#checkType(id, tracer);
      if (!tracer.wantsStates) continue;
      if (hasRoom && !tracer.isUpToDate) {
        this.#options.send(id, { type: "trace_box", process: Deno.pid, space: processSpace() });
        this.#known.clear();
      }
      tracer.isUpToDate = hasRoom;
      if (hasRoom) curious.push([id, tracer]);
    }
    if (curious.length === 0) return;
    const agents = this.#options.host.agents.filter((agent) => !isConfigAgent(agent));
    for (let left = Math.min(outlinesMax, agents.length); left > 0; left--) {
      const agent = agents[this.#nextAgent++ % agents.length];
      if (agent !== undefined) this.#tellState(agent, curious);
    }
  }

  /** Warns a tracer whose filter has an undeclared type. It keeps tracing, since a client may send such a type. */
  #checkType(id: AgentId, tracer: Tracer): void {
    const { uncheckedType: type } = tracer;
    tracer.uncheckedType = undefined;
    if (type === undefined || type === "text" || type.startsWith("ovid.")) return;
    const declared = this.#options.declared();
    if (!declared.includes(type)) this.#options.send(id, { type: "trace_undeclared", declared });
  }

  #tellState(agent: AgentId, curious: readonly [AgentId, Tracer][]): void {
    const instance = this.#options.host.instanceOf(agent);
    const status = instance?.status;
    const whole = instance && stateToShow(instance);
    const shown = status === "running" ? outline(whole, { ...outlineRoom }) : null;
    const state = JSON.stringify(shown);
    const view = shown === null ? undefined : ownViewOf(whole, agentIn(instance), stateToShow);
    const own = view && JSON.stringify({ ...view, state: outline(view.state, { ...outlineRoom }) });
    const checksum = crc32c(new TextEncoder().encode(state + own));
    if (this.#known.get(agent) === checksum) return;
    this.#known.set(agent, checksum);
    for (const [id, tracer] of curious) {
      if (!this.#hasRoom(id, tracer)) tracer.isUpToDate = false;
      else this.#options.send(id, { type: "trace_state", agent, state, ...own && { own } });
    }
  }

  /** The `traceparent` of what follows from a message, while no spans are exported. */
  #spanAfter(trace: string | undefined): string {
    const id = `${this.#name}${(++this.#watched >>> 0).toString(16).padStart(8, "0")}`;
    return `00-${trace?.slice(3, 35) ?? id + id}-${id}-01`;
  }

  #saw(envelope: Envelope, own: string): void {
    const { from, to, trace } = envelope;
    // The mail of config agents has whole grid files, which clients that may only read need not see.
    if (isConfigAgent(from) || isConfigAgent(to)) return;
    const whole = this.#whole ??= new WholeAgents(this.#options.grid?.agents.values() ?? []);
    let last: { readonly message: object; readonly body: string } | undefined;
    for (const [id, tracer] of this.#tracers) {
      const { parts, filter: { agent, type, text } } = tracer;
      const isAgent = (name: string) => name === agent || (parts && whole.nameOf(name) === agent);
      if (agent !== undefined && !isAgent(from) && !isAgent(to)) continue;
      const shown = parts === false ? whole.ownMail(envelope, "deliveries") : envelope;
      const message = type === undefined || type === shown?.message.type
        ? shown?.message
        : envelope.message;
      if (message === undefined || (type !== undefined && type !== message.type)) continue;
      if (last?.message !== message) last = { message, body: JSON.stringify(message) };
      const { body } = last;
      if (text !== undefined && !body.includes(text)) continue;
      if (!this.#hasRoom(id, tracer)) {
        tracer.missed++;
        continue;
      }
      const cut = body.length > traceBodyMax;
      this.#options.send(id, {
        type: "trace",
        at: this.#options.date(),
        from,
        to,
        mail: message.type,
        cut,
        body: cut ? body.slice(0, traceBodyMax) : body,
        id: own,
        cause: trace && idIn(trace),
      });
    }
  }

  // Whether a tracer's queue has room. If so, first sends its count of missed messages, to keep the trace in order.
  #hasRoom(id: AgentId, tracer: Tracer): boolean {
    if (this.#options.queued(id) > traceQueueMax) return false;
    if (tracer.missed > 0) {
      this.#options.send(id, { type: "trace_missed", count: tracer.missed });
      tracer.missed = 0;
    }
    return true;
  }
}

/** The id of the span in a `traceparent`. */
const idIn = (trace: string) => trace.slice(36, 52);

/** Why a client may not read what is in a box, such as mail; undefined if it may. */
export function validateReader({ remote, identity, trusted }: ClientCaller): string | undefined {
  // The secret also keeps out other users of this machine.
  if (trusted === false) return "it does not know the secret of this grid";
  // Without certificates the wire is not encrypted, so only programs on this machine may read what is private.
  if (identity === undefined && !isOnThisMachine(remote)) return "it is on another machine";
  return undefined;
}

const makeHelloSchema = () =>
  z.object({
    trace: z.partialRecord(z.enum(["agent", "type", "text"]), z.string()).optional(),
    parts: z.boolean().optional(),
    states: z.boolean().optional(),
  });
let made: ReturnType<typeof makeHelloSchema> | undefined;

// Built for the first client: building it takes 3 ms, and most boxes never have a client.
const helloSchema = () => made ??= makeHelloSchema();

/** Whether an address is one of this machine. In a container a box may be unable to listen on loopback. */
export function isOnThisMachine(remote: string): boolean {
  const { box } = readBox(remote);
  if (box === undefined) return false;
  const port = Number(box.slice(box.lastIndexOf(":") + 1));
  return isLoopback(box) ||
    Deno.networkInterfaces().some(({ address: hostname }) =>
      readBox(formatAddress({ hostname, port })).box === box
    );
}
