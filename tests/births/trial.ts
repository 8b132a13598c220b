// One birth under faults, with real replicas and their clients on top. A grid may stall once it has
// lost disks. It must never answer without an acknowledged write, or have two histories.

import { nextBirthStep } from "../../agents/birth.ts";
import { makePaxosMember, makeVrReplica } from "../../agents/built_in_replicas.ts";
import { vrClient } from "../../agents/group/client/client.ts";
import { pick, type Random, randomInteger, seededRandom } from "../../core/random.ts";
import { vrAsker } from "../../sim/scenarios/group/asker.ts";
import { plainGrid } from "../../sim/world/plain_grid.ts";
import { World } from "../../sim/world/world.ts";
import { type BirthRule, init, type Run, starterOf } from "./agents.ts";
import { DataBox } from "./data_box.ts";
import { injectFaults } from "./faults.ts";
import { list, type Violation, Writes } from "./writes.ts";

const machines = new Map([[list.name, list]]);
const replicaTypes = [makeVrReplica({ machines }), makePaxosMember({ machines })];
const writers = ["c1", "c2"];
const clients = [...writers, "admin"];

/** How long a run lasts after its faults: always, and at most if the grid must serve. */
const calm = { ms: 600, msMax: 30_000 };

export interface Verdict {
  /** The first violation of each kind. */
  readonly violations: ReadonlyMap<Violation, string>;
  /** What has happened in the run. */
  readonly marks: ReadonlySet<string>;
}

function drawWorld(seed: bigint, random: Random, boxes: readonly DataBox[], rule: BirthRule) {
  const replica = pick(random, replicaTypes);
  const replicas = boxes.map((box) => box.replica);
  const agents = Object.assign({}, ...boxes.map((box) => box.agents(replica.type, boxes)));
  agents.init = { type: "init", box: "admin", attrs: { dataBoxes: boxes.map(({ name }) => name) } };
  for (const box of clients) {
    const client = `${box}_client`;
    agents[client] = { type: "vr_client", box, attrs: { replicas, deadlineMs: 400 } };
    agents[box] = { type: "vr_asker", box, attrs: { client } };
  }
  return new World({
    seed,
    grid: plainGrid(agents),
    definitions: [starterOf(rule), init, replica, vrClient, vrAsker],
    network: {
      loss: pick(random, [0, 0, 0.05]),
      late: { type: "answer", share: pick(random, [0, 0.05, 0.5]), minUs: 0, maxUs: 1_500_000 },
    },
    disk: { sync: { minUs: 50, maxUs: pick(random, [500, 10_000]) } },
    allowFaults: true,
  });
}

class Trial implements Verdict {
  readonly violations = new Map<Violation, string>();
  readonly marks = new Set<string>();
  readonly #boxes: readonly DataBox[];
  readonly #world: World;
  readonly #writes: Writes;
  /** When each roster was first stored, by its id. */
  readonly #rostersMs = new Map<string, number>();
  readonly #begun = new Set<string>();
  /** Whether the grid was rightly born again, which ends the run. */
  #isReborn = false;

  constructor(seed: bigint, rule: BirthRule) {
    const random = seededRandom(seed);
    const length = pick(random, [1, 3, 3, 3, 5, 5]);
    this.#boxes = Array.from({ length }, (_, index) => new DataBox(`b${index + 1}`));
    this.#world = drawWorld(seed, random, this.#boxes, rule);
    this.#writes = new Writes(this.#world, (kind, text) => this.#violated(kind, text));
    this.#world.observe((event) => this.#watch(event));
  }

  play(): void {
    const [world, boxes] = [this.#world, this.#boxes];
    const { random } = world;
    const endMs = randomInteger(random, 300, 2500);
    const keepsDisks = random() < 0.3;
    // With a share of 1, a script keeps `--new` at every start. With 0, only `ovid init` says so.
    const newShare = pick(random, [0, 0.3, 1, 1]);
    const start = (box: DataBox) => {
      const isNew = random() < newShare;
      const isLingering = isNew && this.#begun.size > 0 && box.disk.run === undefined;
      if (isLingering && !world.isUp(box.name)) this.marks.add("lingering --new");
      box.start(world, isNew);
    };
    const mark = (what: string) => void this.marks.add(what);
    injectFaults(world, { boxes, outsiders: clients, keepsDisks, start, endMs, mark });
    world.start(...clients);
    for (const box of boxes) world.at(randomInteger(random, 0, 50), () => start(box));
    for (const client of writers) this.#writes.keepWriting(client);
    if (newShare < 1) this.#runInit(endMs);
    if (!keepsDisks) this.#takeInReplicas();

    this.#runUntil(endMs);
    const { acknowledged } = this.#writes;
    const before = acknowledged.length;
    const serves = () =>
      acknowledged.length > before && boxes.every(({ disk }) => disk.run?.begins);
    this.#runUntil(endMs + calm.ms);
    if (keepsDisks) {
      this.#runUntil(endMs + calm.msMax, serves);
      if (serves()) mark("served after the faults");
      else {this.#violated(
          "stall",
          "no disk was lost, but a box has not begun or no write succeeds",
        );}
    }
    this.#conclude();
  }

