// The fault `coldStart`: all replicas restart at once with long logs. A simulation has only a few
// dozen log entries, and realistic amounts of data would make it slow. So the costs are scaled
// instead: each entry from before the restart takes as long to execute, write, send and receive as
// a full-size message of entries.

import { viewChangeMsAttr } from "../../agents/group/attrs.ts";
import type { GroupEntry } from "../../agents/group/protocol.ts";
import type { PaxosState } from "../../agents/paxos/state.ts";
import type { ReplicaState } from "../../agents/vr/state.ts";
import type { Batch, Envelope } from "../../core/messages/envelope.ts";
import { OvidError } from "../../core/error.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { agentId } from "../../core/id.ts";
import { randomInteger } from "../../core/random.ts";
import type { WorldEvent } from "../world/event.ts";
import type { Load } from "../world/load.ts";
import type { World } from "../world/world.ts";
import { faultRandom, type Groups } from "./schedule.ts";

/** The most elections that a group may hold before it serves again. More are a liveness failure. */
const electionsMax = 3;

/** How many full-size messages fit in the send queue of a real link. */
const queuedMax = 60;

/**
 * The smallest value of the replicas' attr `partLength`. It makes each message carry one log entry.
 */
const partLength = 100;

/** How many times longer it takes to execute an entry than to write, send or receive it. */
const executionFactor = 4;

/** How long a box takes to execute its logs, at most. */
const logUsMax = 4_000_000;

/** The longest time between the restarts of the first box and the last. */
const spreadMs = 50;

type State = ReplicaState | PaxosState;

interface Group {
  /** The highest log position that any replica of the group had executed before the restart. */
  readonly position: number;
  elections: number;
}

interface Replica {
  readonly agent: string;
  readonly box: string;
  readonly group: Group;
  /** The log position that the replica had executed before the restart. */
  readonly end: number;
  /** The log position that the replica has executed now; undefined until it runs again. */
  position: number | undefined;
}

/** A restart of all groups, from the crash until {@linkcode end}. */
export class ColdStart implements Load {
  readonly queueUsMax: number;
  readonly #world: World;
  readonly #replicas: Replica[] = [];
  /** The names of the log entries from before the restart. Only these entries cost time. */
  readonly #heavy = new Set<string>();
  /** The time to write, send or receive one entry of `#heavy`. */
  readonly #entryUs: number;
  #countsElections = true;

