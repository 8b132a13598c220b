// Stops a simulated change at each of its stages, restores the disks as docs/reference/recovery.md says, starts the restored grid,
// and compares what it answers with what the first grid had acknowledged.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { z } from "zod";
import type { ConfigReport } from "../../agents/config_agent/protocol.ts";
import { askOutcome } from "../../agents/gobby/protocol.ts";
import { asNew } from "../../agents/new_group.ts";
import { builtIns } from "../../agents/registry.ts";
import type { StoredBox } from "../../admin/change/stored_version.ts";
import { fileNameOf } from "../../admin/folders.ts";
import { storeInUse } from "../../admin/offline/image_store.ts";
import { type LoadedGrid, loadGrid, loadGridWith } from "../../admin/load.ts";
import { restoredImages } from "../../admin/restore/restore.ts";
import { versionOf, writtenOf } from "../../admin/versions.ts";
import { groupsOf } from "../../box/groups.ts";
import { writeEntered } from "../../box/journal/version.ts";
import { placedText } from "../../core/config/change/placed.ts";
import type { ChangePlan } from "../../core/config/change/plan.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { encodeData } from "../../core/data/data.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { messageOf } from "../../core/error.ts";
import { type ChangeProgress, isFinished } from "../../core/grid/change.ts";
import { piecesNaming, piecesOf, recordsOf } from "../../core/host/records/image.ts";
import { metaKey, readMeta } from "../../core/host/store/meta.ts";
import { type AgentId, agentId, type BoxId } from "../../core/id.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { rowsIn } from "../../core/store.ts";
import { Plans, RunStages } from "../../sim/rehearsal/change/plans.ts";
import type { SimulatedDisk } from "../../sim/world/disk/disk.ts";
import { plainGrid } from "../../sim/world/plain_grid.ts";
import { applierName, type Staging } from "../../sim/world/staging.ts";
import { World } from "../../sim/world/world.ts";
import { f } from "./change.ts";

/** The "agents" of a grid file. Their types are `keyed` and `unkeyed`, or Gobby's with a client named `user`. */
export type Entries = {
  readonly [name: string]: { readonly type: string; readonly [key: string]: unknown };
};

/** Each of two shards has some of these. */
const keys = ["ann", "bob", "cy", "gus", "hal"];
const note = z.object({ name: z.string(), key: z.string(), number: z.int() });
const protocol = { note, noted: note.extend({ numbers: z.array(z.int()) }) };

/** Stores each number that it gets, and answers with all of them. */
const notebook = (type: string, keying: object) =>
  defineAgent({
    type,
    ...keying,
    protocol,
    requests: { note: "noted" },
    record: z.int(),
    durable: () => ({ numbers: [] as number[] }),
    apply: (durable, number) => void durable.numbers.push(number),
    on: {
      note({ durable }, message, ctx) {
        ctx.append(message.number);
        ctx.answer({ ...message, type: "noted", numbers: [...durable.numbers] });
      },
    },
  });

/** Sends the notes that are typed, and prints the answers. */
const writer = defineAgent({
  type: "writer",
  protocol,
  devices: ["terminal"],
  on: {
    noted: (_, noted, ctx) =>
      ctx.output("terminal", { type: "print", text: JSON.stringify(noted) }),
  },
  onDevice: {
    terminal(_, event, ctx) {
      if (event.type !== "line") return;
      const message = note.parse(JSON.parse(event.text));
      ctx.sendTo(agentId(message.name), { type: "note", ...message });
    },
  },
});

/** Sends the operations that are typed to Gobby, and prints the results. */
const asker = defineAgent({
  type: "asker",
  protocol: {
    ask: z.object({ id: z.int(), operation: z.json() }),
    answer: z.object({ id: z.int(), outcome: askOutcome }),
  },
  devices: ["terminal"],
  on: {
    answer(_, answer, ctx) {
      if (answer.outcome.kind === "done") {
        ctx.output("terminal", { type: "print", text: JSON.stringify(answer) });
      }
    },
  },
  onDevice: {
    terminal(_, event, ctx) {
      if (event.type === "line") {
        ctx.sendTo(agentId("user"), { type: "ask", ...JSON.parse(event.text) });
      }
    },
  },
});

const definitions = [notebook("keyed", { keyedBy: "key" }), notebook("unkeyed", {}), writer, asker];

export const load = (path: string, entries: Entries): Promise<LoadedGrid> =>
  loadGrid(path, {
    definitions,
    content: {
      agents: { ...entries, writer: { type: "writer", box: f }, asker: { type: "asker", box: f } },
    },
  });

const notebooksIn = (entries: Entries): string[] =>
  Object.keys(entries).filter((name) => !entries[name]?.type.startsWith("gobby"));

const answersIn = (world: World) =>
  world.printed("writer").map((line) => protocol.noted.parse(JSON.parse(line)));

