// Simulates agents with `boxes`, so that they can keep the "simulation" that they had on one box. A
// disk is lost only while the group can do without it. The members of a group must end with the
// same state if they have executed the same operations. These checks do not depend on the protocol:
// each protocol only implements `ReplicaInspection`.

import type { GroupEntry } from "../../agents/group/protocol.ts";
import type { PaxosState } from "../../agents/paxos/state.ts";
import { opNumber, type ReplicaState } from "../../agents/vr/state.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { AgentEntry, Grid } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";
import {
  consensusOfType,
  groupOf,
  isPartOf,
  replicaPartOf,
  roleOf,
} from "../../core/grid/parts.ts";
import type { Random } from "../../core/random.ts";
import { drawCore, type Quorum } from "../faults/injector.ts";
import type { Groups } from "../faults/schedule.ts";
import { differenceOf } from "../../core/text/difference.ts";
import type { World } from "../world/world.ts";
import { digestOf } from "../../core/data/digest.ts";
import { isMajority, majorityOf } from "../../core/grid/majority.ts";
import { replicaStoreOf } from "../../core/host/store/replica_store.ts";
import { wholeOf } from "../../core/host/store/view.ts";
import { ledgerOf, ownOf, storedOf } from "../../core/host/records/ledger.ts";
import { recordedWhole } from "../../core/schema/updates/updates.ts";

// What every replicated group must do, whichever protocol replicates it: its members end with the
// same state, and it survives the loss of a disk that it can do without. A protocol answers a few
// questions about the state of a replica.

/** The members of a group in an epoch. */
export interface EpochMembers {
  readonly epoch: number;
  readonly members: readonly { readonly agent: string; readonly incarnation: number }[];
}

/** What the state of every replica has. */
interface JudgedState {
  readonly durable: { readonly incarnation: number };
  readonly application?: unknown;
}

/** The questions about a replica's state that `GroupJudge` needs each protocol to answer. */
export interface ReplicaInspection<S> {
  /** The latest configuration that the replica knows; undefined if it knows none. */
  configurationOf(state: S): EpochMembers | undefined;
  /**
   * Whether these replicas have decided the same operations, and none is in progress. `epoch` is
   * the latest epoch.
   */
  agree(states: readonly S[], epoch: number | undefined): boolean;
  /** How many operations the replica has executed. */
  executed(state: S): number;
  /** Whether the disk of the replica has all that was decided before its configuration. */
  isWhole(state: S): boolean;
  /**
   * Whether the replica knows of a pending change that will replace the configuration of `epoch`.
   */
  isChanging(state: S, epoch: number): boolean;
}

export class GroupJudge<S extends JudgedState> {
  readonly #protocol: ReplicaInspection<S>;
  readonly #world: World;
  readonly #boxes: ReadonlyMap<string, string>;
  readonly #violated: (what: string) => never;

  /** @param boxes The box of each replica and spare. */
  constructor(
    protocol: ReplicaInspection<S>,
    world: World,
    boxes: ReadonlyMap<string, string>,
    violated: (what: string) => never,
  ) {
    this.#protocol = protocol;
    this.#world = world;
    this.#boxes = boxes;
    this.#violated = violated;
  }

  /** All replicas and spares. */
  get agents(): readonly string[] {
    return [...this.#boxes.keys()];
  }

  /** The replica or spare on a box. */
  agentOn(box: string): string | undefined {
    return this.agentsOn(box)[0];
  }

  /** The replicas and spares on a box. It has two while a grid change replaces one by the other. */
  agentsOn(box: string): string[] {
    return this.agents.filter((agent) => this.#boxes.get(agent) === box);
  }

  /** The state of a replica that runs. */
  member(agent: string): S | undefined {
    return this.#world.stateOf(agent) as S | undefined;
  }

  /**
   * The configuration of the latest epoch that any running replica knows, without replicas that
   * have lost their disks since.
   */
  members(): readonly string[] {
    return this.#latest()?.members.filter(({ agent, incarnation }) =>
      (this.member(agent)?.durable.incarnation ?? incarnation) === incarnation
    ).map(({ agent }) => agent) ?? [];
  }

  #latest(): EpochMembers | undefined {
    let latest: EpochMembers | undefined;
    for (const agent of this.agents) {
      const state = this.member(agent);
      const configuration = state && this.#protocol.configurationOf(state);
      if (configuration && configuration.epoch > (latest?.epoch ?? -1)) latest = configuration;
    }
    return latest;
  }

