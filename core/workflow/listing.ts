// The steps `list`, `count`, `countBy` and `sum`. The receiver answers in bounded parts, so such a step asks
// one durable question after another. It stores its progress between them, which lets a long count
// outlast crashes. Only its result becomes an event of the run's history.

import type { AnyMessage } from "../contract/agent.ts";
import { exactSumFormat } from "../contract/stored_format.ts";
import type { Json } from "../data/data.ts";
import { validateValueBytes } from "../data/lengths.ts";
import { assert, type StoredCause } from "../error.ts";
import { resultType } from "../messages/inspection.ts";
import {
  beginCall,
  type ErrorOf,
  type ListMethod,
  questionOfCall,
  resultOfCall,
} from "../messages/list_calls.ts";
import type { RunContext } from "./context.ts";
import type { RunStep, StepListing } from "./run.ts";

/** The questions of these steps, with the type of their answer. */
export const listAsks = { "ovid.list": resultType, "ovid.count": resultType } as const;

/** For each kind of these steps, a made-up result for the preview of a repair. */
export const sampleResults: Readonly<Record<ListMethod, Json>> = {
  list: {
    entities: [{ key: "sample", index: {}, answer: {} }],
    rows: [{ key: "sample", id: 1, row: {} }],
  },
  count: 1,
  countBy: [{ value: "sample", count: 1 }],
  sum: 1,
};

export const isListMethod = (kind: string): kind is ListMethod =>
  Object.hasOwn(sampleResults, kind);

type Ended =
  | { readonly ok: true; readonly value: Json }
  | { readonly ok: false; readonly error: string; readonly cause: StoredCause };

/** Asks `agent` for the next part, and returns the number of the question. */
export function askForPart(ctx: RunContext, agent: string, listing: StepListing): number {
  const question = questionOfCall(listing.progress ?? beginCall(listing.call));
  assert(question !== undefined, "only an incomplete list or count asks");
  return ctx.ask(agent, question, { durable: true, timeoutMs: Infinity });
}

/** Handles the answer to a step's question. Returns the step's end, unless it has asked for more. */
export function takePart(step: RunStep, answer: AnyMessage, ctx: RunContext): Ended | undefined {
  const { name, work, listing } = step;
  assert(typeof work === "number" && listing !== undefined, "the step waits for a part");
  const { type: _type, id: _id, ...part } = answer;
  const isExact = part.exactSum !== undefined && ctx.format >= exactSumFormat;
  ctx.append(isExact ? ["listed", work, part as Json, true] : ["listed", work, part as Json]);
  const { progress } = listing;
  assert(progress !== undefined, "the record has advanced the step");
  try {
    if (questionOfCall(progress) === undefined) {
      return { ok: true, value: withinLimit(resultOfCall(progress, errorOf)) };
    }
    if (progress.method === "list") withinLimit(progress.list.page);
  } catch (error) {
    if (!(error instanceof ListError)) throw error;
    return { ok: false, error: error.message, cause: { code: error.code } };
  }
  ctx.append(["continued", work, askForPart(ctx, name, listing)]);
}

class ListError extends Error {
  constructor(why: string, readonly code: string) {
    super(why);
  }
}

const errorOf: ErrorOf = (why, code) => new ListError(why, code);

function withinLimit(result: unknown): Json {
  const problem = validateValueBytes(result);
  if (problem === undefined) return result as Json;
  throw errorOf(`its result is ${problem}. Give it a lower limit`, "tooLarge");
}
