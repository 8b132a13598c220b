// What the scenarios of replicated machines share, whichever protocol replicates them: the grid,
// what faults may hit, clients, and an administrator who changes the group while they work.

import { boxOf, faultMarks, namesOf } from "../suite.ts";
import { z } from "zod";
import { counter } from "../../../agents/machine/counter.ts";
import { kv } from "../../../agents/machine/kv.ts";
import type { AnyMachine } from "../../../agents/machine/machine.ts";
import type { Json } from "../../../core/data/data.ts";
import { pick, type Random, randomInteger } from "../../../core/random.ts";
import { drawSome } from "../../world/chance.ts";
import { drawCore, type Quorum } from "../../faults/injector.ts";
import { outcomeIn } from "./asker.ts";
import { burstAgent, burstCaller } from "./burst.ts";
import { lengthsOfSize, lineSizes, watchLines } from "./line_watch.ts";
import { modelOf } from "../../checker/model.ts";
import { type PlainAgent, plainGrid } from "../../world/plain_grid.ts";
import type { Exposure, Play, Sizes, Stage } from "../../search/scenario.ts";
import { type Judge, mostOf } from "../../workload/replicated.ts";
import { TerminalCaller, Typist } from "../../workload/typist.ts";
import type { World } from "../../world/world.ts";
import { playOf } from "../../workload/workload.ts";

export const groupSizes = {
  replicas: [1, 5],
  spares: [0, 2],
  clients: [1, 10],
  requests: [1, 60],
  /** Whether the first client also makes bursts of concurrent calls. */
  burst: [0, 1],
  keys: [1, 3],
  reconfigurations: [0, 3],
  /** 0 for the key-value machine, 1 for the counter. */
  machine: [0, 1],
  /**
   * 0: rounds of heartbeats confirm reads. 1: they are answered under a short lease. 2: under a lease
   * that outlasts the election timeout.
   */
  lease: [0, 2],
  /** How often a random replica is told to take the lead, as Gobby's master tells its own. */
  leads: [0, 8],
  batch: [1, 8],
  prepares: [1, 4],
  checkpoint: [1, 30],
  keep: [0, 20],
  /** How many characters of a log or a checkpoint one message carries. */
  part: [100, 500],
  /** How many characters each value is padded with, so that a checkpoint takes many parts. */
  padding: [0, 2000],
  line: lineSizes,
  /**
   * Whether extra faults are timed to the protocol's critical moments, and pauses suspend machines.
   */
  aimed: [0, 1],
  /** How long a client waits for an answer before it asks all replicas, in ms. */
  retry: [4, 60],
  /** How long a client waits for an answer in total, in ms. */
  deadline: [100, 3000],
} as const;

export type GroupSizes = Sizes<keyof typeof groupSizes>;

/** The duration of a lease in ms, indexed by the size `lease`. */
const leasesMs = [0, 60, 300] as const;

/** How many operations of each client must be carried out once the faults are over. */
const operationsAfterFaults = 2;

/** The replicas: the initial ones, and all of them with the spares. */
function replicasOf(
  { replicas, spares }: GroupSizes,
): { founders: string[]; all: string[] } {
  const all = namesOf("r", replicas + spares);
  return { founders: all.slice(0, replicas), all };
}

/** The boxes of the founders, and how many of them a quorum has. */
function foundersOf(sizes: GroupSizes): Quorum {
  return mostOf(replicasOf(sizes).founders.map(boxOf));
}

/** The protocol: the type of the replicas, and attrs that only they have. */
export interface Engine {
  readonly type: string;
  readonly attrs?: { readonly [attr: string]: Json };
}

