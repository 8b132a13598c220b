// Kills of the replicated store's primary under load, on real processes.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { replicaAttrs } from "../../../agents/group/attrs.ts";
import { builtInMachines } from "../../../agents/machines.ts";
import { OperationError } from "../../../core/messages/operation_error.ts";
import type { Json } from "../../../core/data/data.ts";
import { randomInteger, seededRandom } from "../../../core/random.ts";
import { History } from "../../../sim/checker/history.ts";
import { checkLinearizable, verdictLines } from "../../../sim/checker/linearizable.ts";
import { machineModel } from "../../../sim/checker/model.ts";
import { assertInTime } from "../../rigs/real_time.ts";
import { eventually } from "../../eventually.ts";
import { Servers } from "./vr_support.ts";
import { searchSize } from "../../rigs/search_size.ts";
import { longestGap, medianOf } from "./outages.ts";

/** How often the primary is killed. Four kills go through all disturbances once. */
const kills = Number(Deno.env.get("OVID_VR_KILLS") ?? searchSize(8, 20));
const clientCount = 16;

interface Load {
  readonly history: History;
  readonly answeredAt: number[];
  stop(): Promise<void>;
}

// Clients that put, get, delete and swap at random on a few keys, and record the results.
function putUnderLoad(servers: Servers): Load {
  const history = new History();
  const answeredAt: number[] = [];
  let stopped = false;
  const work = async (index: number) => {
    await using client = servers.client();
    const random = seededRandom(BigInt(index));
    for (let count = 0; !stopped; count++) {
      const key = `k${randomInteger(random, 0, 4)}`;
      const value = `${index}.${count}`;
      const dice = randomInteger(random, 0, 9);
      const operation: Json = dice < 4
        ? { kind: "put", key, value }
        : dice < 8
        ? { kind: "get", key }
        : dice < 9
        ? { kind: "delete", key }
        : { kind: "cas", key, expected: null, value };
      const call = history.invoke(`c${index}`, operation, Math.round(performance.now() * 1000));
      try {
        const result = await client.invoke(operation);
        history.answer(call, result, Math.round(performance.now() * 1000));
        answeredAt.push(performance.now());
      } catch (error) {
        if (error instanceof OperationError && error.certain) history.fail(call);
      }
    }
  };
  const all = Promise.all(Array.from({ length: clientCount }, (_, index) => work(index)));
  return {
    history,
    answeredAt,
    async stop() {
      stopped = true;
      await all;
    },
  };
}

/** Waits until this many more operations are answered, at most half a minute. */
async function moreAnswers(load: Load, count: number, when: string): Promise<void> {
  const before = load.answeredAt.length;
  await eventually(`service ${when}`, () => load.answeredAt.length > before + count, 30_000);
}

/** Waits until a replica has executed everything that the primary has executed by now. */
async function caughtUp(servers: Servers, id: number): Promise<void> {
  const goal = await eventually("a primary that says where it stands", async () => {
    const primary = await servers.primary();
    return primary === undefined ? undefined : (await servers.look(primary))?.log?.commit;
  }, 30_000);
  await eventually(
    `replica ${id} to have caught up with operation ${goal}`,
    async () => ((await servers.look(id))?.log?.commit ?? 0) >= goal,
    30_000,
  );
}

/** Kills the primary and starts it again. Returns how long no operation was answered. */
async function killPrimary(servers: Servers, load: Load): Promise<{ id: number; outage: number }> {
  const id = await eventually("a primary", () => servers.primary(), 30_000);
  const killedAt = performance.now();
  await servers.kill(id);
  await moreAnswers(load, 50, "after a kill");
  const since = load.answeredAt.filter((at) => at >= killedAt).slice(0, 50);
  servers.start(id);
  return { id, outage: longestGap([killedAt, ...since]) };
}

/** Pauses a backup or cuts its link, until many more operations are answered all the same. */
async function disturb(servers: Servers, load: Load, how: "pause" | "cut"): Promise<void> {
  const primary = await eventually("a primary", () => servers.primary(), 30_000);
  const backup = (primary + 1) % 3;
  if (how === "pause") {
    servers.running[backup]?.kill("SIGSTOP");
    await moreAnswers(load, 300, "while a backup is paused");
    servers.running[backup]?.kill("SIGCONT");
  } else {
    const heal = servers.cut(primary, backup);
    await moreAnswers(load, 300, "while a link is cut");
    heal();
  }
  await caughtUp(servers, backup);
}

Deno.test(`kill -9 of the primary ${kills} times under load: 16 clients see a linearizable store`, async () => {
  await using servers = new Servers(3);
  for (let id = 0; id < 3; id++) servers.start(id);
  const load = putUnderLoad(servers);
  const outages: number[] = [];
  // The longest time between answers without a kill, which is due to the machine.
  const gaps: number[] = [];
  try {
    for (let kill = 0; kill < kills; kill++) {
      await moreAnswers(load, 200, "before a kill");
      gaps.push(longestGap(load.answeredAt.slice(-50)));
      if (kill % 4 === 1) await disturb(servers, load, "pause");
      if (kill % 4 === 3) await disturb(servers, load, "cut");
      const { id, outage } = await killPrimary(servers, load);
      outages.push(outage);
      // Half of the time the next kill may come while a replica is still recovering.
      if (kill % 2 === 0) await caughtUp(servers, id);
    }
  } finally {
    await load.stop();
  }
  console.log(
    `${load.answeredAt.length} operations; without service after a kill: median ` +
      `${medianOf(outages).toFixed(0)} ms, most ${Math.max(...outages).toFixed(0)} ms; ` +
      `between answers otherwise: median ${medianOf(gaps).toFixed(0)} ms`,
  );
  const machine = builtInMachines.get("kv");
  assert(machine !== undefined);
  const verdict = checkLinearizable(load.history.calls(), machineModel(machine));
  assertEquals(verdict.kind, "linearizable", verdictLines(verdict).join("\n"));

  await using client = servers.client();
  const wanted = { kind: "value", value: "of it" };
  await client.invoke({ kind: "put", key: "end", value: "of it" });
  // Any two replicas can serve, so each pair has everything that was committed.
  for (let id = 0; id < 3; id++) {
    await servers.kill(id);
    assertEquals(await client.invoke({ kind: "get", key: "end" }), wanted);
    servers.start(id);
    await caughtUp(servers, id);
  }
  // When its link to the last replica returns, the client repeats its read there, and the group may log that copy.
  await client.close();
  await eventually("all replicas to have executed the same", async () => {
    const seen = await Promise.all([0, 1, 2].map(async (id) => (await servers.look(id))?.log));
    return seen.every((log) => log && log.op === log.commit && log.op === seen[0]?.op);
  }, 30_000);
  for (let id = 0; id < 3; id++) await servers.kill(id);
  const [first, ...others] = await Promise.all([0, 1, 2].map((id) => servers.remains(id)));
  assertStringIncludes(first?.store ?? "", '["end","of it"]');
  for (const other of others) assertEquals(other, first);

  const { viewChangeMs } = replicaAttrs(builtInMachines)
    .parse({ replicas: ["r0", "r1", "r2"], machine: "kv" });
  assert(viewChangeMs <= 150, `a view change waits for ${viewChangeMs} ms`);
  assertInTime("The median outage", medianOf(outages), 3 * viewChangeMs);
});
