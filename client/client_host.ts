// Hosts a client agent inside a program, with links to boxes and a timer. The same agent runs
// within a grid, so the simulator's results hold here as well.

import type { Grid } from "../core/grid/grid.ts";
import type { AnyMessage } from "../core/contract/agent.ts";
import type { Json } from "../core/data/data.ts";
import type { AgentDefinition } from "../core/definitions/define.ts";
import type { Batch, Envelope } from "../core/messages/envelope.ts";
import { messageOf } from "../core/error.ts";
import { Host } from "../core/host/host.ts";
import { type AgentId, agentId, type BoxId } from "../core/id.ts";
import type { Moves } from "../core/messages/moves.ts";
import { describeJsonMismatch } from "../core/schema/quick_check.ts";
import type { Clock, ClockTimer } from "../transport/clock.ts";
import type { Transport } from "../transport/transport.ts";
import { type BoxLink, BoxLinks } from "./box_links.ts";
import { DeadlineTimer } from "../transport/deadline.ts";

export interface ClientHostOptions {
  /** The human-readable prefix of the agent's id; default `client`. */
  readonly name?: string | undefined;
  readonly definition: AgentDefinition;
  readonly attrs: { readonly [name: string]: Json };
  /** The name of the attr that lists the peers' ids. It is updated when the grid changes. */
  readonly peersAttr?: string;
  /** The agents that the client talks to: their ids in the grid, and their boxes' addresses. */
  readonly peers: Readonly<Record<string, string>>;
  /** The agent type of the peers. */
  readonly peerType: string;
  readonly transport: Transport;
  /** Whether the client belongs to an Ovid command, which a box admits even at its client limit. */
  readonly isCommand?: boolean | undefined;
  readonly clock: Clock;
  /** Receives the agent's messages to the program. */
  readonly receive: (message: AnyMessage) => void;
  /** Called when the client agent has failed. No more messages follow. */
  readonly broken: (why: string) => void;
  /** Called once per outage, when no peer has answered for a second and each has a problem. */
  readonly silent?: (why: string) => void;
}

/** How long all peers may be silent before the program is told. */
const silentMs = 1000;

/** How many of the latest unanswered messages are resent when a box's link comes up. */
const unansweredMax = 8;

const here = "client" as BoxId;
const asker = agentId("asker");

/** A client's id without its random suffix. */
export function nameOf(id: string): string {
  return id.replace(/-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/, "");
}

/** Runs one client agent in this process, and connects it to the boxes of its peers. */
export class ClientHost {
  /** The client agent's id. It is random, so that no two clients ever share a session. */
  readonly id: AgentId;
  readonly #options: ClientHostOptions;
  readonly #clock: Clock;
  readonly #host: Host;
  readonly #links: BoxLinks;
  /** The current peers, and the addresses of their boxes. They change with the grid. */
  #peers: ClientHostOptions["peers"];
  /** The hello that is sent to each box on connecting. */
  readonly #hello: { peers: string[] };
  /** For each address, the latest messages sent to it since anything was received from it. */
  readonly #unanswered = new Map<string, Envelope[]>();
  /** The addresses from which an agent has answered. */
  readonly #heard = new Set<string>();
  /** When the first message was sent that no peer has answered since. */
  #silentSince: number | undefined;
  #silence: ClockTimer | undefined;
  /** The timer for the client agent's next wake-up. It is set anew after each step. */
  readonly #due: DeadlineTimer;
  #closed = false;

