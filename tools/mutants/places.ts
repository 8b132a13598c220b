// The code that `deno task mutants` changes by default, and the tests that each change is tried against.

import { basename, dirname } from "@std/path";

/** They build on each other, so the tests of one also count for the others. */
export const protocolPaths: readonly string[] = [
  "vr",
  "paxos",
  "lease",
  "gobby",
  "machine",
  "group",
]
  .map((name) => `agents/${name}`);

/** The host, agents on several boxes, and the code of `ovid apply`. */
export const runtimePaths: readonly string[] = [
  "core/host",
  "agents/replicated",
  "agents/config_agent",
  "agents/reconfigurer",
  "core/config/change",
  "admin/apply",
  "admin/change",
];

/** The journal, the store, backup and restore. */
const storagePaths: readonly string[] = [
  "box/journal",
  "box/store",
  "box/operator/backup",
  "admin/backup",
  "admin/restore",
];

export const pathsDefault: readonly string[] = [...protocolPaths, ...runtimePaths, ...storagePaths];

const inSim = (...names: string[]): string[] => names.map((name) => `tests/sim/${name}_test.ts`);

/** Real boxes, but in the test's own process, so they run the mutant. */
const realChanges = [
  "admin/apply/e2e/apply_test.ts",
  "admin/change/e2e/stage_driver_test.ts",
];

/**
 * Files and folders with further tests of a folder: of the code that uses it, or of whole grids. They run in this order,
 * so the quick ones come first. A test below a folder named e2e or nightly counts only if it is named here: most start
 * processes, which are too slow and would not see the mutant.
 */
export const testsElsewhere: { readonly [folder: string]: readonly string[] } = {
  "agents/group": ["agents/vr", "agents/paxos", "agents/replicated/restore/refounded_test.ts"],
  "core/host": [
    "sim/rig/rig_test.ts",
    "sim/world",
    "agents/replicated",
    ...inSim("at_most_once", "durability", "events"),
    "tests/contract",
  ],
  "agents/replicated": [
    ...inSim("stale_executor", "moved_order", "replicated", "move"),
    "tests/long/moved_agent_test.ts",
    "tests/contract",
  ],
  "agents/config_agent": [...inSim("change"), ...realChanges],
  "agents/reconfigurer": inSim("members"),
  "core/config/change": [...inSim("members", "change", "move", "change_shards"), ...realChanges],
  "admin/apply": realChanges,
  "admin/change": realChanges,
  "box/journal": ["admin/syncs_test.ts", "admin/small_files_test.ts", "admin/restore"],
  "box/store": ["box/operator/backup", "admin/backup", "admin/restore"],
  "box/operator/backup": ["admin/backup"],
  "admin/backup": ["admin/syncs_test.ts", "admin/restore", "cli/operate/restore_test.ts"],
  "admin/restore": ["cli/operate/restore_test.ts"],
};

export function isIn(path: string, file: string): boolean {
  return file === path || file.startsWith(`${path}/`);
}

export interface TestsOptions {
  /** All files of the project. */
  readonly project: readonly string[];
  /** The files and folders that are changed in this run. */
  readonly paths: readonly string[];
  /** Whether golden stories run, too. */
  readonly simulates: boolean;
}

/** The tests of a file, in groups from the nearest to the furthest. The first group is that of its own folder. */
export function testsOf(file: string, { project, paths, simulates }: TestsOptions): string[][] {
  const home = pathsDefault.find((path) => isIn(path, file)) ?? dirname(file);
  const isProtocol = protocolPaths.includes(home);
  const others = isProtocol ? protocolPaths.filter((each) => paths.includes(each)) : [];
  const stories = simulates ? ["tests/golden/golden_test.ts"] : [];
  const left = new Set(project.filter((each) => each.endsWith("_test.ts")));
  const take = (path: string): string[] =>
    [...left].filter((test) =>
      (/\/(e2e|nightly)\//.test(test) ? test === path : isIn(path, test)) && left.delete(test)
    );
  // The tests that are named after the file are the likeliest to notice.
  const isNamed = (test: string) => Number(basename(test).startsWith(basename(file, ".ts")));
  const own = take(home).sort((a, b) => isNamed(b) - isNamed(a));
  return [own, ...[...testsElsewhere[home] ?? [], ...others, ...stories].map(take)];
}
