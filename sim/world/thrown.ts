// Finds the place where an agent's code threw an error.

import { fieldsOf } from "../../core/data/record.ts";
import { messageOf, unlessThrown } from "../../core/error.ts";

/** The stack of an error when it was thrown, with frames in files that a person can open. */
export type StackOf = (type: string, error: unknown) => string | undefined;

const pathTo = (relative: string): string => pathOf(new URL(relative, import.meta.url).href);
const checks = pathTo("../checks/purity/step_checks.ts");
const views = ["invariant", "invariant_reads", "read_only"].map((name) => `../checks/${name}.ts`);
const guards = [
  "./ambient.ts",
  "./simulated_machine.ts",
  "./substitutes.ts",
  "../search/package_reads.ts",
  "../search/time_zone.ts",
];
// The paths whose stack frames are skipped, because a handler or an invariant calls into them: its
// context or view, and the guards of this folder. Packages are skipped too. In the executable the
// whole program lies in one folder.
const skippedPaths = pathOf(import.meta.url).endsWith(".ts")
  ? ["../../core/", "../checks/purity/", "../workload/scripted_code.ts", ...guards, ...views]
    .map(pathTo)
  : [pathTo(".")];
const packages = /\/(?:node_modules|npm)\//;

/**
 * The message of an error, and where it was thrown if its stack says so:
 * `boom at /own/counter.ts:3:7`.
 */
export function describeThrown(error: unknown, stack = fieldsOf(error).stack): string {
  const place = placeOfThrow(error, stack);
  return place === undefined ? messageOf(error) : `${messageOf(error)} at ${place}`;
}

/** Where a handler threw, as `/own/counter.ts:3:7`; undefined if the stack does not say. */
export function placeOfThrow(error: unknown, stack = fieldsOf(error).stack): string | undefined {
  const frames = String(stack).matchAll(/\b(file:\/\/\/.+?)(:\d+:\d+)/g);
  for (const [, url = "", position = ""] of frames) {
    // Compared as paths, since stacks do not percent-encode their URLs.
    const path = pathOf(url);
    // The frame of step_checks.ts and all frames below it are callers of the handler.
    if (path === checks) return undefined;
    if (skippedPaths.some((own) => path.startsWith(own)) || packages.test(path)) continue;
    return path + position;
  }
}

function pathOf(url: string): string {
  // A Windows path begins with its drive letter, so drop the slash before it.
  const path = new URL(url).pathname.replace(/^\/(?=[A-Za-z]:\/)/, "");
  return unlessThrown(() => decodeURIComponent(path)) ?? path;
}
