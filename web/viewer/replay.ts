// Reconstructs the agents' states from a trace. A report's page does this in the browser, so this
// module must import nothing that needs a server.

import { countBefore } from "../../core/data/binary_search.ts";
import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { PathChange } from "./changes.ts";
import type { Trace, TraceCall, TraceEvent } from "./trace.ts";

/**
 * Reads the lines of a trace.
 *
 * @throws {SyntaxError} if it is not a trace of this version.
 */
export function readTrace(text: string): Trace {
  const [head, ...rest] = text.trimEnd().split("\n").map((line) => JSON.parse(line));
  if (head?.ovid !== "trace" || head.version !== 1) {
    throw new SyntaxError(
      'Cannot read a trace whose first line is not {"ovid":"trace","version":1}',
    );
  }
  const calls = rest.filter(({ kind }) => kind === "call");
  return { head, calls, events: rest.slice(calls.length) };
}

/** A state that can be changed in place. */
type State = null | boolean | number | string | State[] | { [key: string]: State };

/** Changes a state in place, and returns it. */
export function applyChange(state: State, change: PathChange, depth = 0): State {
  const [path, value] = change;
  const key = path[depth];
  if (key === undefined) return copyOf(value ?? null);
  if (Array.isArray(state)) {
    if (key === "length") state.length = Number(value);
    else state[Number(key)] = applyChange(state[Number(key)] ?? null, change, depth + 1);
    return state;
  }
  const object = typeof state === "object" && state !== null ? state : emptyObject();
  if (value === undefined && depth === path.length - 1) delete object[key];
  else object[key] = applyChange(object[key] ?? null, change, depth + 1);
  return object;
}

/** An object without a prototype, so that a key such as __proto__ is like any other. */
const emptyObject = (): { [key: string]: State } => Object.create(null);

function copyOf(value: Json): State {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(copyOf);
  const copy = emptyObject();
  for (const [key, part = null] of Object.entries(value)) copy[key] = copyOf(part);
  return copy;
}

/** The state of an agent after an event that has changed it. */
export interface StateAtEvent {
  readonly index: number;
  readonly state: Json;
  readonly changes: readonly PathChange[];
}

interface Followed {
  readonly steps: Omit<StateAtEvent, "state">[];
  /** The state after the first `count` steps. */
  state: State;
  count: number;
}

/**
 * The states of the agents in a run. Only one state per agent is kept, and others are replayed from
 * the changes, since a run can have very many.
 */
export class ReplayedStates {
  readonly #agents = new Map<string, Followed>();

  constructor(events: readonly TraceEvent[], field: "changes" | "ownChanges" = "changes") {
    for (const [index, { [field]: changes = {} }] of events.entries()) {
      for (const [agent, mine] of Object.entries(changes)) {
        const nothing = () => ({ steps: [], state: null, count: 0 });
        this.#agents.getOrInsertComputed(agent, nothing).steps.push({ index, changes: mine });
      }
    }
  }

  /** The agents whose states are known. */
  get agents(): readonly string[] {
    return [...this.#agents.keys()];
  }

  /** The last change of an agent's state up to an event. The state is valid until the next call. */
  at(agent: string, cursor: number): StateAtEvent | undefined {
    const followed = this.#agents.get(agent);
    if (followed === undefined) return undefined;
    const { steps } = followed;
    const count = countBefore(steps.length, (at) => (steps[at]?.index ?? 0) <= cursor);
    if (count < followed.count) [followed.state, followed.count] = [null, 0];
    for (; followed.count < count; followed.count++) {
      for (const change of steps[followed.count]?.changes ?? []) {
        followed.state = applyChange(followed.state, change);
      }
    }
    const last = steps[count - 1];
    return last && { ...last, state: followed.state };
  }
}

/** A call and its answer without the names of fields: `get register → value1`. */
export function briefly({ operation, result, returnUs }: TraceCall): string {
  const { kind, type = kind, ...rest } = fieldsOf(result);
  const told = typeof result !== "object" ? [String(result)] : valuesOf(rest as Json);
  const answer = returnUs === undefined ? "no answer" : told.at(-1) ?? type ?? "nothing";
  return `${valuesOf(operation).join(" ")} → ${answer}`;
}

/** The numbers, texts and other plain values in a value, in order. */
export const valuesOf = (value: Json | undefined): string[] =>
  typeof value === "object" && value !== null
    ? Object.values(value).flatMap((part) => valuesOf(part))
    : [String(value)];
