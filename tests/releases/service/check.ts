// Checks that an archive of a service opens whole, only by what its clients are told.

import { assertEquals } from "@std/assert";
import { OperationError } from "../../../client/mod.ts";
import { fillPage } from "../../../client/pages.ts";
import { eventually } from "../../eventually.ts";
import { type Diary, idempotencyKeyOf, type ServiceArchive } from "./archive.ts";
import { patienceMs, type RunningSite, type Site } from "./site.ts";
import type { Message } from "./tasks.ts";

/** Which of the two starts of an archive. */
type Start = 0 | 1;

/** A diary, and the lines that it must have once the pending work has ended that is due at a start. */
interface Expected {
  readonly agent: string;
  readonly key: string;
  readonly stored: Diary;
  readonly lines: readonly string[];
}

/** How thoroughly to check. */
export interface CheckOptions {
  /** Default: both, half a day apart. With only the second, all pending work is due at once. */
  readonly starts?: readonly Start[];
  /** How long pending work may take. */
  readonly withinMs?: number;
}

/** A changed grid starts first from its oldest file, and then from its last. */
export async function checkOpensWhole(
  site: Site,
  { starts = [0, 1], withinMs = patienceMs }: CheckOptions = {},
): Promise<void> {
  const { archive } = site;
  for (const start of starts) {
    site.setDate(archive.starts[start]);
    await using running = await site.start(start === starts[0] ? 0 : -1);
    const expected = expectedAt(archive, start);
    await checkStoredLines(running, expected);
    await checkStoredAnswers(running, archive);
    await releaseDeferred(running, expected);
    await awaitWork(running, expected, withinMs);
    await checkLateAnswers(running, archive, start);
    await eventually(
      "the answer to a repeated id",
      async () =>
        (await running.clientOf(archive.relay.from).ask(archive.relay.request)).isNoted === true,
      patienceMs,
    );
    // Last, so that it also shows what a repetition has done.
    await checkDiaries(running, expected);
    checkVersion(running, archive);
    assertEquals(running.errors, []);
  }
}

function expectedAt({ agents }: ServiceArchive, start: Start): Expected[] {
  const receivers = Object.values(agents).flatMap(({ tasks }) => tasks)
    .flatMap(({ receiver }) => receiver ?? []);
  return Object.entries(agents).flatMap(([agent, { diaries, tasks }]) =>
    Object.entries(diaries).map(([key, stored]) => {
      const gains = tasks.find((task) => task.key === key)?.gains.slice(0, start + 1).flat() ??
        receivers.find((each) => each.agent === agent && each.key === key)?.gains ?? [];
      return { agent, key, stored, lines: [...stored.lines, ...gains] };
    })
  );
}

async function ask(
  running: RunningSite,
  agent: string,
  request: Message,
  idempotencyKey?: string,
): Promise<Diary> {
  return await running.clientOf(agent).ask(request, { idempotencyKey }) as unknown as Diary;
}

const read = (running: RunningSite, { agent, key }: Expected) =>
  ask(running, agent, { type: "read", key });

const nameOf = ({ agent, key }: Expected) => `${JSON.stringify(key)} of ${agent}`;

/** Checks all at once, and reports the first in the list that fails, whichever fails sooner. */
async function checkEach<T>(all: readonly T[], check: (each: T) => Promise<void>): Promise<void> {
  const outcomes = await Promise.allSettled(all.map(check));
  for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
}

/** Pending work may have added lines already. */
function checkStoredLines(running: RunningSite, expected: readonly Expected[]): Promise<void> {
  return checkEach(expected, async (each) => {
    const { lines } = await read(running, each);
    const stored = each.stored.lines;
    assertEquals(lines.slice(0, stored.length), stored, `the stored lines of ${nameOf(each)}`);
  });
}

