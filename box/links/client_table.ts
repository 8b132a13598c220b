// The clients of a box: programs that are not agents of the grid but exchange mail with this box's agents under names of
// their own. They run inside this program or connect over a link.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { isRepair } from "../../core/contract/is_workflow.ts";
import { fieldsOf, ownValue } from "../../core/data/record.ts";
import { isConfigAgent } from "../../core/grid/change.ts";
import { copyJson, isWithinDepth, messageDepthMax } from "../../core/data/data.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Envelope } from "../../core/messages/envelope.ts";
import { subscribeType, takesSubscribers } from "../../core/messages/events.ts";
import {
  type FailureCode,
  failureOf,
  failureSender,
  failureType,
} from "../../core/messages/failure.ts";
import { type Grid, isOn } from "../../core/grid/grid.ts";
import { type AgentId, agentId, type BoxId } from "../../core/id.ts";
import { inspections, isInspection, needsControl } from "../../core/messages/inspection.ts";
import { exporterOf, groupOf, proxyOn, roleOf, wholeType } from "../../core/grid/parts.ts";
import { describeClosed, type OperatorIdentity, operatorIn } from "../../core/messages/operator.ts";
import { printable } from "../../core/text/escape.ts";
import { requestIdentity, requestTagOf } from "../../core/contract/tags.ts";
import {
  formatIdentity,
  type Proof,
  validateOperator,
  validateRight,
} from "../../transport/identity.ts";
import type { Guest } from "../box_options.ts";
import { RecentMap } from "../recent_map.ts";
import { clientNameOfRows, clientsMayList } from "../../core/contract/rows.ts";
import { quote } from "../../core/text/wording.ts";
import { entityKeyOf } from "../../core/contract/entity_key.ts";

/** Receives the mail for a client. */
export type Receive = (from: AgentId, message: AnyMessage) => void;

type Definition = Partial<
  Pick<AgentDefinition, "fromClients" | "protocol" | "requests" | "queries" | "keyedBy">
>;

export interface ClientTableOptions {
  readonly box: BoxId;
  readonly grid: Grid;
  readonly definitions: ReadonlyMap<string, Definition>;
  /** Logs what an operator has sent. */
  readonly audit?: (text: string) => void;
  /** Logs which mail was dropped, and why. */
  readonly dropped: (text: string) => void;
  /** Whether the grid is changing. A client may then hear of an agent a moment before this box has it, and asks again. */
  readonly isUnsettled?: () => boolean;
  /** Delivers mail to an agent of this box. */
  readonly deliver: (envelope: Envelope) => void;
}

/** The facts that decide whether an agent takes a client's mail. */
interface Receiver {
  readonly type: string;
  readonly isPart: boolean;
}

/** A client's proven identity, and its hello. */
type Caller = Proof & { readonly hello?: unknown };

interface Client {
  readonly receive: Receive;
  readonly proof: Caller;
  readonly operator: OperatorIdentity | undefined;
}

/** The minimum number of departed clients to remember. */
const leftMax = 10_000;

/** How much of the name that an operator claims is logged. */
const claimLengthMax = 100;

/** How much of a message's type and of an entity's key is logged. */
const auditedLengthMax = 1000;

/** The minimum number of logged requests to remember, so that their copies are not logged again. */
const auditedMax = 1000;

/** Whether every client may send a message of this type. */
function isOpen({ fromClients }: Definition, type: string): boolean {
  if (fromClients === undefined || fromClients.includes(type)) return true;
  return type === subscribeType && takesSubscribers({ fromClients });
}

export class ClientTable {
  #options: ClientTableOptions;
  readonly #clients = new Map<AgentId, Client>();
  /** The clients that run inside this program. */
  readonly inProcess = new Set<AgentId>();
  readonly #left = new RecentMap<string, true>(leftMax);
  readonly #audited = new RecentMap<string, true>(auditedMax);
  /** The agents of this box that clients have written to, by name. */
  readonly #agents = new Map<AgentId, Receiver>();

  constructor(options: ClientTableOptions) {
    this.#options = options;
  }

