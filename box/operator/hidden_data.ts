// Hides users' data in the status for a client that is no operator: the keys of entities and
// queues, and the texts of errors. A placeholder takes the place of each, so that commands of any
// release still count and show the work that fails.

import type { AgentFindings } from "../../core/host/findings.ts";
import type { PendingItem, PendingStatus } from "../../core/host/work/pending_status.ts";

export const placeholder = "(hidden)";

/** Returns what a client gets of a text that may have users' data. */
export type TextFilter = (text: string) => string;

/** An agent's findings, with each text that may have users' data passed through `show`. */
export function shownFindings(findings: AgentFindings, show: TextFilter): AgentFindings {
  const { statusError, storeFault, duplicate, pending } = findings;
  return {
    ...findings,
    ...statusError !== undefined && { statusError: show(statusError) },
    ...storeFault !== undefined && { storeFault: show(storeFault) },
    ...duplicate && { duplicate: { ...duplicate, keys: duplicate.keys.map(show) } },
    ...pending && { pending: shownPending(pending, show) },
  };
}

function shownPending(pending: PendingStatus, show: TextFilter): PendingStatus {
  const { oldest, oldestUnhandled, blocked } = pending;
  const shownItem = (item: PendingItem): PendingItem => ({
    ...item,
    ...item.key !== undefined && { key: show(item.key) },
    ...item.queue !== undefined && { queue: show(item.queue) },
    ...item.error !== undefined && { error: show(item.error) },
  });
  return {
    ...pending,
    oldest: oldest.map(shownItem),
    ...oldestUnhandled && { oldestUnhandled: oldestUnhandled.map(shownItem) },
    ...blocked && {
      blocked: blocked.map((work) => ({
        ...work,
        queues: work.queues.map((each) => (
          { ...each, queue: show(each.queue), id: show(each.id) }
        )),
      })),
    },
  };
}
