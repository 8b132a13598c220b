// Lets a release write the archives data/VERSION_workflows_*, with open runs and with entities that have a schema:
//
//   deno run -A tests/releases/workflows/write.ts VERSION SOURCE [one_journal|one_snapshot|three_snapshot ...]
//
// An archive is kept only if the release itself passes check.ts on it. Run this only to add data: what is there stands
// for what users have.

import { fromFileUrl, join, resolve, toFileUrl } from "@std/path";
import type { AgentClient } from "../../../client/mod.ts";
import { freePorts } from "../../ports.ts";
import { readFiles, writeArchive, writeFiles } from "../data_archive.ts";
import type { SiteArchive } from "../service/archive.ts";
import { ReleasedBoxes, sleep } from "../service/released_boxes.ts";
import {
  checkEntities,
  checkRunsAsStored,
  checkRunsEnd,
  edit,
  type Service,
  setDeploy,
} from "./check.ts";
import { checkRepairsAsStored, checkRepairsEnd } from "./check_repairs.ts";
import { hourMs, unblockedAt, writtenAt } from "./project/deploy.ts";
import { storedEntities } from "./stored_entities.ts";
import { hasRepairs, repairsOf } from "./stored_repairs.ts";
import { runsOf } from "./stored_runs.ts";

const [release = "", given = "", ...wanted] = Deno.args;
const source = resolve(given);
const load = (path: string) => import(toFileUrl(join(source, path)).href);
const library = await load("client/mod.ts");
const { loadGrid } = await load("box/mod.ts");
const { makeSecret, withGridSecret } = await load("admin/keys/secret.ts");
const { tcp } = await load("transport/tcp.ts");
const file = "grid.json";
/** Only an operator may repair a run, and needs the grid's secret for that. */
const operator = { name: "test", sendsAll: false };
const starts = [writtenAt + hourMs, unblockedAt + hourMs] as const;

function gridOf(boxes: readonly string[]): Record<string, object> {
  const vr = boxes.length === 1 ? { box: boxes[0] } : { boxes };
  const paxos = boxes.length === 1 ? vr : { boxes, consensus: "paxos" };
  const routes = { desk: ["desk"], children: ["children"] };
  const workflow = { type: "./runs.ts", activities: "./activities.ts", routes };
  return {
    runs: { ...workflow, ...vr },
    children: { ...workflow, ...paxos },
    ...hasRepairs(release) &&
      { repairs: { type: "./repairs.ts", activities: "./repair_activities.ts", ...vr } },
    desk: { type: "./desk.ts", box: boxes[0] },
    accounts: {
      type: "./accounts.ts",
      ...vr,
      ...boxes.length > 1 && { shard: { by: "key", into: 2 } },
    },
    carts: { type: "./carts.ts", ...paxos },
    wallets: { type: "./wallets.ts", ...vr },
    till: { type: "./till.ts", ...vr },
    ...Object.fromEntries(boxes.map((box, i) => [`filler${i}`, { type: "./filler.ts", box }])),
  };
}

/** Sends the messages of one deploy. Each run gets its first two messages in deploy 1. */
async function send({ clientOf, runs }: Service, deploy: 1 | 2): Promise<void> {
  for (const { agent, key, before } of storedEntities) {
    for (const message of before[deploy - 1] ?? []) await clientOf(agent).ask({ ...message, key });
  }
  for (const agent of ["runs", "children"]) await clientOf(agent).ask({ type: "status", key: "" });
  await Promise.all(
    Object.entries(runs).map(async ([key, { before }]) => {
      for (const message of deploy === 1 ? before.slice(0, 2) : before.slice(2)) {
        await clientOf("runs").ask({ ...message, key });
        // Nothing tells a client that a run is at rest. `checkRunsAsStored` fails if one was not.
        await sleep(3000);
      }
    }),
  );
}

async function sendRepairs({ clientOf, repairs }: Service, deploy: 1 | 2): Promise<void> {
  const client = clientOf("repairs");
  if (deploy === 1) {
    await client.inspect("ovid.work", { action: "hold", work: "mail", isAll: true });
  }
  await Promise.all(
    Object.entries(repairs).map(async ([key, { before }]) => {
      for (const message of before[deploy - 1] ?? []) {
        await client.ask({ ...message, key });
        await sleep(3000);
      }
    }),
  );
}

async function write(name: string): Promise<void> {
  const boxes = freePorts(name.startsWith("one") ? 1 : 3).map((port) => `127.0.0.1:${port}`);
  const hasSnapshot = name.endsWith("snapshot");
  await using released = new ReleasedBoxes(source, writtenAt);
  await using stack = new AsyncDisposableStack();
  const [{ folder }, grid, clients] = [released, gridOf(boxes), new Map<string, AgentClient>()];
  writeFiles(folder, readFiles(fromFileUrl(new URL("project", import.meta.url))));
  Deno.writeTextFileSync(join(folder, file), JSON.stringify({ agents: grid }, null, 2));
  const loaded = await loadGrid(join(folder, file));
  makeSecret(loaded.grid);
  const options = { operator, transport: withGridSecret(tcp, loaded.grid), deadlineMs: 60_000 };
  const connect = (agent: string, at = boxes): AgentClient =>
    stack.use(new library.AgentClient({ agent, boxes: at, ...options }));
  const service: Service = {
    folder,
    runs: runsOf(release),
    repairs: repairsOf(release),
    clientOf: (agent) => clients.getOrInsertComputed(agent, connect),
  };

  released.start(file, boxes, "--new");
  await send(service, 1);
  if (hasRepairs(release)) await sendRepairs(service, 1);
  for (const [i, box] of hasSnapshot ? boxes.entries() : []) {
    const filler = connect(`filler${i}`, [box]);
    await released.snapshot(box, (request) => filler.ask(request));
  }
  await released.kill();
  setDeploy(folder, 2);
  // 0.1.0 cannot start if `upgrade` throws for a record that only the journal has.
  if (!hasSnapshot) edit(folder, "wallets.ts", /.*Cannot convert a debt.*\n/, "");
  released.start(file, boxes);
  await send(service, 2);
  await checkRunsAsStored(service);
  if (hasRepairs(release)) {
    await sendRepairs(service, 2);
    await checkRepairsAsStored(service);
  }
  if (hasSnapshot) await released.ovid("backup", file, "backup");
  await released.kill();
  const all = Object.entries(readFiles(folder));

  setDeploy(folder, 3);
  released.setDate(starts[1]);
  released.start(file, boxes);
  await checkEntities(service);
  await checkRunsEnd(service);
  if (hasRepairs(release)) await checkRepairsEnd(service);

  const keep = (name: string, without: string): void => {
    const files = Object.fromEntries(all.filter(([path]) => !path.startsWith(without)));
    const agents = Object.fromEntries(Object.keys(grid).map((agent) => [agent, { boxes }]));
    const archive: SiteArchive = { grids: [{ file, boxes }], files, agents, starts };
    writeArchive(`${release}_workflows_${name}`, archive);
    console.log(`wrote ${name}`);
  };
  keep(name, "backup/");
  if (hasSnapshot) keep(name.replace("snapshot", "backup"), ".ovid/");
}

for (const name of wanted.length > 0 ? wanted : ["one_journal", "one_snapshot", "three_snapshot"]) {
  await write(name);
}
Deno.exit(0);
