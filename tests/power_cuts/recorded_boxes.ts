// Real boxes under recorder.c, with a client that notes when each write was acknowledged. A box
// that ends by itself starts again, as under systemd.

import { assert } from "@std/assert";
import { fromFileUrl } from "@std/path";
import { AgentClient } from "ovid/client";
import { compactBoxes } from "../../admin/compact.ts";
import { withGridSecret } from "../../admin/keys/secret.ts";
import { checkGridFile } from "../../admin/load.ts";
import { nativeTcp } from "../../transport/native_tcp.ts";
import { pause } from "../../transport/pause.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";
import { Running, Workspace } from "../e2e/shared/support.ts";
import { eventually } from "../eventually.ts";
import { cacheAfter, writeImage } from "./disk.ts";
import { type Fault, writePlan } from "./faults.ts";
import type { Neighbour } from "./neighbour.ts";
import type note from "./note.ts";
import { type Call, Recording } from "./recording.ts";

/** A write, with the moments of the recording at which it was sent and acknowledged. */
export interface Write {
  readonly key: string;
  /** Empty for a deletion. */
  readonly text: string;
  readonly sentAt: number;
  acknowledgedAt: number;
}

/** A backup that has reported success, with the moments at which it began and ended. */
export interface Backup {
  readonly begunAt: number;
  readonly endedAt: number;
}

/** The owners of calls beside the boxes, which have their indexes. */
export const owners = { backup: 100, neighbour: 101 } as const;

export const backupFolder = "backup";

/** A note fills about one page of a store. */
const textLength = 4000;

/** How long an operator waits before repeating a compaction that has failed. */
const compactAgainMs = 250;

const fileOf = (name: string): string => fromFileUrl(import.meta.resolve(name));

/** The files that `writeProject` writes, which are not recorded. */
export const projectFiles: readonly string[] = ["grid.json", "note.ts"];

export function writeProject(workspace: Workspace, boxes: readonly string[]): void {
  const notes = { type: "./note.ts", ...boxes.length > 1 ? { boxes } : { box: boxes[0] } };
  Deno.writeTextFileSync(workspace.file("grid.json"), JSON.stringify({ notes }));
  Deno.copyFileSync(fileOf("./note.ts"), workspace.file("note.ts"));
}

/** What stopped boxes have done so far. Other boxes can go on from there, one grid at a time. */
export interface Past {
  readonly addresses: readonly string[];
  readonly calls: readonly Call[];
  readonly writes: readonly Write[];
}

export interface RecordedBoxesOptions {
  /** From `buildRecorder`. */
  readonly recorder: string;
  /** For a canary: a shell pattern of the files on which Ovid's own writes do nothing. */
  readonly unwritten?: string | undefined;
}

export class RecordedBoxes extends RealBoxes {
  /** Has the recording and the plans, which must not be recorded themselves. */
  readonly #aside = this.adopt(new Workspace());
  readonly recording: Recording;
  readonly writes: Write[];
  backup: Backup | undefined;
  readonly #options: RecordedBoxesOptions;
  readonly #client: AgentClient<typeof note>;
  readonly #neighbours = new Map<string, { kind: Neighbour; running: Running }>();
  #isOver = false;

