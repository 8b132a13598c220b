// Erases what given-up activities (given_up.ts) keep of deleted entities, for `ovid compact`. The
// key, the input and the error can all be personal data.
//
// The deletion itself erases nothing: an activity may give up later, and until the compaction an
// operator can still retry it. It only marks the activity, since a key without data need not have
// been deleted: its agent may store nothing.

import type { CompactionPass } from "../../contract/compaction.ts";
import type { Activity, Work } from "../records/ledger.ts";
import { givenUpQueue, parseQueueKey, prefixOf, queueKeysIn } from "../rows/queues.ts";
import { dataOf, type Step, volatilePart } from "../step.ts";
import { baseOf } from "../store/overlay.ts";
import { isUnhandled } from "./given_up.ts";
import { endWork, findWork } from "./work.ts";

/** How many activities one pass reads, so that requests can run in between. */
const readAtOnce = 256;

const erasedError = "ovid compact has erased its key, input and error, since its entity is gone";

const isErased = (work?: Work): boolean => work === undefined || work.error === erasedError;

/** How far a compaction has come through the given-up activities. */
interface Scan {
  readonly compaction: string;
  /** The index key at which the next pass begins. */
  from: string;
  lastErasedId?: string;
}

/** Erases the next batch, and asks for further passes until all erasures are committed. */
export function eraseGivenUp(step: Step, pass: CompactionPass): void {
  const data = dataOf(step);
  const prefix = prefixOf(givenUpQueue);
  const kept = volatilePart(step, "ovid.erasure", (): { scan?: Scan } => ({}));
  if (kept.scan?.compaction !== pass.id) kept.scan = { compaction: pass.id, from: prefix };
  const { scan } = kept;
  const keys = queueKeysIn(data.rows, prefix, readAtOnce, scan.from);
  for (const key of keys) {
    scan.from = key;
    const { id } = parseQueueKey(key);
    const work = findWork(step, id);
    if (work?.kind !== "activity" || !work.isErasable) continue;
    erase(step, id, work);
    scan.lastErasedId = id;
  }
  const isCommitted = scan.lastErasedId === undefined ||
    isErased(baseOf(data).ledger.findWork(scan.lastErasedId));
  if (keys.length === readAtOnce || !isCommitted) {
    pass.waits(`${step.self} is erasing the failed activities of deleted entities`, scan.from);
  }
}

/** An unhandled failure stays listed by its name, so that a compaction silences no warning. */
function erase(step: Step, id: string, work: Activity): void {
  endWork(step, id);
  if (!isUnhandled(step, work)) return;
  const { kind, name, since, at, failures = 1 } = work;
  step.appendToLedger(["begun", id, {
    kind,
    name,
    input: null,
    // Resharding needs a key for all work of an agent with `keyedBy`.
    origin: { entity: "" },
    since,
    at,
    failures,
    error: erasedError,
    result: { ok: false, error: erasedError },
    isGivenUp: true,
  }]);
}
