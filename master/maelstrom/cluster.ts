// The nodes of a run, with their network, services and clients.

import { oneOf, quote } from "../../core/text/wording.ts";
import { assert } from "../../core/error.ts";
import { systemClock } from "../../transport/clock.ts";
import { type MaelstromBody, type MaelstromMessage, readableBody } from "./message.ts";
import { NodeNetwork, type NodeNetworkOptions } from "./network.ts";
import { type NodeOptions, NodeProcess } from "./node.ts";
import { type MaelstromService, makeServices } from "./services.ts";
import { Warden } from "./warden.ts";

/** The nodes to start. */
export interface ClusterOptions extends NodeNetworkOptions, Pick<NodeOptions, "command" | "args"> {
  readonly nodeCount: number;
  /** The names of that many nodes; default n0, n1 and so on. */
  readonly ids?: readonly string[] | undefined;
  /** Called for each line of a node's log. */
  readonly onLog: (node: string, line: string) => void;
  /** Ends the run. */
  readonly signal: AbortSignal;
}

/** The error for a node that has exited or broken the protocol. It ends the run. */
export class NodeError extends Error {
  override readonly name = "NodeError";

  /** @param log The last lines of the node's log. */
  constructor(readonly node: string, problem: string, readonly log: readonly string[]) {
    super(`${node} ${problem}`);
  }
}

/** How long a node may take to answer a setup request. */
const setupMsMax = 5000;

/**
 * How long a node may take to start. A virtual machine may need many seconds on a busy computer.
 */
const initMsMax = 30_000;

/** A request that awaits its answer. */
interface Waiting {
  readonly node: string;
  readonly end: (reply?: MaelstromBody) => void;
}

/** The default names of nodes. */
export function numberedIds(nodeCount: number): string[] {
  return Array.from({ length: nodeCount }, (_, index) => `n${index}`);
}

export class NodeCluster implements AsyncDisposable {
  readonly ids: readonly string[];
  readonly network: NodeNetwork;
  readonly #options: ClusterOptions;
  readonly #nodes = new Map<string, NodeProcess>();
  /** The nodes that were killed, until they are ready for clients again. */
  readonly #unready = new Set<string>();
  readonly #services: ReadonlyMap<string, MaelstromService>;
  readonly #warden = new Warden();
  readonly #stop = new AbortController();
  /** Aborts when the run is over: with a {@linkcode NodeError} if a node has made a mistake. */
  readonly signal: AbortSignal = this.#stop.signal;
  readonly #waiting = new Map<string, Waiting>();
  /** The last `msg_id` of each client. As in Maelstrom, each client has its own counter. */
  readonly #clients = new Map<string, number>();

  private constructor(options: ClusterOptions) {
    const { random, nodeCount, ids = numberedIds(nodeCount) } = options;
    assert(ids.length === nodeCount, "each node has a name");
    this.#options = options;
    this.ids = ids;
    this.network = new NodeNetwork(options);
    this.#services = makeServices(random);
    for (const [id, answer] of this.#services) {
      this.network.join(id, "service", ({ src, body }) => {
        const reply = { ...answer(src, body), in_reply_to: body["msg_id"] };
        this.network.send({ src: id, dest: src, body: reply });
      });
    }
  }