  constructor({ addresses, calls, writes }: Past, options: RecordedBoxesOptions) {
    super({ boxes: addresses });
    this.recording = this.adopt(new Recording(this.#aside.file("recording"), calls));
    this.writes = [...writes];
    writeImage(cacheAfter(calls), this.workspace.path);
    this.#options = options;
    writeProject(this.workspace, this.addresses);
    for (const owner of [...this.addresses.keys(), ...Object.values(owners)]) this.plan(owner, []);
    for (const box of this.addresses) this.#supervise(box, ...calls.length === 0 ? ["--new"] : []);
    const client = { agent: "notes", boxes: this.addresses, deadlineMs: 120_000 };
    this.#client = this.adopt(new AgentClient<typeof note>(client));
  }

  /** Makes these calls of a process fail, one after the other. */
  plan(owner: number, faults: readonly Fault[]): void {
    writePlan(this.#aside.file(`plan-${owner}`), faults);
  }

  /** Gives new texts to these notes, and deletes those. */
  async write(changed: readonly string[], deleted: readonly string[] = []): Promise<void> {
    await Promise.all([...changed, ...deleted].map(async (key) => {
      const text = deleted.includes(key) ? "" : "".padEnd(textLength, `${this.writes.length} `);
      const write = { key, text, sentAt: this.recording.now, acknowledgedAt: Infinity };
      this.writes.push(write);
      await this.#client.ask({ type: "write", key, text });
      write.acknowledgedAt = this.recording.now;
    }));
  }

  /** Does what `ovid compact` does, until it has succeeded on each box. */
  async compact(): Promise<void> {
    const { grid } = await checkGridFile("compact", this.grid);
    const transport = withGridSecret(nativeTcp, grid);
    await eventually("a compaction succeeds", async () => {
      const done = await compactBoxes(grid.boxes, { transport, addressOf: (box) => box });
      if (done.boxes.every(({ missed }) => missed.size === 0)) return true;
      await pause(compactAgainMs);
    }, 120_000);
  }

  /** Runs `ovid backup`, which may fail. */
  async backUp(): Promise<void> {
    const begunAt = this.recording.now;
    this.env = this.#environmentOf(owners.backup);
    const { success } = await this.run("backup", this.grid, backupFolder).end();
    if (success) this.backup = { begunAt, endedAt: this.recording.now };
  }

  /** Stops each box gracefully, and waits until its next process has been started. */
  async restart(): Promise<void> {
    const old = [...this.running];
    for (const [, running] of old) running.kill("SIGTERM");
    const isReplaced = () => old.every(([box, running]) => this.running.get(box) !== running);
    await eventually("the boxes have stopped", isReplaced);
  }

  /** Opens each store in another process. A `writable` one closes it while its box is down. */
  async addNeighbours(kind: Neighbour): Promise<void> {
    await Promise.all(this.addresses.map(async (box) => {
      const [store] = this.storesOf(box);
      assert(store !== undefined, `${box} has a store`);
      const line = ["run", "-A", "--no-config", fileOf("./neighbour.ts"), store, kind];
      const env = this.#environmentOf(owners.neighbour);
      const running = this.adopt(new Running([], { line, env }));
      this.#neighbours.set(box, { kind, running });
      await running.until("the store is open", () => running.stdout.includes("open"));
    }));
  }

  async removeNeighbours(): Promise<void> {
    await Promise.all(this.addresses.map((box) => this.#removeNeighbour(box)));
  }

  /** Ends the boxes for good, which completes the recording. */
  async end(signal: Deno.Signal): Promise<void> {
    this.#isOver = true;
    await this.#client.close();
    for (const running of this.running.values()) running.kill(signal);
    await Promise.all(this.running.values().map((running) => running.end()));
  }

  override [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    return super[Symbol.asyncDispose]();
  }

  #supervise(box: string, ...flags: string[]): void {
    this.env = this.#environmentOf(this.addresses.indexOf(box));
    void this.startBox(box, ...flags).end().then(async () => {
      if (this.#neighbours.get(box)?.kind === "writable") await this.#removeNeighbour(box);
      if (!this.#isOver) this.#supervise(box);
    });
  }

  async #removeNeighbour(box: string): Promise<void> {
    const running = this.#neighbours.get(box)?.running;
    await running?.endInput();
    await running?.end();
    this.#neighbours.delete(box);
  }

  #environmentOf(owner: number): Record<string, string> {
    const { recorder, unwritten } = this.#options;
    return {
      LD_PRELOAD: recorder,
      RECORDER_ROOT: Deno.realPathSync(this.workspace.path),
      RECORDER_FILE: this.recording.path,
      RECORDER_PLAN: this.#aside.file(`plan-${owner}`),
      RECORDER_OWNER: String(owner),
      ...unwritten && { RECORDER_UNWRITTEN: unwritten },
    };
  }
}
