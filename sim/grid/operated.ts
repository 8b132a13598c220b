// Gives the play of a grid an operator, who acts on pending work and lists entities, and checks what comes of that.

import type { WorkFault } from "../../core/config/fault_kinds.ts";
import type { Simulation } from "../../core/config/simulation.ts";
import type { AgentDefinition } from "../../core/define.ts";
import type { Play, Stage } from "../runs/scenario.ts";
import type { StandIns } from "../world/stand_in.ts";
import { ListWatch } from "./list_watch.ts";
import type { PendingWatch } from "./pending.ts";
import { ResultWatch } from "./result_watch.ts";
import { WorkFaults } from "./work_faults.ts";

/** The agents that a grid file names, with their definitions. */
type OwnAgents = Iterable<readonly [name: string, definition: AgentDefinition]>;

/** The actions that the runs of a grid may have. To an agent, held work looks like a slow system or like lost mail. */
export function workFaultsOf(
  agents: OwnAgents,
  { spares, adds = [] }: Simulation["faults"],
): WorkFault[] {
  if (![...agents].some(([, { activities, asks, requests }]) => activities ?? (asks && requests))) {
    return [];
  }
  const mayWait = !spares.some((kind) => ["lateAnswer", "loss", "delay"].includes(kind));
  return ["retryWork", ...mayWait ? ["holdWork"] as const : [], ...adds];
}

export function operated(
  play: Play,
  stage: Stage<string>,
  pending: PendingWatch,
  { agents, standIns = {} }: {
    readonly agents: OwnAgents;
    readonly standIns: StandIns | undefined;
  },
): Play {
  const runners = () => pending.runners();
  const faults = new WorkFaults(stage, runners, standIns);
  const results = new ResultWatch(stage);
  const indexed = new Set([...agents].flatMap(([name, { index }]) => index ? name : []));
  const lists = [...indexed].map((agent) => new ListWatch(stage, agent, runners));
  let awaited: ListWatch | undefined;
  const look = () => {
    results.look();
    for (const list of lists) list.look();
  };
  return {
    ...play,
    actOnWork: (kind, forMs) => faults.strike(kind, forMs),
    done: () => (look(), play.done()),
    healed(core) {
      play.healed?.(core);
      stage.world.operator.boxes = core;
      faults.heal();
      for (const list of lists) list.heal();
    },
    pending: () => play.pending?.() ?? (awaited && `a list of ${awaited.agent} gets no answer`),
    converged() {
      look();
      awaited = undefined;
      if (play.converged?.() === false) return false;
      awaited = lists.find((list) =>
        pending.shardsOf(list.agent)[0]?.definition?.index && !list.finish()
      );
      return awaited === undefined;
    },
    conclude() {
      results.conclude((agent) => pending.shardsOf(agent));
      play.conclude?.();
    },
  };
}
