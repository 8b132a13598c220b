// Adds the scripted clients to a generated workload: their numbers, their boxes and their pace.

import type { Simulation } from "../../core/config/simulation.ts";
import { pick } from "../../core/random.ts";
import { livenessMsDefault } from "../search/plan.ts";
import type { Play, Sizes } from "../search/scenario.ts";
import type { World } from "../world/world.ts";
import type { PendingWatch } from "./pending.ts";
import { clientBoxes, type Sending } from "./request_sender.ts";
import type { ScriptedClient } from "./scripted_client.ts";
import { endedMark, ScriptedPlayer, type Scripting } from "./scripted_player.ts";
import type { ScriptedTargets } from "./scripted_targets.ts";
import { Sleepers } from "./sleepers.ts";
import { playOf, type Workload } from "./workload.ts";

/** A `Play` that skips time by itself. */
export interface SkippingPlay extends Play {
  /** Receives the run's `PendingWatch`, before any virtual time passes. */
  watchWork?(pending: PendingWatch): void;
}

/** The scripted clients of a grid. */
export interface Scripted {
  readonly definitions: readonly ScriptedClient[];
  readonly targets: ScriptedTargets;
  readonly simulation: Simulation | undefined;
  /**
   * In the rehearsal of an upgrade: whether the upgrade is over. A grid change is over when the
   * faults are.
   */
  readonly isUpgraded: ((world: World) => boolean) | undefined;
}

const clientsDefault = [1, 3] as const;

/**
 * The longest pause before a request; each run picks one of these. Without pauses, a client would
 * be done before most faults happen.
 */
const thinkMsMaxes = [0, 20, 200, 200];

/** In half of the runs all clients begin within this time, so that they race. */
const togetherMs = 20;

const waitLimitMsMax = 10_000;

const sizeOf = ({ name }: ScriptedClient) => `${name}Clients`;

export function scriptedSizes(definitions: readonly ScriptedClient[]): Workload["sizes"] {
  return Object.fromEntries(
    definitions.map((each) => [sizeOf(each), each.clients ?? clientsDefault]),
  );
}

/** The boxes of the clients that run a definition. */
export function scriptedBoxes(definition: ScriptedClient, sizes: Sizes<string>): string[] {
  return clientBoxes(sizes[sizeOf(definition)], definition.name);
}

/** A line for the summary that names the scripted clients that never ran to their end, if any. */
export function unendedAdvice(
  definitions: readonly ScriptedClient[],
  isReached: (mark: string) => boolean,
): string[] {
  const names = definitions.map(({ name }) => name).filter((name) => !isReached(endedMark(name)));
  return names.length === 0
    ? []
    : [`Scripted clients that never ran to their end: ${names.join(", ")}`];
}

/** Starts the scripted clients, and returns a `Play` that combines them with `others`. */
export function withScripted(others: Play, scripted: Scripted, sending: Sending): SkippingPlay {
  const { stage: { world, random, sizes, safetyMs }, open } = sending;
  const { definitions, targets, simulation, isUpgraded } = scripted;
  const livenessMs = simulation?.livenessMs ?? livenessMsDefault;
  let isHealed = false;
  const sleepers: Sleepers = new Sleepers(world, {
    livenessMs,
    skipsEarly: !simulation?.faults.spares.includes("idle"),
    areOthersAsking: () => sending.rivals.clients.length > 0 && !others.done(),
    isAnyBusy: () => players.some(({ isBusy }) => isBusy),
  });
  const thinkMsMax = pick(random, thinkMsMaxes) ?? 0;
  const run: Scripting = {
    ...sending,
    targets,
    sleepers,
    waitLimitMs: Math.min(waitLimitMsMax, livenessMs / 4),
    think: () => thinkMsMax * random(),
    isCurrent: () => isUpgraded?.(world) ?? isHealed,
  };
  const firstMs = random() * safetyMs / 2;
  const spreadMs = random() < 0.5 ? togetherMs : safetyMs / 2;
  const players = definitions.flatMap((definition) =>
    scriptedBoxes(definition, sizes).map((box) =>
      new ScriptedPlayer(definition, box, run, firstMs + random() * spreadMs)
    )
  );
  const own = playOf(players);
  const all = open.awaitedBy({
    ...others,
    committed: () => others.committed() + own.committed(),
    // While this count grows, `PendingWatch` skips no time, and leaves that to `Sleepers`.
    moves: () => sleepers.moves,
    done: () => others.done() && own.done(),
    waitsFor: () => others.waitsFor?.() ?? own.waitsFor?.(),
    healed(core) {
      isHealed = true;
      sleepers.heal();
      others.healed?.(core);
      own.healed?.(core);
    },
  });
  return {
    ...all,
    converged: () => players.every(({ isSettled }) => isSettled) && all.converged?.() !== false,
    watchWork: (pending) => void (sleepers.pending = pending),
  };
}