/** Replicas, spares, clients and the administrator, each in a box of its own. */
export function groupGrid(sizes: GroupSizes, isFirst: boolean, engine: Engine) {
  const { founders, all } = replicasOf(sizes);
  const agents: Record<string, PlainAgent> = {};
  for (const id of all) {
    const attrs = {
      replicas: founders,
      machine: sizes.machine === 0 ? "kv" : "counter",
      bootstrap: isFirst && founders.includes(id),
      batch: { operations: sizes.batch, prepares: sizes.prepares },
      checkpointOperations: sizes.checkpoint,
      keepOperations: sizes.keep,
      partLength: sizes.part,
      ...sizes.lease > 0 && { leaseMs: leasesMs[sizes.lease] ?? 0 },
      ...engine.attrs,
    };
    agents[id] = { type: engine.type, box: boxOf(id), attrs };
  }
  const addClient = (name: string, deadlineMs: number) => {
    const box = boxOf(name);
    const short = sizes.line === 1 ? { requestLength: lengthsOfSize(1).answer } : {};
    const attrs = { replicas: all, deadlineMs, retryMs: sizes.retry, ...short };
    agents[`${name}_client`] = { type: "vr_client", box, attrs };
    agents[name] = { type: "vr_asker", box, attrs: { client: `${name}_client` } };
  };
  for (const name of namesOf("c", sizes.clients)) addClient(name, sizes.deadline);
  addClient("admin", 20_000);
  if (sizes.burst === 1) {
    agents[burstAgent] = { type: "vr_asker", box: boxOf("c1"), attrs: { client: "c1_client" } };
  }
  return plainGrid(agents);
}

type Ambushes = NonNullable<Exposure["ambushes"]>;

/**
 * What faults may hit. A quorum keeps its disks. The ambushes in `aims` are added if the size
 * `aimed` is 1. `ledAt` is the note of a new leader.
 */
export function groupExposure(
  sizes: GroupSizes,
  ambushes: Ambushes,
  aims: Ambushes,
  ledAt: string,
): Exposure {
  const quorum = foundersOf(sizes);
  const boxes = replicasOf(sizes).all.map(boxOf);
  const clients = namesOf("c", sizes.clients).map(boxOf);
  return {
    // Clients fail too, but replicas are listed twice, so that they fail more often.
    victims: [...boxes, ...boxes, ...clients],
    disks: { boxes: quorum.boxes, max: quorum.boxes.length - quorum.size },
    quorum,
    // Strike right after an append or a sync, when other boxes may have heard of more than the disk
    // has, or of less.
    ambushes: [
      ...Array(3).fill("append"),
      ...Array(3).fill("sync"),
      ...ambushes,
      ...sizes.aimed === 1 ? aims : [],
    ],
    chase: { at: ledAt, from: boxes },
    groups: { replicas: [replicasOf(sizes).all], boxes, elected: [ledAt] },
    // Leases assume that clocks do not jump. They survive a suspension if the wall clock goes on.
    spares: sizes.lease > 0 ? ["jump", "freeze"] : [],
    suspends: sizes.aimed === 1,
  };
}

/** How long the phases of a run last. */
export const groupTimes = {
  /**
   * The time before the first fault. It exceeds the first sync on a slow disk, which tells a
   * founder that it is one.
   */
  calmMs: 60,
  safetyMs: [500, 4000],
  livenessMs: 120_000,
} as const;

function drawOperation(
  random: Random,
  { machine, keys, padding, line }: GroupSizes,
  name: string,
): Json {
  if (machine === 1) return random() < 0.4 ? { kind: "read" } : { kind: "add", amount: 1 };
  const key = `key${randomInteger(random, 1, keys)}`;
  const value = name.padEnd(line === 0 ? padding : Math.min(padding, 300), ".");
  const kind = randomInteger(random, 0, 9);
  if (kind < 4) return { kind: "get", key };
  if (kind < 8) return { kind: "put", key, value };
  return kind < 9 ? { kind: "delete", key } : { kind: "cas", key, expected: null, value };
}

const partSchema = z.object({ part: z.object({ offset: z.number(), text: z.string() }) });

/** Counts the checkpoints whose tenth part arrives. */
function countLongCheckpoints({ world, count }: Stage<keyof GroupSizes>): void {
  world.observe((event) => {
    if (event.kind !== "mail" || event.fate !== "delivered") return;
    const { message } = event.envelope;
    if (message.type !== "newState" && message.type !== "decisions") return;
    const { data } = partSchema.safeParse(message);
    if (data === undefined) return;
    const { offset, text } = data.part;
    if (offset === 9 * text.length) count("tenth part of a checkpoint");
  });
}

export function callToLead(world: World, replica: string): void {
  world.line("admin", JSON.stringify({ kind: "lead", replica }));
}

/**
 * Tells replicas to lead, so that leaders change far more often than they fail. Now and then two
 * replicas take turns so quickly that mail of an earlier leadership arrives in a later one.
 */
