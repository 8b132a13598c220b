// Chooses the requests of a generated workload. Uniform draws seldom get an entity past its first states, so clients
// tend to stay with one, to send requests in the order of their declaration, and to use what they were told.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { isWorkflow } from "../../core/contract/is_workflow.ts";
import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { entityKeyOf } from "../../core/definitions/entities.ts";
import { pick, type Random, randomInteger } from "../../core/random.ts";
import { type Drawer, drawerOf } from "../values/drawer.ts";
import { isTime, type Supply } from "../values/scalars.ts";
import type { Aim } from "./rivals.ts";
import { type OpenRuns, WorkflowRequests } from "./workflow_requests.ts";

/** A type of request or query that clients may send to an agent. */
export interface Offer {
  readonly agent: string;
  readonly type: string;
  readonly answers: readonly string[];
  readonly isQuery: boolean;
  readonly isOfWorkflow: boolean;
  readonly keyedBy: string | undefined;
  readonly draw: Drawer;
}

export interface Drawn extends Aim {
  readonly message: AnyMessage;
}

/** The types of the requests and queries that clients may send. */
export function offeredBy(
  { requests, queries, fromClients }: Pick<AgentDefinition, "requests" | "queries" | "fromClients">,
): string[] {
  return Object.keys({ ...requests, ...queries })
    .filter((type) => fromClients?.includes(type) ?? true);
}

/** What all versions of an agent offer, in the form of the first. */
export function offersOf(agent: string, versions: readonly AgentDefinition[]): Offer[] {
  const [first] = versions;
  if (first === undefined) return [];
  return offeredBy(first)
    .filter((type) => versions.every((each) => offeredBy(each).includes(type)))
    .map((type) => ({
      agent,
      type,
      answers: versions.flatMap(({ requests, queries }) =>
        ({ ...requests, ...queries })[type] ?? []
      ),
      isQuery: Object.hasOwn(first.queries ?? {}, type),
      isOfWorkflow: isWorkflow(first),
      keyedBy: first.keyedBy,
      draw: drawerOf(versions.flatMap(({ protocol }) => protocol[type] ?? [])),
    }));
}

/** How often a request goes to the entity of the one before, and a value is one of the same field or of any. */
const shares = { sameEntity: 0.4, sameField: 0.4, anyField: 0.1 };

/** How many values of answers are remembered. */
const toldMax = 60;

/** Sums of answers that are sent again would grow without end. */
const amountMax = 1_000_000;

interface Told extends Aim {
  readonly field: string;
  readonly value: string | number;
}

/** The requests of one run. */
export class GeneratedRequests {
  readonly #random: Random;
  readonly #keys: number;
  readonly #keyFields: ReadonlySet<string>;
  readonly #boundaryShare: number;
  readonly #inOrderShare: number;
  /** After so many requests a new key replaces the oldest, whose entity may have reached its last state. */
  readonly #requestsOfKey: number;
  /** Each run favours other types, so that some fill what others would empty. */
  readonly #weights = new Map<Offer, number>();
  /** For each entity, its key as it was sent, and its latest type of request. */
  readonly #entities = new Map<string, { readonly key: Json; readonly type: string }>();
  readonly #told: Told[] = [];
  readonly #openRuns: OpenRuns;
  #workflows: WorkflowRequests | undefined;
  #latest: Aim | undefined;
  #count = 0;

  constructor(
    random: Random,
    keys: number,
    keyFields: ReadonlySet<string>,
    openRuns: OpenRuns = () => [],
  ) {
    this.#openRuns = openRuns;
    this.#random = random;
    this.#keys = keys;
    this.#keyFields = keyFields;
    this.#boundaryShare = pick(random, [0, 0.1, 0.4]) ?? 0;
    this.#inOrderShare = pick(random, [0, 0.5, 0.8]) ?? 0;
    this.#requestsOfKey = pick(random, [6, 12, Infinity]) ?? Infinity;
  }

