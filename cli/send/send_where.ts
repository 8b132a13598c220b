// `ovid send --where`: sends one request to each entity that matches. The entities are listed a page at a time, in the
// order of their keys, so each comes up once, however the requests change the index.

import { realOf } from "../../admin/folders.ts";
import { countAll, fillPage } from "../../client/pages.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { isWorkflow, refusalOfRepair } from "../../core/contract/is_workflow.ts";
import { choicesOf } from "../../core/contract/repair_choices.ts";
import { digestOf } from "../../core/data/digest.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Filter } from "../../core/messages/list_query.ts";
import { OperationError } from "../../core/messages/operation_error.ts";
import { printable } from "../../core/text/escape.ts";
import { messageOf } from "../../core/error.ts";
import { repairType } from "../../core/workflow/protocol.ts";
import { describeStrayCharacters, readEntityQuery } from "../repair/entity_query.ts";
import { type Inspector, openInspector } from "../repair/inspector.ts";
import { type Call, exitCodes } from "../shell/command.ts";
import { print, printError } from "../shell/output.ts";
import { Progress } from "../shell/progress.ts";
import { Interruption } from "../shell/signals.ts";
import { type Batch, batchFolder, openBatch } from "./batch.ts";
import { adviceIfClosed } from "./closed.ts";
import { addressedTo } from "./message.ts";
import { Tally } from "./tally.ts";

/** How many requests are open at once. */
const concurrency = 64;

/** How many keys are listed at once. A short page keeps the time between an entity's match and its request short. */
const pageSize = 256;

/** @param message A request of `definition`, without the field of the entity's key. */
export async function sendWhere(
  call: Call,
  message: AnyMessage,
  definition: AgentDefinition,
): Promise<number> {
  const { where, asText } = readEntityQuery(call);
  const filter = { where, asText };
  const sendsAll = call.has("operator");
  await using inspector = await openInspector(call, "send to", { sendsAll });
  const matched = await countMatches(call, inspector, filter);
  const batch = batchOf(call, message);
  const tally = new Tally();
  const progress = new Progress();
  const interruption = new Interruption();
  using _listening = interruption.listen();
  const keys = matchingKeys(inspector, filter, tally);
  // A worker that leaves its loop closes the generator, which stops the others after their open requests.
  const work = async () => {
    for await (const key of keys) {
      if (interruption.signal.aborted) return;
      await sendTo(key, { inspector, message, definition, batch, tally, sendsAll });
      progress.show(() => `${message.type} to ${matched}: ${tally.describe()}`);
    }
  };
  const results = await Promise.allSettled(Array.from({ length: concurrency }, work));
  progress.end();
  const stop = results.find((each) => each.status === "rejected");
  const { counts, statuses, problems } = tally;
  // A run's refusal is a stored answer, which the same key would only get again.
  const finished = !stop && !interruption.signal.aborted && counts.failed + counts.unknown === 0;
  const continued = batch.begunAt !== undefined;
  const refusals = message.type === repairType ? tally.refusals.list() : undefined;
  print(
    call.has("json")
      ? JSON.stringify({ matched, ...counts, statuses, problems, refusals, continued, finished })
      : [`${printable(message.type)}: ${tally.describe()}`, ...tally.details(call)].join("\n"),
  );
  if (stop) printError(`ovid: ${messageOf(stop.reason)}`);
  if (finished) batch.end();
  else printError("The batch is unfinished. To continue it, repeat the command within 23 hours");
  return interruption.code ??
    (finished && counts.refused === 0 ? exitCodes.fine : exitCodes.failure);
}

async function countMatches(
  call: Call,
  { agent, ask }: Inspector,
  filter: Filter,
): Promise<number> {
  const progress = new Progress();
  const report = (count: number) => progress.show(() => `${count} counted`);
  const { count } = await countAll(filter, (step) => ask("ovid.count", step), report).finally(() =>
    progress.end()
  );
  const say = call.has("json") ? printError : print;
  say(count === 1 ? `1 entity of ${agent} matches` : `${count} entities of ${agent} match`);
  const hint = count === 0 ? describeStrayCharacters(call.values("where")) : undefined;
  if (hint !== undefined) printError(`warning: ${hint}`);
  return count;
}

/** Tells the user whenever an entity may skip the request as a repetition. */
function batchOf(call: Call, message: AnyMessage): Batch {
  const once = "counts as done, and does not run it twice";
  const key = call.value("key");
  if (key !== undefined) {
    printError(`An entity that has had the request with this --key ${once}`);
    return { key, end() {} };
  }
  const [path = "", agent = ""] = call.operands;
  const batch = openBatch(
    [realOf(path), agent, digestOf(message), call.values("where").toSorted()],
    { folder: batchFolder(), now: Date.now(), isNew: call.has("again") },
  );
  if (batch.begunAt !== undefined) {
    printError(
      `Continuing the unfinished batch of ${
        new Date(batch.begunAt).toISOString()
      }; --again begins a new one`,
    );
    printError(`An entity that has had the request in this batch ${once}`);
  }
  return batch;
}

/** An entity that the agent cannot list is counted as failed, since it may match. */
async function* matchingKeys(
  { ask }: Inspector,
  filter: Filter,
  tally: Tally,
): AsyncGenerator<string> {
  let after: string | undefined;
  do {
    const query = { ...filter, onlyKeys: true, limit: pageSize, after };
    const { items, failed = [], next } = await fillPage(
      query,
      (step) => ask("ovid.entities", step),
    );
    for (const { key, why } of failed) tally.addProblem({ key, outcome: "failed", why });
    for (const { key } of items) yield key;
    after = next;
  } while (after !== undefined);
}

interface Sending {
  readonly inspector: Inspector;
  readonly message: AnyMessage;
  readonly definition: AgentDefinition;
  readonly batch: Batch;
  readonly tally: Tally;
  readonly sendsAll: boolean;
}

/** @throws {Error} if the box forbids the request, as it would for every other entity. */
async function sendTo(
  key: string,
  { inspector, message, definition, batch, tally, sendsAll }: Sending,
): Promise<void> {
  try {
    const answer = await inspector.send(addressedTo(key, message, definition), batch.key);
    // A deleted run answers with the status `unknown`, which would read like the outcome of that name.
    if (!isWorkflow(definition) || answer.status === "unknown") return tally.addDone();
    const why = refusalOfRepair(message.type, answer);
    if (why === undefined) tally.addDone(String(answer.status));
    else if (message.type === repairType) {
      tally.addRefusal(key, { error: why, choices: choicesOf(answer) });
    } else tally.addProblem({ key, outcome: "refused", why });
  } catch (cause) {
    if (!(cause instanceof OperationError)) throw cause;
    const { why, refusal } = cause.reasons;
    if (cause.code === "forbidden") {
      const advice = adviceIfClosed(message.type, refusal, sendsAll);
      throw new Error(`Agent ${printable(why)}${advice}`, { cause });
    }
    tally.addProblem({ key, outcome: cause.certain ? "failed" : "unknown", why });
  }
}