function checkStoredAnswers(running: RunningSite, { agents }: ServiceArchive): Promise<void> {
  const all = Object.entries(agents)
    .flatMap(([agent, { answered }]) => answered.map((each) => ({ agent, ...each })));
  return checkEach(all, async ({ agent, idempotencyKey, request, answer }) => {
    const what = `the idempotency key ${JSON.stringify(idempotencyKey)} of ${agent}`;
    assertEquals(await ask(running, agent, request, idempotencyKey), answer, what);
    if (request.line !== "one") return;
    const other = { type: "write", key: request.key, line: "another request" };
    const code = await ask(running, agent, other, idempotencyKey)
      .catch((error) => error instanceof OperationError ? error.code : error);
    assertEquals(code, "keyReused", what);
  });
}

/** After a restart these are repetitions, of keys that today's code has stored beside the old ones. */
function releaseDeferred(running: RunningSite, expected: readonly Expected[]): Promise<void> {
  const deferred = expected.filter(({ lines }) => lines.includes("released"));
  return checkEach(deferred, async ({ agent, key }) => {
    await ask(running, agent, { type: "release", key }, `${key}, release`);
  });
}

/** A box sets an activity aside for minutes after several interrupted attempts, and 0.2.0 has counted moves among them. */
async function retrySetAside(running: RunningSite, agent: string): Promise<void> {
  const client = running.clientOf(agent);
  const { items } = await fillPage({}, (step) => client.inspect("ovid.failing", step));
  for (const { id } of items.filter(({ error }) => error?.includes("attempts in a row"))) {
    await client.inspect("ovid.work", { action: "retry", work: id, ifFailing: true });
  }
}

async function awaitWork(running: RunningSite, expected: readonly Expected[], withinMs: number) {
  let open = expected.filter(({ stored, lines }) => lines.length > stored.lines.length);
  const hasEnded = async () => {
    const found = await Promise.all(open.map((each) => read(running, each)));
    open = open.filter(({ lines }, index) => (found[index]?.lines.length ?? 0) < lines.length);
    for (const agent of new Set(open.map(({ agent }) => agent))) {
      await retrySetAside(running, agent);
    }
    return open.length === 0;
  };
  await eventually("the end of all pending work", hasEnded, withinMs).catch((cause) => {
    throw new Error(`Pending work has not ended: ${open.map(nameOf).join(", ")}`, { cause });
  });
}

/** A request that was open when the boxes were killed has the answer that its pending work has given since. */
function checkLateAnswers(running: RunningSite, { agents }: ServiceArchive, start: Start) {
  const all = Object.entries(agents)
    .flatMap(([agent, { tasks }]) => tasks.map((task) => ({ agent, task })))
    .filter(({ task: { waits, gains } }) => waits && (start === 1 || gains[1].length === 0));
  return checkEach(all, async ({ agent, task }) => {
    const { key, requests } = task;
    const index = requests.length - 1;
    assertEquals(
      await ask(running, agent, requests[index] as Message, idempotencyKeyOf(task, index)),
      await ask(running, agent, { type: "read", key }),
      `the late answer for ${JSON.stringify(key)} of ${agent}`,
    );
  });
}

function checkDiaries(running: RunningSite, expected: readonly Expected[]): Promise<void> {
  return checkEach(expected, async (each) => {
    const { lines, sum, times } = await read(running, each);
    const gained = each.lines.map((_, index) => index + 1).slice(each.stored.lines.length);
    assertEquals({ lines, sum, times }, {
      lines: each.lines,
      sum: `${BigInt(each.stored.sum) + BigInt(gained.length) * (2n ** 60n + 1n)}`,
      times: [...each.stored.times, ...gained],
    }, `the diary ${nameOf(each)}`);
  });
}

/** As `ovid status` shows it. */
function checkVersion({ boxes }: RunningSite, { grids }: ServiceArchive): void {
  for (const { box } of boxes) {
    const { grid } = box.status();
    assertEquals([grid?.version ?? 0, grid?.change], [grids.length - 1, undefined]);
    if (grids.length > 1) assertEquals(grid?.boxes.toSorted(), grids.at(-1)?.boxes.toSorted());
  }
}
