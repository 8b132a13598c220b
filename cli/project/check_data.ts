// `ovid check --data`: whether the agents of a grid can read data that older versions of them wrote.

import { join } from "@std/path";
import { FieldCheck, type StoredData } from "../../agents/field_check.ts";
import { ledgerIn, replayLog, requireRunnable } from "../../agents/replay_log.ts";
import { readConfigAgent, relationOf } from "../../agents/config_agent/on_box.ts";
import { describeVersion } from "../../admin/change/stored_version.ts";
import { configAgentOn, fingerprintOf, type Progress, standingBy } from "../../core/grid/change.ts";
import { realFiles } from "../../box/journal/files.ts";
import { readData } from "../../box/journal/recovery.ts";
import { requireOwn, requireUndivided } from "../../box/journal/manifest.ts";
import { finish } from "../../core/data/capture.ts";
import { AgentInstance, attrsOf } from "../../core/host/handlers/instance.ts";
import {
  isLedgerRecord,
  type Ledger,
  ledgerField,
  workIn,
} from "../../core/host/records/ledger.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { messageOf } from "../../core/error.ts";
import { type AgentEntry, agentsOf, byPresentNames, type Grid } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";
import { roleOf, wholeType } from "../../core/grid/parts.ts";
import { misread } from "../../core/host/records/stored_state.ts";
import { isStoreOmitted } from "../../admin/backup/marker.ts";
import { requireWhole } from "../../admin/backup/checksums.ts";
import { readOwner } from "../../admin/data_owner.ts";
import { readSecret } from "../../admin/keys/secret.ts";
import { verifySmallFiles } from "../../box/journal/small_files.ts";
import { checkpointOf, countRecords, piecesOf, recordsOf } from "../../core/host/records/image.ts";
import { type OnProgress, sometimes } from "../../admin/progress.ts";
import { isLocked } from "../../box/journal/data_lock.ts";
import { checkRows, storageToCheck } from "./check_store.ts";
import { UsageError } from "../shell/command.ts";
import { describeFileError } from "../shell/files.ts";
import type { RunnableGrid } from "../../admin/load.ts";
import { folderNames } from "../../admin/folders.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { EntityCheck, type EntityProblem } from "./check_entities.ts";
import { checkWork } from "./check_work.ts";

/** The result for one agent's data, or for a whole box's data. */
export interface DataVerdict {
  readonly box: BoxId;
  readonly agent?: string;
  /** How many records were read after the snapshot, if there is one. */
  readonly records?: number;
  readonly fault?: string;
  /** The first entities for which `verify` has found a problem. */
  readonly entities?: readonly EntityProblem[];
}

interface CheckedGrid extends Pick<RunnableGrid, "grid" | "definitions"> {
  /** The agents whose code cannot run in this program. */
  readonly unchecked?: readonly string[];
  /** Counts what the code will do to each stored field. */
  readonly fields?: FieldCheck;
}

/**
 * Reads the data of every box as a restart would, without changing anything.
 *
 * @param folder Has a folder for each box, as `.ovid/GRID` does.
 * @throws {UsageError} if no box has any data.
 * @throws {OvidError} if the folder is a backup that has lost some, or if the secret in it is damaged.
 */
export async function checkData(
  folder: string,
  { grid, definitions, unchecked = [], fields = new FieldCheck(grid, definitions) }: CheckedGrid,
  onProgress?: OnProgress,
): Promise<DataVerdict[]> {
  const found = new Set(await namesIn(folder));
  await requireWhole(folder);
  readSecret(folder);
  const verdicts: DataVerdict[] = [];
  const tell = sometimes(onProgress);
  let hasUnchecked = false;
  for (const box of grid.boxes) {
    const name = folderNames(box).find((name) => found.has(name));
    if (name === undefined) continue;
    const journal = join(folder, name, "journal");
    using open = new DisposableStack();
    try {
      readOwner(join(folder, name));
      verifySmallFiles(journal);
      const agents = agentsOf(grid, box);
      const images = byPresentNames(await readData(realFiles, journal, open), grid);
      requireVersion(grid, readConfigAgent(box, images.get(configAgentOn(box))).progress);
      requireUndivided(journal, { grid, box }, images.keys());
      await requireOwn(journal, { grid, box, definitions, images });
      for (const entry of agents) {
        const definition = definitions.get(entry.type);
        const image = images.get(entry.id);
        if (definition === undefined || image === undefined) continue;
        if (isStoreOmitted(journal, entry.id, image)) continue;
        if (unchecked.includes(entry.id)) {
          hasUnchecked = true;
          continue;
        }
        if (definition.durable === undefined && !hasLedger(image)) continue;
        const verdict = { box, agent: entry.id, records: countRecords(image) };
        try {
          const read = storageToCheck(journal, image, {
            isRunning: isLocked(journal),
            isReplica: definition.replica !== undefined,
            open,
          });
          const found = tryAgent(entry, definition, read, { definitions, onProgress });
          try {
            fields.add(entry, read, tell);
          } catch (error) {
            // The agent's own code says better why its data cannot be read.
            if (found.fault === undefined) throw error;
          }
          verdicts.push({ ...verdict, ...found });
        } catch (error) {
          verdicts.push({ ...verdict, fault: messageOf(error) });
        }
      }
    } catch (error) {
      verdicts.push({ box, fault: messageOf(error) });
    }
  }
  if (verdicts.length > 0 || hasUnchecked) return verdicts;
  const names = grid.boxes.map((box) => folderNames(box)[0]).join(", ");
  throw new UsageError(`Cannot check ${JSON.stringify(folder)}: it has no data of ${names}`);
}

