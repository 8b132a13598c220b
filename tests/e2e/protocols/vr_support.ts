// Shared code of the tests of the replicated store on real processes: its servers, the links between them, which can be
// cut, and a client that inspects each replica.

import { join } from "@std/path";
import { builtIns } from "../../../agents/registry.ts";
import { encodeData } from "../../../core/data/data.ts";
import { execute } from "../../../agents/vr/records.ts";
import { vrReplica } from "../../../agents/built_in_replicas.ts";
import { vrRules } from "../../../agents/vr/rules.ts";
import { opNumber, type ReplicaState } from "../../../agents/vr/state.ts";
import { builtInMachines } from "../../../agents/machines.ts";
import { openJournal } from "../../../box/journal/journal.ts";
import { GroupClient } from "../../../client/group_client.ts";
import { ClientLink } from "../../../client/link.ts";
import type { AnyMessage } from "../../../core/contract/agent.ts";
import { Host } from "../../../core/host/host.ts";
import { type AgentId, agentId, type BoxId, compareBytes } from "../../../core/id.ts";
import { seededRandom } from "../../../core/random.ts";
import { nativeTcp } from "../../../transport/native_tcp.ts";
import { Proxy } from "../../rigs/proxy.ts";
import { freePorts, type Running, type Workspace } from "../shared/support.ts";
import { RealBoxes } from "../shared/real_boxes.ts";

const replicaName = (id: number): AgentId => agentId(`r${id}`);

/** What a replica reports about itself. */
export interface Glimpse {
  readonly view: number;
  readonly primary: number;
  /** The end of its log, and how far it has executed it; undefined while it has no log of the view. */
  readonly log: { readonly op: number; readonly commit: number } | undefined;
}

/** Asks one replica for its state, using the messages of its own protocol. */
class Observer {
  readonly #link: ClientLink;
  readonly #self: AgentId;
  readonly #replica: AgentId;
  #answer: (message: AnyMessage | undefined) => void = () => {};

  constructor(id: number, address: string) {
    this.#self = agentId(`observer-${crypto.randomUUID()}`);
    this.#replica = replicaName(id);
    this.#link = new ClientLink({
      transport: nativeTcp,
      address,
      client: this.#self,
      random: seededRandom(BigInt(id)),
      receive: ({ message }) => this.#answer(message),
      up() {},
      down: () => this.#answer(undefined),
    });
  }

  /** Undefined if it does not answer. */
  async look(): Promise<Glimpse | undefined> {
    const group = await this.#ask({ type: "locate" }, "group");
    if (group === undefined) return undefined;
    const view = Number(group.view);
    const ask = { type: "getState", epoch: group.epoch, view, want: "view", lastNormal: view };
    const state = await this.#ask({ ...ask, after: Number.MAX_SAFE_INTEGER }, "newState");
    const log = state && { op: Number(state.op), commit: Number(state.commit) };
    return { view, primary: Number(String(group.primary).slice(1)), log };
  }

  async close(): Promise<void> {
    await this.#link.close();
  }

  #ask(message: AnyMessage, wanted: string): Promise<AnyMessage | undefined> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => resolve(undefined), 200);
      this.#answer = (answer) => {
        if (answer !== undefined && answer.type !== wanted) return;
        clearTimeout(timer);
        resolve(answer);
      };
      this.#link.send({ from: this.#self, to: this.#replica, message });
    });
  }
}

/** What the disk of a replica holds, after executing its whole log. */
export interface Remains {
  readonly op: number;
  /** The machine's state and the client table, as text. */
  readonly store: string;
}

/** Servers of one group, `ovid vr server`, with a proxy in the middle of each link. */
export class Servers implements AsyncDisposable {
  readonly #boxes: RealBoxes;
  readonly workspace: Workspace;
  readonly ports: readonly number[];
  readonly members: string;
  readonly running: Running[] = [];
  readonly #addresses: readonly BoxId[];
  readonly #proxies = new Map<string, Proxy>();
  readonly #observers = new Map<number, Observer>();

  constructor(count: number) {
    this.ports = freePorts(count);
    this.#addresses = this.ports.map((port) => `127.0.0.1:${port}` as BoxId);
    this.#boxes = new RealBoxes({ boxes: this.#addresses });
    this.workspace = this.#boxes.workspace;
    this.members = this.#addresses.join(",");
    for (let a = 0; a < count; a++) {
      for (let b = 0; b < count; b++) {
        if (this.#dials(a, b)) {
          this.#proxies.set(`${a} ${b}`, this.#boxes.adopt(new Proxy(this.ports[b] ?? 0)));
        }
      }
    }
  }