  /** Whether these replicas take part, and have executed the same operations. */
  agree(agents: readonly string[]): boolean {
    const states = agents.flatMap((agent) => this.member(agent) ?? []);
    return agents.length > 0 && states.length === agents.length &&
      this.#protocol.agree(states, this.#latest()?.epoch);
  }

  /** Fails if two members have executed the same operations, and have different states. */
  requireAlike(): void {
    const alike = Map.groupBy(this.members(), (agent) => {
      const state = this.member(agent);
      return state && this.#protocol.executed(state);
    });
    for (const [executed, agents] of alike) {
      if (executed !== undefined) this.requireEqual(agents);
    }
  }

  /** Fails unless these replicas have the same replicated state. */
  requireEqual(agents: readonly string[]): void {
    this.#requireSame(agents, (agent) => this.#sharedBy(agent));
    const dataOf = (agent: string) => replicaStoreOf(this.member(agent)?.durable)?.data;
    // Compare stores only at the same position and version: a store may be ahead of its log, and
    // code of another version reads its rows differently.
    const alike = Map.groupBy(agents, (agent) => {
      const data = dataOf(agent);
      const isComparable = data?.group?.unsettled === 0 && data.damage === undefined &&
        !data.entities.isOutdated;
      return isComparable ? `${data.position} ${data.entities.code.definition.version}` : agent;
    });
    for (const some of alike.values()) {
      if (some.length < 2) continue;
      this.#requireSame(some, (agent) => {
        const data = dataOf(agent);
        if (data === undefined) return undefined;
        const whole = wholeOf(data);
        const own = recordedWhole(data.entities.code.definition, ownOf(whole));
        return { state: { durable: storedOf(own, ledgerOf(whole)) } };
      });
    }
  }

  #requireSame(agents: readonly string[], sharedBy: (agent: string) => unknown): void {
    const states = agents.map(sharedBy);
    const odd = indexOfDifferent(states);
    if (odd < 0) return;
    const found = differenceOf(states[0], states[odd]);
    const where = found &&
      `: ${found.place} is ${found.first} on the one, and ${found.second} on the other`;
    const both = `${agents[0]} and ${agents[odd]}`;
    this.#violated(`${both} have executed the same, and have different states${where ?? ""}`);
  }

  /** Whether these replicas have the same replicated state. */
  areEqual(agents: readonly string[]): boolean {
    return indexOfDifferent(agents.map((agent) => this.#sharedBy(agent))) < 0;
  }

  /**
   * The replicated state of a replica. Paxos's former members are left out, because a replica that
   * a grid change added takes the members in its own grid for the founders.
   */
  #sharedBy(agent: string): unknown {
    const { application } = this.member(agent) ?? {};
    return application && { ...application, old: undefined };
  }

  /**
   * Whether the group can do without the disk of an agent: a majority of the latest configuration
   * has all data, and no reconfiguration is pending. The disk of a box that is down cannot be
   * inspected, so all boxes must be up.
   */
  mayLose(agent: string): boolean {
    const latest = this.#latest();
    if (latest === undefined) return false;
    const { configurationOf, isChanging, isWhole } = this.#protocol;
    const states = this.agents.map((each) => this.member(each));
    if (states.some((state) => state === undefined || isChanging(state, latest.epoch))) {
      return false;
    }
    const whole = latest.members.filter((member) => {
      const state = this.member(member.agent);
      return member.agent !== agent && state?.durable.incarnation === member.incarnation &&
        configurationOf(state)?.epoch === latest.epoch && isWhole(state);
    });
    return isMajority(whole.length, latest.members.length);
  }
}

/** The index of a state that differs from the first; -1 if all are equal. */
const indexOfDifferent = (states: readonly unknown[]): number =>
  states.map((state) => digestOf(state)).findIndex((digest, _, all) => digest !== all[0]);

