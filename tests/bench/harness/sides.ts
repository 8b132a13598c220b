// Chooses who gets a turn in each round: the contenders that can run here, and Ovid's once for each build.

import { existsSync } from "node:fs";
import { resolve } from "@std/path";
import { UsageError } from "../../../cli/shell/command.ts";
import type { BenchContender, Benchmark } from "./benchmark.ts";
import type { BenchFlags } from "./flags.ts";
import { installSteps } from "./needs.ts";

/** A contender with one build of Ovid. */
export interface BenchSide {
  /** The name in the tables. */
  readonly name: string;
  readonly contender: BenchContender;
  readonly ovid: string;
  readonly hasCompanion: boolean;
  /** The names of the sides by whose figures the table divides this one's. */
  readonly rivals: readonly string[];
}

/**
 * A peer that is not installed is left out, unless `--only` names it.
 *
 * @throws {UsageError} that says how to get what is missing.
 */
export function chooseSides(benchmark: Benchmark, flags: BenchFlags): BenchSide[] {
  if (Deno.build.os !== "linux") throw new UsageError("The benchmarks need Linux");
  return (flags.only ?? benchmark.contenders).flatMap((contender) => {
    const steps = formatSteps(missingSteps(benchmark, contender, flags));
    if (steps === "") {
      const hasCompanion = findsCompanion(contender, flags);
      return sidesOf(contender, flags.builds).map((side) => ({ ...side, hasCompanion }));
    }
    if (flags.only !== undefined || contender.needs.ovid) {
      throw new UsageError(`Cannot measure ${contender.name}. First:${steps}`);
    }
    reportLeftOut(contender.name, steps);
    return [];
  });
}

const formatSteps = (steps: string[]): string => steps.map((step) => `\n  ${step}`).join("");

function reportLeftOut(name: string, steps: string): void {
  console.error(`${name} is left out. To measure it:${steps}`);
}

function findsCompanion({ companion }: BenchContender, { settings }: BenchFlags): boolean {
  if (companion === undefined) return false;
  const steps = formatSteps(installSteps(companion.needs, settings.packages));
  if (steps !== "") reportLeftOut(companion.name, steps);
  return steps === "";
}

function missingSteps(
  { runtime }: Benchmark,
  { needs }: BenchContender,
  flags: BenchFlags,
): string[] {
  const { rows, builds, settings: { packages } } = flags;
  const compiler = rows.some(({ syncMs }) => syncMs !== undefined) ? ["cc"] as const : [];
  const programs = [...needs.programs ?? [], ...compiler];
  return [
    ...installSteps({ ...runtime === "node" && { node: 20 }, ...needs, programs }, packages),
    ...builds.filter((path) => needs.ovid && !existsSync(path))
      .map((path) => `deno task compile, or name an executable with --ovid: there is no ${path}`),
  ];
}

/** The first build is compared with the peers, and with the other builds. */
function sidesOf(
  contender: BenchContender,
  [first = "", ...rest]: readonly string[],
): Omit<BenchSide, "hasCompanion">[] {
  const { name, needs, peers = [] } = contender;
  const others = (needs.ovid ? rest : [])
    .map((path) => ({ name: `${name} of ${path}`, contender, ovid: resolve(path), rivals: [] }));
  const rivals = [...peers, ...others.map((other) => other.name)];
  return [{ name, contender, ovid: resolve(first), rivals }, ...others];
}