/** A box would not run this file, but the version that it has stored. */
function requireVersion(grid: Grid, progress: Progress | undefined): void {
  if (progress === undefined || progress.stage === standingBy) return;
  const relation = relationOf(fingerprintOf(grid), progress);
  if (relation === "current" || relation === "edited") return;
  const advice = relation === "older" ? "with that file" : "when it is finished";
  throw new Error(`Its data ${describeVersion(progress)}; check them ${advice}`);
}

/** Whether an agent without durable state has stored answers or pending work. */
function hasLedger(image: DurableImage): boolean {
  return checkpointOf(image) !== undefined || recordsOf(image).some(isLedgerRecord) ||
    [...piecesOf(image)].join("").includes(`"${ledgerField}"`);
}

/** Loads the data of an agent or a replica with its code. */
function tryAgent(
  entry: AgentEntry,
  definition: AgentDefinition,
  { image, storage }: StoredData,
  { definitions, onProgress }: Pick<CheckedGrid, "definitions"> & {
    onProgress: OnProgress | undefined;
  },
): Pick<DataVerdict, "fault" | "entities"> {
  try {
    const instance = new AgentInstance(entry, definition, () => 0, storage);
    finish(instance.rebuild(image));
    const found = checkAgent(instance, definitions, onProgress);
    const { fieldWithNaN } = instance;
    if (fieldWithNaN !== undefined) throw misread(fieldWithNaN, `${countRecords(image)} records`);
    return found;
  } catch (error) {
    return { fault: messageOf(error) };
  }
}

/** Checks all that a start does not read. */
function checkAgent(
  instance: AgentInstance,
  definitions: RunnableGrid["definitions"],
  onProgress: OnProgress | undefined,
): Pick<DataVerdict, "fault" | "entities"> {
  const { entry, entry: { id, type }, definition } = instance;
  const agent = roleOf(type) === "replica" ? definitions.get(wholeType(type)) : undefined;
  const inner = definition["~replicaOf"]?.(id);
  const attrs = inner
    ? attrsOf({ ...entry, attrs: inner.attrs as AgentEntry["attrs"] }, inner.definition)
    : instance.attrs;
  const check = new EntityCheck(agent ?? definition, attrs);
  const ledger = checkLog(instance, agent, check) ?? instance.ledger;
  checkRows(instance, agent ?? definition, check, onProgress);
  if (agent === undefined && roleOf(type) !== undefined) return {};
  const stored = instance.stores[0]?.ledger;
  const pending = stored?.queues.size
    ? stored.workIds("").flatMap((id) => [stored.findWork(id) ?? []].flat())
    : workIn(ledger);
  const found = check.verdictFor(id);
  const faults = [checkWork(id, agent ?? definition, pending) ?? [], found?.fault ?? []].flat();
  return faults.length === 0 ? {} : { ...found, fault: faults.join(". ") };
}

/** Runs the code of a replica's machine, or of its agent, over the whole log. Returns the ledger of that agent. */
function checkLog(
  instance: AgentInstance,
  agent: AgentDefinition | undefined,
  check: EntityCheck,
): Ledger | undefined {
  const { id } = instance.entry;
  try {
    const application = replayLog(instance);
    if (application === undefined || agent === undefined) return undefined;
    const whole = requireRunnable(agent, application);
    // The replicas of an older release have their entities in the log, and no store.
    if (whole instanceof Map) {
      for (const [key, durable] of whole) check.add(key, durable);
      check.addDuplicates(() => whole);
    }
    return ledgerIn(application);
  } catch (error) {
    throw new Error(`Cannot execute the log of ${id}: ${messageOf(error)}`, { cause: error });
  }
}

async function namesIn(folder: string): Promise<string[]> {
  try {
    return (await Array.fromAsync(Deno.readDir(folder))).map(({ name }) => name);
  } catch (error) {
    throw new UsageError(`Cannot read ${JSON.stringify(folder)}: ${describeFileError(error)}`);
  }
}
