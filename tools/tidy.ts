// Rejects what must never be committed: notes of unfinished work, large files, merge conflicts, the
// names of a developer's own machine or registry, docs that teach old releases or unsafe options,
// and two exported types with the same name.
// A long source file only gets a warning, so that a small change does not force an unrelated split.

import { join } from "@std/path";
import { commitOf, latestRelease, releases } from "../tests/releases/releases.ts";
import { conclude, projectFiles, ROOT } from "./files.ts";
import { findAbridgedOutput } from "./manual/output.ts";

const SOURCE_LINES_MAX = 600;
const README_LINES_MAX = 140;
const FILE_BYTES_MAX = 1_000_000;

/** Outputs in the project's folder that git ignores, and that may have any size. */
const BUILT = /^(run\.svg|[^/]*\.tgz)$/;

/** A line of a comment, which does not count towards the length of a file. */
const COMMENT = /^\s*(\/\/|\/\*|\*[ /]|\*$)/;

const TEXT = /\.(ts|md|json|txt|lock)$|^\.ci\/run$|^LICENSE$/;

/** The versions and commits of the releases that this code cannot work with, but for their data. */
const OLD_RELEASES = releases.slice(0, releases.indexOf(latestRelease))
  .flatMap((release) => [release, commitOf(release)]);

/** The source whose exported types need unique names. Examples and tests are separate programs. */
const SOURCE = /^(?!examples\/|tests\/|.*_(test|bench)\.ts$).*\.ts$/;

const EXPORTED_TYPE =
  /^export (?:(?:declare|default|abstract|const) )*(?:interface|type|class|enum) (\w+)/;

/** `ovid/sim` and `ovid/grid` each export a `Clock`, and renaming either would break programs. */
const SIMULATED_CLOCK = { path: "sim/world/clock.ts", name: "Clock" };

interface Refusal {
  readonly files: RegExp;
  readonly pattern: RegExp;
  readonly reason: string;
}

