// Grades submissions to examples/raft_lab with `ovid grade`, for its quick and its nightly tests.

import { assert } from "@std/assert";
import type { GradingReport } from "../../master/report.ts";
import { ovid, projectPath, Workspace } from "../e2e/shared/support.ts";

export const readLab = (path: string) =>
  Deno.readTextFileSync(projectPath("examples/raft_lab", path));

export const stages: Record<string, { points: number; runs: number }> = JSON.parse(
  readLab("tests/points.json"),
);

/** Grades a raft.ts under a student's name, on the stages `only`, with at most `runsMax` seeds. */
export async function gradeRaft(
  source: string,
  { name = "student", only = Object.keys(stages), runsMax = Infinity } = {},
): Promise<GradingReport> {
  using lab = new Workspace().copyAsIs("examples/raft_lab", "tests");
  const points: typeof stages = {};
  for (const [stage, worth] of Object.entries(stages)) {
    if (only.includes(stage)) points[stage] = { ...worth, runs: Math.min(worth.runs, runsMax) };
    else Deno.removeSync(lab.file(`${stage}.json`));
  }
  Deno.writeTextFileSync(lab.file("points.json"), JSON.stringify(points));
  using submissions = new Workspace();
  Deno.mkdirSync(submissions.file(name));
  Deno.writeTextFileSync(submissions.file(`${name}/raft.ts`), source);
  const flags = ["--agents", submissions.file(name), "--jobs", "1", "--json"];
  const { code, stdout, stderr } = await ovid(["grade", lab.path, ...flags]);
  assert(code <= 1, stdout + stderr);
  return JSON.parse(stdout);
}