  start(id: number, ...flags: string[]): Running {
    const detours = Array.from(this.#proxies)
      .filter(([pair]) => pair.startsWith(`${id} `))
      .map(([pair, { port }]) =>
        `${this.#addresses[Number(pair.split(" ")[1])]}=127.0.0.1:${port}`
      );
    const args = [
      ...["vr", "server", "--members", this.members, "--id", `${id}`],
      ...["--port", `${this.ports[id]}`],
      ...detours.length > 0 ? ["--at", detours.join(",")] : [],
    ];
    return this.running[id] = this.#boxes.run(...args, ...flags);
  }

  async kill(id: number): Promise<void> {
    await this.running[id]?.[Symbol.asyncDispose]();
  }

  client(deadlineMs = 10_000): GroupClient {
    const replicas = Object.fromEntries(
      this.#addresses.map((address, id) => [replicaName(id), address]),
    );
    return new GroupClient({ replicas, deadlineMs });
  }

  /** Cuts the link between two servers, until the returned function is called. */
  cut(a: number, b: number): () => void {
    const proxy = this.#proxies.get(`${a} ${b}`) ?? this.#proxies.get(`${b} ${a}`);
    if (proxy === undefined) {
      throw new RangeError(`Cannot cut ${a} from ${b}, expected two servers`);
    }
    proxy.block();
    return () => proxy.open();
  }

  /** What a server reports about itself; undefined if it does not answer. */
  look(id: number): Promise<Glimpse | undefined> {
    let observer = this.#observers.get(id);
    if (observer === undefined) {
      observer = new Observer(id, this.#addresses[id] ?? "");
      this.#observers.set(id, observer);
    }
    return observer.look();
  }

  /** The server that acts as primary of the latest view; undefined while the view has no primary. */
  async primary(): Promise<number | undefined> {
    const seen = await Promise.all(this.ports.map((_, id) => this.look(id)));
    const view = Math.max(...seen.map((glimpse) => glimpse?.view ?? -1));
    const primary = seen.find((glimpse) => glimpse?.view === view)?.primary;
    const own = primary === undefined ? undefined : seen[primary];
    return own?.view === view && own.log !== undefined ? primary : undefined;
  }

  /** What is on the disk of a stopped server. */
  async remains(id: number): Promise<Remains> {
    const home = this.workspace.file(".ovid/vr");
    const [group = ""] = Array.from(Deno.readDirSync(home), ({ name }) => name);
    const { journal, images } = await openJournal(join(home, group, `${id}`, "journal"));
    await journal.close();
    const name = replicaName(id);
    const attrs = { replicas: this.ports.map((_, each) => replicaName(each)), machine: "kv" };
    const box = this.#addresses[id] ?? "" as BoxId;
    const host = new Host({
      box,
      grid: {
        file: "",
        agents: new Map([[name, {
          id: name,
          type: vrReplica.type,
          box,
          attrs,
          routes: new Map(),
        }]]),
        boxes: [box],
        plugins: new Map(),
      },
      definitions: builtIns,
      seed: 1n,
    });
    host.boot(0, images);
    const { durable } = host.inspect(name)?.state as ReplicaState;
    const machine = builtInMachines.get("kv");
    if (machine === undefined) throw new Error("Broken belief: there is a machine kv");
    // The booted replica has its own copy of its checkpoint.
    const { application } = host.inspect(name)?.state as ReplicaState;
    if (application === undefined) throw new Error("Broken belief: a replica has a state");
    for (let op = durable.checkpoint.op + 1; op <= opNumber(durable); op++) {
      const entry = durable.log[op - durable.base - 1];
      if (entry !== undefined) execute(application, entry, op, machine, vrRules);
    }
    return { op: opNumber(durable), store: encodeData(application) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const observer of this.#observers.values()) await observer.close();
    await this.#boxes[Symbol.asyncDispose]();
  }

  // A box dials the boxes whose ids sort below its own.
  #dials(a: number, b: number): boolean {
    return compareBytes(this.#addresses[b] ?? "", this.#addresses[a] ?? "") < 0;
  }
}
