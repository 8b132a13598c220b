// The replicas that keep Gobby's data: prints the group, and changes its members.

import type { GobbyClient } from "../../client/gobby.ts";
import {
  GroupClient,
  type GroupMembers,
  type GroupReplica,
  type InvokeOptions,
} from "../../client/group_client.ts";
import { inColumns } from "../../core/text/wording.ts";
import { type Clock, systemClock } from "../../transport/clock.ts";
import { pause } from "../../transport/pause.ts";
import type { Transport } from "../../transport/transport.ts";
import { UsageError } from "../shell/command.ts";
import { isMajority } from "../../core/grid/majority.ts";

/** The group, one line for each replica. */
export function showMembers({ epoch, primary, replicas }: GroupMembers): string {
  const lines = inColumns(
    replicas.map((replica) => [replica.id, describe(replica, replica.id === primary)]),
  );
  return [`epoch ${epoch}`, ...lines, ...hintFor(replicas)].join("\n");
}

// Advice for a group in which most replicas have lost their disks.
function hintFor(replicas: readonly GroupReplica[]): string[] {
  const members = replicas.filter(({ isMember }) => isMember);
  const lost = members.filter(({ state }) => state === "lost");
  if (isMajority(members.length - lost.length, members.length)) return [];
  return [
    "Most replicas have lost their disks, so the group cannot add any.",
    'Read "A lost majority" in docs/reference/recovery.md.',
  ];
}

function describe({ id, isMember, state }: GroupReplica, leads: boolean): string {
  const silent = state === "silent" ? ", does not answer" : "";
  if (!isMember) return `spare${silent}`;
  if (state === "lost") return `member, but has lost its disk: members add ${id} takes it in again`;
  return `member${leads && state === "present" ? ", leads" : silent}`;
}

/** How long to wait until the replicas know of a change, and the polling interval. */
const visibleMsMax = 10_000;
const pollMs = 50;

/**
 * Changes the group by one replica, and returns the new group.
 *
 * @param addresses The addresses of all replicas.
 * @param msMax How long to wait until the group has changed, and a new member knows of it.
 * @throws {UsageError} if there is no such change.
 * @throws {Error} if the new group could not make progress, or a new member does not hear from the
 * others.
 */
export async function changeMembers(
  gobby: Pick<GobbyClient, "members" | "reconfigure">,
  change: string,
  replicas: readonly string[],
  { transport, addresses, msMax = visibleMsMax, clock = systemClock, ...options }: InvokeOptions & {
    readonly transport: Transport;
    readonly addresses: Readonly<Record<string, string>>;
    readonly msMax?: number;
    readonly clock?: Clock;
  },
): Promise<GroupMembers> {
  requireChange(change, replicas);
  let members = await gobby.members(options);
  const { epoch } = members;
  const begun = await gobby.reconfigure(changedGroup(members, change, replicas), {
    ...options,
    epoch,
  });
  // Under Multi-Paxos the new group starts some slots later.
  const endMs = clock.now() + msMax;
  while (members.epoch < begun && clock.now() < endMs) {
    await pause(pollMs, undefined, clock);
    members = await gobby.members(options);
  }
  const joins = change === "remove" ? undefined : replicas.at(-1);
  if (joins !== undefined) {
    await awaitJoined(joins, addresses[joins] ?? "", { transport, endMs, clock, ...options });
  }
  return members;
}

/**
 * Waits until a new member knows that it has joined. This client can reach it, but the other
 * replicas may refuse it, for example if its grid file differs. It would then count as a member and
 * be of no use.
 */
async function awaitJoined(
  id: string,
  address: string,
  { transport, endMs, clock, ...options }: InvokeOptions & {
    readonly transport: Transport;
    readonly endMs: number;
    readonly clock: Clock;
  },
): Promise<void> {
  const replicas = { [id]: address };
  await using alone = new GroupClient({
    isCommand: true,
    replicas,
    transport,
    clock,
    deadlineMs: 1000,
  });
  do {
    const { replicas } = await alone.members(options).catch((error) => {
      if (options.signal?.aborted) throw error;
      return { replicas: [] };
    });
    const own = replicas.find((replica) => replica.id === id);
    if (own?.isMember === true && own.state === "present") return;
    await pause(pollMs, undefined, clock);
  } while (clock.now() < endMs);
  throw new Error(
    `${id} is a member now, but does not hear from the others. The logs of their boxes say why, such as another grid ` +
      `file or secret. Until that is mended, it does not count: members remove ${id} takes it out`,
  );
}

/** How many replicas each change names. */
const changes: ReadonlyMap<string, number> = new Map([["add", 1], ["remove", 1], ["replace", 2]]);

function requireChange(change: string, replicas: readonly string[]): void {
  const wanted = changes.get(change);
  if (wanted === undefined) {
    throw new UsageError(
      `Unknown change ${change}, expected one of ${[...changes.keys()].join(", ")}`,
    );
  }
  if (replicas.length !== wanted) {
    const expected = `members ${change} ${wanted === 1 ? "R" : "OLD NEW"}`;
    throw new UsageError(`Cannot ${change} ${replicas.length} replicas, expected ${expected}`);
  }
}

/**
 * The group after a change.
 *
 * @throws {Error} if the new group could not make progress.
 */
export function changedGroup(
  { replicas }: Pick<GroupMembers, "replicas">,
  change: string,
  named: readonly string[],
): string[] {
  const group = replicas.filter(({ isMember }) => isMember).map(({ id }) => id);
  const leaves = change === "add" ? undefined : named[0];
  const joins = change === "remove" ? undefined : named.at(-1);
  if (leaves !== undefined && !group.includes(leaves)) throw new Error(`${leaves} is no member`);
  if (joins !== undefined) requireJoining(replicas, joins, leaves);
  const changed = [...group.map((id) => id === leaves ? joins : id), joins];
  const next = [...new Set(changed)].filter((id) => id !== undefined);
  // Without a present majority a group cannot make progress, and cannot be changed again either.
  const there = next.filter((id) =>
    id === joins || replicas.some((each) => each.id === id && each.state === "present")
  );
  if (isMajority(there.length, next.length)) return next;
  throw new Error(`${there.length} of ${next.length} would be there, expected more than half`);
}

function requireJoining(
  replicas: readonly GroupReplica[],
  id: string,
  leaves: string | undefined,
): void {
  const replica = replicas.find((each) => each.id === id);
  if (replica === undefined) {
    const known = replicas.map((each) => each.id).join(", ");
    throw new Error(`there is no replica ${id}, expected one of ${known}`);
  }
  if (replica.state === "silent") throw new Error(`${id} does not answer`);
  const isNeeded = !replica.isMember || replica.state === "lost";
  if (!isNeeded || (replica.isMember && leaves !== undefined && leaves !== id)) {
    throw new Error(`${id} is a member already`);
  }
}
