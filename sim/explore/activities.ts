// Activities in an exploration. The running attempts and the states of the stand-ins are part of
// the judge's memory, and each way in which an attempt can end is a move.

import type { ActivityStart } from "../../core/contract/activity.ts";
import type { FaultKind } from "../../core/config/fault_kinds.ts";
import { copyData } from "../../core/data/data.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { encodeState } from "../../core/host/work/attempt_calls.ts";
import { attrsOf } from "../../core/host/handlers/instance.ts";
import { agentId } from "../../core/id.ts";
import { deriveSeed, seededRandom } from "../../core/random.ts";
import { describeAttempt } from "../world/service_words.ts";
import {
  type AttemptPorts,
  failed,
  playAttempt,
  type StandIns,
  statesOf,
} from "../world/devices/stand_in.ts";
import type { Act } from "./explore.ts";
import type { BoxState, BoxStep } from "./state.ts";

interface Attempt {
  readonly box: string;
  readonly agent: string;
  readonly start: ActivityStart;
  /** False once the attempt is cancelled, or its box has crashed. It may still take effect. */
  readonly isAwaited: boolean;
}

/** The systems outside the grid. */
export interface Outside {
  /** The state of each stand-in, by its name. */
  readonly states: ReadonlyMap<string, unknown>;
  readonly attempts: readonly Attempt[];
  /**
   * How many more attempts may fail. Each failure leads to another attempt, so there must be a
   * bound.
   */
  readonly failures: number;
}

export function firstOutside(standIns: StandIns): Outside {
  return { states: statesOf(standIns), attempts: [], failures: 1 };
}

/** Updates the running attempts after a box's step, which may have started or cancelled some. */
export function attemptsAfter(outside: Outside, { to: { box, up }, outputs }: BoxStep): Outside {
  let { attempts } = outside;
  const giveUp = (is: (attempt: Attempt) => boolean) =>
    attempts = attempts.map((each) => is(each) ? { ...each, isAwaited: false } : each);
  if (!up) giveUp((each) => each.box === box);
  for (const { agent, output: { device, output } } of outputs) {
    if (device !== "activity") continue;
    if (output.type === "start") {
      attempts = [...attempts, { box, agent, start: output, isAwaited: true }];
    } else {
      giveUp((each) =>
        each.agent === agent && (output.type === "cancelAll" || each.start.id === output.id)
      );
    }
  }
  return { ...outside, attempts };
}

/**
 * Gives attempts access to their agents' definitions and states. In an exploration each step is
 * committed at once, and no client subscribes.
 */
export function portsIn(
  grid: Grid,
  definitions: ReadonlyMap<string, AgentDefinition>,
  boxes: readonly BoxState[],
): (agent: string, start: ActivityStart) => AttemptPorts {
  return (agent, { id, key }) => {
    const entry = grid.agents.get(agentId(agent));
    const definition = entry && definitions.get(entry.type);
    const read = () => {
      const state = entry &&
        boxes.find(({ box }) => box === entry.box)?.agents.get(entry.id)?.state;
      if (!entry || !definition || !state) return { error: "its box is down" };
      return {
        state: encodeState({ definition, attrs: attrsOf(entry, definition), state }, id, key),
      };
    };
    return { agent: definition, read };
  };
}

/** The moves that end an attempt: one for each attempt and each way in which it may end. */
export function nextAttempts(
  outside: Outside,
  standIns: StandIns,
  spares: readonly FaultKind[],
  portsOf: (agent: string, start: ActivityStart) => AttemptPorts,
): Act<Outside>[] {
  return outside.attempts.flatMap(({ agent, start, isAwaited }, index): Act<Outside>[] => {
    const standIn = standIns[agent];
    if (standIn === undefined) return [];
    const { name, id, attempt } = start;
    const before = { ...outside, attempts: outside.attempts.toSpliced(index, 1) };
    const after = { ...before, states: copyData(outside.states) };
    const random = seededRandom(deriveSeed(0n, `${id} ${attempt}`));
    const end = playAttempt(
      standIn,
      after.states.get(standIn.name),
      start,
      random,
      portsOf(agent, start),
    );
    if (!isAwaited) {
      const what = `${name} acts, though its attempt was given up`;
      return [{ agent, lines: [], outside: { what }, seen: after }];
    }
    const ending = (event: typeof end, seen: Outside): Act<Outside> => ({
      agent,
      lines: [],
      outside: { what: `${name} ${describeAttempt(event)}`, event: { device: "activity", event } },
      seen,
    });
    const failing = (kind: FaultKind, when: string, seen: Outside) =>
      outside.failures === 0 || spares.includes(kind) ? [] : [
        ending(failed(start, `it failed ${when} it acted`), {
          ...seen,
          failures: seen.failures - 1,
        }),
      ];
    return [
      ending(end, after),
      ...failing("failBefore", "before", before),
      ...failing("failAfter", "after", after),
    ];
  });
}
