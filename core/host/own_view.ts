// What a page shows of an agent whose state is not simply its own: one with a ledger, or one that an executor runs.

import { fieldsOf } from "../data/record.ts";
import { Host } from "./host.ts";
import type { AgentInstance } from "./handlers/instance.ts";
import { sampleOf } from "./store/view.ts";
import { agentIn, ownState } from "./whole_agents.ts";
import { type Ledger, ledgerField, type Work } from "./records/ledger.ts";

/** An agent as its author knows it. */
export interface OwnView {
  /** The term of its executor, if it has one: of two executors in a group, the one with the higher term runs the agent. */
  readonly term: number;
  readonly state: object;
  /** Its oldest alarms, activities and durable questions. */
  readonly pending: readonly Pending[];
}

/** Some pending work in words, and for an alarm the time of day at which it is due. */
export type Pending = { readonly text: string; readonly dueAt?: number };

const pendingMax = 10;

/**
 * Undefined for a state that is neither that of an executor that runs its agent, nor has fields of its host.
 *
 * @param show What is shown of the agent that an executor runs.
 */
export function ownViewOf(
  whole: object = {},
  show = ({ state }: AgentInstance): object => state,
): OwnView | undefined {
  // An agent's state may have any fields, but only that of an executor has a host.
  const inner = fieldsOf(fieldsOf(whole).phase).host instanceof Host ? agentIn(whole) : undefined;
  const instance = inner?.host.instanceOf(inner.id);
  const term = inner?.term ?? 0;
  const state = instance === undefined ? whole : show(instance);
  const { [ledgerField]: ledger } = state as { readonly [ledgerField]?: Ledger };
  const own = ownState(state);
  if (inner === undefined && own === state) return undefined;
  const pending = ledger?.work.values().take(pendingMax).map(describePending).toArray() ?? [];
  const more = (ledger?.work.size ?? 0) - pending.length;
  return {
    term,
    state: own,
    pending: more > 0 ? [...pending, { text: `${more} more` }] : pending,
  };
}

/** How many entities of a store a page gets. */
const sampleSize = 50;

/** The state of an agent on a real box. Of a store it has only the first entities and the first pending work. */
export function stateToShow({ state, data, ledger, definition }: AgentInstance): object {
  if (data === undefined || definition["~importerOf"] !== undefined) return state;
  const { entities, work } = sampleOf(data, sampleSize);
  const own = definition["~entity"] === undefined ? ownState(state) : { durable: entities };
  return { ...own, ...ledger && { [ledgerField]: { ...ledger, work } } };
}

function describePending(work: Work): Pending {
  const of = work.origin.entity === undefined ? "" : ` of ${work.origin.entity}`;
  const what = work.kind === "question"
    ? `${work.message.type}${of} to ${work.to}`
    : `${work.name}${of}`;
  const error = work.error === undefined ? "" : `, last error: ${work.error}`;
  const text = `${work.kind} ${what}${error}`;
  return work.kind === "alarm" ? { text, dueAt: work.at } : { text };
}
