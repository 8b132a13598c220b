// Ends the hold that a restore has put on the activities of a grid: see core/host/work/restore_hold.ts.

import type { BoxStatus } from "../../box/operator/status.ts";
import { AgentClient } from "../../client/agent_client.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { messageOf } from "../../core/error.ts";
import type { BoxId } from "../../core/id.ts";
import { restoreHold } from "../../core/messages/inspection.ts";
import type { OptionTable } from "../../core/text/option_table.ts";
import { type ReachOptions, reachOptions } from "../addresses.ts";
import { askStatus } from "../ask_status.ts";
import type { BackupAccess } from "../backup/boxes.ts";
import { reachOf } from "../backup/reach.ts";
import { gridError, requireGridOptions } from "../error.ts";
import { type CheckedGrid, checkGridFile } from "../load.ts";
import { OperatorLink } from "../operator_link.ts";

export const releaseMsDefault = 60_000;

/** How to release the activities of a grid. */
export interface ReleaseGridOptions extends ReachOptions {
  /** The client or box whose certificate is used. Default: `client`, or the box of this machine. */
  readonly identity?: string | undefined;
  /** How long to wait for a box, and then for each agent. Default: 60 s. */
  readonly timeoutMs?: number | undefined;
  /**
   * The operator's name, for the log.
   *
   * @internal
   */
  readonly by?: string | undefined;
}

const releaseOptions: OptionTable<ReleaseGridOptions> = {
  ...reachOptions,
  identity: true,
  timeoutMs: true,
  by: true,
};

/**
 * Lets the activities of a restored grid run, once its boxes are started. Holds that an operator has set stay.
 * Resolves to the agents that were held until now.
 *
 * @example
 * ```ts ignore
 * import { releaseGrid } from "ovid/grid";
 *
 * await releaseGrid("grid.json");
 * ```
 *
 * @param grid A loaded grid, or the path of a grid file, whose plugins are not run.
 * @throws {OvidError} `release.failed` if some agent may still be held. It is safe to call this again.
 */
export async function releaseGrid(
  grid: CheckedGrid | string,
  options: ReleaseGridOptions = {},
): Promise<string[]> {
  requireGridOptions("release", options, releaseOptions);
  const checked = typeof grid === "string" ? await checkGridFile("release", grid) : grid;
  const { timeoutMs = releaseMsDefault, by = "releaseGrid" } = options;
  const reach = await reachOf(checked, options);
  const released: string[] = [];
  const failures: string[] = [];
  const restored = await askRestored(reach, timeoutMs);
  await Promise.all(restored.agents.map(async ({ agent, boxes }) => {
    await using client = new AgentClient({
      isCommand: true,
      agent,
      boxes: (boxes as BoxId[]).map((box) =>
        reach.addresses.get(box) ?? reach.addressOfNew(box, box)
      ),
      transport: reach.transport,
      deadlineMs: timeoutMs,
      operator: { name: by, sendsAll: false },
    });
    await client.inspect("ovid.work", { action: "release", work: restoreHold, isAll: true, by })
      .then(
        ({ wasHeld }) => wasHeld && released.push(agent),
        (error) => failures.push(`${agent}: ${messageOf(error)}`),
      );
  }));
  if (failures.length > 0) throw failure(failures);
  // The boxes that are down learn of the release from the boxes that record it here.
  await Promise.all(restored.boxes.map((box) =>
    tellReleased(reach, box, timeoutMs)
      .catch((error) => failures.push(`box ${box}: ${messageOf(error)}`))
  ));
  if (failures.length > 0) throw failure(failures);
  return released.sort();
}

/** Has a box record the release, so that it holds no agent that is added later. */
async function tellReleased(
  { transport, addresses }: BackupAccess,
  box: BoxId,
  ms: number,
): Promise<void> {
  const address = addresses.get(box) ?? box;
  await using link = new OperatorLink("release", { transport, address, hello: { releases: true } });
  await link.hello(ms);
  const { problem } = await link.call(
    { type: "release" },
    ms,
    (answer) => answer.type === "released" ? fieldsOf(answer) : undefined,
  );
  if (problem !== undefined) throw new Error(String(problem));
}

/** The agents that the last restore has held, and the boxes that have answered. */
async function askRestored(
  { transport, addresses }: BackupAccess,
  timeoutMs: number,
): Promise<{ agents: NonNullable<BoxStatus["restoredAgents"]>; boxes: BoxId[] }> {
  for (const until = performance.now() + timeoutMs;;) {
    const answers = await Promise.all(
      Array.from(addresses, ([box, address]) => askStatus(transport, box, address)),
    );
    const answered = answers.filter((each) => "status" in each);
    const agents = answered.flatMap(({ status }) => status.restoredAgents ?? []);
    const faults = answers.filter((each) => "fault" in each);
    if (agents.length > 0 || faults.length === 0) {
      return {
        agents: [...new Map(agents.map((each) => [each.agent, each])).values()],
        boxes: answered.map(({ box }) => box),
      };
    }
    if (performance.now() >= until || faults.some(({ isRefused }) => isRefused)) {
      throw failure(faults.map(({ box, fault }) => `box ${box}: ${fault}`));
    }
  }
}

function failure(reasons: readonly string[]): Error {
  const why = `${reasons.join("; ")}. Try again when all boxes run`;
  return gridError("release.failed", `Cannot release all activities: ${why}`);
}
