// A service whose activity runs the code of a TypeScript project.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { Project } from "../shared/packages_support.ts";
import { freePorts, type Running } from "../shared/support.ts";
import { packages, type Sample } from "./typescript_samples.ts";

export const flow = `import { defineWorkflow } from "ovid";
import { z } from "zod";
export default defineWorkflow({
  type: "job", input: z.null(), output: z.any(),
  activities: { work: { input: z.null(), output: z.any(), timeoutMs: 60_000, attempts: 2 } },
  *run(flow) { return yield* flow.run("work", null); },
});`;

/** A project whose activity returns what the default export of app.ts does. */
export function service(files: Readonly<Record<string, unknown>>): Project {
  const job = { type: "./flow.ts", activities: "./work.ts", box: `127.0.0.1:${freePorts(1)[0]}` };
  return new Project().write({ "grid.json": { job }, "flow.ts": flow, ...work(1), ...files });
}

export function work(version: number): Record<string, string> {
  return {
    "work.ts": `import app from "./app.ts";
export default { work: async () => ({ version: ${version}, pid: Deno.pid, said: await app() }) };`,
  };
}

/** Runs the workflow, and returns the id of the activity's process. */
export async function assertSays(project: Project, said: unknown, version = 1): Promise<number> {
  const start = { type: "start", key: crypto.randomUUID(), input: null, wait: true };
  const answer = await project.fine(
    "send",
    "grid.json",
    "job",
    JSON.stringify(start),
    "--timeout",
    "60000",
  );
  assertStringIncludes(answer, '"output"');
  const { pid, ...output } = JSON.parse(answer.slice(answer.indexOf("{"))).output;
  assertEquals(output, { version, said });
  return pid;
}

export async function reload(project: Project, box: Running, files: Record<string, unknown>) {
  const count = () => box.stderr.split("reloaded").length;
  const before = count();
  project.write(files);
  await eventually("a reload", () => count() > before);
}

export function filesOf(samples: Readonly<Record<string, Sample>>): Record<string, unknown> {
  const names = Object.keys(samples);
  const files = Object.entries(samples).flatMap(([name, { files }]) =>
    Object.entries(files).map(([path, content]) => [`${name}/${path}`, content])
  );
  return {
    ...packages,
    ...Object.fromEntries(files),
    "app.ts": `${names.map((name) => `import ${name} from "./${name}/main.ts";`).join("\n")}
export default async () => ({ ${names.map((name) => `${name}: String(await ${name}())`)} });`,
  };
}

export const npmInstall = ["npm", "install", "--no-audit", "--prefer-offline"] as const;
