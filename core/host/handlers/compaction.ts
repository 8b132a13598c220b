// The host's part of a compaction, for every agent: it expires the answers in the dedup table,
// erases the failed activities of deleted entities, and reports what the ledger still keeps and
// which sweeps of its stores are unfinished.

import type { CompactionPass } from "../../contract/compaction.ts";
import { entryOfData } from "../../grid/parts.ts";
import { isStoreError, sortable } from "../../store.ts";
import type { RecordingContext } from "./context.ts";
import type { DedupSession } from "../records/answer_table.ts";
import { expireAnswers, requestLimits } from "../requests/retention.ts";
import { freshAlarmQueue, parseQueue } from "../rows/queues.ts";
import type { KeyedData } from "../store/keyed_data.ts";
import { type AgentData, baseOf } from "../store/overlay.ts";
import { eraseGivenUp } from "../work/erasure.ts";
import { awaitsPurge } from "../collections/purge.ts";

/** Runs one phase of a compaction for an agent. The dispatcher calls this like a handler. */
export function compactAgent(state: object, context: RecordingContext, pass: CompactionPass): void {
  const { instance, instance: { definition, data }, self } = context;
  if (definition.system?.isIdle) return;
  definition.system?.compact?.(state, context, pass);
  if (definition.derived?.keptData) pass.keeps(`${self} keeps ${definition.derived.keptData}`);
  if (pass.phase === "expire") expireAnswers(context, pass.at);
  try {
    if (pass.phase === "expire" && data !== undefined) {
      const keepsFailures = eraseGivenUp(context, pass);
      reportLedger(self, data, pass);
      // An erased failure stays in its queue, without key and input. Even an ended run has an
      // alarm, but that holds nothing beyond the run's own `keptData`.
      const isPending = (queue: string) =>
        parseQueue(queue).kind !== undefined &&
        (queue !== freshAlarmQueue || definition.derived?.keptData === undefined);
      if (keepsFailures || data.ledger.queues.keys().some(isPending)) {
        pass.keeps(`${self} has pending work, which keeps its keys and inputs until it ends`);
      }
    }
    if (pass.phase !== "truncate") return;
    const { isOpen, stuck } = instance.agenda?.migration ?? {};
    if (stuck) {
      pass.keeps(`${self} keeps the arrays that cannot become rows, with their deleted items`);
    } else if (isOpen) pass.waits(`${self} is storing arrays as rows`, data?.position);
    for (const each of instance.stores) awaitSweep(entryOfData(self), each, pass);
  } catch (error) {
    // A store error is ignored here, since the rewrite of the store will hit and report it too.
    if (!isStoreError(error)) throw error;
  }
}

const hasAnswers = (sessions: ReadonlyMap<string, DedupSession>): boolean =>
  sessions.values().some(({ answers }) => answers.size > 0);

function reportLedger(agent: string, data: AgentData, pass: CompactionPass): void {
  const { ledger, generations } = data.ledger;
  if (ledger === undefined) return;
  const committed = baseOf(data).ledger.generations;
  if (committed.keys < generations.keys || committed.sessions < generations.sessions) {
    pass.waits(`${agent} waits for its group to drop expired answers`);
  }
  const { keys, sessions, peers } = ledger.answers;
  for (const age of [0, 1]) {
    const keepMs = (2 - age) * requestLimits.keepMs;
    if (data.rows.keys("answer", sortable(generations.keys - age), 1).length > 0) {
      pass.keeps(
        `${agent} remembers idempotency keys and their answers`,
        (keys.since ?? pass.at) + keepMs,
      );
    }
    if (hasAnswers(age === 0 ? sessions.recent : sessions.older)) {
      pass.keeps(
        `${agent} remembers the last answers to its callers`,
        (sessions.since ?? pass.at) + keepMs,
      );
    }
  }
  if (hasAnswers(peers)) {
    pass.keeps(`${agent} remembers its last answers to other agents, until they ask again`);
  }
}

function awaitSweep(agent: string, data: KeyedData, pass: CompactionPass): void {
  const { rows, ledger, index, sweep } = data;
  if (data.isStopped) return;
  const { toUpgrade = 0 } = sweep?.status ?? {};
  if (toUpgrade > 0) {
    pass.waits(`${agent} waits for the upgrade of its entities`, toUpgrade);
  }
  if (awaitsPurge(data)) {
    pass.waits(`${agent} is freeing deleted rows`, data.position);
  }
  if (index.isBuilding) pass.waits(`${agent} waits for its index`, index.count);
  const [oldest] = rows.keys("answer", "", 1);
  if (oldest !== undefined && ledger.keyInRow(oldest) === undefined) {
    pass.waits(`${agent} is deleting expired answers`, oldest);
  }
}