  /**
   * Crashes the replicas' boxes that are in `core`, the healed set of boxes, and runs the
   * simulation until they have restarted.
   */
  constructor(
    world: World,
    groups: Groups,
    core: readonly string[],
    count: (mark: string) => void,
  ) {
    this.#world = world;
    let longest = 1;
    for (const agents of groups.replicas) {
      const present = agents.filter((agent) => core.includes(world.boxOf(agent)));
      const states = present.flatMap((agent) => this.#stateOf(agent) ?? []);
      const group = { position: Math.max(0, ...states.map(positionOf)), elections: 0 };
      for (const agent of present) {
        const state = this.#stateOf(agent);
        const end = state === undefined ? 0 : positionOf(state);
        this.#replicas.push({ agent, box: world.boxOf(agent), group, end, position: undefined });
      }
      for (const entries of states.map(entriesOf)) {
        for (const entry of entries) this.#heavy.add(nameOf(entry));
        longest = Math.max(longest, entries.length);
      }
    }
    const random = faultRandom(world.seed, "coldStart");
    // As on a real box, a heartbeat must wait much less than the election timeout. It may wait for
    // one message of each replica on its box, so these share the time.
    const messageUs = Math.min(1000 * this.#electionMs() / 2, logUsMax / longest);
    const mostUs = messageUs / this.#replicasPerBox() / executionFactor;
    this.#entryUs = Math.ceil(mostUs * randomInteger(random, 25, 100) / 100);
    this.queueUsMax = queuedMax * this.#entryUs;
    count("fault.coldStart");
    const boxes = groups.boxes.filter((box) => core.includes(box));
    for (const box of boxes) if (world.isUp(box)) world.crash(box, "written");
    world.burden(this);
    world.observe((event) => this.#onEvent(event, groups.elected));
    for (const box of boxes) {
      world.at(world.now + randomInteger(random, 0, spreadMs), () => world.start(box));
    }
    world.runFor(spreadMs + 1);
  }

  /**
   * Whether each group has a replica that has replayed the log to the group's position before the
   * restart.
   */
  get isOver(): boolean {
    return this.#replicas.every(({ group }) =>
      this.#replicas.some((each) => each.group === group && (each.position ?? -1) >= group.position)
    );
  }

  /** Ends the fault: log entries cost no more time, and elections are no longer counted. */
  end(): void {
    this.#countsElections = false;
    this.#world.burden(undefined);
  }

  stepUs(box: string, taken: Envelope | undefined, { appends, sends }: Batch): number {
    let entries = this.#entriesIn(taken?.message);
    for (const { message } of sends) entries += this.#entriesIn(message);
    for (const { record } of appends) entries += this.#entriesIn(JSON.parse(record));
    for (const replica of this.#replicas) {
      if (replica.box === box) entries += executionFactor * this.#advance(replica);
    }
    return entries * this.#entryUs;
  }

  transmitUs({ message }: Envelope): number {
    // Cap the cost, so that even the longest message fits in an empty send queue.
    return Math.min(this.#entriesIn(message), queuedMax) * this.#entryUs;
  }

  scale(grid: Grid): Grid {
    const agents = new Map(grid.agents);
    for (const [id, entry] of agents) {
      if (!this.#replicas.some(({ agent }) => agent === id)) continue;
      agents.set(id, { ...entry, attrs: { ...entry.attrs, partLength } });
    }
    return { ...grid, agents };
  }

  #stateOf(agent: string): State | undefined {
    return this.#world.stateOf(agent) as State | undefined;
  }

  /** The most replicas that any box has. */
  #replicasPerBox(): number {
    const byBox = Map.groupBy(this.#replicas, ({ box }) => box);
    return Math.max(1, ...Array.from(byBox.values(), ({ length }) => length));
  }

  /** The shortest election timeout of any replica. */
  #electionMs(): number {
    const { agents } = this.#world.grid;
    return Math.min(
      ...this.#replicas.map(({ agent }) =>
        viewChangeMsAttr.parse(agents.get(agentId(agent))?.attrs["viewChangeMs"])
      ),
    );
  }

  /** How many entries from before the restart a replica has executed since the last call. */
  #advance(replica: Replica): number {
    const state = this.#stateOf(replica.agent);
    if (state === undefined) return 0;
    const before = replica.position ?? positionOf(state);
    replica.position = positionOf(state);
    return Math.max(0, Math.min(replica.position, replica.end) - before);
  }

  #entriesIn(value: unknown): number {
    if (typeof value !== "object" || value === null) return 0;
    if ("command" in value) return Number(this.#heavy.has(nameOf(value as GroupEntry)));
    return Object.values(value).reduce((sum: number, part) => sum + this.#entriesIn(part), 0);
  }

  #onEvent(event: WorldEvent, elected: readonly string[]): void {
    if (!this.#countsElections) return;
    if (event.kind === "start") {
      for (const replica of this.#replicas) if (replica.box === event.box) this.#advance(replica);
    }
    if (event.kind !== "note" || !elected.includes(event.note.event)) return;
    const { agent, group } = this.#replicas.find(({ agent }) => agent === event.note.agent) ?? {};
    if (group === undefined || ++group.elections <= electionsMax) return;
    throw new OvidError(
      "sim.liveness",
      `The group of ${agent} has had ${group.elections} elections since its boxes restarted at ` +
        `once, expected it to serve after at most ${electionsMax}`,
    );
  }
}

const positionOf = (state: State): number => "commit" in state ? state.commit : state.executed;

/**
 * The entries of a replica's log. A Paxos slot holds a batch that fits in one message, so only the
 * batch's first entry is counted.
 */
function entriesOf(state: State): readonly GroupEntry[] {
  if ("commit" in state) return state.durable.log as readonly GroupEntry[];
  return state.durable.log.flatMap((value) => value.slice(0, 1)) as readonly GroupEntry[];
}

const nameOf = ({ client, session, request }: GroupEntry): string =>
  `${client} ${session} ${request}`;