/** Reads the state of a `vr_replica` for `GroupJudge`. */
export const vrGroup: ReplicaInspection<ReplicaState> = {
  configurationOf: ({ durable: { epoch, replicas } }) => ({ epoch, members: replicas }),
  agree: (states, epoch) =>
    states.every(({ status, commit, durable }) =>
      status === "normal" && commit === opNumber(durable) && commit === states[0]?.commit &&
      durable.epoch === epoch
    ),
  executed: ({ commit }) => commit,
  isWhole: ({ durable }) => durable.complete,
  isChanging: ({ durable }, epoch) =>
    durable.log.some(({ command }) => command?.kind === "reconfigure" && command.epoch >= epoch),
};

/** Reads the state of a `paxos_member` for `GroupJudge`. */
export const paxosGroup: ReplicaInspection<PaxosState> = {
  configurationOf: ({ application }) => application?.configuration,
  agree: (states, epoch) =>
    states.every(({ decided, application }) =>
      decided === states[0]?.decided && application?.configuration.epoch === epoch
    ) && states.some(({ leader }) => leader !== undefined && leader.scout === undefined),
  executed: ({ executed }) => executed,
  isWhole: () => true,
  isChanging({ application, queue, durable }) {
    const isChange = ({ command }: GroupEntry) => command?.kind === "reconfigure";
    return application?.next !== null || queue.some(({ entry }) => isChange(entry)) ||
      [...durable.accepted.values()].some(({ value }) => value.some(isChange));
  },
};

/** An agent that lives on several boxes, with the box of each replica of its journal. */
interface Home {
  readonly agent: string;
  readonly isPaxos: boolean;
  readonly boxes: ReadonlyMap<string, BoxId>;
}

function homesIn({ agents }: Grid): Home[] {
  const journals = [...agents.values()].filter(({ type }) => roleOf(type) === "replica");
  const homes = Map.groupBy(journals, ({ id }) => groupOf(id));
  return Array.from(homes, ([agent, replicas]) => (
    {
      agent,
      isPaxos: replicas.every(({ type }) => consensusOfType(type) === "paxos"),
      boxes: new Map(replicas.map(({ id, box }) => [id, box])),
    }
  ));
}

export function hasShards({ agents }: Grid): boolean {
  return agents.values().some(({ type, attrs }) =>
    roleOf(type) === "proxy" && attrs.by !== undefined
  );
}

/** The boxes of which a majority must run; undefined unless exactly one agent lives on several. */
export function quorumIn(grid: Grid): Quorum | undefined {
  const [home, ...others] = homesIn(grid);
  return home === undefined || others.length > 0 ? undefined : quorumOf(home);
}

/** The groups of the agents that live on several boxes; undefined if none does. */
export function groupsIn(grid: Grid): Groups | undefined {
  const homes = homesIn(grid);
  return homes.length === 0 ? undefined : {
    replicas: homes.map(({ boxes }) => [...boxes.keys()]),
    boxes: [...new Set(homes.flatMap(({ boxes }) => [...boxes.values()]))],
    elected: ["vr.view_change.completed", "paxos.leads"],
    hasStores: true,
  };
}

/**
 * The boxes that an agent needs: a majority. If its group has grown, any of its boxes may be
 * members so far, so all must run in the end.
 */
function quorumOf({ boxes: homes }: Home): Quorum {
  const boxes = [...homes.values()];
  const hasGrown = [...homes.keys()].some((id) => replicaPartOf(id)?.founders !== boxes.length);
  return hasGrown ? { boxes, size: boxes.length } : mostOf(boxes);
}

/** A majority quorum of these boxes. */
export function mostOf(boxes: readonly string[]): Quorum {
  return { boxes, size: majorityOf(boxes.length) };
}

/** The boxes whose disks have only data of replicas. */
export function sparableDisks(
  grid: Grid,
  definitions: ReadonlyMap<string, AgentDefinition>,
): readonly BoxId[] {
  const homes = homesIn(grid);
  const needed = new Set(
    plainAgents(grid, homes).filter(({ type }) => definitions.get(type)?.record !== undefined)
      .map(({ box }) => box),
  );
  const boxes = new Set(homes.flatMap((home) => [...home.boxes.values()]));
  return [...boxes].filter((box) => !needed.has(box));
}

