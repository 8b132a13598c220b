// Erases what given-up activities (given_up.ts) keep of deleted entities, for `ovid compact`, and
// counts those that stay. The key, the input and the error can all be personal data.
//
// The deletion itself erases nothing: an activity may give up later, and until the compaction an
// operator can still retry it. It only marks the activity (deletion.ts), since a key without data
// need not have been deleted: its agent may store nothing.

import type { CompactionPass, CompactionVerdict, FailureCount } from "../../contract/compaction.ts";
import type { Activity, Work } from "../records/ledger.ts";
import { givenUpQueue, parseQueueKey, prefixOf, queueKeysIn } from "../rows/queues.ts";
import { dataOf, type Step, volatilePart } from "../step.ts";
import { baseOf } from "../store/overlay.ts";
import { isUnhandled } from "./given_up.ts";
import { endWork, findWork } from "./work.ts";

/** How many activities one pass reads, so that requests can run in between. */
const readAtOnce = 256;

/** How many compactions can run at once. A further one makes the oldest begin its scan again. */
const scansMax = 8;

const erasedError = "ovid compact has erased its key, input and error, since its entity is gone";

const isErased = (work?: Work): boolean => work === undefined || work.error === erasedError;

/** How far a compaction has come through the given-up activities. */
interface Scan {
  /** The index key that was read last. */
  last?: string;
  lastErasedId?: string;
  /** By verdict and name. */
  readonly counts: Map<string, FailureCount>;
}

function scanOf(step: Step, compaction: string): Scan {
  const scans = volatilePart(step, "ovid.erasure", () => new Map<string, Scan>());
  const scan = scans.getOrInsertComputed(compaction, () => ({ counts: new Map() }));
  for (const oldest of [...scans.keys()].slice(0, -scansMax)) scans.delete(oldest);
  return scan;
}

/**
 * Erases the next batch, and asks for further passes until all erasures are committed. Returns
 * whether the compaction has kept any activity so far.
 */
export function eraseGivenUp(step: Step, pass: CompactionPass): boolean {
  const data = dataOf(step);
  const scan = scanOf(step, pass.id);
  const keys = queueKeysIn(data.rows, prefixOf(givenUpQueue), readAtOnce, scan.last);
  for (const key of keys) {
    if (key === scan.last) continue;
    const { id } = parseQueueKey(key);
    const work = findWork(step, id);
    if (work?.kind === "activity" && !isErased(work)) {
      const verdict = verdictOn(step, work);
      if (verdict === "erased") {
        erase(step, id, work);
        scan.lastErasedId = id;
      }
      const { name } = work;
      const count = (scan.counts.get(`${verdict} ${name}`)?.count ?? 0) + 1;
      scan.counts.set(`${verdict} ${name}`, { agent: step.self, name, verdict, count });
    }
    scan.last = key;
  }
  for (const count of scan.counts.values()) pass.counts(count);
  const isCommitted = scan.lastErasedId === undefined ||
    isErased(baseOf(data).ledger.findWork(scan.lastErasedId));
  if (keys.length === readAtOnce || !isCommitted) {
    pass.waits(`${step.self} is erasing the failed activities of deleted entities`, scan.last);
  }
  return scan.counts.values().some(({ verdict }) => verdict !== "erased");
}

function verdictOn(step: Step, work: Activity): CompactionVerdict {
  if (work.outlivesEntity) return "outlives";
  if (!work.isErasable) return "notAbandoned";
  if (dataOf(step).entities.has(work.origin.entity ?? "")) return "inUse";
  // An older record does not say whether a deleting step began the work. That matters only
  // if the failure is unhandled, since no other can be retried.
  return work.outlivesEntity === undefined && isUnhandled(step, work) ? "unknown" : "erased";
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