/** What a restore has made of the disks. */
export interface RestoreResult {
  readonly warnings: readonly string[];
  /** The agents that lack an acknowledged write. */
  readonly losers: readonly string[];
}

/** A change that runs under a steady load of writes. */
export class StoppedChange implements Disposable {
  readonly world: World;
  isWriting = true;
  readonly #folder = Deno.makeTempDirSync();
  readonly #entries: readonly [old: Entries, next: Entries];
  readonly #files: readonly LoadedGrid[];
  readonly #plans: Plans;
  readonly #staging: Staging;
  readonly #entered = new Map<BoxId, ChangeProgress>();

  static async of(old: Entries, next: Entries, seed: bigint): Promise<StoppedChange> {
    const from = await load("old.json", old);
    const file = await load("new.json", next);
    const text = placedText(writtenOf(from).draft, writtenOf(file).draft, versionOf(file).text);
    const to = await loadGridWith(file.path, { definitions, text });
    return new StoppedChange([old, next], [from, to], seed);
  }

  private constructor(
    entries: readonly [Entries, Entries],
    files: readonly LoadedGrid[],
    seed: bigint,
  ) {
    this.#entries = entries;
    this.#files = files;
    const plans = this.#plans = new Plans({
      versions: files.map(writtenOf),
      definitions: new Map([...builtIns, ...files.flatMap(({ definitions }) => [...definitions])]),
    });
    const stages = new RunStages(plans, plainGrid({}), new Map());
    const all = new Map(plans.grids.flatMap((grid) => [...plans.definitionsFor(grid)]));
    this.world = new World({
      grid: stages.first,
      stages,
      definitions: all,
      seed,
      disk: { compactBytes: 4096 },
    });
    assert(this.world.staging !== undefined);
    this.#staging = this.world.staging;
    this.#staging.onEntered = (box, progress) => void this.#entered.set(box, progress);
    this.world.start();
    this.#write(1);
    this.world.runFor(500);
    if ("user" in entries[0]) this.world.runUntil(() => this.world.printed("asker").length > 0);
    this.#propose();
  }

  get #plan(): ChangePlan {
    const [planned] = this.#plans.changes;
    assert(planned !== undefined);
    return planned.plan;
  }

  /** What each stage does. */
  get stages(): string[] {
    return this.#plan.stages.map(({ words }) => words);
  }

  /** Runs until a box has entered a stage; default: the first that does. */
  reach(stage: number, box?: string): void {
    this.world.runUntil(() =>
      this.#entered.entries().some(([each, progress]) =>
        (box ?? each) === each && progress.stage >= stage
      )
    );
  }

  #write(number: number): void {
    if (!this.isWriting) return;
    const [old, next] = this.#entries;
    const hasBegun = (this.#entered.get(f as BoxId)?.stage ?? -1) >= 0;
    for (const name of notebooksIn(hasBegun ? next : old)) {
      this.world.line("writer", JSON.stringify({ name, key: keys[number % keys.length], number }));
    }
    const operation = { kind: "put", key: `key${number}`, value: `value${number}` };
    if ("user" in old) this.world.line("asker", JSON.stringify({ id: number, operation }));
    this.world.at(this.world.now + 40, () => this.#write(number + 1));
  }

  #propose(): void {
    const [from, to] = this.#files.map(versionOf);
    assert(from !== undefined && to !== undefined);
    const { boxes } = this.#plans;
    const disks: Record<string, string> = {};
    const post = (box: BoxId, message: AnyMessage) =>
      this.#staging.post(box, applierName as AgentId, message);
    this.#staging.onReport = (box, { message }) =>
      disks[box] ??= (message.report as ConfigReport).disk ?? "";
    for (const box of boxes) post(box, { type: "ovid.inquire", enrol: true });
    this.world.runFor(20);
    const stages = this.#plan.stages.slice(0, -1).map(({ words, tasks }) => ({ words, tasks }));
    const change = { number: 1, id: "change", from, to, earlier: [], ended: [], stages, disks };
    for (const box of boxes) {
      if (!from.boxes.includes(box)) post(box, { type: "ovid.standBy", change });
    }
    this.world.runFor(20);
    post(f as BoxId, { type: "ovid.propose", change });
  }

  /** The disks as they are now. */
  disks(lost: readonly string[] = []): StoredBox[] {
    return this.#plans.boxes.filter((box) => !lost.includes(box)).map((box) => {
      const journal = join(this.#folder, fileNameOf(box), "journal");
      const progress = this.#entered.get(box);
      const stored = this.#staging.progressOf(box);
      // The file matters only at the end of a change, and costs a sync.
      if (progress !== undefined && stored !== undefined && isFinished(stored)) {
        Deno.mkdirSync(journal, { recursive: true });
        writeEntered(journal, { box, progress, founded: [] });
      }
      return { journal, images: this.#staging.imagesOf(box) };
    });
  }

  /** Restores the disks with one of the two files, and with those entries of the other that a refusal asks for. */
  async restore(first: "old" | "new", lost: readonly string[] = []): Promise<RestoreResult> {
    const [own, other] = first === "old" ? this.#entries : this.#entries.toReversed();
    const backup = { name: "saved", boxes: this.disks(lost) };
    const entries = { ...own };
    const attempt = async () => {
      const file = await load("grid.json", entries);
      return { file, ...await restoredImages(backup, file, { fromSurvivor: true }) };
    };
    const { file, images, warnings } = await attempt().catch((error) => {
      const names = /Take (.*) from the (old|new) grid/.exec(messageOf(error))?.[1];
      if (names === undefined) throw error;
      for (const name of JSON.parse(`[${names}]`)) Object.assign(entries, { [name]: other[name] });
      return attempt();
    });
    const restored = startOn(file, images);
    if ("user" in entries) this.#requireLastPut(restored);
    return { warnings, losers: this.#findLosers(restored, notebooksIn(entries)) };
  }

  #requireLastPut(restored: World): void {
    const { id } = JSON.parse(this.world.printed("asker").at(-1) ?? "{}");
    restored.line("asker", JSON.stringify({ id, operation: { kind: "get", key: `key${id}` } }));
    restored.runUntil(() => restored.printed("asker").length > 0);
    assertStringIncludes(restored.printed("asker").join(), `"value${id}"`);
  }

  /** Writes to each entity of a restored grid. Its numbers must begin with those of its last answer in the first grid. */
  #findLosers(restored: World, names: readonly string[]): string[] {
    for (const name of names) {
      for (const key of keys) restored.line("writer", JSON.stringify({ name, key, number: 0 }));
    }
    restored.runUntil(() => restored.printed("writer").length === names.length * keys.length, {
      withinMs: 10_000,
    });
    const found = new Map(
      answersIn(restored).map(({ name, key, numbers }) => [`${name} ${key}`, numbers]),
    );
    for (const numbers of found.values()) {
      assertEquals(
        numbers.filter(Boolean),
        [...new Set(numbers)].filter(Boolean),
        "a write counts twice",
      );
    }
    const model = answersIn(this.world);
    assert(model.length > 0, "the first grid has acknowledged writes");
    const missed = model.filter(({ name, key, numbers }) =>
      numbers.some((number, index) => found.get(`${name} ${key}`)?.[index] !== number)
    );
    return [...new Set(missed.map(({ name }) => name))].sort();
  }

  [Symbol.dispose](): void {
    Deno.removeSync(this.#folder, { recursive: true });
  }
}

