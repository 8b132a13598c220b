// An agent that lives in a program, as a client of boxes. It is the same agent as within a grid, so that the
// simulator's results hold here as well. Around it there are links, and one timer.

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
import { Deadline } from "../transport/deadline.ts";

export interface ClientHostOptions {
  /** What its name begins with, for people; default `client`. */
  readonly name?: string | undefined;
  readonly definition: AgentDefinition;
  readonly attrs: { readonly [name: string]: Json };
  /** The attr with the ids of the peers. It is set anew when the grid is changed. */
  readonly peersAttr?: string;
  /** The agents it talks to: their ids in the grid, and the addresses of their boxes. */
  readonly peers: Readonly<Record<string, string>>;
  /** The agent type of the peers. */
  readonly peerType: string;
  readonly transport: Transport;
  /** Whether it belongs to a command of Ovid, which a full box still admits. */
  readonly isCommand?: boolean | undefined;
  readonly clock: Clock;
  /** Receives the agent's messages to the program. */
  readonly receive: (message: AnyMessage) => void;
  /** The agent has failed; no more messages follow. */
  readonly broken: (why: string) => void;
  /** No peer has answered for a second, and each has a problem; called once, until one has answered. */
  readonly silent?: (why: string) => void;
}

/** How long all peers may be silent before the program is told. */
const silentMs = 1000;

/** How many messages are repeated to a box when a new link is up, if the box has sent nothing since. */
const unansweredMax = 8;

const here = "client" as BoxId;
const asker = agentId("asker");

/** The part of a client's name that people chose. */
export function nameOf(id: string): string {
  return id.replace(/-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/, "");
}

/** See the top of this file. */
export class ClientHost {
  /** The name by which boxes know it: new for each, so that no two ever share a session. */
  readonly id: AgentId;
  readonly #options: ClientHostOptions;
  readonly #clock: Clock;
  readonly #host: Host;
  readonly #links: BoxLinks;
  /** Its peers, and the addresses of their boxes. They change with the grid. */
  #peers: ClientHostOptions["peers"];
  /** What it tells each box that it connects to. */
  readonly #hello: { peers: string[] };
  /** The last messages to each address since it last sent anything. */
  readonly #unanswered = new Map<string, Envelope[]>();
  /** The addresses from which an agent has answered. */
  readonly #heard = new Set<string>();
  /** When the first message was sent that no peer has answered since. */
  #silentSince: number | undefined;
  #silence: ClockTimer | undefined;
  /** When the host needs its next step. Each answer puts that off. */
  readonly #due: Deadline;
  #closed = false;

  constructor(options: ClientHostOptions) {
    const { name = "client", definition, peers, transport, clock } = this.#options = options;
    this.#clock = clock;
    this.#due = new Deadline(() => this.#step(), clock);
    this.id = agentId(`${name}-${crypto.randomUUID()}`);
    const seed = crypto.getRandomValues(new BigUint64Array(1))[0] ?? 0n;
    this.#host = new Host({
      box: here,
      grid: gridOf(this.id, options),
      definitions: new Map([[definition.type, definition]]),
      seed,
      isGuest: (agent) => agent === asker,
      isInProcess: (agent) => agent === asker,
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
      // The agent would repeat its requests by itself, but not at once. Duplicates are harmless, since any network
      // may cause them.
      up: ({ address, link }) => this.#unanswered.get(address)?.forEach((each) => link?.send(each)),
      down() {},
      moved: (moves) => this.#follow(moves),
    });
    this.#carryOut(this.#host.boot(this.#clock.now()));
  }

  /** The ids of its peers. */
  get peers(): string[] {
    return Object.keys(this.#peers);
  }

  /** @throws {TypeError} if the agent's protocol refuses a message: there would never be an answer. */
  check(message: AnyMessage): void {
    const schema = this.#options.definition.protocol[message.type];
    const problem = schema && describeJsonMismatch(schema, message, "");
    if (problem !== undefined) throw new TypeError(`Cannot ${message.type}: ${problem}`);
  }

  /** Sends a message to the agent, which keeps it. */
  tell(message: AnyMessage): void {
    this.#step({ from: asker, to: this.id, message });
  }

  /** Adds to the complaint that there was no answer which peers do not answer, and why. */
  explainTimeout(why: string): string {
    const problems = this.#problemsOfPeers();
    if (problems.length === 0) return why;
    return `${why} (${problems.join("; ")})`;
  }

  #problemsOfPeers(): string[] {
    return Object.entries(this.#peers).flatMap(([name, address]) => {
      const problem = this.#linkTo(address)?.problem;
      if (problem !== undefined) return [problem];
      // One that has answered before may just have nothing to say, as while there is no master.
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

  /** The agent goes on with other peers. It keeps its state, and so its session. */
  #follow({ places }: Moves): void {
    const peers = Object.fromEntries(
      places.map(({ agent, box, address }) => [agent, this.#links.to(box)?.address ?? address]),
    );
    const { definition, attrs, peersAttr } = this.#options;
    if (places.length === 0 || peersAttr === undefined || this.#closed) return;
    this.#peers = peers;
    // A grid that is restored may know only the first peers.
    this.#hello.peers = Object.keys({ ...this.#options.peers, ...peers });
    const options = { ...this.#options, peers, attrs: { ...attrs, [peersAttr]: this.peers } };
    const definitions = new Map([[definition.type, definition]]);
    const { batch } = this.#host.regrid(this.#clock.now(), gridOf(this.id, options), definitions);
    this.#carryOut(batch);
  }

  // Accepts mail only from agents that live in the sending box.
  #receive(address: string, envelope: Envelope): void {
    this.#unanswered.delete(address);
    this.#silentSince = undefined;
    this.#heard.add(address);
    if (envelope.to === this.id && this.#peers[envelope.from] === address) this.#step(envelope);
  }

  #step(envelope?: Envelope): void {
    if (this.#closed) return;
    const inputs = envelope === undefined ? [] : [{ kind: "mail", envelope } as const];
    this.#carryOut(this.#host.step(this.#clock.now(), inputs));
  }

  // Nothing here is durable: a program that crashes comes back as another client.
  #carryOut(batch: Batch): void {
    const [fault] = batch.faults;
    const dueAt = batch.busy ? 0 : batch.wakeAt ?? Infinity;
    this.#due.set(Math.ceil(Math.max(0, dueAt - this.#clock.now())));
    for (const outgoing of batch.sends) {
      if (outgoing.box === here) this.#options.receive(outgoing.message);
      else this.#send(outgoing.box, outgoing);
    }
    // If the agent fails, so does the client: anything requested may have happened.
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
    if (this.#silence === undefined) this.#listen(silentMs);
  }

  // One timer for many messages: it looks whether the latest silence is long enough.
  #listen(ms: number): void {
    const { silent } = this.#options;
    if (silent === undefined || this.#closed) return;
    this.#silence = this.#clock.startTimer(ms, () => {
      this.#silence = undefined;
      if (this.#silentSince === undefined) return;
      const restMs = this.#silentSince + silentMs - this.#clock.now();
      if (restMs > 0) return this.#listen(restMs);
      const problems = this.#problemsOfPeers();
      if (problems.length === this.peers.length) silent(problems.join("; "));
      else this.#listen(silentMs);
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
