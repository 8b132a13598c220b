/**
 * Runs a grid from a program: {@linkcode loadGrid}, {@linkcode startBox}, {@linkcode applyGrid}, {@linkcode backupGrid},
 * {@linkcode restoreGrid} and {@linkcode writeKeys}. It also has the parts below those: grid files, hosts, journals,
 * transports, and the data and schemas of agents.
 *
 * @module
 */

export * from "./building_blocks.ts";
export type { OptionName, OptionNamer } from "../core/text/option_name.ts";
export type { ActivitiesByAgent, ActivityCode } from "./devices/activities.ts";
export type { ReachOptions } from "../admin/addresses.ts";
export type { AppliedGrid, ApplyGridOptions, ApplyStep } from "../admin/apply/options.ts";
export type { GridPlan } from "../admin/apply/plan.ts";
export { applyGrid } from "../sim/simulate/apply.ts";
export { backupGrid, type BackupGridOptions } from "../admin/backup/backup.ts";
export type { GridErrorCode } from "../admin/error.ts";
export type { LoadGridOptions } from "../admin/grid_file.ts";
export {
  revokeKeys,
  writeKeys,
  type WriteKeysOptions,
  type WrittenKeys,
} from "../admin/keys/keys.ts";
export { type CheckedGrid, type LoadedGrid, loadGrid, type RunnableGrid } from "../admin/load.ts";
export type { OnProgress } from "../admin/progress.ts";
export {
  type RestoredGrid,
  restoreGrid,
  type RestoreGridOptions,
} from "../admin/restore/restore.ts";
export { type RunningBox, startBox, type StartBoxOptions } from "../admin/start/start.ts";
export type { StartGridOptions, TestGrid } from "../admin/test_grid/options.ts";
export { startGrid } from "../admin/test_grid/start_grid.ts";
