// Extracts an agent's own state and pending work for display in a web page. The raw state may also
// contain the host's ledger, or be the state of the executor that runs the agent.

import { awaitsNextStart } from "../contract/next_start.ts";
import type { AgentInstance } from "./handlers/instance.ts";
import { sampleOf } from "./store/view.ts";
import { ownState } from "./whole_agents.ts";
import { type Ledger, ledgerField, type Work } from "./records/ledger.ts";
import { countWork } from "./rows/queues.ts";
import type { agentIn } from "./inner_view.ts";

/** An agent's state and pending work, without the fields that Ovid adds. */
export interface OwnView {
  /**
   * The term of the agent's executor; 0 without one. If two executors of a group claim to run the
   * agent, the one with the higher term is current.
   */
  readonly term: number;
  readonly state: object;
  /** The agent's oldest pending alarms, activities and durable questions. */
  readonly pending: readonly Pending[];
}

/** A description of one piece of pending work. For an alarm, `dueAt` is its wall-clock due time. */
export type Pending = { readonly text: string; readonly dueAt?: number };

/** A ledger whose `work` may be a sample. `workCount` is then the size of the whole. */
type ShownLedger = Ledger & { readonly workCount?: number };

const pendingMax = 10;

/**
 * The view of an agent. Undefined if there is nothing to unwrap: `whole` has no fields of the host,
 * and there is no inner agent.
 *
 * @param whole The agent's raw state.
 * @param inner The agent that it runs, if it is an executor.
 * @param show Selects the state to display of that inner agent.
 */
export function ownViewOf(
  whole: object = {},
  inner?: ReturnType<typeof agentIn>,
  show = ({ state }: AgentInstance): object => state,
): OwnView | undefined {
  const instance = inner?.host.instanceOf(inner.id);
  const term = inner?.term ?? 0;
  const state = instance === undefined ? whole : show(instance);
  const { [ledgerField]: ledger } = state as { readonly [ledgerField]?: ShownLedger };
  const own = ownState(state);
  if (inner === undefined && own === state) return undefined;
  const pending = ledger?.work.values().take(pendingMax).map(describePending).toArray() ?? [];
  const more = (ledger?.workCount ?? ledger?.work.size ?? 0) - pending.length;
  return {
    term,
    state: own,
    pending: more > 0 ? [...pending, { text: `${more} more` }] : pending,
  };
}

/** How many entities of a store a web page shows. */
const sampleSize = 50;

/**
 * The state to display for an agent on a real box. A store may be large, so only its first entities
 * and its first pending work are included.
 */
export function stateToShow({ state, data, ledger, definition }: AgentInstance): object {
  if (data === undefined || definition.system?.importerOf !== undefined) return state;
  const { entities, work } = sampleOf(data, sampleSize);
  const own = definition.derived?.entity === undefined ? ownState(state) : { durable: entities };
  const workCount = countWork(data.ledger.queues);
  return { ...own, ...ledger && { [ledgerField]: { ...ledger, work, workCount } } };
}

function describePending(work: Work): Pending {
  const of = work.origin.entity === undefined ? "" : ` of ${work.origin.entity}`;
  const what = work.kind === "question"
    ? `${work.message.type}${of} to ${work.to}`
    : `${work.name}${of}`;
  const error = work.error === undefined ? "" : `, last error: ${work.error}`;
  const text = `${work.kind} ${what}${error}`;
  return work.kind === "alarm" && !awaitsNextStart(work) ? { text, dueAt: work.at } : { text };
}