/** A running world with these data. Groups without any begin as new. */
function startOn(file: LoadedGrid, images: ReadonlyMap<AgentId, DurableImage>): World {
  const begun = groupsOf(file).filter((group) => group.some(({ id }) => images.has(id))).flat();
  const agents = new Map(asNew(file.grid, file.definitions).agents);
  for (const entry of begun) agents.set(entry.id, entry);
  const world = new World({
    grid: { ...file.grid, agents },
    definitions: file.definitions,
    seed: 1n,
  });
  for (const [box, own] of Map.groupBy(images, ([id]) => world.boxOf(id))) {
    fill(world.dataOn(box) as SimulatedDisk, own);
  }
  // A client with an empty disk numbers its life by the time of day, which must not repeat that of the first grid.
  world.skip(3_600_000);
  world.start();
  return world;
}

/** Does to a simulated disk what `writeImages` does to a real one. */
function fill(disk: SimulatedDisk, images: readonly [AgentId, DurableImage][]): void {
  const parts = new Map<AgentId, { version: number; durable: string[] }>();
  for (const [id, image] of images) {
    if (image.snapshot === undefined) continue;
    let pieces = piecesOf(image);
    const name = storeInUse(image);
    if (name !== undefined && image.stores !== undefined) {
      const rows = image.stores.view(name);
      const store = disk.stores.create(id);
      const meta = encodeData({ ...readMeta(rows, name), name: store.name });
      store.commit([...rowsIn(rows), ["meta", metaKey, meta]]);
      pieces = piecesNaming(image, store.name);
    }
    parts.set(id, { version: image.snapshot.version, durable: [...pieces] });
  }
  disk.startSnapshot(parts, 65_536, new Set(disk.stores.all.map(({ name }) => name)));
  disk.reachCheckpoints();
  while (!disk.writeOn());
  const records = images.flatMap(([agent, image]) =>
    Array.from(recordsOf(image), (record) => ({ agent, record }))
  );
  if (records.length === 0) return;
  disk.append(records);
  disk.startSync();
  disk.endSync();
}