function moveLeaders({ world, sizes, safetyMs, random }: Stage<keyof GroupSizes>): void {
  const { all } = replicasOf(sizes);
  const draw = () => pick(random, all) ?? "";
  for (let count = 0; count < sizes.leads; count++) {
    const turns = random() < 0.3 ? randomInteger(random, 2, 5) : 1;
    const replicas = [draw(), draw()];
    let atMs = randomInteger(random, 0, Math.floor(safetyMs));
    for (let turn = 0; turn < turns; turn++) {
      world.at(atMs, () => callToLead(world, replicas[turn % 2] ?? ""));
      atMs += randomInteger(random, 1, 15);
    }
  }
}

/**
 * A client that makes one request after another, until enough were carried out after the faults.
 */
export function callerOf(name: string, stage: Stage<keyof GroupSizes>): TerminalCaller {
  const { random, sizes } = stage;
  let asked = 0;
  return new TerminalCaller({
    ...stage,
    name,
    agent: name,
    box: boxOf(name),
    calls: sizes.requests,
    callsAfterwards: operationsAfterFaults,
    next() {
      const operation = drawOperation(random, sizes, `${name}.${++asked}`);
      return { text: JSON.stringify({ kind: "apply", operation }), operation };
    },
    answerIn: outcomeIn,
  });
}

export function replicaBoxes(sizes: GroupSizes): ReadonlyMap<string, string> {
  return new Map(replicasOf(sizes).all.map((agent) => [agent, boxOf(agent)]));
}

/** What a {@linkcode Group} needs to manage the replicas of a run. */
export interface GroupOptions extends Stage<never> {
  readonly judge: Judge;
  /** The box of each replica and spare. */
  readonly boxes: ReadonlyMap<string, string>;
  /** The boxes of the founders, and how many of them a quorum has. */
  readonly founders: Quorum;
  /** How often the group is changed, in addition to once for each lost disk. */
  readonly changes: number;
  /** The fewest members that a change may leave; default 1. */
  readonly least?: number;
}

export class Group {
  readonly #options: GroupOptions;
  /** Types the reconfigurations at the agent `admin`, a vr_asker on a box of its own. */
  readonly #administrator: Typist;
  #changesLeft: number;
  #changesAsked = 0;
  #lost = 0;
  /** The boxes whose faults are over; undefined until then. */
  #core: readonly string[] | undefined;

