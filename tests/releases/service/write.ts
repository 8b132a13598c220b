// Lets a release write the archives data/VERSION_service_*, with its own boxes, commands and clients:
//
//   deno run -A tests/releases/service/write.ts VERSION SOURCE [one|three|changed ...]
//
// `git archive` gives the source. Run it only to add data: what is there stands for what users have.

// deno-lint-ignore-file no-explicit-any

import { fromFileUrl, join, resolve, toFileUrl } from "@std/path";
import { eventually } from "../../eventually.ts";
import { freePorts } from "../../ports.ts";
import { readFiles, writeArchive } from "../data_archive.ts";
import { idempotencyKeyOf, type ServiceArchive, type StoredAgent } from "./archive.ts";
import { ReleasedBoxes, sleep } from "./released_boxes.ts";
import { tasksOf, times } from "./tasks.ts";

const [release = "", given = "", ...wanted] = Deno.args;
const source = resolve(given);
const { AgentClient } = await import(toFileUrl(join(source, "client/mod.ts")).href);
const beside = (name: string) => fromFileUrl(new URL(name, import.meta.url));

type Entries = Record<string, { type: string; box?: string; boxes?: string[]; shard?: object }>;

const keyed = { type: "./keyed.ts", activities: "./activities.ts" };
const plain = { type: "./plain.ts", activities: "./activities.ts" };
const keysOfAllShards = "abcdefgh";
const paxos = { consensus: "paxos" };
const shards = (into: number) => ({ shard: { by: "key", into } });
const boxesOf = ({ box = "", boxes = [box] }: Entries[string]) => boxes;

/** The folder of a user, with the processes of its boxes. */
class Project implements AsyncDisposable {
  readonly #released = new ReleasedBoxes(source, times.founded);
  readonly #folder = this.#released.folder;
  readonly #grids: { file: string; boxes: string[] }[] = [];
  readonly #agents: Record<string, Pick<StoredAgent, "answered"> & { tasks: any[] }> = {};
  #entries: Entries = {};
  #relay: ServiceArchive["relay"] | undefined;

