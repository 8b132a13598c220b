// Carries out an operator's action on work. The work is listed first, so the action changes only
// the items that the operator has confirmed, and none that fails later.

import { count } from "../../core/text/wording.ts";
import type { Json } from "../../core/data/data.ts";
import { messageOf } from "../../core/error.ts";
import { pageLimits, type WorkAction, type WorkView } from "../../core/messages/inspection.ts";
import { ask } from "./ask.ts";
import { type ActionResult, batchSize, type WorkItem } from "./protocol.ts";

export interface ActionIntent {
  readonly agent: string;
  readonly action: WorkAction;
  readonly work: WorkView;
  /** Whether the action applies to all failing work with the kind and name of `work`. */
  readonly isAll: boolean;
}

export type ActionPlan = ActionIntent & { readonly items: readonly WorkItem[] };

const itemsMax = 100_000;

export const asksFirst = ({ action, isAll }: ActionIntent): boolean =>
  action === "cancel" || action === "resolve" || (action === "release" && isAll);

export function verbOf({ action, work }: ActionIntent): string {
  if (work.status === "givenUp" && action === "cancel") return "Dismiss";
  if (action === "resolve" && work.kind === "alarm") return "Fire";
  return {
    retry: "Retry",
    hold: "Hold",
    release: "Release",
    cancel: "Cancel",
    resolve: "Resolve",
  }[action];
}

/** A title for the action, such as `Retry charge of o-17`. */
export function describePlan(plan: ActionPlan): string {
  const { agent, work: { name, key = agent }, isAll, items } = plan;
  return `${verbOf(plan)} ${name} of ${
    isAll ? `${agent} (${count(items.length, "failing item")})` : key
  }`;
}

const itemOf = ({ id, key }: WorkView): WorkItem => ({ work: id, ...key !== undefined && { key } });

export async function planOf(intent: ActionIntent): Promise<ActionPlan> {
  const { agent, action, work, isAll } = intent;
  if (!isAll) return { ...intent, items: [itemOf(work)] };
  const isAffected = ({ kind, status, canRetry }: WorkView) =>
    kind === work.kind && (status !== "givenUp" || (action === "retry" && canRetry));
  const items: WorkItem[] = [];
  let after: string | undefined;
  do {
    const page = await ask({
      type: "failing",
      agent,
      name: work.name,
      limit: pageLimits.most,
      after,
    });
    items.push(
      ...page.items.filter(isAffected).map(itemOf),
    );
    if (items.length > itemsMax) {
      throw new RangeError(
        `Cannot act on more than ${count(itemsMax, "item")} here; use ovid work`,
      );
    }
    after = page.next;
  } while (after !== undefined);
  return { ...intent, items };
}

/** Sends the action in batches of work items, and stops after the first that has a problem. */
export async function carryOut(
  { agent, action, items, isAll }: ActionPlan,
  value: Json | undefined,
  progress: (done: number) => void,
): Promise<ActionResult> {
  let total: ActionResult = { done: 0, gone: 0 };
  for (let at = 0; at < items.length && total.problem === undefined; at += batchSize) {
    progress(at);
    const batch = {
      agent,
      action,
      items: items.slice(at, at + batchSize),
      ifFailing: isAll,
      ...value !== undefined && { value },
    };
    const outcome = await ask({ type: "work", ...batch })
      .catch((error) => ({ done: 0, gone: 0, problem: messageOf(error) }));
    total = { ...outcome, done: total.done + outcome.done, gone: total.gone + outcome.gone };
  }
  return total;
}

export function describeOutcome(
  { action, isAll }: ActionPlan,
  { done, gone, problem }: ActionResult,
): string {
  const [one, many] = action === "release"
    ? ["it has no hold of its own", "had no hold to end"]
    : ["it had already ended", "had ended or had a result"];
  if (!isAll) return problem ?? (done > 0 ? "accepted" : one);
  return `${done} accepted` +
    (gone > 0 ? `, ${gone} skipped, since they ${many}` : "") +
    (problem === undefined ? "" : `, then it stopped: ${problem}`);
}