  /**
   * Starts all nodes, and waits until they are ready.
   *
   * @throws {NodeError} if a node does not become ready.
   */
  static async start(options: ClusterOptions): Promise<NodeCluster> {
    const { signal } = options;
    const cluster = new NodeCluster(options);
    signal.addEventListener("abort", () => cluster.#abort(signal.reason), { once: true });
    try {
      for (const id of cluster.ids) await cluster.#startNode(id);
      await Promise.all(cluster.ids.map((id) => cluster.#init(id)));
      cluster.signal.throwIfAborted();
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Ends the run because of a node. */
  fail(node: string, problem: string): void {
    this.#abort(new NodeError(node, problem, this.#nodes.get(node)?.log ?? []));
  }

  #abort(reason: unknown): void {
    this.#stop.abort(reason);
    for (const { end } of [...this.#waiting.values()]) end();
  }

  /** Adds a client, and returns its id. */
  join(): string {
    const id = `c${this.#clients.size + 1}`;
    this.#clients.set(id, 0);
    this.network.join(id, "client", ({ body }) => {
      this.#waiting.get(`${id} ${body["in_reply_to"]}`)?.end(readableBody(body));
    });
    return id;
  }

  /**
   * Asks a node, and returns its answer; undefined if none came in time. By default, a request to a
   * node that is not ready is lost.
   */
  ask(
    client: string,
    node: string,
    body: MaelstromBody,
    msMax: number,
    isLost = this.#unready.has(node),
  ): Promise<MaelstromBody | undefined> {
    if (this.signal.aborted) return Promise.resolve(undefined);
    const id = (this.#clients.get(client) ?? 0) + 1;
    this.#clients.set(client, id);
    const key = `${client} ${id}`;
    return new Promise((resolve) => {
      const end = (reply?: MaelstromBody) => {
        timer.stop();
        this.#waiting.delete(key);
        resolve(reply);
      };
      const timer = systemClock.startTimer(msMax, end);
      this.#waiting.set(key, { node, end });
      if (!isLost) this.network.send({ src: client, dest: node, body: { ...body, msg_id: id } });
    });
  }

  /** Kills a node with its children. What it has only in memory is lost. */
  async kill(id: string): Promise<void> {
    const node = this.#nodes.get(id);
    if (node === undefined || this.signal.aborted) return;
    this.#unready.add(id);
    this.network.note(id, "killed");
    const closed = node.close();
    node.signal("SIGKILL");
    await Promise.all([this.#warden.release(node.pid), closed]);
  }

  /** Starts a killed node again, and sends it `init` and then `setup`, before clients reach it. */
  async restart(id: string, setup: MaelstromBody | undefined): Promise<void> {
    if (this.signal.aborted) return;
    await this.#startNode(id);
    this.network.note(id, "restarted");
    await this.#init(id);
    if (setup !== undefined) await this.prepare(id, setup);
    this.#unready.delete(id);
    // Time out the pending requests to this node, which the new process has not seen. Otherwise
    // their clients would keep waiting, and miss its first seconds.
    for (const { node, end } of [...this.#waiting.values()]) if (node === id) end();
  }

  /**
   * Stops or continues a node. Its messages wait meanwhile. A node that is down or starting is left
   * alone.
   */
  suspend(id: string, change: "paused" | "resumed"): void {
    if (this.#unready.has(id) || this.signal.aborted) return;
    this.#nodes.get(id)?.signal(change === "paused" ? "SIGSTOP" : "SIGCONT");
    this.network.note(id, change);
  }

  /** Kills all nodes with everything that they have started. */
  async [Symbol.asyncDispose](): Promise<void> {
    const closed = [...this.#nodes.values()].map((node) => node.close());
    this.network[Symbol.dispose]();
    // Aborting also stops the clients and partitions of a run that has failed.
    this.#abort(new Error("The run is over"));
    await this.#warden.finish();
    await Promise.all(closed);
  }

  #init(id: string): Promise<void> {
    return this.prepare(id, { type: "init", node_id: id, node_ids: this.ids }, initMsMax);
  }

  async #startNode(id: string): Promise<void> {
    const { command, args, onLog } = this.#options;
    const node = new NodeProcess({
      command,
      args,
      env: this.#warden.env,
      onMessage: (message) => this.#send(id, message),
      onLog: (line) => onLog(id, line),
      onProblem: (problem) => this.fail(id, problem),
    });
    this.#nodes.set(id, node);
    this.network.join(id, "node", (message) => node.send(message));
    await this.#warden.guard(node.pid);
  }

  /** Sends a node a request that it must answer before the run begins. */
  async prepare(node: string, request: MaelstromBody, msMax = setupMsMax): Promise<void> {
    const type = request["type"];
    const reply = await this.ask(this.join(), node, request, msMax, false);
    if (reply === undefined) {
      const printed = this.#nodes.get(node)?.takeIncomplete() ?? "";
      const hint = printed === "" ? "" : `: it printed ${quote(printed)} without a line feed`;
      this.fail(node, `has not answered ${type} within ${msMax / 1000} s${hint}`);
    } else if (reply["type"] !== `${type}_ok`) {
      const answer = quote(JSON.stringify(reply));
      this.fail(node, `has answered ${type} with ${answer}, expected ${type}_ok`);
    }
  }

  /**
   * Sends a message that a node has printed. A node may forward a message with a client as its
   * `src`.
   *
   * @throws {Error} if the message names an address that does not exist.
   */
  #send(node: string, message: MaelstromMessage): void {
    const { src, dest } = message;
    const unknown = [src, dest].find((id) => !this.network.has(id));
    if (unknown !== undefined) {
      const known = [...this.ids, ...this.#services.keys()];
      const where = `${unknown === src ? "src" : "dest"} ${quote(unknown)}`;
      throw new Error(
        `sent ${quote(JSON.stringify(message))}: ${where}, expected a client or ${oneOf(known)}`,
      );
    }
    this.network.send(message, node);
  }
}