  /** Switches to another grid. Returns the clients that must leave, since agents now have their names. */
  follow(grid: Grid): AgentId[] {
    this.#options = { ...this.#options, grid };
    this.#agents.clear();
    const displaced = [...this.#clients.keys()].filter((id) => this.#isAgents(id));
    for (const id of displaced) this.leave(id);
    return displaced;
  }

  has(id: AgentId): boolean {
    return this.#clients.has(id);
  }

  /**
   * Adds a client. Returns the reason if its name is taken.
   *
   * @param proof Decides its rights. Default: it has all.
   */
  enter(id: AgentId, receive: Receive, proof: Caller = {}): string | undefined {
    if (this.#isAgents(id) || this.#clients.has(id)) {
      return `its name ${JSON.stringify(id)} is taken`;
    }
    this.#clients.set(id, { receive, proof, operator: operatorIn(proof.hello) });
    return undefined;
  }

  /** Whether a name belongs to an agent. An agent on several boxes uses its own name on each box. */
  #isAgents(id: AgentId): boolean {
    const { grid: { agents }, box } = this.#options;
    return agents.has(id) || agents.has(proxyOn(box, id)) || this.#isPart(id);
  }

  /**
   * Whether this is the name of a part of an agent on several boxes. The parts trust each other, and let clients change
   * the agent's state past its own checks.
   */
  #isPart(id: AgentId): boolean {
    const { grid: { agents }, box } = this.#options;
    const words = id.split("/");
    const above = words.slice(1).map((_, index) => words.slice(0, index + 1).join("/") as AgentId);
    // An agent that is moving off a single box has parts before it has proxies.
    return above.some((name) =>
      agents.has(proxyOn(box, name)) || agents.get(exporterOf(name))?.handover !== undefined
    );
  }

  /** Whether a client of this name is here, or left recently. */
  hasBeen(id: string): boolean {
    return this.#clients.has(id as AgentId) || this.#left.get(id) === true;
  }

  leave(id: AgentId): void {
    this.#clients.delete(id);
    this.inProcess.delete(id);
    this.#left.set(id, true);
  }

  /** Delivers a client's mail to an agent of this box, or tells the client why that agent does not take it. */
  hear(envelope: Envelope): void {
    const { from, to, message } = envelope;
    const receiver = this.#receiverNamed(to);
    if (receiver === undefined || isConfigAgent(to)) {
      // A failure would keep the client from trying its other boxes. It knows of the absence from the hello: see
      // followers.ts.
      if (receiver === undefined && this.#options.isUnsettled?.()) return;
      return this.#options.dropped(`dropped mail of client ${from} for ${to}, which is not here`);
    }
    if (!isWithinDepth(message, messageDepthMax)) {
      return this.#refuse(envelope, `it is nested deeper than ${messageDepthMax}`, "invalid");
    }
    if (isInspection(message.type)) return this.#hearInspection(envelope, receiver);
    const definition = this.#options.definitions.get(receiver.type) ?? {};
    const isOrdinary = this.#clients.get(from)?.operator === undefined &&
      isOpen(definition, message.type);
    const why = this.#validatePart(from, receiver) ??
      (isOrdinary ? undefined : this.#validateOperatorMail(envelope, definition));
    if (why !== undefined) return this.#refuse(envelope, why, "forbidden");
    if (!isOrdinary) this.#audit(envelope, definition);
    this.#options.deliver(envelope);
  }

  #hearInspection(envelope: Envelope, receiver: Receiver): void {
    const { from, message } = envelope;
    const why = this.#validateInspector(envelope, receiver);
    if (why !== undefined) return this.#refuse(envelope, why, "forbidden");
    if (ownValue(inspections, message.type) !== "request") return this.#options.deliver(envelope);
    const by = this.#nameOf(from, message.by);
    this.#options.deliver({ ...envelope, message: { ...message, by } });
  }

  /** A client's name for the log: its proven identity, or else the name that it claims. */
  #nameOf(client: AgentId, claim: unknown): string {
    const { identity } = this.#proofOf(client);
    if (identity !== undefined) return formatIdentity(identity);
    return `${(typeof claim === "string" ? claim : client).slice(0, claimLengthMax)} (claimed)`;
  }

  /** Logs an operator's message without its values. */
  #audit({ from, to, message }: Envelope, { keyedBy }: Definition): void {
    const request = requestIdentity(from, message);
    if (request !== undefined) {
      if (this.#audited.get(request)) return;
      this.#audited.set(request, true);
    }
    const detail = {
      by: this.#nameOf(from, this.#clients.get(from)?.operator?.name),
      agent: to,
      type: message.type.slice(0, auditedLengthMax),
      key: keyedBy && entityKeyOf(message[keyedBy])?.slice(0, auditedLengthMax),
    };
    this.#options.audit?.(`operator.send ${printable(JSON.stringify(detail))}`);
  }

  #refuse({ from, to, message }: Envelope, why: string, code: FailureCode): void {
    this.#options.dropped(`refused ${message.type} for ${to}: ${why}`);
    const failure = { ...failureOf(requestTagOf(message)?.[0] ?? message.id, why), code };
    this.tell({ from: to, to: from, message: failure });
  }

  /** Why a client may not ask this question of core/messages/inspection.ts; undefined if it may. */
  #validateInspector(
    { from, message: { type, rows } }: Envelope,
    receiver: Receiver,
  ): string | undefined {
    const proof = this.#proofOf(from);
    if (needsControl(type) || receiver.isPart) {
      const problem = validateOperator(proof);
      return problem && `the client needs the right to control, but ${problem}`;
    }
    if (this.#clients.get(from)?.operator && validateOperator(proof) === undefined) {
      return undefined;
    }
    const definition = this.#options.definitions.get(receiver.type) ?? {};
    if (!takesSubscribers(definition)) return "the agent takes nothing from clients";
    // A list shows whole rows, which a query that clients may not send would otherwise guard.
    if (typeof rows === "string" && !clientsMayList(definition, rows)) {
      return `fromClients does not name ${quote(clientNameOfRows(rows))}`;
    }
    return validateRight(proof, "write");
  }

  #proofOf(client: AgentId): Caller {
    return this.#clients.get(client)?.proof ?? { trusted: false };
  }

  #validatePart(client: AgentId, { isPart }: Receiver): string | undefined {
    if (!isPart || validateOperator(this.#proofOf(client)) === undefined) return undefined;
    return "the client needs the right to control, or the secret of the grid";
  }

  /** Why a client may not send a message as an operator; undefined if it may. */
  #validateOperatorMail(
    { from, message: { type } }: Envelope,
    definition: Definition,
  ): string | undefined {
    const caller = this.#proofOf(from);
    const isCommand = fieldsOf(caller.hello).repairs === true;
    if (!isOpen(definition, type) && !(isCommand && isRepair(definition, type))) {
      if (!this.#clients.get(from)?.operator?.sendsAll) return describeClosed(type);
      const { requests = {}, queries = {} } = definition;
      // Other messages belong to protocols, such as consensus, whose safety depends on who sends them.
      if (!Object.hasOwn(requests, type) && !Object.hasOwn(queries, type)) {
        return `${describeClosed(type)}, and it is neither a request nor a query`;
      }
    }
    const problem = validateOperator(caller);
    return problem && `the client must be an operator, but ${problem}`;
  }

  /** The agent that has this name on this box. */
  #receiverNamed(name: AgentId): Receiver | undefined {
    const known = this.#agents.get(name);
    if (known !== undefined) return known;
    const { grid: { agents }, box } = this.#options;
    const entry = agents.get(name) ?? agents.get(proxyOn(box, name));
    if (entry?.box !== box) return undefined;
    // During a change, a group may run while its agent has no proxies.
    const isPart = this.#isPart(name) ||
      agents.values().some(({ id, type }) =>
        roleOf(type) === "replica" && groupOf(id) === groupOf(name)
      );
    // The definition of a proxy lacks the requests and the key of its agent.
    const type = roleOf(entry.type) === "proxy" ? wholeType(entry.type) : entry.type;
    const receiver = { type, isPart };
    this.#agents.set(name, receiver);
    return receiver;
  }

  /** Delivers mail to a client, if it is still connected. */
  tell({ from, to, message }: Envelope): void {
    this.#clients.get(to)?.receive(
      message.type === failureType ? failureSender(from) : from,
      message,
    );
  }

  /**
   * Adds a client that runs inside this program.
   *
   * @throws {RangeError} if an agent of the grid or another client has that id.
   * @throws {SyntaxError} if the id is not valid.
   */
  add(id: AgentId, receive: Receive): Guest {
    const { box, deliver } = this.#options;
    if (this.enter(agentId(id), receive) !== undefined) {
      throw new RangeError(`Cannot be a client as ${id}, expected an id that is not in the grid`);
    }
    this.inProcess.add(id);
    return {
      id,
      send: (to, message) => {
        if (!isOn(box, to, this.#options.grid)) {
          throw new RangeError(`Cannot send to ${to}, expected an agent of box ${box}`);
        }
        deliver({ from: id, to, message: copyJson(message) });
      },
      leave: () => this.leave(id),
    };
  }
}
