// The requests that an agent or an executor has got and not answered, to pair each with its answer.

import type { AnyMessage } from "../../../core/contract/agent.ts";
import { answerField, requestField, shardField } from "../../../core/contract/tags.ts";
import { callerLimits } from "../../../core/host/scheduling/caller_queues.ts";
import { needsControl } from "../../../core/messages/inspection.ts";
import { type AgentCounts, outcomeOf, type TypeCounts } from "./agent_counts.ts";
import type { BurstClock } from "./burst_clock.ts";

/** How long an unanswered request is remembered. After that, its next copy counts as new. */
export const openMsMax = 600_000;

/** The most open requests. Beyond what can be queued, most are ones that will never be answered. */
const openMax = 1.25 * callerLimits.count;

/** The longest name of a caller that is tracked, which bounds the memory that names take. */
const callerLengthMax = 1024;

interface OpenRequest {
  readonly counts: TypeCounts;
  readonly arrivedAt: number;
  hasBegun: boolean;
}

/** The key of a caller. It includes the shard, since each shard numbers its own requests. */
const callerKey = (caller: unknown, shard: unknown): unknown =>
  typeof shard === "number" && typeof caller === "string" ? `${caller} ${shard}` : caller;

/** The parts of a request's tag that pair it with its answer. The host checks the others. */
type PairingTag = { readonly 0: number; readonly 3?: { readonly shard?: unknown } | null };

function tagOf({ [requestField]: tag }: AnyMessage): PairingTag | undefined {
  return Array.isArray(tag) && Number.isSafeInteger(tag[0]) ? tag as [number] : undefined;
}

export class RequestTimer {
  readonly #counts: AgentCounts;
  readonly #clock: Pick<BurstClock, "now">;
  /** The open requests, by caller and then by number, oldest first. */
  readonly #open = new Map<unknown, Map<unknown, OpenRequest>>();
  #size = 0;
  /** The last caller that was found. Comparing its name is faster than hashing it. */
  #lastCaller: unknown;
  #lastOpen: Map<unknown, OpenRequest> | undefined;

  constructor(counts: AgentCounts, clock: Pick<BurstClock, "now">) {
    this.#counts = counts;
    this.#clock = clock;
  }

  arrived(caller: unknown, message: AnyMessage): void {
    // No schema has checked the mail of a proxy yet, and any client can send mail of that form.
    if (typeof caller !== "string" || caller.length > callerLengthMax) return;
    if (typeof message.type !== "string") return;
    const tag = tagOf(message);
    // A box sees an agent's questions to itself only in some placements.
    if (tag === undefined || caller === this.#counts.agent) return;
    const known = this.#counts.types.get(message.type);
    // Requests of health checks and operators are not counted.
    if (known === undefined && needsControl(message.type)) return;
    if (this.#size >= openMax) this.forget(Infinity);
    const key = callerKey(caller, tag[3]?.shard);
    const open = this.#of(key) ?? this.#open.getOrInsert(key, new Map());
    if (open.has(tag[0])) return;
    const counts = known ?? this.#counts.ofType(message.type);
    open.set(tag[0], { counts, arrivedAt: this.#clock.now("arrived"), hasBegun: false });
    this.#size++;
  }

  /** Notes that a request has left the queue, and its handling begins. */
  begun(caller: unknown, message: AnyMessage): void {
    const tag = tagOf(message);
    const request = tag && this.#of(callerKey(caller, tag[3]?.shard))?.get(tag[0]);
    if (request === undefined || request.hasBegun) return;
    request.hasBegun = true;
    this.#counts.wait.add(this.#clock.now("begun") - request.arrivedAt);
  }

  answered(caller: unknown, answer: AnyMessage): void {
    const number = answer[answerField];
    if (typeof number !== "number") return;
    const open = this.#of(callerKey(caller, answer[shardField]));
    const request = open?.get(number);
    if (request === undefined) return;
    open?.delete(number);
    this.#size--;
    const now = this.#clock.now("answered");
    request.counts.add(outcomeOf(answer), now);
    // Instant refusals would make an overloaded agent look fast.
    if (request.hasBegun) this.#counts.duration.add(now - request.arrivedAt);
  }

  #of(caller: unknown): Map<unknown, OpenRequest> | undefined {
    if (this.#lastOpen !== undefined && caller === this.#lastCaller) return this.#lastOpen;
    this.#lastCaller = caller;
    return this.#lastOpen = this.#open.get(caller);
  }

  /** Forgets the requests that arrived before a time, and the callers that have none left. */
  forget(before: number): void {
    this.#lastOpen = undefined;
    for (const [caller, open] of this.#open) {
      for (const [number, { arrivedAt }] of open) {
        if (arrivedAt >= before) break;
        open.delete(number);
        this.#size--;
      }
      if (open.size === 0) this.#open.delete(caller);
    }
  }
}
