// `ovid check --data`: whether the agents of a grid can read data that older versions of them
// wrote.

import { join } from "@std/path";
import { FieldCheck } from "../../agents/field_check.ts";
import { loadOffline, openStates, type StoredData } from "../../agents/stored_states.ts";
import { readConfigAgent, relationOf } from "../../agents/config_agent/on_box.ts";
import { describeVersion } from "../../admin/change/stored_version.ts";
import {
  type ChangeProgress,
  configAgentOn,
  fingerprintOf,
  standingBy,
} from "../../core/grid/change.ts";
import { realFiles } from "../../box/journal/files.ts";
import { readData } from "../../box/journal/recovery.ts";
import {
  readManifest,
  requireOwn,
  requireUndivided,
  unnamedIn,
} from "../../box/journal/manifest.ts";
import { agentNameOf, findMisreading } from "../../box/journal/meanings.ts";
import { type AgentInstance, attrsOf } from "../../core/host/handlers/instance.ts";
import { isLedgerRecord, ledgerField, workIn } from "../../core/host/records/ledger.ts";
import { isWorkflow } from "../../core/contract/is_workflow.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { assert, messageOf } from "../../core/error.ts";
import { type AgentEntry, agentsOf, byPresentNames, type Grid } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";
import { roleOf, wholeType } from "../../core/grid/parts.ts";
import { nanError } from "../../core/host/records/stored_state.ts";
import { isStoreOmitted } from "../../admin/backup/marker.ts";
import { requireWhole } from "../../admin/backup/checksums.ts";
import { describeLostDisks } from "../../admin/offline/lost_disks.ts";
import { readOwner } from "../../admin/data_owner.ts";
import { readSecret } from "../../admin/keys/secret.ts";
import { verifySmallFiles } from "../../box/journal/small_files.ts";
import { checkpointOf, countRecords, piecesOf, recordsOf } from "../../core/host/records/image.ts";
import { type OnProgress, sometimes } from "../../admin/progress.ts";
import { checkRows, dataToCheck, indexWarningOf, type RowChecks } from "./check_store.ts";
import { UsageError } from "../shell/command.ts";
import { fileError } from "../shell/files.ts";
import type { RunnableGrid } from "../../admin/load.ts";
import { folderNames } from "../../admin/folders.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { EntityCheck, type EntityProblem } from "./check_entities.ts";
import { type WaitingLists, waitingListsOf } from "./check_lists.ts";
import { checkWork } from "./check_work.ts";
import { AnswerCheck } from "./check_answers.ts";
import { describeUnnamed } from "../../admin/unnamed_data.ts";

/** The result for one agent's data, or for a whole box's data. */
export interface DataVerdict {
  readonly box: BoxId;
  readonly agent?: string;
  /** How many records were read after the snapshot, if there is one. */
  readonly records?: number;
  /** How many entities were checked; missing without `keyedBy`. For a workflow, `runCount` has that number. */
  readonly entityCount?: number;
  readonly runCount?: number;
  readonly fault?: string;
  /** A risk of the deploy that does not fail the check. */
  readonly warning?: string;
  /** The agents that have data on the box, though the grid no longer names them. */
  readonly unnamed?: readonly string[];
  /** The lists that will wait after the deploy. */
  readonly waiting?: WaitingLists | undefined;
  /** The first entities for which `verify` has found a problem. */
  readonly entities?: readonly EntityProblem[];
}

interface CheckedGrid extends Pick<RunnableGrid, "grid" | "definitions"> {
  /** The agents whose code cannot run in this program. */
  readonly unchecked?: readonly string[];
  /** Counts what the code will do to each stored field. */
  readonly fields?: FieldCheck;
  /** The boxes to read. Default: all. */
  readonly only?: readonly BoxId[] | undefined;
}

/**
 * Reads the data of every box as a restart would, without changing anything.
 *
 * @param folder Has a folder for each box, as `.ovid/GRID` does.
 * @throws {UsageError} if no box has any data.
 * @throws {OvidError} if the folder is a backup with missing data, or if the secret in it is
 * damaged.
 */
