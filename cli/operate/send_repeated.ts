// How `ovid send` asks a request or a query: again and again, through each box in turn, until it is answered or its time
// is over. `AgentClient` will not do, since --as names the client, and a late answer to an earlier run must not count.

import { type BoxLink, BoxLinks } from "../../client/box_links.ts";
import { errorOfFailure, kindOf } from "../../client/question.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { shellWord } from "../../core/config/wording.ts";
import { printable } from "../../core/text/escape.ts";
import { failureSender } from "../../core/messages/failure.ts";
import type { AgentId } from "../../core/id.ts";
import { backoffMs, clientRetryMs, requestTag } from "../../core/messages/retry.ts";
import { readServed } from "../../core/messages/served.ts";
import {
  answeredNumberOf,
  receiptType,
  requestField,
  withoutTags,
} from "../../core/contract/tags.ts";
import type { Transport } from "../../transport/transport.ts";

const backoff = { retryMs: clientRetryMs, retryMsMax: 2000 };

export interface RepeatedQuestion {
  readonly id: AgentId;
  readonly client: AgentId;
  readonly transport: Transport;
  readonly addresses: readonly string[];
  readonly message: AnyMessage;
  readonly kind: "request" | "query";
  /** The idempotency key of a request; default: a new one. */
  readonly key: string | undefined;
  /** Whether the client's name and the `id` of the message identify the request, in place of a key. */
  readonly isById: boolean;
  /** The error for a message that the agent finds invalid, if the schema here does so too. */
  readonly refusal: Error | undefined;
  readonly timeoutMs: number;
  /** When that time is over, by `performance.now()`. */
  readonly endsAt: number;
}

/** The message as it is sent, the number that its answer has, and how a person can repeat it safely. */
function identify({ client, message, kind, key: given, isById }: RepeatedQuestion) {
  if (kind === "request" && isById) {
    return { sent: message, number: message.id, flag: `the same id and --as ${shellWord(client)}` };
  }
  const number = 1 + Math.floor(Math.random() * 2 ** 48);
  const key = given ?? crypto.randomUUID();
  const tag = requestTag(number, Date.now(), 0, kind === "query" ? undefined : { key });
  return { sent: { ...message, [requestField]: tag }, number, flag: `--key=${shellWord(key)}` };
}

function errorOf(
  { id, message: { type }, kind, refusal, key, isById, client }: RepeatedQuestion,
  failure: AnyMessage,
  sent: number,
  advice: string,
): Error {
  // Only an identity that the user has given can be that of an earlier run.
  const idempotencyKey = isById && kind === "request" ? client : key;
  const asked = { type, kind, sent, idempotencyKey };
  const { certain, code, message } = errorOfFailure(id, asked, failure);
  if (code === "invalid" && certain && refusal !== undefined) return refusal;
  const isFinal = certain || code === "tooOld" || code === "tooLarge" || code === "deleted";
  return new Error(`Agent ${printable(message)}${isFinal ? "" : advice}`);
}

/** Returns the answer, without its tags. */
export async function askRepeatedly(question: RepeatedQuestion): Promise<AnyMessage> {
  const { id, client, transport, addresses, message: { type }, kind, timeoutMs, endsAt } = question;
  const { sent, number, flag } = identify(question);
  const advice = kind === "query" ? "" : `. To repeat it safely within a day, use ${flag}`;
  const answer = Promise.withResolvers<AnyMessage>();
  /** The links to boxes that recognize a repetition. The last copy went through the first. */
  let ready: BoxLink[] = [];
  let waits = 0;
  let copies = 0;
  let isTaken = false;
  let retry: ReturnType<typeof setTimeout> | undefined;

  function sendCopy(): void {
    clearTimeout(retry);
    if (ready[0] === undefined) return;
    ready = [...ready.slice(1), ready[0]];
    ready[0]?.link?.send({ from: client, to: id, message: sent });
    copies++;
    retry = setTimeout(sendCopy, backoffMs(backoff, waits++));
  }

  function receive(from: AgentId, message: AnyMessage): void {
    if (from === failureSender(id) && message.asked === number) {
      answer.reject(errorOf(question, message, copies, advice));
    } else if (from !== id) return;
    else if (message.type === receiptType) isTaken ||= message.asked === number;
    else if (answeredNumberOf(message) === number) answer.resolve(withoutTags(message));
  }

  function describeTimeout(): string {
    const fate = copies === 0
      ? "The message was not sent"
      : isTaken
      ? `It has taken the ${kind}, and not answered yet${advice}`
      : kind === "query"
      ? "A query has no effect"
      : `The request may have had an effect${advice}`;
    return [`No answer from agent ${id} within ${timeoutMs} ms. ${fate}`, ...links.problems]
      .join("\n");
  }

  const links: BoxLinks = new BoxLinks({
    addresses,
    transport,
    client,
    hello: { follows: id, repairs: true },
    wanted: id,
    describe: (address, reason) => `Cannot reach ${address}: ${reason}`,
    receive: ({ from, message }) => receive(from, message),
    up: (link, { serves }) => {
      // The box has entered another stage of a change, in which the last copy may have been lost.
      const isAgain = ready.includes(link);
      if (isAgain) waits = 0;
      else if (kindOf(type, readServed(serves)) === kind) ready.push(link);
      else return;
      if (isAgain || ready.length === 1) sendCopy();
    },
    down: (link) => {
      ready = ready.filter((each) => each !== link);
    },
  });
  const timer = setTimeout(
    () => answer.reject(new Error(describeTimeout())),
    Math.max(0, endsAt - performance.now()),
  );
  try {
    return await answer.promise;
  } finally {
    await links.close();
    clearTimeout(timer);
    clearTimeout(retry);
  }
}
