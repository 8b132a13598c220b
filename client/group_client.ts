// A client of a replicated group, for programs. It runs the same client agent as a grid does
// (client_host.ts), and wraps that agent in promises.

import type { AnyMessage } from "../core/contract/agent.ts";
import type { Json } from "../core/data/data.ts";
import type { AgentId } from "../core/id.ts";
import type { CallOutcome } from "../agents/group/protocol.ts";
import { externalVrClient } from "../agents/group/client/client.ts";
import { type Clock, systemClock } from "../transport/clock.ts";
import { nativeTcp } from "../transport/native_tcp.ts";
import type { Transport } from "../transport/transport.ts";
import { Calls } from "./calls.ts";
import { ClientHost } from "./client_host.ts";
import { OperationError } from "../core/messages/operation_error.ts";
import { type OptionTable, requireOptions } from "../core/text/option_table.ts";

/** The options of a client. */
export interface GroupClientOptions {
  /** The replicas by their ids in the grid, and the addresses of their boxes. */
  readonly replicas: Readonly<Record<string, string>>;
  /** How long an operation may take before it fails; default 10 s. */
  readonly deadlineMs?: number;
  /** How connections are made; default TCP, on Deno and on Node alike. */
  readonly transport?: Transport;
  /**
   * Whether the client belongs to an Ovid command, which a box admits even at its client limit.
   *
   * @internal
   */
  readonly isCommand?: boolean | undefined;
  /** The source of time and timers, for tests; default real time. */
  readonly clock?: Clock;
  /** Receives a warning when no replica has answered for a second, with the reasons. Default: `console.warn`. */
  readonly warn?: (warning: string) => void;
}

const clientOptions: OptionTable<GroupClientOptions> = {
  replicas: true,
  deadlineMs: true,
  transport: true,
  isCommand: true,
  clock: true,
  warn: true,
};

/** The options of one operation. */
export interface InvokeOptions {
  /** Stops waiting. The operation may have happened, or may still happen. */
  readonly signal?: AbortSignal;
}

/** The options of changing a group. */
export interface ReconfigureOptions extends InvokeOptions {
  /** Fails unless the group is still in this epoch, as `members` returned it. */
  readonly epoch?: number;
}

const invokeOptions: OptionTable<InvokeOptions> = {
  signal: true,
};
const reconfigureOptions: OptionTable<ReconfigureOptions> = {
  ...invokeOptions,
  epoch: true,
};

/** A replica that the client knows. */
export interface GroupReplica {
  /** The replica's id in the grid. */
  readonly id: string;
  /** Whether the replica is a member of the group; otherwise it is a spare. */
  readonly isMember: boolean;
  /**
   * Whether the replica answers. A `lost` member answers, but has lost its disk since it joined. It
   * takes no part until it is added to the group again.
   */
  readonly state: "present" | "silent" | "lost";
}

/** A group, as known to the replicas that have answered. */
export interface GroupMembers {
  /** The group's epoch, which grows with each change of its members. */
  readonly epoch: number;
  /** The current or next primary. */
  readonly primary: string;
  /** All replicas that the client knows, members and spares. */
  readonly replicas: readonly GroupReplica[];
}

type Done = Exclude<CallOutcome, { kind: "failed" }>;

/**
 * A client of a replicated group. Each operation is carried out at most once, even if replicas, links or primaries fail.
 * Concurrent operations share requests, and take effect in the order in which they were made.
 *
 * @example
 * ```ts ignore
 * import { GroupClient } from "ovid/client";
 *
 * await using client = new GroupClient({
 *   replicas: { r0: "127.0.0.1:5000", r1: "127.0.0.1:5001", r2: "127.0.0.1:5002" },
 * });
 * await client.invoke({ kind: "put", key: "a", value: "1" });
 * console.log(await client.invoke({ kind: "get", key: "a" })); // { kind: "value", value: "1" }
 * ```
 */
export class GroupClient implements AsyncDisposable {
  /** The client's id in the group. It is random, so that no two clients ever share a session. */
  readonly id: AgentId;
  readonly #host: ClientHost;
  readonly #calls: Calls<Done>;
  #lastId = 0;
  #closed = false;

