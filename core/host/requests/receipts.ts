// Lets durable questions wait without being repeated. A receiver that has taken one, and will answer it later, says so by
// a receipt. That answer may be lost, so the asker goes on repeating one of all these questions, as a probe.
//
// The receipts for one asker form a feed. Each counts the late answers so far, and names those since the one before.
// If some names are lost, or the receiver has started again and has another feed, all its questions are asked again.

import { fieldsOf } from "../../data/record.ts";
import type { AgentId } from "../../id.ts";
import { receiptType, withAnswerTag } from "../../contract/tags.ts";
import type { Caller } from "../records/ledger.ts";
import { type Step, volatilePart } from "../step.ts";

/** How many answers a receipt names. */
const answeredMax = 10_000;

type Feed = { readonly feed: string; count: number; answered: number[] };

const feedsField = "ovid.feeds";

/** By the asker and its shard. */
type Feeds = Map<AgentId, Map<number | undefined, Feed>>;

/** Tells an agent that its durable question has taken effect, and has no answer yet. */
export function sendDurableReceipt(step: Step, { agent, number = 0, shard }: Caller): void {
  const feed = volatilePart(step, feedsField, (): Feeds => new Map())
    .getOrInsertComputed(agent, () => new Map())
    // Boxes with a fixed seed draw the same numbers at each start.
    .getOrInsertComputed(
      shard,
      () => ({ feed: `${step.wallNow} ${step.random()}`, count: 0, answered: [] }),
    );
  step.sendUnchecked(
    agent,
    withAnswerTag({ type: receiptType, asked: number, ...feed }, number, shard),
  );
  feed.answered = [];
}

/** Such a question has got its answer. All shards of the asker hear that, since the question may have moved. */
export function noteLateAnswer({ instance }: Step, { agent, number = 0 }: Caller): void {
  const feeds = fieldsOf(instance.state)[feedsField] as Feeds | undefined;
  for (const feed of feeds?.get(agent)?.values() ?? []) {
    if (feed.answered.push(number) > answeredMax) feed.answered = [];
    feed.count++;
  }
}