const REFUSALS: readonly Refusal[] = [
  {
    files: /\.(ts|md)$/,
    pattern: /\b(TODO|FIXME|XXX)\b/,
    reason: "do it now, or open an issue",
  },
  {
    files: TEXT,
    pattern: /^(<{7}|>{7})( |$)/,
    reason: "a merge was left unfinished",
  },
  {
    files: /^(?!.*_test\.ts$|tests\/).*(\.(ts|md|json)|^\.ci\/run)$/,
    pattern: /(?<![\w.~*-])\/(work|tmp|root|home|Users)\/\w[\w.-]*/,
    reason: "a path of one machine; make it relative, or ask the system for it",
  },
  {
    files: TEXT,
    pattern: /\bregistry\.npmjs\.\w+|https?:\/\/[^\s"'/]*\bregistry\b[^\s"']*/,
    reason: "a package comes from whichever registry the user has",
  },
  {
    files: /^(?!CHANGELOG\.md$)/,
    // Without "--", npx takes a flag such as --help for its own.
    pattern: /\b(npx|bunx|dlx|npm exec)( -y| --yes| --no| --)* (?<!--no -- )(ovid|tsc)\b/,
    reason: 'npm has a stranger\'s package of that name; write "npx --no --" before it',
  },
  {
    files: /^(?!tests\/conformance\/).*\.(ts|md)$/,
    // One journal format has the name "nobody".
    pattern: /(?<!agentId\(")\b(nobody|whoever|whomever|is none|are none|what is no|in peace)\b/i,
    reason: "say who does what: name the client, the reader, the box",
  },
  {
    files: /^(?!tests\/conformance\/).*\.(ts|md)$/,
    pattern: /[,:] want (a|an|the|one|no) /,
    reason: 'an error says "expected"',
  },
  {
    files: /^(?!CHANGELOG\.md$|docs\/reference\/(formats|upgrading)\.md$)(docs\/|.*\.md$)/,
    pattern: new RegExp(`(?<![\\d.@])(${OLD_RELEASES.map(RegExp.escape).join("|")})(?!\\.?\\d)`),
    reason:
      `only the changelog, formats.md and upgrading.md name a release before ${latestRelease}`,
  },
  {
    // cli/project/ has the templates of `ovid new`, in which a backtick is escaped.
    files:
      /^(README\.md$|docs\/(?!reference\/)|examples\/|cli\/project\/(\w+_files|added_service|assistant_guide)\.ts$)/,
    pattern: /`(strict|recover)\\?`|\b(strict|recover): (true|false)\b/,
    reason: "the defaults are the safe ones, and only docs/reference/ explains this option",
  },
];

function linesOf(text: string): string[] {
  return text.replace(/\n$/, "").split("\n");
}

/** The problems in the file `path`, each as `README.md:7: ...`. */
export function findUntidy(path: string, text: string): string[] {
  const lines = linesOf(text);
  const problems = findAbridgedOutput(path, lines);
  if (path === "README.md" && lines.length > README_LINES_MAX) {
    problems.push(`${path}: has ${lines.length} lines, expected at most ${README_LINES_MAX}`);
  }
  for (const { files, pattern, reason } of REFUSALS) {
    if (!files.test(path)) continue;
    lines.forEach((line, index) => {
      const found = pattern.exec(line)?.[0];
      if (found !== undefined) problems.push(`${path}:${index + 1}: has "${found}": ${reason}`);
    });
  }
  return problems;
}

/** Reports each exported type whose name an earlier file has taken. `texts` is keyed by path. */
function findSharedTypeNames(texts: ReadonlyMap<string, string>): string[] {
  const problems: string[] = [];
  const firstPaths = new Map<string, string>();
  for (const [path, text] of texts) {
    if (!SOURCE.test(path)) continue;
    linesOf(text).forEach((line, index) => {
      const name = EXPORTED_TYPE.exec(line)?.[1];
      if (name === undefined) return;
      if (path === SIMULATED_CLOCK.path && name === SIMULATED_CLOCK.name) return;
      const first = firstPaths.getOrInsert(name, path);
      if (first === path) return;
      const advice = "name each for what it is, or keep one if they are the same type";
      problems.push(
        `${path}:${index + 1}: exports the type "${name}", as ${first} does: ${advice}`,
      );
    });
  }
  return problems;
}

/** Checks all files below `root`. Problems fail the gate, and warnings do not. */
export async function checkFiles(
  root: string,
): Promise<{ problems: string[]; warnings: string[] }> {
  const problems: string[] = [];
  const warnings: string[] = [];
  const texts = new Map<string, string>();
  for (const path of await projectFiles(root)) {
    const { size } = await Deno.stat(join(root, path));
    if (size > FILE_BYTES_MAX && !BUILT.test(path)) {
      const advice = "shrink or generate it, since git keeps it for ever";
      problems.push(`${path}: has ${size} bytes, expected at most ${FILE_BYTES_MAX}: ${advice}`);
    }
    // This file and its test contain the forbidden text themselves.
    if (!TEXT.test(path) || path.startsWith("tools/tidy")) continue;
    const text = await Deno.readTextFile(join(root, path));
    texts.set(path, text);
    problems.push(...findUntidy(path, text));
    const { length } = linesOf(text).filter((line) => !COMMENT.test(line));
    if (path.endsWith(".ts") && length > SOURCE_LINES_MAX) {
      const advice = "split it if it has more than one job";
      warnings.push(`${path}: has ${length} lines, more than ${SOURCE_LINES_MAX}: ${advice}`);
    }
  }
  problems.push(...findSharedTypeNames(texts));
  return { problems, warnings };
}

if (import.meta.main) {
  const { problems, warnings } = await checkFiles(ROOT);
  for (const warning of warnings) console.error(`warning: ${warning}`);
  conclude(problems);
}
