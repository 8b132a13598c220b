// The journal of an agent that lives on several boxes, as a machine that a group replicates. Its state is what the
// agent's own `apply` makes of the committed records, so it takes no more room than the agent's state.

import { type Data, decodeData, encodeData, type Json } from "../../core/data.ts";
import { type CopyStep, copySteps } from "../../core/data_copy.ts";
import type { AgentDefinition } from "../../core/define.ts";
import { readJson } from "../../core/json.ts";
import { QuickChecks } from "../../core/quick_check.ts";
import { readRecord, upgraded } from "../../core/replay.ts";
import { type Infer, validate } from "../../core/schema.ts";
import { type AnyMachine, defineMachine } from "../machine/machine.ts";
import { type ActorRules, actorRules } from "./actor.ts";
import { type formerProtocol, journalOperation, journalResult } from "./protocol.ts";

interface Journal {
  /** How often an actor has begun to run the agent. Only the records of the latest are committed. */
  term: number;
  /** The attrs of the latest actor, for the initial state. */
  attrs: Json;
  /** The version of the durable state; 0 before the first record. */
  version: number;
  durable: Data;
  /** The text of data from before that has arrived so far. */
  old?: string;
  /** Whether the durable state began with such data. */
  adopted?: boolean;
}

/** How many steps of a copy a slice has. Each copies a small value. */
const stepsAtOnce = 256;

/** The slice of a journal that was read last, and the steps after it. */
interface Cursor {
  slice: number;
  steps: CopyStep[];
  readonly rest: Iterator<CopyStep>;
}

/** The machine that keeps the records of agents of this type. Like a single box, it refuses data that it would misread. */
export function journalOf(
  definition: AgentDefinition,
  rules: Pick<ActorRules, "isLatest"> = actorRules,
): AnyMachine {
  const quick = new QuickChecks();
  // A cursor saves going through all earlier slices. It changes no result, so it is no part of the state.
  const cursors = new WeakMap<Journal, Cursor>();
  return defineMachine({
    name: "journal",
    doc: "The durable state of an agent, and which of its actors may change it.",
    operation: journalOperation,
    result: journalResult,
    initial: (): Journal => ({ term: 0, attrs: {}, version: 0, durable: null }),
    apply(state, operation) {
      if (operation.kind === "take") {
        cursors.delete(state);
        state.term++;
        state.attrs = operation.attrs;
      } else if (operation.kind === "append" && rules.isLatest(operation.term, state.term)) {
        cursors.delete(state);
        bringUpToDate(state, definition);
        // As text, since `apply` may keep parts of a record and change them later.
        for (const record of operation.records) {
          definition.apply?.(state.durable, readRecord(definition, quick, readJson(record)));
        }
      } else if (operation.kind === "adopt" && rules.isLatest(operation.term, state.term)) {
        adopt(state, operation);
      } else if (operation.kind === "read" && state.version > 0) {
        const { term, version, durable, adopted = false } = state;
        return { term, snapshot: { version, durable: [encodeData(durable)] }, adopted };
      } else if (operation.kind === "copy" && operation.term === state.term && state.version > 0) {
        const { term, version, adopted = false } = state;
        const cursor = moveTo(operation.slice, state.durable, cursors.get(state));
        cursors.set(state, cursor);
        const { steps } = cursor;
        return { term, slice: { version, steps, isLast: steps.length < stepsAtOnce }, adopted };
      }
      return { term: state.term };
    },
    isRead: ({ kind }) => kind === "confirm" || kind === "read" || kind === "copy",
  });
}

/** A cursor at a slice. It goes on from `last` if it can. Slices beyond the end are empty. */
function moveTo(slice: number, durable: Data, last: Cursor | undefined): Cursor {
  const cursor = last !== undefined && last.slice <= slice
    ? last
    : { slice: -1, steps: [], rest: copySteps(durable) };
  while (cursor.slice < slice) {
    cursor.slice++;
    cursor.steps = [];
    while (cursor.steps.length < stepsAtOnce) {
      const { done, value } = cursor.rest.next();
      if (done) break;
      cursor.steps.push(value);
    }
    if (cursor.steps.length === 0) break;
  }
  return cursor;
}

/** Takes a part of the data from before. Another actor may have begun to do so, and each begins anew. */
function adopt(
  state: Journal,
  { offset, length, version, text }: Infer<typeof formerProtocol["ovid.oldPart"]>,
): void {
  const before = offset === 0 ? "" : state.old ?? "";
  if (state.version > 0 || before.length !== offset) return;
  state.old = before + text;
  if (state.old.length < length) return;
  Object.assign(state, { version, durable: decodeData(state.old), adopted: true });
  delete state.old;
}

/** Makes the state one of this version of the agent. All boxes must run the same version. */
function bringUpToDate(state: Journal, definition: AgentDefinition): void {
  const { version } = definition;
  if (state.version === version) return;
  const checked = validate(definition.attrs, state.attrs);
  const attrs = checked.ok ? checked.value : {};
  state.durable =
    (state.version === 0
      ? definition.durable?.(attrs)
      : upgraded(definition, state.durable, state.version, attrs)) as Data;
  state.version = version;
}