export async function checkData(
  folder: string,
  { grid, definitions, unchecked = [], fields = new FieldCheck(grid, definitions), only }:
    CheckedGrid,
  onProgress?: OnProgress,
): Promise<DataVerdict[]> {
  const found = await Array.fromAsync(Deno.readDir(folder), ({ name }) => name).catch((error) => {
    throw fileError(`read ${JSON.stringify(folder)}`, error);
  });
  await requireWhole(folder);
  readSecret(folder);
  const verdicts: DataVerdict[] = [];
  const ofUnnamed: DataVerdict[] = [];
  const tell = sometimes(onProgress);
  let hasUnchecked = false;
  const boxes = only ?? grid.boxes;
  for (const box of boxes) {
    const name = folderNames(box).find((name) => found.includes(name));
    if (name === undefined) continue;
    const journal = join(folder, name, "journal");
    using open = new DisposableStack();
    try {
      readOwner(join(folder, name));
      verifySmallFiles(journal);
      verdicts.push(...describeLostDisks([journal]).map((fault) => ({ box, fault })));
      const images = byPresentNames(await readData(realFiles, journal, open), grid);
      requireVersion(grid, readConfigAgent(box, images.get(configAgentOn(box))).progress);
      requireUndivided(journal, { grid, box }, images.keys());
      await requireOwn(journal, { grid, box, definitions, images });
      const unnamed = unnamedIn({ images, grid });
      if (unnamed.length > 0) ofUnnamed.push({ box, unnamed });
      const manifest = await readManifest(journal, grid, box);
      for (const entry of agentsOf(grid, box)) {
        const definition = definitions.get(entry.type);
        const image = images.get(entry.id);
        if (definition === undefined || image === undefined) continue;
        if (isStoreOmitted(journal, entry.id, image)) continue;
        if (unchecked.includes(entry.id)) {
          hasUnchecked = true;
          continue;
        }
        if (definition.durable === undefined && !hasLedger(image)) continue;
        let verdict: DataVerdict = { box, agent: entry.id, records: countRecords(image) };
        try {
          const data = dataToCheck(journal, image, definition, open);
          const pass = { tell, fields: fields.begin(entry, data) };
          verdict = { ...verdict, ...tryAgent(entry, definitions, data, pass) };
          const written = {
            writer: manifest[entry.id],
            image: () => Promise.resolve(image),
          };
          const misreading = await findMisreading(entry, { grid, definitions }, written);
          if (misreading !== undefined) {
            const own = `Cannot run this code of agent "${agentNameOf(entry)}": ${misreading}`;
            verdict = { ...verdict, fault: [own, verdict.fault].filter(Boolean).join(". ") };
          }
          pass.fields?.finish(tell);
          verdicts.push(verdict);
        } catch (error) {
          // Prefer the error from the agent's own code, which explains better why its data cannot
          // be read.
          verdicts.push({ ...verdict, fault: verdict.fault ?? messageOf(error) });
        }
      }
    } catch (error) {
      verdicts.push({ box, fault: messageOf(error) });
    }
  }
  if (verdicts.length > 0 || hasUnchecked) return [...verdicts, ...ofUnnamed];
  const others = [...new Set(ofUnnamed.flatMap(({ unnamed = [] }) => unnamed))];
  const has = others.length > 0
    ? `only ${describeUnnamed(others)}`
    : `no data of ${boxes.map((box) => folderNames(box)[0]).join(", ")}`;
  throw new UsageError(`Cannot check ${JSON.stringify(folder)}: it has ${has}`);
}

/**
 * Throws if the data belong to another version of the grid, which a box would run instead of this
 * file.
 */
function requireVersion(grid: Grid, progress: ChangeProgress | undefined): void {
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

type Findings = Pick<DataVerdict, "fault" | "warning" | "entities" | "entityCount" | "runCount">;

type Pass = Pick<RowChecks, "tell" | "fields">;

/** Loads the data of an agent or a replica with its code. */
function tryAgent(
  entry: AgentEntry,
  definitions: RunnableGrid["definitions"],
  data: StoredData,
  pass: Pass,
): Findings {
  const own = definitions.get(entry.type);
  assert(own !== undefined, "only an agent with a definition is tried");
  const agent = roleOf(entry.type) === "replica" ? definitions.get(wholeType(entry.type)) : own;
  try {
    const instance = loadOffline(entry, own, data);
    const found = {
      waiting: waitingListsOf(instance),
      ...checkAgent(instance, agent ?? own, pass),
    };
    if (instance.fieldWithNaN !== undefined) {
      throw nanError(instance.fieldWithNaN, `${countRecords(data.image)} records`);
    }
    const warning = indexWarningOf(instance);
    return warning === undefined ? found : { ...found, warning };
  } catch (error) {
    return { fault: messageOf(error) };
  }
}

/** Checks the data that a start does not read, such as the stored entities and pending work. */
function checkAgent(instance: AgentInstance, agent: AgentDefinition, pass: Pass): Findings {
  const { entry, entry: { id, type }, definition } = instance;
  const inner = definition.system?.replicaOf?.(id);
  const attrs = inner
    ? attrsOf({ ...entry, attrs: inner.attrs as AgentEntry["attrs"] }, inner.definition)
    : instance.attrs;
  let opened: ReturnType<typeof openStates>;
  try {
    opened = openStates(instance, agent);
  } catch (error) {
    throw new Error(`Cannot execute the log of ${id}: ${messageOf(error)}`, { cause: error });
  }
  const check = new EntityCheck(agent, attrs);
  const stored = instance.stores[0]?.ledger;
  const answers = new AnswerCheck(agent, opened.ledger, stored);
  checkRows(instance, opened.states, { ...pass, entities: check, answers });
  if (agent === definition && roleOf(type) !== undefined) return {};
  const pending = () =>
    stored?.queues.size
      ? stored.workIds("").flatMap((id) => [stored.findWork(id) ?? []].flat())
      : workIn(opened.ledger);
  for (const { origin } of pending()) answers.addCaller(origin.entity ?? null, origin.caller);
  const found = check.verdictFor(id);
  const faults = [checkWork(id, agent, pending()), answers.faultOf(id), found?.fault].filter(
    Boolean,
  );
  if (faults.length > 0) return { ...found, fault: faults.join(". ") };
  if (agent.keyedBy === undefined) return {};
  return isWorkflow(agent) ? { runCount: check.count } : { entityCount: check.count };
}