  /** Undefined if no message was found that the schema accepts. */
  next(offers: readonly Offer[], wallNow: number, aim?: Aim): Drawn | undefined {
    const random = this.#random;
    this.#count++;
    const free = this.drawFor(this.#choose(offers), wallNow);
    const entity = aim ?? (random() < shares.sameEntity ? this.#latest : undefined) ?? free;
    if (entity === undefined) return undefined;
    const own = offers.filter(({ agent }) => agent === entity.agent);
    if (own[0]?.isOfWorkflow) {
      this.#workflows ??= new WorkflowRequests(random, this.#keys, this.#openRuns);
      const { type, key } = this.#workflows.next(own.map(({ type }) => type), {
        agent: entity.agent,
        key: aim?.key,
      });
      return this.#latest = this.drawFor(own.find((each) => each.type === type), wallNow, key);
    }
    const known = this.#entities.get(`${entity.agent} ${entity.key}`);
    const offer = random() < this.#inOrderShare
      ? own[(own.findIndex(({ type }) => type === known?.type) + 1) % own.length]
      : this.#choose(own);
    const key = entity === free ? free.message[offer?.keyedBy ?? ""] : known?.key ?? entity.key;
    const drawn = this.drawFor(offer, wallNow, key);
    if (drawn === undefined) return free;
    this.#entities.set(`${drawn.agent} ${drawn.key}`, {
      key: key ?? null,
      type: drawn.message.type,
    });
    return this.#latest = drawn;
  }

  /** A message of one type, to the entity with this key or to any. */
  drawFor(offer: Offer | undefined, wallNow: number, given?: Json): Drawn | undefined {
    if (offer === undefined) return undefined;
    const { agent, type, keyedBy } = offer;
    const hasKey = keyedBy !== undefined && given !== undefined;
    const first = 1 + Math.floor(this.#count / this.#requestsOfKey);
    // Other fields must be able to name another entity.
    const keys = hasKey ? Math.max(2, this.#keys) : this.#keys;
    const supply: Supply = {
      random: this.#random,
      wallNow,
      boundaryShare: this.#boundaryShare,
      keyFields: this.#keyFields,
      key: () => first + randomInteger(this.#random, 0, keys - 1),
      recall: (field, kind) => this.#recall(field, kind, { agent, key: entityKeyOf(given) }),
    };
    const message = offer.draw(supply, { type, ...hasKey && { [keyedBy]: given } });
    if (message === undefined) return undefined;
    const key = keyedBy === undefined ? undefined : entityKeyOf(fieldsOf(message)[keyedBy]);
    if (keyedBy !== undefined && key === undefined) return undefined;
    // With `force`, a run skips its compensation. No workflow can be right under that.
    if (offer.isOfWorkflow && type === "cancel") {
      return { agent, key, message: { type, key: key ?? "" } };
    }
    return { agent, key, message: message as AnyMessage };
  }

  /** Remembers the values in an answer, such as an id or a token. */
  learn({ agent, key }: Aim, value: unknown, field = ""): void {
    if (typeof value === "number" || (typeof value === "string" && value !== "")) {
      if (this.#told.push({ agent, key, field, value }) > toldMax) this.#told.shift();
    } else if (typeof value === "object" && value !== null) {
      for (const [name, part] of Object.entries(value).slice(0, toldMax / 4)) {
        if (name !== "type") this.learn({ agent, key }, part, Array.isArray(value) ? field : name);
      }
    }
  }

  #recall(
    field: string,
    kind: "string" | "number",
    { agent, key }: Aim,
  ): Told["value"] | undefined {
    const chance = this.#random();
    if (chance >= shares.sameField + shares.anyField || isTime(field)) return undefined;
    const isAny = chance < shares.anyField && !this.#keyFields.has(field);
    const found = this.#told.filter(({ field: told, value }) =>
      (typeof value === "string") === (kind === "string") &&
      (isAny
        ? typeof value === "string" || Math.abs(value) < amountMax
        : areAlike(field, told) || (told === "id" && this.#keyFields.has(field)))
    );
    const latest = found.findLast((each) => each.agent === agent && each.key === key);
    return (latest && this.#random() < 0.7 ? latest : pick(this.#random, found))?.value;
  }

  #choose(offers: readonly Offer[]): Offer | undefined {
    const weightOf = (offer: Offer) =>
      this.#weights.getOrInsertComputed(
        offer,
        () => pick(this.#random, offer.isQuery ? [1, 3] : [1, 6, 6, 18]) ?? 1,
      );
    let rest = this.#random() * offers.reduce((sum, each) => sum + weightOf(each), 0);
    return offers.find((each) => (rest -= weightOf(each)) < 0);
  }
}

/** As `orderId` is to `id`, and `expectedVersion` to `version`. */
function areAlike(first: string, second: string): boolean {
  const [a, b] = [first.toLowerCase(), second.toLowerCase()];
  return a.endsWith(b) || b.endsWith(a);
}