  constructor() {
    for (const name of ["diary.ts", "activities.ts", "tasks.ts"]) {
      Deno.copyFileSync(beside(name), join(this.#folder, name));
    }
    for (const name of ["keyed", "plain"]) {
      const text = `import { diaryAgent } from "./diary.ts";\n\n` +
        `export default diaryAgent(${name === "keyed"});\n`;
      Deno.writeTextFileSync(join(this.#folder, `${name}.ts`), text);
    }
  }

  get #grid() {
    return this.#grids.at(-1) ?? { file: "", boxes: [] };
  }

  #writeGrid(file: string, agents: Entries): void {
    Deno.writeTextFileSync(join(this.#folder, file), JSON.stringify({ agents }, null, 2));
    this.#grids.push({ file, boxes: [...new Set(Object.values(agents).flatMap(boxesOf))].sort() });
    this.#entries = agents;
  }

  #startBoxes(...flags: string[]): void {
    this.#released.start(this.#grid.file, this.#grid.boxes, ...flags);
  }

  async #withClient<T>(agent: string, use: (client: any) => Promise<T>): Promise<T> {
    const boxes = boxesOf(this.#entries[agent] ?? keyed);
    await using client = new AgentClient({ agent, boxes, deadlineMs: 300_000 });
    return await use(client);
  }

  #ask(agent: string, request: object, options = {}): Promise<any> {
    return this.#withClient(agent, (client) => client.ask(request, options));
  }

  async found(agents: Entries): Promise<void> {
    this.#writeGrid("grid.json", agents);
    this.#startBoxes("--new");
    await Promise.all(
      Object.keys(agents).flatMap((agent) =>
        Array.from(
          keysOfAllShards,
          (key) => this.#ask(agent, { type: "look", key }, { idempotencyKey: key }),
        )
      ),
    );
  }

  /** Gives its tasks to each of these agents. The first must be keyed, and the second plain. */
  async round(round: 1 | 2, agents = Object.keys(this.#entries)): Promise<void> {
    this.#released.setDate(times.rounds[round - 1] ?? 0);
    await Promise.all(agents.map((agent, index) =>
      this.#withClient(agent, async (client) => {
        const stored = this.#agents[agent] ??= { tasks: [], answered: [] };
        for (const task of tasksOf(round, agent, agents[(index + 1) % agents.length] ?? "")) {
          stored.tasks.push(task);
          for (const [index, request] of task.requests.entries()) {
            const idempotencyKey = idempotencyKeyOf(task, index);
            const asked = client.ask(request, { idempotencyKey });
            if (task.waits) asked.catch(() => {});
            else stored.answered.push({ idempotencyKey, request, answer: await asked });
          }
          if (task.waits) await this.#awaitLine(agent, task.key);
          const { receiver } = task;
          if (receiver === undefined || receiver.gains.includes("served")) continue;
          await this.#awaitLine(receiver.agent, receiver.key);
        }
      })
    ));
    const [to = "", from = ""] = agents;
    const relay = this.#relay ??= { from, request: { type: "relay", key: "relay", agent: to } };
    await eventually("a relay", async () => (await this.#ask(from, relay.request)).isNoted);
    // Nothing tells a client that attempts and handlers have failed. The tests notice if they have not.
    await sleep(5000);
  }

  async #awaitLine(agent: string, key: string): Promise<void> {
    const hasLine = async () => (await this.#ask(agent, { type: "read", key })).lines.length > 0;
    await eventually(`a line in ${key} of ${agent}`, hasLine, 300_000);
  }

  /** Kills the boxes, and starts them with version 2 of the agents. */
  async upgrade(): Promise<void> {
    await this.#released.kill();
    const path = join(this.#folder, "diary.ts");
    const text = Deno.readTextFileSync(path).replace("version: number = 1", "version: number = 2");
    Deno.writeTextFileSync(path, text);
    this.#startBoxes();
  }

  /** Makes all replicas write checkpoints. Those of a keyed agent without shards also drop the start of their logs. */
  async checkpoint(): Promise<void> {
    const groups = Object.entries(this.#entries).filter(([, { boxes }]) => boxes !== undefined);
    await Promise.all(
      groups.map(([agent, { type, shard }]) =>
        this.#withClient(agent, async (client) => {
          // A log keeps its last 1,000 operations.
          const operations = type === keyed.type && shard === undefined ? 1200 : 0;
          for (let i = 0; i < operations; i++) await client.ask({ type: "look", key: "fill" });
          for (const key of keysOfAllShards.repeat(shard === undefined ? 1 : 3)) {
            await client.ask({ type: "fill", key, records: 1, length: 20_000 });
          }
        })
      ),
    );
  }

  /** Appends to these agents, one on each box, until their boxes have written another snapshot. */
  async snapshot(agents: readonly string[]): Promise<void> {
    for (const agent of agents) {
      await this.#ask(agent, { type: "look", key: "fill" });
      await sleep(1000);
      const box = this.#entries[agent]?.box ?? "";
      await this.#released.snapshot(box, (request) => this.#ask(agent, request));
    }
  }

  async apply(file: string, agents: Entries): Promise<void> {
    const old = this.#grid;
    this.#writeGrid(file, agents);
    this.#startBoxes("--join");
    await this.#released.ovid("apply", old.file, file, "--yes", "--delete-data", "--rehearse", "0");
    await this.#released.kill(old.boxes.filter((box) => !this.#grid.boxes.includes(box)));
  }

  async #readAgent(agent: string): Promise<StoredAgent> {
    const { tasks = [], answered = [] } = this.#agents[agent] ?? {};
    const asked = Object.values(this.#agents).flatMap(({ tasks }) => tasks)
      .flatMap(({ receiver }) => receiver?.agent === agent ? [receiver] : []);
    const diaries: StoredAgent["diaries"] = {};
    await this.#withClient(agent, async (client) => {
      for (const { key } of [...tasks, ...asked, { key: "relay" }]) {
        diaries[key] = await client.ask({ type: "read", key });
      }
    });
    return { boxes: boxesOf(this.#entries[agent] ?? keyed), tasks, answered, diaries };
  }

  /** Kills the boxes, and stores their data; with `backup`, also a backup from just before. */
  async keep(name: string, backup?: string): Promise<void> {
    const agents: Record<string, StoredAgent> = {};
    for (const agent in this.#agents) agents[agent] = await this.#readAgent(agent);
    if (backup !== undefined) await this.#released.ovid("backup", this.#grid.file, "backup");
    await this.#released.kill();
    const all = Object.entries(readFiles(this.#folder));
    const write = (name: string, without: string, grids: ServiceArchive["grids"]) => {
      const files = Object.fromEntries(all.filter(([path]) => !path.startsWith(without)));
      const archive = { grids, files, agents, relay: this.#relay, starts: times.starts };
      writeArchive(`${release}_service_${name}`, archive);
      console.log(`wrote ${name}`);
    };
    write(name, "backup/", this.#grids);
    if (backup !== undefined) write(backup, ".ovid/", [this.#grid]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#released[Symbol.asyncDispose]();
  }
}

const [a = "", b = "", c = "", d = "", e = ""] = freePorts(5).map((port) => `127.0.0.1:${port}`);

/** Two archives: one with only a journal, and one with an upgrade, a snapshot and a journal. */
async function writeUnchanged(name: string, agents: Entries): Promise<void> {
  const boxes = new Set(Object.values(agents).flatMap(boxesOf));
  const fillers = Object.fromEntries([...boxes].map((box, i) => [`filler${i}`, { ...plain, box }]));
  {
    await using project = new Project();
    await project.found(agents);
    await project.round(1);
    await project.round(2);
    await project.keep(`${name}_journal`);
  }
  await using project = new Project();
  await project.found({ ...agents, ...fillers });
  await project.round(1, Object.keys(agents));
  await project.upgrade();
  await project.checkpoint();
  await project.snapshot(Object.keys(fillers));
  await project.round(2, Object.keys(agents));
  await project.keep(`${name}_snapshot`, boxes.size === 1 ? `${name}_backup` : undefined);
}

async function writeChanged(): Promise<void> {
  await using project = new Project();
  const first = {
    moved: { ...keyed, box: a },
    replicated: { ...plain, box: b },
    regrouped: { ...keyed, boxes: [a, b, c] },
    resharded: { ...keyed, boxes: [a, b, c], ...shards(2) },
    gathered: { ...keyed, boxes: [a, b, c], ...paxos, ...shards(2) },
  };
  await project.found({ ...first, removed: { ...plain, box: a } });
  await project.round(1, Object.keys(first));
  const second = {
    ...first,
    replicated: { ...plain, boxes: [a, b, d], ...paxos },
    regrouped: { ...keyed, boxes: [a, b, d] },
    resharded: { ...keyed, boxes: [a, b, d], ...shards(3) },
    added: { ...keyed, boxes: [a, b, d] },
  };
  await project.apply("second.json", second);
  // Box c leaves. Box e gets agents and loses none, so it writes no snapshot, and its journal has what has arrived.
  await project.apply("third.json", {
    ...second,
    moved: { ...keyed, box: e },
    gathered: { ...keyed, box: e },
  });
  await project.round(2);
  await project.keep("changed", "changed_backup");
}

const boxes = [a, b, c];
const writers: Record<string, () => Promise<void>> = {
  one: () => writeUnchanged("one", { keyed: { ...keyed, box: a }, plain: { ...plain, box: a } }),
  three: () =>
    writeUnchanged("three", {
      keyed_vr: { ...keyed, boxes },
      plain_vr: { ...plain, boxes },
      keyed_paxos: { ...keyed, boxes, ...paxos },
      plain_paxos: { ...plain, boxes, ...paxos },
      keyed_shards: { ...keyed, boxes, ...shards(2) },
      plain_shards: { ...plain, boxes, ...paxos, ...shards(2) },
    }),
  changed: writeChanged,
};

for (const name of wanted.length > 0 ? wanted : Object.keys(writers)) await writers[name]?.();
Deno.exit(0);
