// The options that each method of `GobbyClient` takes.

import { type OptionTable, requireOptions } from "../core/text/option_table.ts";
import type {
  GobbyOptions,
  PutOptions,
  RangeOptions,
  StaleOptions,
  Transaction,
  WriteOptions,
} from "./gobby_options.ts";
import type { LockOptions } from "./gobby_lock.ts";
import type { ElectOptions } from "./gobby_recipes.ts";
import type { WatchOptions } from "./gobby_watch.ts";

const plain: OptionTable<GobbyOptions> = { signal: true, deadlineMs: true };
const get: OptionTable<StaleOptions> = { ...plain, stale: true, maxAgeMs: true };
const prefix: OptionTable<RangeOptions> = { ...plain, limit: true, after: true };
const fenced: OptionTable<Omit<WriteOptions, "ifRevision">> = { ...plain, fence: true };
const cas: OptionTable<Omit<PutOptions, "ifRevision">> = {
  ...fenced,
  ephemeral: true,
  ttlMs: true,
};
const waiting = { waitMs: true, lockDelayMs: true, signal: true } as const;
const lock: OptionTable<LockOptions> = { ...waiting, mode: true };
const elect: OptionTable<ElectOptions> = { ...waiting, value: true };
const watch: OptionTable<WatchOptions> = { from: true, oneShot: true, signal: true };

const tables = {
  get,
  put: { ...cas, ifRevision: true },
  delete: { ...fenced, ifRevision: true },
  deleteRange: { ...fenced, limit: true },
  range: { ...prefix, ...get },
  prefix,
  cas,
  transaction: fenced,
  session: plain,
  lock,
  exclusive: lock,
  follow: { signal: true },
  watch,
  elect,
  semaphore: plain,
  barrier: plain,
  holders: plain,
  status: plain,
  events: { ...plain, limit: true },
  compact: plain,
  raise: plain,
};

const branches: OptionTable<Transaction> = { if: true, then: true, else: true };

/** @throws {TypeError} if the method has no such option. */
export function requireOptionsOf(method: keyof typeof tables, options: unknown): void {
  requireOptions(`call ${method}`, options, tables[method]);
}

/** @throws {TypeError} for an unknown part. With a misspelt `if`, `then` would always run. */
export function requireBranches(steps: Transaction): void {
  requireOptions("run a transaction", steps, branches);
}
