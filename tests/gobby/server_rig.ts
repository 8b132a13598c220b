// A gobby_server on a rig, and the group that it uses.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { Json } from "../../core/data/data.ts";
import { lengths } from "../../core/data/lengths.ts";
import { type Rig, rig } from "../../sim/rig/rig.ts";
import { gobbyServer } from "../../agents/gobby/server/server.ts";
import { gobbyService } from "../../agents/gobby/service.ts";
import { validateRequest } from "../../agents/group/requests.ts";

export const times = { leaseMs: 1000, maxLeaseMs: 1000, roundMs: 50, retryMs: 5, clockDriftPpm: 0 };

export type Fields = { readonly [name: string]: Json | undefined };

/** A single server; the test plays its group with the real state machine. */
export class Setting {
  readonly server: Rig;
  readonly state = gobbyService.initial();
  version = 2;
  #asked: Fields | undefined;
  #sent: { to: string; message: AnyMessage }[] = [];

  constructor(servers = ["s1"], attrs: Fields = {}, peers: readonly string[] = []) {
    this.server = rig(gobbyServer, {
      id: "s1",
      attrs: { servers, group: "group", ...times, ...attrs },
      peers: ["group", "replica", "c1", "c2", ...servers, ...peers],
    });
    // Its acceptor votes only after the longest lease.
    this.server.advance(times.maxLeaseMs + 10);
  }

  /** Lets the group carry out requests until there are no more. */
  serve(): this {
    while (this.asked !== undefined) this.carryOut();
    return this;
  }

  /** The current request to the group. */
  get asked(): Fields | undefined {
    for (const { to, message } of this.server.take().sent) {
      if (to === "group") this.#asked = message;
      else this.#sent.push({ to, message });
    }
    return this.#asked;
  }

  /** The operation in the current request to the group. */
  get operation(): Fields {
    const command: unknown = this.asked?.["command"];
    const operation: unknown = Reflect.get(Object(command), "operation");
    return Object(operation);
  }

  /** Answers as the group would, which refuses operations that are too long or unknown to its machine. */
  carryOut(): void {
    const { operation } = this;
    const command = { kind: "apply", operation } as const;
    const why = validateRequest(
      { machine: gobbyService, lengths },
      command,
      JSON.stringify(command).length,
    );
    if (why !== undefined) return this.tell({ kind: "failed", certain: true, why });
    this.tell({ kind: "applied", result: gobbyService.apply(this.state, { ...operation }) });
  }

  /** Sends the server the outcome of its request. */
  tell(outcome: Json): void {
    const id = this.asked?.["id"];
    this.#asked = undefined;
    this.server.deliver("group", { type: "result", id, outcome, version: this.version });
  }

  from(client: string, message: AnyMessage): this {
    this.server.deliver(client, message);
    return this;
  }

  /** The messages sent to clients since the last call. */
  sent(): { to: string; message: AnyMessage }[] {
    void this.asked;
    const sent = this.#sent;
    this.#sent = [];
    return sent;
  }

  /** The types of the messages sent to clients since the last call. */
  types(): string[] {
    return this.sent().map(({ message }) => message.type);
  }
}

export const openSeat = { type: "open", client: "c" };

export function request(request: number, operation: Json, client = "c"): AnyMessage {
  return { type: "request", client, seat: client === "c" ? 1 : 2, request, operation };
}

export const put = (key: string, value: string) => ({ kind: "put", key, value });

export function outcomeOf(
  { message }: { message: AnyMessage } = { message: { type: "none" } },
): Json {
  return message["outcome"] ?? null;
}

/** A server with a session of 300 ms, whose number is 2. */
export function withSession(): Setting {
  const setting = new Setting().serve().from("c1", openSeat).serve();
  const open = { kind: "openSession", client: "c", ttlMs: 300 };
  setting.from("c1", request(1, open)).serve().sent();
  return setting;
}

export const keepAlive = { type: "keepAlive", client: "c", session: 2, number: 7 };

/** Lets the server s2 grant s1's request. */
export function grantLease(setting: Setting): void {
  for (const type of ["prepareRequest", "proposeRequest"]) {
    const asked = setting.sent().findLast(({ to, message }) =>
      to === "s2" && message.type === type
    );
    const ballot = asked?.message["ballot"];
    setting.server.deliver(
      "s2",
      type === "prepareRequest"
        ? { type: "prepareResponse", ballot, answer: { kind: "open" } }
        : { type: "proposeResponse", ballot, accepted: true, number: 1 },
    );
  }
}

/** Another server gets the lease, as s1 sees it. */
export function lease(setting: Setting, owner: string, number = 1000): void {
  const ballot = { number, node: owner, life: 1 };
  setting.from(owner, { type: "proposeRequest", ballot, leaseMs: 1000 });
}

/** A master with a replica, whose copy the test plays by `copy`; the client c has its seat. */
export class Reading extends Setting {
  constructor(attrs: Fields = {}) {
    super(["s1"], { replica: "replica", ...attrs });
    this.serve().from("c1", openSeat).serve().sent();
  }

  /** What the replica was asked since the last look. */
  looks(): Fields[] {
    return this.sent().filter(({ to }) => to === "replica").map(({ message }) => message);
  }

  /** Answers a look from a state. */
  looked(look: Fields | undefined, state: ReturnType<typeof gobbyService.initial>): this {
    const operation: Json = structuredClone(Object(look?.["operation"]));
    const result = gobbyService.apply(state, operation);
    const type = look?.["type"] === "look" ? "looked" : "leaderResult";
    return this.from("replica", { type, id: look?.["id"], result }) as this;
  }

  /** What was told to the client c1 since the last look. */
  told(): (Json | undefined)[] {
    return this.sent().filter(({ to }) => to === "c1").map(({ message }) =>
      Object(message["outcome"]).result?.entry?.value ?? message.type
    );
  }
}
