// Builds the report of a running agent: the result of its `status` function, and the host's
// findings.

import { pureCall, withinLimit } from "../contract/time_limit.ts";
import { copyJson } from "../data/data.ts";
import { messageOf } from "../error.ts";
import type { AgentFindings, AgentReport, StatusFunction } from "./findings.ts";
import { countSubscribers, type EventStep } from "./subscriber_table.ts";
import { heldBackAgents } from "./requests/confirmation.ts";
import { pendingStatusOf } from "./work/pending_status.ts";
import { isHeldByRestore } from "./work/restore_hold.ts";
import { runsByStatus } from "./run_status.ts";
import { baseOf } from "./store/overlay.ts";

/** The report of an agent. This may be called outside a handler. */
export function reportOf(step: EventStep): AgentReport {
  let ofHost: AgentFindings = {};
  try {
    ofHost = findingsOfHost(step);
    const { own, findings } = askAgent(step);
    return { own: copyJson(own), findings: copyJson({ ...findings, ...ofHost }) };
  } catch (error) {
    // This runs between steps, where an uncaught error would crash the box.
    return { own: {}, findings: { statusError: messageOf(error), ...ofHost } };
  }
}

/** Calls the agent's `status` function. Of a user's fields, only `ready` has a meaning for Ovid. */
function askAgent(step: EventStep): AgentReport {
  const { definition, state } = step.instance;
  if (definition.status === undefined) return { own: {}, findings: {} };
  const { report }: StatusFunction<object, unknown> = definition.status;
  return withinLimit(definition, pureCall("status"), () => {
    if (report !== undefined) return report(state, step);
    const own = { ...definition.status?.(state, step) };
    return { own, findings: typeof own.ready === "boolean" ? { ready: own.ready } : {} };
  });
}

function findingsOfHost(step: EventStep): AgentFindings {
  const { definition, data } = step.instance;
  const pending = pendingStatusOf(step);
  const runs = runsByStatus(step);
  const subscribers = countSubscribers(step);
  const { sweep, index, collections, damage, refusal } = data === undefined ? {} : baseOf(data);
  const building = collections?.building.map(({ name }) => name) ?? [];
  const heldBack = heldBackAgents(step);
  const storeFault = damage ?? refusal;
  return {
    ...data && step.instance.hasEntities && { entities: data.entities.size },
    ...sweep?.status,
    ...step.instance.agenda?.backfill.hasMore && { storesDefaults: true },
    ...step.instance.agenda?.migration.isOpen && { migratesArrays: true },
    ...index?.isBuilding && definition.index && { indexed: index.count, indexing: index.waiting },
    ...building.length > 0 && { indexesRows: building.join(", ") },
    // An executor has no ledger that could record a release. It reports for the agent that it runs.
    ...data && isHeldByRestore(step) && { holdsWork: true },
    ...storeFault !== undefined && { storeFault },
    ...heldBack.length > 0 && { holdsBackQuestionsOf: heldBack },
    ...subscribers > 0 && { subscribers },
    ...runs !== undefined && { runs },
    ...pending && { pending },
  };
}
