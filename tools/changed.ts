// Chooses the tests that `--changed COMMIT` leaves out: those of an area in which nothing has
// changed. It is a short cut for daily work. A change to the core can still break any area, so a
// release needs the whole run.

import { spawnSync } from "node:child_process";

interface Area {
  readonly name: string;
  /** Matches the area's tests, and the files that they share. */
  readonly tests: RegExp;
  /** The beginnings of the other paths that concern the area. */
  readonly sources: readonly string[];
}

const REPLICATION = ["agents/group/", "agents/machine", "agents/paxos/", "agents/vr/"];

export const AREAS: readonly Area[] = [
  {
    name: "Gobby",
    tests: /^cli\/gobby\/|^tests\/(gobby\/|e2e\/protocols\/(gobby|lease)_)/,
    sources: ["agents/gobby/", "agents/lease/", "client/", "examples/gobby/", ...REPLICATION],
  },
  {
    name: "the course",
    tests: /^tests\/(master\/|conformance\/|e2e\/course\/(conformance|guide|\w+_chatroom)_)/,
    sources: ["agents/course/", "cli/grade/", "docs/teaching/", "examples/", "master/", "sim/"],
  },
  {
    name: "Maelstrom",
    tests: /^tests\/maelstrom\//,
    sources: ["cli/sim/maelstrom", "examples/maelstrom/", "master/", "sim/checker/"],
  },
  {
    name: "the benchmarks",
    tests: /^tests\/(bench\/|e2e\/commands\/bench_)/,
    sources: ["agents/load/", "cli/bench.ts", "master/bench/", "tools/binary/bundle.ts"],
  },
  {
    name: "the pages",
    tests: /^cli\/graph\/|^tests\/e2e\/web\/(play|report|timeline|watch_page)_/,
    sources: ["cli/operate/watch", "sim/report/", "tools/site.ts", "web/"],
  },
  {
    name: "the packages",
    tests: /^tests\/(binary|systems)\//,
    sources: [
      "box/plugins/",
      "cli/project/",
      "client/",
      "entry/",
      "examples/service/",
      "package.json",
      "tools/binary/",
      "tools/npm/",
    ],
  },
  {
    name: "the old releases",
    tests: /^tests\/releases\//,
    sources: [
      "admin/",
      "agents/gobby/",
      "agents/replicated/",
      ...REPLICATION,
      "box/journal/",
      "box/links/",
      "box/operator/",
      "box/store/",
      "client/",
      "core/",
      "entry/",
      "transport/",
    ],
  },
];

/** Matches the files that concern every area: dependencies, entry points and shared test rigs. */
const SHARED = /^deno\.(json|lock)$|(^|\/)mod\.ts$|^tests\/(rigs|e2e)\/.*(?<!_test\.ts)$/;

/** The tests of each area that no changed path concerns, by the area's name. */
export function unaffectedTests(
  tests: readonly string[],
  changed: readonly string[],
): Map<string, string[]> {
  const concerns = (path: string, area: Area): boolean =>
    SHARED.test(path) || area.tests.test(path) ||
    area.sources.some((start) => path.startsWith(start));
  const unaffected = new Map<string, string[]>();
  for (const area of AREAS) {
    const own = tests.filter((test) => area.tests.test(test));
    if (own.length === 0 || changed.some((path) => concerns(path, area))) continue;
    unaffected.set(area.name, own);
  }
  return unaffected;
}

/**
 * The paths in which the work tree differs from a commit. New files count, and so do both names
 * of a renamed file.
 *
 * @throws {RangeError} if git does not know the commit.
 */
export function changedPaths(commit: string, root: string): string[] {
  return [
    ["diff", "-z", "--name-only", "--no-renames", "--end-of-options", commit, "--"],
    ["ls-files", "-z", "--others", "--exclude-standard"],
  ].flatMap((args) => {
    const { status, stdout, stderr, error } = spawnSync("git", args, { cwd: root });
    if (status === 0) return `${stdout}`.split("\0").filter((path) => path !== "");
    const cause = error?.message ?? `${stderr}`.trim();
    throw new RangeError(
      `Cannot compare with ${JSON.stringify(commit)}, expected a commit such as HEAD~1: ${cause}`,
    );
  });
}
