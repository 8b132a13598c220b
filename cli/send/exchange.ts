// How `ovid send` gets its answer. The first box that has the agent says whether the message may be
// repeated. It cannot use `AgentClient`, since --as names the client, and a late answer to an
// earlier run must not count.

import { type BoxLink, BoxLinks, type BoxLinksOptions } from "../../client/box_links.ts";
import { errorOfFailure, kindOf } from "../../client/question.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import type { Served } from "../../core/contract/definition.ts";
import { shellWord } from "../../core/text/wording.ts";
import { printable } from "../../core/text/escape.ts";
import { failureSender, readFailure } from "../../core/messages/failure.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { backoffMs, clientRetryMs, requestTag } from "../../core/messages/retry.ts";
import { operatorHello, type OperatorIdentity } from "../../core/messages/operator.ts";
import { readServed } from "../../core/messages/served.ts";
import {
  answeredNumberOf,
  receiptType,
  requestField,
  withoutTags,
} from "../../core/contract/tags.ts";
import { greet } from "../../admin/operator_link.ts";
import { type AgentLocation, readMoves } from "../../core/messages/moves.ts";
import { UsageError } from "../shell/command.ts";
import type { GridAccess } from "../grid/access.ts";
import { adviceIfClosed } from "./closed.ts";
import { withStamp } from "./stamp.ts";
import { childTypes } from "../../core/workflow/protocol.ts";

const backoff = { retryMs: clientRetryMs, retryMsMax: 2000 };

/**
 * A box that is not running refuses a connection sooner than this. One that takes longer may only
 * be busy.
 */
const slowMs = 900;

export interface QuestionToSend extends GridAccess {
  readonly id: AgentId;
  readonly client: AgentId;
  readonly operator: OperatorIdentity | undefined;
  /** The boxes on which the grid file has the agent. */
  readonly homes: readonly BoxId[];
  readonly message: AnyMessage;
  /** The idempotency key of a request; default: a new one. */
  readonly key: string | undefined;
  /**
   * Whether the client's name and the `id` of the message identify the request, instead of an
   * idempotency key.
   */
  readonly isById: boolean;
  /**
   * The error from checking the message against the local schema, if any. It is reported if the
   * agent also finds the message invalid.
   */
  readonly refusal: Error | undefined;
  readonly timeoutMs: number;
}

export interface Reply {
  readonly answer: AnyMessage;
  /** The agent's requests and queries, according to its box. */
  readonly served: Served;
}

/** Whether the agent is a workflow. Its box says so, since its code may not load here. */
export const servesRuns = ({ requests }: Served): boolean => requests.includes(childTypes.start);

type RepeatedQuestion = QuestionToSend & { readonly kind: "request" | "query" };

/** Sends the message through the links that are up, and settles the answer. */
interface Sender extends Pick<BoxLinksOptions, "receive" | "up" | "down"> {
  /**
   * Describes what may have happened to an unanswered message. `problems` are the links' errors.
   */
  describeFate(problems: readonly string[]): string;
  stop?(): void;
}

type Answer = PromiseWithResolvers<AnyMessage>;

/** Sends the message, and returns the answer. */
export async function exchange(question: QuestionToSend): Promise<Reply> {
  const { id, path, grid, client, transport, homes, addressOf, timeoutMs } = question;
  const answer: Answer = Promise.withResolvers();
  const startedAt = performance.now();
  /** The sender of the message; undefined until a box that has the agent has sent its welcome. */
  let sender: Sender | undefined;
  let served = readServed(undefined);
  /** Why each link failed before any box with the agent was found. */
  const reasons = new Map<BoxLink, string>();
  let search: Promise<void> | undefined;
  let isOver = false;
  const isStuck = () => sender === undefined && links.open.every((link) => reasons.has(link));
  const notSent = () => {
    const lines = links.all.flatMap((link) => reasons.get(link) ?? []);
    return new Error([...lines, `To start the grid: ovid box ${path}`].join("\n"));
  };
  const links: BoxLinks = new BoxLinks({
    addresses: homes.map(addressOf),
    known: new Map(grid.boxes.map((box) => [box, addressOf(box)])),
    transport,
    client,
    hello: { follows: id, repairs: true, ...question.operator && operatorHello(question.operator) },
    wanted: id,
    describe: (address, reason) => `Cannot reach ${address}: ${reason}`,
    receive: (envelope, link) => sender?.receive(envelope, link),
    up(link, welcome) {
      if (sender === undefined) served = readServed(welcome.serves);
      (sender ??= senderFor(question, served, answer))?.up(link, welcome);
    },
    async down(link, reason) {
      if (sender !== undefined) return sender.down(link, reason);
      const box = homes[link.place] ?? link.box;
      const lack = `Box ${box} does not have agent ${id}`;
      reasons.set(link, reason ? `Cannot reach box ${box} of agent ${id}: ${reason}` : lack);
      if (!isStuck()) return;
      await (search ??= askOtherBoxes(question, (place) => isOver || links.reach(place)));
      if (isStuck() && performance.now() - startedAt < slowMs) answer.reject(notSent());
    },
  });
  const timer = setTimeout(() => {
    if (isStuck()) return answer.reject(notSent());
    const fate = sender?.describeFate(links.problems) ?? "The message was not sent";
    answer.reject(new Error(`No answer from agent ${id} within ${timeoutMs} ms. ${fate}`));
  }, timeoutMs);
  try {
    return { answer: await answer.promise, served };
  } finally {
    isOver = true;
    clearTimeout(timer);
    await links.close();
    sender?.stop?.();
  }
}

