// Writes to a running catalog, and compares it with rounds.ts. write.ts runs the same checks against the release.

import { assertEquals } from "@std/assert";
import { join } from "@std/path";
import type { BackupGridOptions } from "../../../box/mod.ts";
import type { AgentClient } from "../../../client/mod.ts";
import { eventually } from "../../eventually.ts";
import type { SiteArchive } from "../service/archive.ts";
import { entitiesAfter, queuedAfter, type Round, writes } from "./rounds.ts";

/** An archive with both the data after round 2, and a continuous backup in `points/`. */
export interface CatalogArchive extends SiteArchive {
  /** The times of the points after rounds 1 and 2. */
  readonly points: readonly [number, number];
}

/** The running boxes of a catalog. */
export interface Catalog {
  clientOf(agent: string): AgentClient;
}

const indexedAgents = ["products", "offers"];

export async function writeRound(catalog: Catalog, round: Round): Promise<void> {
  for (const agent of indexedAgents) {
    for (const [key, item] of writes[round]) {
      await catalog.clientOf(agent).ask({
        type: item === undefined ? "drop" : "put",
        key,
        ...item,
      });
    }
  }
  await checkTicket(catalog, round);
}

/** Checks that the catalog has exactly the writes up to this round. An index that must be built again fails the check. */
export async function checkRound(catalog: Catalog, round: Round): Promise<void> {
  for (const agent of indexedAgents) await checkLists(catalog, agent, round);
  for (const { index } of entitiesAfter(round)) await checkTaken(catalog, index.code);
  // From round 2 on this code is free, and only the stored answer refuses it.
  await checkTaken(catalog, "freed", "refused in round 1");
  const { number } = await catalog.clientOf("tickets").ask({ type: "last" });
  assertEquals(number, round, "the last ticket");
  for (let earlier = 1; earlier <= round; earlier++) await checkTicket(catalog, earlier);
}

async function checkLists(catalog: Catalog, agent: string, round: Round): Promise<void> {
  const all = entitiesAfter(round);
  const byCode = all.toSorted((a, b) => a.index.code < b.index.code ? -1 : 1);
  const byPrice = all.toSorted((a, b) =>
    (b.index.price ?? -Number.MAX_VALUE) - (a.index.price ?? -Number.MAX_VALUE)
  );
  const lists = [
    [{}, all],
    [{ orderBy: { code: "asc" } }, byCode],
    [{ orderBy: { price: "desc" } }, byPrice],
    [
      { where: { tags: "sale" }, orderBy: { price: "desc" } },
      byPrice.filter(({ index }) => index.tags.includes("sale")),
    ],
    [{ where: { price: { gt: 9 } } }, all.filter(({ index }) => Number(index.price) > 9)],
    [{ where: { code: { startsWith: "b" } } }, all.filter(({ index }) => index.code[0] === "b")],
  ] as const;
  for (const [options, expected] of lists) {
    const { entities } = await catalog.clientOf(agent).list(options);
    assertEquals<unknown>(entities, expected, `the list ${JSON.stringify(options)} of ${agent}`);
  }
}

async function checkTaken(catalog: Catalog, code: string, idempotencyKey?: string): Promise<void> {
  const request = { type: "put", key: "rival", code, price: null, tags: [] };
  const outcome = await catalog.clientOf("products").ask(request, { idempotencyKey })
    .catch((error) => [error.code, error.field]);
  assertEquals(outcome, ["taken", "code"], `a second claim of "${code}"`);
}

/** Draws the ticket of a round, or gets it again. */
async function checkTicket(catalog: Catalog, round: number): Promise<void> {
  const idempotencyKey = `round ${round}`;
  const { number } = await catalog.clientOf("tickets").ask({ type: "draw" }, { idempotencyKey });
  assertEquals(number, round, `the ticket of ${idempotencyKey}`);
}

/** Unblocks the queues, and checks that each publishes all of its codes in order. An attempt may be repeated. */
export async function checkQueues(folder: string, round: Round): Promise<void> {
  const expected = queuedAfter(round);
  Deno.writeTextFileSync(join(folder, "unblocked"), "");
  const published = await eventually("the end of all queues", () => {
    const lines = new Set(Deno.readTextFileSync(join(folder, "published")).match(/.+(?=\n)/g));
    return lines.size >= expected.length && Array.from(lines, (line) => line.replace(/ .*/, ""));
  });
  const byQueue = (codes: string[]): object => Object.groupBy(codes, (code) => code.charAt(0));
  assertEquals(byQueue(published), byQueue(expected), "the order of the queues");
}

/** Runs a continuous backup until it has added one point, and returns the time of that point. */
export async function addPoint(
  backUp: (options: BackupGridOptions) => Promise<void>,
): Promise<number> {
  const stop = new AbortController();
  let time = NaN;
  await backUp({
    everyMs: 60_000,
    signal: stop.signal,
    onPoint(point) {
      time = point.getTime();
      stop.abort();
    },
  });
  return time;
}
