// Copies what one step of an agent gets, changes and answers, while its handler runs. Whether the
// step counts is decided later, in committed_steps.ts.

import type { AnyMessage } from "../../core/contract/agent.ts";
import {
  answeredNumberOf,
  answerField,
  shardField,
  withoutTags,
} from "../../core/contract/tags.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { StepWatcher } from "../../core/definitions/monitor.ts";
import type { RecordingContext } from "../../core/host/handlers/context.ts";
import type { Caller } from "../../core/host/records/ledger.ts";
import type { AgentId } from "../../core/id.ts";
import { failureType } from "../../core/messages/failure.ts";
import { sharingCopy } from "./sharing_copy.ts";
import { type OwnTexts, ownTextsOf } from "./row_texts.ts";

/** The call of one of the author's handlers, with copies of the entity's durable state and rows. */
export interface RecordedCall {
  /** As in the definition: `on.add`. */
  readonly handler: string;
  readonly key: string | undefined;
  readonly from: AgentId;
  readonly input: unknown;
  /** Set in the first step of a request or a query. */
  readonly caller: Caller | undefined;
  readonly before: unknown;
  after: unknown;
  readonly rowsBefore: OwnTexts | undefined;
  /** `rowsBefore` itself if no row has changed. */
  rowsAfter: OwnTexts | undefined;
}

/** A message that may be the answer to a request, or its failure. */
export interface RecordedReply {
  /** See {@linkcode addressOf}. */
  readonly address: string;
  readonly message: AnyMessage;
}

export interface RecordedStep {
  readonly agent: AgentId;
  readonly definition: AgentDefinition;
  /** Undefined if only Ovid's code has run, as when it refuses a step or repeats an answer. */
  readonly call: RecordedCall | undefined;
  readonly replies: readonly RecordedReply[];
}

/** What a request and its reply have in common. */
export function addressOf(
  { agent, shard, number, id }: { readonly [K in "agent" | "shard" | "number" | "id"]?: unknown },
): string {
  return `${agent} ${shard} ${number ?? id}`;
}

export const isNumbered = (caller: Caller | undefined): boolean =>
  (caller?.number ?? caller?.id) !== undefined;

export class StepRecorder implements StepWatcher {
  readonly #context: RecordingContext;
  readonly #copies: Map<string | undefined, unknown>;
  #call: RecordedCall | undefined;
  #replies: RecordedReply[] = [];
  #isRolledBack = false;

  /** @param copies The latest copy of each entity, with which new copies share their parts. */
  constructor(context: RecordingContext, copies: Map<string | undefined, unknown>) {
    this.#context = context;
    this.#copies = copies;
  }

  onCall(handler: string, input: unknown): void {
    const { scope, from, key } = this.#context;
    // A handler may call another. The queries that a list runs are not a caller's.
    if (this.#call !== undefined || scope?.caller?.listed !== undefined) return;
    const state = this.#stateOf(key);
    const before = sharingCopy(state, this.#copies.get(key));
    const caller = handler === `on.${scope?.type}` ? scope?.caller : undefined;
    const copy = sharingCopy(input, undefined);
    const rows = this.#rowsOf(key);
    const states = { before, after: before, rowsBefore: rows, rowsAfter: rows };
    this.#call = { handler, key, from, input: copy, caller, ...states };
  }

  onSend(agent: AgentId, sent: AnyMessage): void {
    const { requests = {}, queries = {} } = this.#context.instance.definition;
    const isFailure = sent.type === failureType;
    if (!isFailure && !Object.values({ ...requests, ...queries }).includes(sent.type)) return;
    const caller = this.#call?.caller;
    // The answer to a request without a number may have an `id` of its own.
    const isPlain = caller?.agent === agent && !isNumbered(caller) && !(answerField in sent);
    const number = isPlain ? undefined : isFailure ? sent.asked : answeredNumberOf(sent);
    this.#replies.push({
      address: addressOf({ agent, shard: sent[shardField], number }),
      message: sharingCopy(withoutTags(sent), undefined),
    });
  }

  onRollBack(): void {
    this.#isRolledBack = true;
    this.#replies = [];
  }

  /** Call it when the step is over. Returns undefined if it has nothing to show. */
  finish(): RecordedStep | undefined {
    const { self: agent, instance: { definition } } = this.#context;
    const call = this.#call;
    if (call === undefined && this.#replies.length === 0) return undefined;
    if (call !== undefined && !this.#isRolledBack) {
      const state = this.#stateOf(call.key);
      this.#copies.set(call.key, call.after = sharingCopy(state, call.before));
      call.rowsAfter = sharingCopy(this.#rowsOf(call.key), call.rowsBefore);
    }
    return { agent, definition, call, replies: this.#replies };
  }

  #rowsOf(key: string | undefined): OwnTexts | undefined {
    return key === undefined ? undefined : ownTextsOf(this.#context.instance, key);
  }

  #stateOf(key: string | undefined): unknown {
    const { data, diskRows, durable } = this.#context.instance;
    if (key === undefined) return durable.own;
    const reads = diskRows?.reads ?? 0;
    const state = data?.entities.peek(key);
    // A host ends its step after many reads, so counting this one would change the run.
    if (diskRows !== undefined) diskRows.reads = reads;
    return state;
  }
}