  constructor(options: GroupOptions) {
    const { world, random, count, changes } = options;
    this.#options = options;
    this.#changesLeft = changes;
    world.observe((event) => {
      if (event.kind === "disk" && event.bytesMax === "lost") this.#changesLeft++;
    });
    this.#administrator = new Typist({
      world,
      agent: "admin",
      box: "box_admin",
      think: () => randomInteger(random, 0, 1000),
      next: () => this.#nextChange(),
      answered: (text) => count(`reconfiguration ${JSON.parse(text).kind}`),
      lost: () => {},
    });
  }

  #nextChange(): string | undefined {
    const { world, random, boxes, least = 1 } = this.#options;
    // Choose only among running replicas: one that is down cannot say whether it has lost its disk,
    // and would be named by its old incarnation.
    const up = [...boxes].flatMap(([agent, box]) => world.isUp(box) ? [agent] : []);
    if (this.#changesLeft <= 0 || up.length < least) return undefined;
    this.#changesLeft--;
    this.#changesAsked++;
    const replicas = drawSome(random, up, randomInteger(random, least, up.length));
    return JSON.stringify({ kind: "reconfigure", replicas });
  }

  /** Whether the faults are over, and no change of the group is planned or under way. */
  get done(): boolean {
    return this.#core !== undefined && this.#administrator.done;
  }

  /**
   * Whether the disk of a box may be lost without losing anything that the group has promised to
   * keep.
   */
  mayLose(box: string): boolean {
    const { judge } = this.#options;
    const replica = judge.agentOn(box);
    // A reconfiguration may be about to name the replica by its old incarnation.
    if (this.#administrator.waits || replica === undefined) return false;
    if (!judge.mayLose(replica)) return false;
    this.#lost++;
    return true;
  }

  /**
   * The boxes to heal when the faults end. After a reconfiguration or a lost disk that is all of
   * them: the founders may not suffice, and a box that is down cannot say who is a member.
   */
  core(random: Random): readonly string[] {
    const { world: { grid: { boxes } }, founders } = this.#options;
    if (this.#changesAsked > 0 || this.#lost > 0) return boxes;
    return drawCore(random, boxes, founders);
  }

  /** Called when the faults have ended for the boxes in `core`. */
  healed(core: readonly string[]): void {
    this.#core = core;
    // Stop reconfiguring if some boxes stay cut off, since a new group might need them.
    if (core.length < this.#options.world.grid.boxes.length) this.#changesLeft = 0;
  }

  /**
   * The boxes among which one link may be cut for good. If it returns any, no more reconfigurations
   * follow.
   */
  bridged(): readonly string[] {
    if (this.#administrator.waits || this.#lost > 0) return [];
    this.#changesLeft = 0;
    return this.members().map((replica) => this.#boxOf(replica));
  }

  /** Whether all members on healed boxes agree. */
  get agrees(): boolean {
    return this.#options.judge.agree(this.members());
  }

  members(): readonly string[] {
    const { judge } = this.#options;
    return judge.members().filter((replica) => this.#core?.includes(this.#boxOf(replica)) ?? true);
  }

  #boxOf(replica: string): string {
    return this.#options.boxes.get(replica) ?? "";
  }
}

export interface GroupPlay {
  readonly judge: Judge;
  /** Whether clients continue after the faults; default true. If not, they finish early. */
  readonly afterwards?: boolean;
  /** More checks of the members at the end. */
  readonly conclude?: (members: readonly string[], machine: AnyMachine) => void;
}

/** Runs the clients of a group, and an administrator who reconfigures it meanwhile. */
export function playGroup(
  stage: Stage<keyof GroupSizes>,
  { judge, afterwards = true, conclude }: GroupPlay,
): Play {
  const { sizes } = stage;
  watchLines(stage);
  countLongCheckpoints(stage);
  moveLeaders(stage);
  // If clients stop after the faults, they finish early, so that faults also hit the last
  // decisions.
  const safetyMs = afterwards ? stage.safetyMs : Math.ceil(stage.safetyMs / 3);
  const callers = namesOf("c", sizes.clients)
    .map((name) => callerOf(name, { ...stage, safetyMs }));
  if (sizes.burst === 1) callers.push(burstCaller({ ...stage, safetyMs }, boxOf("c1")));
  const play = playOf(callers);
  const boxes = replicaBoxes(sizes);
  const founders = foundersOf(sizes);
  const changes = sizes.reconfigurations;
  const group = new Group({ ...stage, judge, boxes, founders, changes });
  const machine = sizes.machine === 0 ? kv : counter;
  return {
    ...play,
    done: () => group.done && callers.every(({ done }) => done),
    mayLose: (box) => group.mayLose(box),
    lead: (box) => callToLead(stage.world, judge.agentOn(box) ?? ""),
    core: (random) => group.core(random),
    healed(core) {
      group.healed(core);
      if (afterwards || play.committed() === 0) play.healed?.(core);
    },
    model: modelOf(machine),
    bridged() {
      const members = group.bridged();
      // With three members or more, a client may lose a link too, since another member can serve
      // it.
      return members.length < 3 ? members : [...members, boxOf("c1")];
    },
    checks: [
      "No committed operation was lost or changed.",
      "The replicas caught up after the faults, and ended with the same state.",
    ],
    converged: () => group.agrees,
    conclude() {
      const members = group.members();
      judge.requireEqual(members);
      conclude?.(members, machine);
    },
  };
}

/** The marks that the runs of every protocol must reach: see `Scenario.sometimes`. */
export const groupMarks = [
  "tenth part of a checkpoint",
  "concurrent calls",
  "broken link",
  "quorum.gone",
  "calls of unknown outcome",
  ...faultMarks(
    "lostDisk",
    "fullDisk",
    "tornTail",
    "unsyncedBytes",
    "ambush",
    "partition",
    "oneWay",
    "pause",
    "pause.suspended",
    "jump",
  ),
  "fault.coldStart",
  { mark: "fault.freeze", share: 1 / 50 },
  { mark: "fault.straggler", share: 1 / 16 },
] as const;
