// Admits the clients that back up a box, and passes their calls to their sessions.

import type { AnyMessage } from "../../../core/contract/agent.ts";
import { messageOf, OvidError } from "../../../core/error.ts";
import { isStoreError, isUnavailable } from "../../../core/store.ts";
import type { Driver } from "../../driver.ts";
import { realFiles } from "../../journal/files.ts";
import { readData } from "../../journal/recovery.ts";
import { DamagedFiles } from "./damaged_files.ts";
import { describeReplicas } from "./description.ts";
import { JournalHold } from "./hold.ts";
import { type CallName, type CallSchemas, makeCallSchemas } from "./protocol.ts";
import { type BackupHandlers, BackupSession, type BackupSource, Salvaging } from "./session.ts";
import type { OperatedBox, OperatorService } from "../service.ts";
import type { LastPoint } from "./last_point.ts";

export function backupService(box: OperatedBox, lastPoint: LastPoint): OperatorService {
  let source: BackupSource | undefined;
  let schemas: CallSchemas | undefined;
  async function run(session: BackupHandlers, call: string, input: unknown): Promise<object> {
    schemas ??= makeCallSchemas();
    if (!Object.hasOwn(schemas, call)) throw new Error(`it does not know ${JSON.stringify(call)}`);
    return await session[call as CallName](schemas[call as CallName][0].parse(input) as never);
  }
  return (send) => {
    source ??= sourceOf(box, lastPoint);
    if (source === undefined) return "this box keeps its data in memory";
    const session = new BackupSession(source);
    return {
      hear({ id, call, input }) {
        void run(session, String(call), input).then(
          (result) => ({ result }),
          (why) => ({
            error: messageOf(why),
            kind: kindOf(why),
            isUnavailable: isUnavailable(why),
          }),
        ).then((outcome) => send({ type: "backup_answer", id, ...outcome } as AnyMessage));
      },
      close: () => session.close(),
    };
  };
}

function kindOf(error: unknown): "salvage" | "damage" | undefined {
  if (error instanceof Salvaging) return "salvage";
  const isInJournal = error instanceof OvidError && error.code === "journal.corrupt";
  return isInJournal || isStoreError(error) ? "damage" : undefined;
}

/** Resolves to whether a new snapshot has replaced the files of the journal `folder`. */
async function replaceFiles(driver: Driver, folder: string): Promise<boolean> {
  // A snapshot that meets the damage would end the box.
  if (driver.rereadsJournal && !await readData(realFiles, folder).catch(() => false)) return false;
  return await new Promise((resolve) => driver.compact(resolve));
}

/** What backups read from a box; undefined for a box that keeps its data in memory. */
function sourceOf(box: OperatedBox, lastPoint: LastPoint): BackupSource | undefined {
  const { options, host, driver, clock } = box;
  const { journal, freeze, folder } = options().journal ?? {};
  const stores = journal?.stores?.folder;
  if (!journal || !freeze || !stores || folder === undefined) return undefined;
  return {
    ...box,
    folder,
    start: crypto.randomUUID(),
    stores,
    named: () => journal.stores?.named ?? new Set(),
    hold: new JournalHold({ journal, freeze }, () => describeReplicas(host, clock.now())),
    damagedFiles: new DamagedFiles(clock, (why) => {
      options().log?.warn(`a backup cannot copy this box: ${why}. Check the disk`);
      return replaceFiles(driver(), folder);
    }),
    lastPoint,
  };
}
