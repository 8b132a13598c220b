// Checks the runs and entities of an archive by what clients are told, and by the effects of activities.
// write.ts runs the same checks against the release.

import { assertEquals } from "@std/assert";
import { join } from "@std/path";
import type { AgentClient } from "../../../client/mod.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import { eventually } from "../../eventually.ts";
import { storedEntities } from "./stored_entities.ts";
import type { StoredRepairs } from "./stored_repairs.ts";
import type { StoredRuns } from "./stored_runs.ts";

/** The running boxes of an archive. */
export interface Service {
  readonly folder: string;
  readonly runs: StoredRuns;
  readonly repairs: StoredRepairs;
  clientOf(agent: string): AgentClient;
}

/** Replaces a text in a file of the project. */
export function edit(folder: string, file: string, old: string | RegExp, text: string): void {
  const path = join(folder, file);
  Deno.writeTextFileSync(path, Deno.readTextFileSync(path).replace(old, text));
}

export function setDeploy(folder: string, deploy: number): void {
  edit(folder, "deploy.ts", /deploy: number = \d/, `deploy: number = ${deploy}`);
}

/** Checks that each run has its stored status, also in the index, and has had no further effect. */
export async function checkRunsAsStored(service: Service): Promise<void> {
  const runs = Object.entries(service.runs);
  const listed = new Map((await list(service, "runs", {})).map(({ key, index }) => [key, index]));
  for (const [key, { status = "running" }] of runs) {
    const answer = await service.clientOf("runs").ask({ type: "status", key });
    assertEquals(
      [answer.status, fieldsOf(listed.get(key)).status],
      [status, status],
      `run "${key}"`,
    );
  }
  assertEquals(
    readEffects(service),
    Object.fromEntries(runs.map(([key, { effects }]) => [key, effects?.[0] ?? []])),
  );
}

/** Drives all runs to their ends, under deploy 3 and once slow work is unblocked. */
export async function checkRunsEnd(service: Service): Promise<void> {
  const client = service.clientOf("runs");
  const runs = Object.entries(service.runs);
  const ends = await Promise.all(runs.map(async ([key, { after = [], status: stored }]) => {
    for (const message of after) {
      await client.ask({ ...message, key }).catch((error) => {
        // A start with another input is refused, unless its run is too old to have a digest of its own.
        if (stored !== "done" || fieldsOf(error).code !== "keyReused") throw error;
      });
    }
    const { status, output, error } = await eventually(`the end of run "${key}"`, async () => {
      const answer = await client.ask({ type: "status", key });
      // A run that the release left stuck stays so until its next try.
      const isOpen = answer.status === "running" ||
        (stored === "stuck" && String(answer.error).startsWith("TypeError: a bug"));
      return !isOpen && answer;
    });
    return [key, status === "done" ? output : { status, error }];
  }));
  assertEquals(
    Object.fromEntries(ends),
    Object.fromEntries(runs.map(([key, { end }]) => [key, end])),
  );
  assertEquals(
    readEffects(service),
    Object.fromEntries(runs.map(([key, { effects = [] }]) => [key, effects.flat()])),
  );
  for (const agent of ["runs", "children"]) {
    assertEquals(await list(service, agent, { status: "running" }), []);
  }
}

/** The activities of each run and its child, in order. Attempts with one idempotency key count once. */
function readEffects({ folder, runs }: Service): Record<string, readonly (string | undefined)[]> {
  const attempts: { key: string; name: string; idempotencyKey: string }[] = Deno
    .readTextFileSync(join(folder, "effects.jsonl")).trimEnd().split("\n")
    .map((line) => JSON.parse(line));
  const effects = new Map(attempts.map((attempt) => [attempt.idempotencyKey, attempt]));
  const byRun = Map.groupBy(effects.values(), ({ key }) => key.split("/")[0]);
  return Object.fromEntries(
    Object.entries(runs).map(([key, { optionalEffect }]) => {
      const names = byRun.get(key)?.map(({ name }) => name) ?? [];
      return [key, names.filter((_, index) => index !== names.indexOf(optionalEffect ?? ""))];
    }),
  );
}

/** Reads all entities and their index under deploy 3, and changes some. */
export async function checkEntities(service: Service): Promise<void> {
  assertEquals(await list(service, "accounts", { lines: 1 }), [
    { key: "implied default", index: { city: "Lisbon", lines: 1 } },
    { key: "new \\ é", index: { city: "Oslo", lines: 1 } },
    { key: "stored default", index: { city: "Oslo", lines: 1 } },
  ]);
  for (const { agent, key, state, after } of storedEntities) {
    const client = service.clientOf(agent);
    assertEquals<unknown>(
      (await client.ask({ type: "read", key })).state,
      state,
      `"${key}" of ${agent}`,
    );
    if (after !== undefined) await client.ask({ ...after[0], key });
  }
  await checkChangedEntities(service);
}

/** Reads what `checkEntities` has left. */
export async function checkChangedEntities(service: Service): Promise<void> {
  for (const { agent, key, state, after } of storedEntities) {
    const answer = await service.clientOf(agent).ask({ type: "read", key });
    assertEquals<unknown>(answer.state, { ...state, ...after?.[1] }, `"${key}" of ${agent}`);
  }
  assertEquals(await list(service, "accounts", { city: "Lisbon" }), []);
  assertEquals(
    (await list(service, "accounts", { city: "Oslo" })).map(({ key }) => key),
    ["implied default", "new \\ é", "stored default"],
  );
}

function list(
  service: Service,
  agent: string,
  where: Record<string, string | number>,
): Promise<readonly { key: string; index: unknown }[]> {
  return eventually(`the index of ${agent}`, async () => {
    try {
      return (await service.clientOf(agent).list({ where, limit: 100 })).entities;
    } catch (error) {
      if (fieldsOf(error).code !== "indexing") throw error;
    }
  });
}
