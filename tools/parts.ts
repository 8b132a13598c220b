// The parts of `test:e2e`, by what their tests need. Each file is in the first part that takes it.

import { assert } from "@std/assert";
import { importsRig } from "./files.ts";

export interface Part {
  readonly name: string;
  /** Matches the paths of its files. */
  readonly paths: RegExp;
  /** It also takes each file that imports a module of this name. */
  readonly rig?: string;
  /** Whether its tests start the executable. The others start a program that is quicker to build. */
  readonly needsExecutable?: true;
  /** How long its files may take in sum, on two processors with the default number of jobs. */
  readonly budgetMinutes: number;
}

/** Matches the paths that begin with one of `starts`. */
const below = (...starts: string[]): RegExp =>
  new RegExp(`^(${starts.map((start) => RegExp.escape(start)).join("|")})`);

/** CONTRIBUTING.md says what each part needs, and `.ci/run` runs the first four. */
export const PARTS: readonly Part[] = [
  { name: "journeys", paths: below("tests/journeys/"), needsExecutable: true, budgetMinutes: 10 },
  {
    name: "packages",
    paths: below("tests/binary/npm_test.ts"),
    needsExecutable: true,
    budgetMinutes: 8,
  },
  {
    name: "grader",
    paths: below("tests/master/grader_test.ts", "tests/master/master_test.ts"),
    needsExecutable: true,
    budgetMinutes: 3,
  },
  {
    name: "exports",
    paths: below("tests/e2e/export/export_test.ts", "tests/e2e/export/export_change_test.ts"),
    needsExecutable: true,
    budgetMinutes: 3,
  },
  {
    name: "builds",
    paths: below("tests/binary/", "tests/systems/", "tools/release/"),
    budgetMinutes: 25,
  },
  {
    name: "releases",
    paths: below(
      "tests/releases/",
      "tests/e2e/manual/a_day_test.ts",
      "tests/e2e/storage/lost_disk_test.ts",
      "tests/e2e/storage/replicated_store_test.ts",
    ),
    budgetMinutes: 35,
  },
  {
    name: "servers",
    paths: below(
      "cli/export/",
      "tests/bench/",
      "tests/e2e/changes/changing_box_test.ts",
      "tests/e2e/course/remote_chatroom_test.ts",
      "tests/e2e/export/",
      "tests/e2e/gateway/http_clients_test.ts",
      "tests/e2e/manual/operations_pages_test.ts",
      "tests/e2e/network/",
      "tests/e2e/operations/alerts/",
      "tests/e2e/storage/full_disk_test.ts",
    ),
    budgetMinutes: 40,
  },
  {
    name: "course",
    paths: below("tests/e2e/course/", "tests/maelstrom/", "tests/master/"),
    budgetMinutes: 30,
  },
  { name: "browser", paths: below("tests/e2e/web/"), rig: "browser.ts", budgetMinutes: 30 },
  { name: "long", paths: below("tests/long/"), budgetMinutes: 30 },
  {
    name: "commands",
    paths: below(
      "cli/",
      "tests/e2e/commands/",
      "tests/e2e/manual/",
      "tests/e2e/plugins/",
      "tools/",
    ),
    budgetMinutes: 60,
  },
  { name: "boxes", paths: /^/, budgetMinutes: 90 },
];

/** The part of a file of `test:e2e`. */
export function partOf(test: string): Part {
  const part = PARTS.find(({ paths, rig }) =>
    paths.test(test) || (rig !== undefined && importsRig(test, rig))
  );
  assert(part !== undefined, "the last part takes every file");
  return part;
}

/** The part that runs the `verySlow` tests in a file of the gate. */
export const partOfVerySlow = (test: string): Part =>
  partNamed(test.startsWith("tests/releases/") ? "releases" : "long");

/** @throws {RangeError} if there is no such part. */
export function partNamed(name: string): Part {
  const part = PARTS.find((each) => each.name === name);
  if (part !== undefined) return part;
  const names = PARTS.map((each) => each.name).join(", ");
  throw new RangeError(`Cannot run the part "${name}", expected one of ${names}`);
}

/** Compares the time that all files of a part have taken with its budget. */
export function formatBudget({ name, budgetMinutes }: Part, seconds: number): string {
  const minutes = seconds / 60;
  const over = minutes > budgetMinutes ? ", which is over its budget" : "";
  return `The part ${name} took ${minutes.toFixed(1)} of ${budgetMinutes} minutes${over}`;
}
