// Carries out an operator's action on work. The work is listed first, so the action changes only
// the items that the operator has confirmed, in the state that was listed, and none that fails later.

import { count } from "../../core/text/wording.ts";
import type { Json } from "../../core/data/data.ts";
import { messageOf } from "../../core/error.ts";
import { pageLimits, type WorkView } from "../../core/messages/inspection.ts";
import type { ActionOutcome, ConsoleAction } from "./action_panel.ts";
import { ask } from "./ask.ts";
import { type ActionResult, batchSize, type WorkItem } from "./protocol.ts";
import { type ActionIntent, actionsOn, confirmationOf, verbOf } from "./work_rules.ts";

const itemsMax = 100_000;

export function actionOnOne(intent: ActionIntent): ConsoleAction {
  const { agent, work, work: { name, key = agent } } = intent;
  return actionOn(intent, `${name} of ${key}`, [work]);
}

/** The action on all work in the intent's list that has the kind and the name of its work. */
export async function actionOnAll(intent: ActionIntent): Promise<ConsoleAction> {
  const { agent, action, list, work: { kind, name } } = intent;
  const only = list === "held" ? "held" : "unhandled";
  const all: WorkView[] = [];
  let after: string | undefined;
  do {
    const page = await ask({ type: "failing", agent, name, only, limit: pageLimits.most, after });
    all.push(
      ...page.items.filter((each) => each.kind === kind && actionsOn(each, list).includes(action)),
    );
    if (all.length > itemsMax) {
      throw new RangeError(
        `Cannot act on more than ${count(itemsMax, "item")} here; use ovid work`,
      );
    }
    after = page.next;
  } while (after !== undefined);
  if (all.length === 0) throw new RangeError(`No work named ${name} is left to ${action}`);
  return actionOn(intent, `${name} of ${agent} (${count(all.length, `${list} item`)})`, all);
}

function actionOn(intent: ActionIntent, what: string, all: readonly WorkView[]): ConsoleAction {
  const items = all.map(({ id, key, stamp }): WorkItem => ({
    work: id,
    ...key !== undefined && { key },
    ...stamp !== undefined && { stamp },
  }));
  return {
    title: `${verbOf(intent)} ${what}`,
    confirmation: confirmationOf(intent, all),
    run: async (value, say) => outcomeOf(intent, await carryOut(intent, items, value, say)),
  };
}

/** Sends the action in batches of work items, and stops after the first that has a problem. */
async function carryOut(
  { agent, action, list }: ActionIntent,
  items: readonly WorkItem[],
  value: Json | undefined,
  say: (words: string) => void,
): Promise<ActionResult> {
  let total: ActionResult = { done: 0, gone: 0, stale: 0 };
  for (let at = 0; at < items.length && total.problem === undefined; at += batchSize) {
    if (list !== undefined) say(`${at} so far; keep this page open`);
    const batch = {
      agent,
      action,
      items: items.slice(at, at + batchSize),
      ifFailing: list === "failing",
      ...value !== undefined && { value },
    };
    const outcome = await ask({ type: "work", ...batch })
      .catch((error) => ({ done: 0, gone: 0, stale: 0, problem: messageOf(error) }));
    total = {
      ...outcome,
      done: total.done + outcome.done,
      gone: total.gone + outcome.gone,
      stale: total.stale + outcome.stale,
    };
  }
  return total;
}

function outcomeOf(
  { action, list }: ActionIntent,
  { done, gone, stale, problem }: ActionResult,
): ActionOutcome {
  if (done === 0 && problem !== undefined) throw new Error(problem);
  if (list === undefined && stale > 0) {
    throw new Error(
      "The work has moved on since you looked at it. Look at it again. Nothing has changed.",
    );
  }
  const [one, many] = action === "release"
    ? ["it has no hold of its own", "had no hold to end"]
    : ["it had already ended", "had ended or had a result"];
  if (list === undefined) return { words: done > 0 ? "accepted" : one };
  const words = `${done} accepted` +
    (gone > 0 ? `, ${gone} skipped, since they ${many}` : "") +
    (stale > 0 ? `, ${stale} refused, since they had moved on` : "") +
    (problem === undefined ? "" : `, then it stopped: ${problem}`);
  return { words, isPartial: problem !== undefined || stale > 0 };
}