  /** Connects to the replicas at once. */
  constructor(options: GroupClientOptions) {
    requireOptions("create a client", options, clientOptions);
    const { replicas, deadlineMs, transport = nativeTcp, warn = console.warn } = options;
    const names = Object.keys(replicas);
    if (names.length === 0) {
      throw new RangeError("Cannot create a client without replicas. Pass at least one");
    }
    this.#host = new ClientHost({
      definition: externalVrClient,
      attrs: { replicas: names, ...deadlineMs === undefined ? {} : { deadlineMs } },
      peers: replicas,
      peersAttr: "replicas",
      peerType: "vr_replica",
      isCommand: options.isCommand,
      transport,
      clock: options.clock ?? systemClock,
      receive: (message) => this.#answer(message),
      broken: (why) => this.#end(`The client broke: ${why}`),
      silent: (why) => warn(`No replica answers: ${why}`),
    });
    this.id = this.#host.id;
    this.#calls = new Calls(this.#host, (calls) => ({ type: "invokeAll", calls }));
  }

  /**
   * Carries out an operation of the group's machine.
   *
   * @throws {OperationError} on failure or timeout. If `certain`, the operation had no effect.
   */
  async invoke(operation: Json, options: InvokeOptions = {}): Promise<Json> {
    requireOptions("invoke an operation", options, invokeOptions);
    const outcome = await this.#call({ kind: "apply", operation }, options);
    if (outcome.kind === "applied") return outcome.result;
    throw new OperationError(false, `the group answered ${outcome.kind}`);
  }

  /**
   * Makes these replicas the members of the group; resolves with the new epoch. The grid must have them. A member that
   * is named again keeps its state, including `lost` if it has lost its disk.
   */
  async reconfigure(
    replicas: readonly string[],
    options: ReconfigureOptions = {},
  ): Promise<number> {
    requireOptions("reconfigure", options, reconfigureOptions);
    const { epoch } = options;
    const only = epoch === undefined ? {} : { epoch };
    const outcome = await this.#call({ kind: "reconfigure", replicas, ...only }, options);
    if (outcome.kind === "epoch") return outcome.epoch;
    throw new OperationError(false, `the group answered ${outcome.kind}`);
  }

  /** The members of the group, and which of the replicas that the client knows answer. */
  async members(options: InvokeOptions = {}): Promise<GroupMembers> {
    requireOptions("list the members", options, invokeOptions);
    const outcome = await this.#call({ kind: "members" }, options);
    if (outcome.kind !== "members") {
      throw new OperationError(true, `the group answered ${outcome.kind}`);
    }
    const { epoch, primary, members, present } = outcome;
    const named = new Map(members.map(({ agent, incarnation }) => [String(agent), incarnation]));
    const answering = new Map(
      present.map(({ agent, incarnation }) => [String(agent), incarnation]),
    );
    const replicas = [...new Set([...this.#host.peers, ...named.keys()])].map(
      (id): GroupReplica => {
        const incarnation = named.get(id);
        const found = answering.get(id);
        const isMember = incarnation !== undefined;
        if (found === undefined) return { id, isMember, state: "silent" };
        return { id, isMember, state: !isMember || incarnation === found ? "present" : "lost" };
      },
    );
    return { epoch, primary, replicas };
  }

  /** Ends the client; unfinished operations fail. */
  async close(): Promise<void> {
    this.#end("The client was closed");
    await this.#host.close();
  }

  /** Does what `close` does, at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  #call(command: Json, { signal }: InvokeOptions): Promise<Done> {
    if (this.#closed) return Promise.reject(new OperationError(true, "The client is closed"));
    return this.#calls.make({ type: "invoke", id: ++this.#lastId, command }, signal);
  }

  #end(why: string): void {
    this.#closed = true;
    this.#calls.fail(why);
  }

  #answer(message: AnyMessage): void {
    const { id, outcome } = message;
    // The cast is safe: the outcome comes from the client's own agent, which has validated it.
    if (typeof id === "number") this.#calls.settleCall(id, outcome as CallOutcome);
  }
}