/**
 * The agents that live on one box and are not parts of a replicated agent. It includes the agents
 * with the role "former", whose old data may be on one box alone.
 */
function plainAgents({ agents }: Grid, homes: readonly Home[]): AgentEntry[] {
  return [...agents.values()].filter(({ id, type }) =>
    roleOf(type) === "former" ||
    roleOf(type) !== "proxy" && !homes.some(({ agent }) => isPartOf(id, agent))
  );
}

/** The part of a {@linkcode GroupJudge} that does not depend on the protocol. */
export type Judge = Omit<GroupJudge<never>, "member">;

/** The groups of a run that keep the records of agents on several boxes. */
export class Replicated {
  readonly #homes: readonly Home[];
  readonly #judges: readonly Judge[];
  readonly #world: World;
  readonly #grid: Grid;
  #lost = false;

  constructor(world: World, grid: Grid, violated: (what: string) => never) {
    this.#world = world;
    this.#grid = grid;
    this.#homes = homesIn(grid);
    this.#judges = this.#homes.map(({ isPaxos, boxes }) =>
      isPaxos
        ? new GroupJudge(paxosGroup, world, boxes, violated)
        : new GroupJudge(vrGroup, world, boxes, violated)
    );
  }

  /** Whether any agent lives on several boxes. */
  get isAny(): boolean {
    return this.#homes.length > 0;
  }

  /** Whether all agents can do without the disk of a box. */
  mayLose(box: string): boolean {
    const isSpare = this.#judges.every((judge) =>
      judge.agentsOn(box).every((replica) => judge.mayLose(replica))
    );
    this.#lost ||= isSpare;
    return isSpare;
  }

  /**
   * The boxes to heal: a majority of each agent's boxes. After a lost disk all are needed, since
   * the remaining replicas may not be a majority without the new one.
   *
   * @param quorum A set of agents of which only `size` need to be healed.
   */
  core(
    random: Random,
    quorum?: { readonly agents: readonly string[]; readonly size: number },
  ): readonly string[] {
    const { boxes } = this.#world.grid;
    if (this.#lost) return boxes;
    const core = new Set<string>(boxes);
    const { agents = [], size = 0 } = quorum ?? {};
    const kept = drawCore(random, agents, { boxes: agents, size });
    const isSpare = (agent: string) => agents.includes(agent) && !kept.includes(agent);
    const needed = [
      ...this.#homes.filter(({ agent }) => !isSpare(agent))
        .map(quorumOf),
      ...plainAgents(this.#world.grid, this.#homes).filter(({ id }) => !isSpare(id))
        .map(({ box }) => mostOf([box])),
    ];
    for (const box of boxes) {
      if (random() < 0.5) continue;
      core.delete(box);
      const isEnough = needed.every((quorum) =>
        quorum.boxes.filter((each) => core.has(each)).length >= quorum.size
      );
      if (!isEnough) core.add(box);
    }
    return boxes.filter((box) => core.has(box));
  }

  /**
   * The healed boxes of which any two may stay cut off from each other: the grid's boxes and one
   * client's box. Empty unless every agent is replicated on at least three healed boxes.
   */
  bridged(core: readonly string[]): readonly string[] {
    const isUp = (box: string) => core.includes(box);
    const canSpareLink = this.isWhole && this.isAny &&
      plainAgents(this.#grid, this.#homes).length === 0 &&
      this.#homes.every(({ boxes }) => [...boxes.values()].filter(isUp).length >= 3);
    if (!canSpareLink) return [];
    const own: readonly string[] = this.#grid.boxes;
    const asker = core.find((box) => !own.includes(box));
    return [...own.filter(isUp), ...asker === undefined ? [] : [asker]];
  }

  /** Whether every replica that has lost its disk belongs to its group again. */
  get isWhole(): boolean {
    return !this.#lost ||
      this.#judges.every((judge) => judge.members().length === judge.agents.length);
  }

  /** Fails if two replicas have executed the same operations, and have different states. */
  conclude(): void {
    for (const judge of this.#judges) judge.requireAlike();
  }
}