/** Asks the grid file's other boxes where the agent has moved. */
async function askOtherBoxes(
  { id, grid, transport, homes, addressOf, timeoutMs }: QuestionToSend,
  learn: (place: AgentLocation) => void,
): Promise<void> {
  const others = grid.boxes.filter((box) => !homes.includes(box)).map(addressOf);
  await Promise.allSettled(others.map(async (address) => {
    const { moves } = await greet(timeoutMs, { transport, address, hello: { follows: id } });
    readMoves(moves)?.places.forEach(learn);
  }));
}

/** Chooses how to send the message; undefined if it must not be sent. */
function senderFor(question: QuestionToSend, served: Served, answer: Answer): Sender | undefined {
  const { id, key, message: { type } } = question;
  const kind = kindOf(type, served);
  if (key !== undefined && kind !== "request") {
    const why = `agent ${id} does not declare it in requests`;
    return void answer.reject(new UsageError(`Cannot use --key for ${type}: ${why}`));
  }
  if (kind === "plain") return sendOnce(question, answer);
  const message = servesRuns(served) ? withStamp(question.message) : question.message;
  return sendRepeatedly({ ...question, message, kind }, answer);
}

/** Sends the message once, since the agent may not expect duplicates from a person. */
function sendOnce({ id, client, message }: QuestionToSend, answer: Answer): Sender {
  const perhapsDone =
    `The message may have had an effect; to repeat it as the same client, use --as ${client}`;
  let used: BoxLink | undefined;
  return {
    up(link) {
      if (used === undefined) link.link?.send({ from: client, to: id, message });
      used ??= link;
    },
    down(link, reason) {
      if (link !== used || reason === undefined) return;
      const lost = `Lost box ${link.box} before agent ${id} answered`;
      answer.reject(new Error(`${lost}: ${reason}. ${perhapsDone}`));
    },
    receive({ from, message: reply }, link) {
      if (link !== used) return;
      if (from === id) answer.resolve(reply);
      if (from === failureSender(id)) answer.reject(errorOfPlain(id, message.type, reply));
    },
    describeFate: () => `${perhapsDone}. If the agent dropped it, the log of its box says why`,
  };
}

function errorOfPlain(id: AgentId, type: string, failure: AnyMessage): Error {
  const { certain, why, code } = readFailure(id, { type, kind: "plain", sent: 1 }, failure);
  const what = code === undefined ? `${id} threw ${JSON.stringify(failure.why)}` : printable(why);
  return new Error(`Agent ${what}. The message ${certain ? "had no" : "may have had an"} effect`);
}

/**
 * The message as it is sent, the number that identifies its answer, and the flag with which a user
 * can repeat it safely.
 */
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
  // Only a key or client name that the user has given can match an earlier run of this command.
  const idempotencyKey = isById && kind === "request" ? client : key;
  const asked = { type, kind, sent, idempotencyKey };
  const { certain, code, message } = errorOfFailure(id, asked, failure);
  if (code === "invalid" && certain && refusal !== undefined) return refusal;
  const isFinal = certain || code === "tooOld" || code === "tooLarge" || code === "deleted";
  const closed = adviceIfClosed(type, failure.why);
  return new Error(`Agent ${printable(message)}${isFinal ? "" : advice}${closed}`);
}

/**
 * Retries a request or a query through each box in turn, and strips Ovid's tags from the answer.
 */
function sendRepeatedly(question: RepeatedQuestion, answer: Answer): Sender {
  const { id, client, message: { type }, kind } = question;
  const { sent, number, flag } = identify(question);
  const advice = kind === "query" ? "" : `. To repeat it safely within a day, use ${flag}`;
  /** The links to boxes that recognize duplicates. The first one carried the latest copy. */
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

  return {
    receive({ from, message }) {
      if (from === failureSender(id) && message.asked === number) {
        answer.reject(errorOf(question, message, copies, advice));
      } else if (from !== id) return;
      else if (message.type === receiptType) isTaken ||= message.asked === number;
      else if (answeredNumberOf(message) === number) answer.resolve(withoutTags(message));
    },
    describeFate(problems) {
      const fate = isTaken
        ? `It has taken the ${kind}, and not answered yet${advice}`
        : kind === "query"
        ? "A query has no effect"
        : `The request may have had an effect${advice}`;
      return [fate, ...problems].join("\n");
    },
    up(link, { serves }) {
      // A second welcome on a link means that the box has entered another stage of a change, so the
      // last copy may have been lost.
      const isAgain = ready.includes(link);
      if (isAgain) waits = 0;
      else if (kindOf(type, readServed(serves)) === kind) ready.push(link);
      else return;
      if (isAgain || ready.length === 1) sendCopy();
    },
    down: (link) => ready = ready.filter((each) => each !== link),
    stop: () => clearTimeout(retry),
  };
}
