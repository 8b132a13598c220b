// Adds to a grid's run what the rehearsal of an upgrade needs: requests around each upgrade, and
// checks. In the end the replicas of every group must catch up with each other, and have the same
// state. An ordinary run compares only replicas that happen to be at the same position, and only
// for agents with `boxes`.

import { describeFields } from "../../../core/config/field_report.ts";
import { type FieldReport, isRefused } from "../../../core/schema/field_check/tally.ts";
import { type AgentEntry, agentsOf, byPresentNames } from "../../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";
import { entryOfData, wholeType } from "../../../core/grid/parts.ts";
import { meaningOf, withMeaning } from "../../../core/meaning/meaning.ts";
import { suspicionsOf } from "../../../core/meaning/misreading.ts";
import { storedAgentOf } from "../../../core/meaning/stored_agent_of.ts";
import { quote } from "../../../core/text/wording.ts";
import { randomInteger } from "../../../core/random.ts";
import { GroupJudge, type Judge, paxosGroup, vrGroup } from "../../workload/replicated.ts";
import type { Play, Stage } from "../../search/scenario.ts";
import { consensusOf, refusal, sameVersionAdvice } from "../../world/upgrade.ts";
import type { World } from "../../world/world.ts";
import { groupsIn, hasVersion } from "./groups.ts";
import type { GridProgram } from "../../world/definitions.ts";
import { FieldCheck, readOnlyStorage } from "../../../agents/field_check.ts";
import { confirmed } from "../../../agents/stored_contents.ts";

/**
 * How long replicas may differ once all have the new code, while one hands its state to the others.
 */
const settleMs = 3000;

/**
 * How many extra requests each client makes at the start and after each upgrade: one in every
 * `callMs`, unless it is waiting for an answer.
 */
export const upgradeCallsRange = [0, 4] as const;
const callMs = 125;

/**
 * How often replicas with different code are compared. Their own audits are too rare for the short
 * time in which their code differs.
 */
const compareMs = 20;

/** Wraps the `Play` of a run in which boxes are upgraded to `next`. */
export function rehearsed(
  play: Play,
  stage: Stage<string>,
  next: GridProgram,
  old: GridProgram,
): Play {
  const { world, random, violated, sizes: { upgradeCalls = 0 } } = stage;
  const groups = groupsIn(next);
  const hasAgreed = agreementIn(next, stage);
  // During the upgrade of an agent to another version, its replicas hold the state in different
  // forms.
  const comparable = groups.filter((group) => group.every(({ id }) => !isRaised(id, old, next)))
    .map((group) =>
      judgeOf(group, next, { world, violated: (what) => violated(`${what}\n${sameVersionAdvice}`) })
    );
  const compare = () => {
    for (const judge of comparable) judge.requireAlike();
    if (world.oldBoxes.length > 0) world.at(world.now + compareMs, compare);
  };
  if (comparable.length > 0) world.at(compareMs, compare);
  let isHealed = false;
  const callAll = () => {
    for (const box of world.grid.boxes) {
      for (let call = 0; call < upgradeCalls; call++) {
        const atMs = world.now + call * callMs + randomInteger(random, 1, callMs);
        world.at(atMs, () => isHealed || play.call?.(box));
      }
    }
  };
  callAll();
  world.observe((event) => {
    if (event.kind !== "upgrade") return;
    const refused = refusedFields(world, event.box, next);
    if (refused) violated(`The new code would harm the data of box ${event.box}:\n${refused}`);
    const misreading = findMisreading(world, event.box, next, old);
    if (misreading !== undefined) throw refusal(event.box, new Error(misreading));
    callAll();
  });
  return {
    ...play,
    healed(core) {
      isHealed = true;
      play.healed?.(core);
    },
    converged: () => (play.converged?.() ?? true) && hasAgreed(),
  };
}

/**
 * Reports what the code of `next` would do to the data on these boxes, without changing the data.
 *
 * @throws {Error} if that code cannot read them.
 */
export function checkFields(
  world: World,
  boxes: readonly BoxId[],
  next: GridProgram,
): FieldReport[] {
  const check = new FieldCheck(next.grid, next.definitions);
  for (const box of boxes) {
    const disk = world.dataOn(box);
    const images = byPresentNames(disk.images(), next.grid);
    const storage = readOnlyStorage(disk.stores);
    for (const entry of agentsOf(next.grid, box)) {
      const image = images.get(entry.id);
      if (image !== undefined) check.add(entry, { image, storage });
    }
  }
  return check.reports();
}

/** What `ovid check --data` would refuse in the data of a box; empty if nothing. */
function refusedFields(
  world: World,
  box: BoxId,
  next: GridProgram,
): string {
  try {
    return checkFields(world, [box], next).filter(isRefused)
      .map(describeFields).join("\n");
  } catch (error) {
    throw refusal(box, error);
  }
}

/** Why a box that has run `old` would refuse to start with the code of `next`. */
function findMisreading(
  world: World,
  box: BoxId,
  next: GridProgram,
  old: GridProgram,
): string | undefined {
  const disk = world.dataOn(box);
  const images = byPresentNames(disk.images(), next.grid);
  for (const entry of agentsOf(next.grid, box)) {
    const earlier = old.grid.agents.get(entry.id);
    const before = earlier && storedAgentOf(earlier, old.definitions);
    const after = storedAgentOf(entry, next.definitions);
    const image = images.get(entry.id);
    if (before === undefined || after === undefined || image === undefined) continue;
    const stored = withMeaning(undefined, meaningOf(before)) ?? [];
    const data = { image, storage: readOnlyStorage(disk.stores) };
    const why = confirmed(suspicionsOf(stored, meaningOf(after)), entry, next, data);
    if (why !== undefined) {
      return `agent ${quote(entryOfData(entry.id))} would misread them: ${why}`;
    }
  }
  return undefined;
}

/**
 * Returns a test of whether the replicas of every group have the new version, and agree. Call the
 * test after each event, once all requests are answered.
 */
export function agreementIn(program: GridProgram, stage: Stage<string>): () => boolean {
  const { world } = stage;
  /** The groups that have not been seen to agree. */
  let open = groupsIn(program).map((group) => judgeOf(group, program, stage));
  let beganAt: number | undefined;
  return () => {
    const isLate = world.now >= (beganAt ??= world.now) + settleMs;
    open = open.filter((judge) => {
      const members = judge.members();
      if (!judge.agree(members) || !members.every((id) => hasVersion(world, id))) return true;
      if (isLate) judge.requireEqual(members);
      return !judge.areEqual(members);
    });
    return open.length === 0;
  };
}

/** Whether a replica keeps the records of an agent whose version the upgrade raises. */
function isRaised(replica: AgentId, old: GridProgram, next: GridProgram): boolean {
  const [before, after] = [old, next].map(({ grid, definitions }) =>
    definitions.get(wholeType(grid.agents.get(replica)?.type ?? ""))?.version
  );
  return before !== after;
}

function judgeOf(
  group: readonly AgentEntry[],
  { definitions }: GridProgram,
  { world, violated }: Pick<Stage<string>, "world" | "violated">,
): Judge {
  const boxes = new Map(group.map(({ id, box }) => [id, box]));
  return group.every(({ type }) => consensusOf(definitions.get(type)) === "paxos")
    ? new GroupJudge(paxosGroup, world, boxes, violated)
    : new GroupJudge(vrGroup, world, boxes, violated);
}