  /** Runs `ovid init` at random times, and once more when the faults are over. */
  #runInit(endMs: number): void {
    const world = this.#world;
    const drawn = [50, endMs, endMs].map((ms) => randomInteger(world.random, 0, ms));
    for (const ms of [...drawn, endMs + 1]) world.at(ms, () => world.line("init", ""));
  }

  /** Asks the group again and again to take in the replicas of boxes that have rejoined. */
  #takeInReplicas(): void {
    const [world, boxes] = [this.#world, this.#boxes];
    if (boxes.some(({ disk }) => disk.run?.begins === false)) {
      const replicas = boxes.map(({ replica }) => replica);
      world.line("admin", JSON.stringify({ kind: "reconfigure", replicas }));
    }
    world.at(world.now + 450, () => this.#takeInReplicas());
  }

  #runUntil(ms: number, reached = () => false): void {
    const world = this.#world;
    world.at(Math.max(ms, world.now), () => {});
    while (world.now < ms && !this.#isReborn && !reached()) world.step();
  }

  #watch(event): void {
    const box = this.#boxes.find(({ name }) => name === event.box);
    if (event.kind === "fault") {
      this.#violated("fault", `${event.fault.agent}: ${event.fault.error}`);
    } else if (event.kind === "output" && box !== undefined) {
      const run = JSON.parse(event.output.output.output.text);
      if (run.begins) this.#judgeBirth(box, run);
      else this.marks.add("rejoined");
      box.runGrid(this.#world, run);
    } else if (event.kind === "note") {
      const { event: name, detail } = event.note;
      if (name === "birth.conflict") this.marks.add("two rosters");
      if (name.endsWith(".reconfigured")) this.marks.add(name);
      if (name !== "birth.stored") return;
      this.marks.add(`roster from ${detail.from}`);
      box.disk.rosterId = detail.gridId;
      this.#rostersMs.getOrInsert(detail.gridId, this.#world.now);
    }
  }

  /**
   * A grid may be born again only if no disk of the earlier one is left. A disk does not count if it
   * has stored the new roster itself, or was away while that roster spread: no box can tell that
   * from a loss.
   */
  #judgeBirth({ name }: DataBox, { gridId }: Run): void {
    if (this.#begun.has(gridId)) return;
    this.#begun.add(gridId);
    if (this.#begun.size === 1) return;
    const sinceMs = this.#rostersMs.get(gridId) ?? this.#world.now;
    const left = this.#boxes.find(({ disks }) =>
      disks.some(({ run, rosterId, awayUntilMs }) =>
        run !== undefined && rosterId !== gridId && awayUntilMs < sinceMs
      )
    );
    if (left !== undefined) {
      return this.#violated("two grid ids", `${name} begins a grid, and ${left.name} has another`);
    }
    this.marks.add("born again after the loss of every disk");
    this.#isReborn = true;
  }

  #conclude(): void {
    for (const { replica } of this.#boxes) {
      const writes = this.#world.stateOf(replica)?.application?.state.writes;
      if (writes !== undefined) this.#writes.requireOneLog(replica, writes);
    }
    if (this.#writes.acknowledged.length > 0) {
      this.marks.add(`writes on a grid of ${this.#boxes.length}`);
    }
  }

  #violated(kind: Violation, text: string): void {
    this.violations.getOrInsert(kind, `at ${this.#world.now} ms, ${text}`);
  }
}

/** Plays one seed. A canary passes a wrong rule. */
export function playBirth(seed: number, rule: BirthRule = nextBirthStep): Verdict {
  const trial = new Trial(BigInt(seed), rule);
  trial.play();
  return trial;
}

/** Plays seeds until one fails. Returns how many runs have reached each mark. */
export function search(first: number, count: number): Map<string, number> {
  const counts = new Map<string, number>();
  for (let seed = first; seed < first + count; seed++) {
    const { violations, marks } = playBirth(seed);
    if (violations.size > 0) {
      const lines = Array.from(violations, ([kind, text]) => `${kind}: ${text}`);
      const command = `deno run -A tests/births/search.ts --from ${seed} --seeds 1`;
      throw new Error(`Seed ${seed} fails:\n${lines.join("\n")}\nRepeat it with: ${command}`);
    }
    for (const mark of marks) counts.set(mark, (counts.get(mark) ?? 0) + 1);
  }
  return counts;
}