  constructor(options: ClientHostOptions) {
    const { name = "client", definition, peers, transport, clock } = this.#options = options;
    this.#clock = clock;
    this.#due = new DeadlineTimer(() => this.#step(), clock);
    this.id = agentId(`${name}-${crypto.randomUUID()}`);
    const seed = crypto.getRandomValues(new BigUint64Array(1))[0] ?? 0n;
    this.#host = new Host({
      box: here,
      grid: gridOf(this.id, options),
      definitions: new Map([[definition.type, definition]]),
      seed,
      isClient: (agent) => agent === asker,
      localAsker: asker,
      // Monotonic time stands still while the machine is suspended.
      wallNow: () => clock.wallNow(),
    });
    this.#peers = peers;
    this.#hello = { peers: Object.keys(peers), ...options.isCommand && { command: true } };
    this.#links = new BoxLinks({
      addresses: [...new Set(Object.values(peers))],
      transport,
      clock,
      client: this.id,
      hello: this.#hello,
      wanted: "a member of the group",
      receive: (envelope, { address }) => this.#receive(address, envelope),
      // Resend now, rather than wait for the agent's retry. Duplicates are harmless, since any
      // network may cause them.
      up: ({ address, link }) => this.#unanswered.get(address)?.forEach((each) => link?.send(each)),
      down() {},
      moved: (moves) => this.#follow(moves),
    });
    this.#applyBatch(this.#host.boot(this.#clock.now()));
  }

  /** The ids of the current peers. */
  get peers(): string[] {
    return Object.keys(this.#peers);
  }

  /** @throws {TypeError} if the message breaks the agent's protocol, and so would get no answer. */
  check(message: AnyMessage): void {
    const schema = this.#options.definition.protocol[message.type];
    const problem = schema && describeJsonMismatch(schema, message, "");
    if (problem !== undefined) throw new TypeError(`Cannot ${message.type}: ${problem}`);
  }

  /** Delivers a message to the agent without copying it, so the caller must not change it. */
  tell(message: AnyMessage): void {
    this.#step({ from: asker, to: this.id, message });
  }

  /** Extends a timeout's message with which peers do not answer, and why. */
  explainTimeout(why: string): string {
    const problems = this.#problemsOfPeers();
    if (problems.length === 0) return why;
    return `${why} (${problems.join("; ")})`;
  }

  #problemsOfPeers(): string[] {
    return Object.entries(this.#peers).flatMap(([name, address]) => {
      const problem = this.#linkTo(address)?.problem;
      if (problem !== undefined) return [problem];
      // A peer that has answered before may just have nothing to say, as while there is no master.
      if (this.#heard.has(address) || !this.#unanswered.has(address)) return [];
      const agent = JSON.stringify(name);
      return [
        `${address} is up, but ${agent} does not answer there: it waits for the other boxes, or has another id in the grid`,
      ];
    });
  }

  /** Ends the agent and its links. */
  async close(): Promise<void> {
    this.#stop();
    await this.#links.close();
  }

  #stop(): void {
    this.#closed = true;
    this.#due.close();
    this.#silence?.stop();
  }

  #linkTo(address: string): Readonly<BoxLink> | undefined {
    return this.#links.all.findLast((each) => each.address === address);
  }

  /** Switches the agent to the peers of a changed grid. It keeps its state, and so its session. */
  #follow({ places }: Moves): void {
    const peers = Object.fromEntries(
      places.map(({ agent, box, address }) => [agent, this.#links.to(box)?.address ?? address]),
    );
    const { definition, attrs, peersAttr } = this.#options;
    if (places.length === 0 || peersAttr === undefined || this.#closed) return;
    this.#peers = peers;
    // The hello keeps the original peers too, since a restored grid may know only those.
    this.#hello.peers = Object.keys({ ...this.#options.peers, ...peers });
    const options = { ...this.#options, peers, attrs: { ...attrs, [peersAttr]: this.peers } };
    const definitions = new Map([[definition.type, definition]]);
    const { batch } = this.#host.regrid(this.#clock.now(), gridOf(this.id, options), definitions);
    this.#applyBatch(batch);
  }

  // Accepts mail only from agents that run in the sending box.
  #receive(address: string, envelope: Envelope): void {
    this.#unanswered.delete(address);
    this.#silentSince = undefined;
    this.#heard.add(address);
    if (envelope.to === this.id && this.#peers[envelope.from] === address) this.#step(envelope);
  }

  #step(envelope?: Envelope): void {
    if (this.#closed) return;
    const inputs = envelope === undefined ? [] : [{ kind: "mail", envelope } as const];
    this.#applyBatch(this.#host.step(this.#clock.now(), inputs));
  }

  // Nothing here is durable: a program that crashes comes back as another client.
  #applyBatch(batch: Batch): void {
    const [fault] = batch.faults;
    const dueAt = batch.busy ? 0 : batch.wakeAt ?? Infinity;
    this.#due.set(Math.ceil(Math.max(0, dueAt - this.#clock.now())));
    for (const outgoing of batch.sends) {
      if (outgoing.box === here) this.#options.receive(outgoing.message);
      else this.#send(outgoing.box, outgoing);
    }
    // If the agent fails, so does the client. Any open request may have taken effect.
    if (fault === undefined) return;
    this.#stop();
    this.#options.broken(messageOf(fault.error));
  }

  #send(address: string, envelope: Envelope): void {
    const unanswered = this.#unanswered.get(address) ?? [];
    this.#unanswered.set(address, [...unanswered, envelope].slice(-unansweredMax));
    this.#linkTo(address)?.link?.send(envelope);
    if (this.#silentSince !== undefined) return;
    this.#silentSince = this.#clock.now();
    if (this.#silence === undefined) this.#watchSilence(silentMs);
  }

  // Starts the silence timer. All messages share it, so on expiry it rechecks the silence's length.
  #watchSilence(ms: number): void {
    const { silent } = this.#options;
    if (silent === undefined || this.#closed) return;
    this.#silence = this.#clock.startTimer(ms, () => {
      this.#silence = undefined;
      if (this.#silentSince === undefined) return;
      const restMs = this.#silentSince + silentMs - this.#clock.now();
      if (restMs > 0) return this.#watchSilence(restMs);
      const problems = this.#problemsOfPeers();
      if (problems.length === this.peers.length) silent(problems.join("; "));
      else this.#watchSilence(silentMs);
    });
  }
}

function gridOf(id: AgentId, { definition, attrs, peers, peerType }: ClientHostOptions): Grid {
  const others = Object.entries(peers).map(([name, address]) => (
    { id: agentId(name), type: peerType, box: address as BoxId, attrs: {} }
  ));
  const entries = [{ id, type: definition.type, box: here, attrs }, ...others];
  const agents = new Map(entries.map((entry) => [entry.id, { ...entry, routes: new Map() }]));
  return { file: "", agents, boxes: [here], plugins: new Map() };
}
