// Starts boxes on what a power cut has left, and looks for each acknowledged write. The boxes run
// in this process, which costs a fraction of a start of the executable.

import { readdirSync } from "node:fs";
import { equal } from "@std/assert";
import { AgentClient } from "ovid/client";
import { type LoadedGrid, loadGrid, restoreGrid, startBox } from "ovid/grid";
import type { Box } from "../../box/box.ts";
import { messageOf } from "../../core/error.ts";
import { Workspace } from "../e2e/shared/support.ts";
import { type Image, writeImage } from "./disk.ts";
import { type default as note, rowsOf } from "./note.ts";
import { backupFolder, projectFiles, type Write, writeProject } from "./recorded_boxes.ts";

/** The texts that each note may have. */
export type Allowed = ReadonlyMap<string, readonly string[]>;

/** A replica would hide its damage by a copy from the others, so the log counts too. */
const damagePattern = /store\.(corrupt|damaged|lost|salvag)|is damaged|older than/;

/** A note has its last acknowledged text, or a later one that has been sent. */
export function allowedBy(
  writes: readonly Write[],
  acknowledgedBy: number,
  sentBy: number,
): Allowed {
  return new Map(
    Map.groupBy(writes, ({ key }) => key).entries().map(([key, all]) => {
      const last = all.findLastIndex(({ acknowledgedAt }) => acknowledgedAt <= acknowledgedBy);
      const open = all.slice(last + 1).filter(({ sentAt }) => sentAt <= sentBy);
      return [key, [all[last]?.text ?? "", ...open.map(({ text }) => text)]];
    }),
  );
}

export interface Expectation {
  readonly allowed: Allowed;
  /** Whether the boxes start from the image's backup, and not from their own files. */
  readonly isRestored: boolean;
}

export class Judge implements Disposable {
  readonly #workspace = new Workspace();
  readonly #boxes: readonly string[];
  #grid: Promise<LoadedGrid> | undefined;

  /** @param boxes The addresses of the recorded boxes, which must have ended. */
  constructor(boxes: readonly string[]) {
    this.#boxes = boxes;
    writeProject(this.#workspace, boxes);
  }

  /** Returns what is lost, or undefined if each note has an allowed text, and the rows of that text. */
  async findLoss(image: Image, { allowed, isRestored }: Expectation): Promise<string | undefined> {
    const workspace = this.#workspace;
    const grid = await (this.#grid ??= loadGrid(workspace.file("grid.json")));
    for (const name of readdirSync(workspace.path)) {
      if (!projectFiles.includes(name)) Deno.removeSync(workspace.file(name), { recursive: true });
    }
    const used = image.entries().filter(([path]) => isRestored === path.startsWith(backupFolder));
    writeImage(new Map(used), workspace.path);
    try {
      if (isRestored) await restoreGrid(grid, workspace.file(backupFolder));
      return await this.#readNotes(grid, allowed);
    } catch (error) {
      return messageOf(error);
    }
  }

  async #readNotes(grid: LoadedGrid, allowed: Allowed): Promise<string | undefined> {
    await using stack = new AsyncDisposableStack();
    const damage = Promise.withResolvers<string>();
    const hear = (line: string): void => void (damagePattern.test(line) && damage.resolve(line));
    const log = { debug() {}, info: hear, warn: hear, error: damage.resolve };
    const started: Box[] = [];
    for (const box of this.#boxes) {
      const running = await startBox(grid, box, { log, join: false });
      started.push(running.box);
      void running.ended.then((end) =>
        end.why === "failed" && damage.resolve(messageOf(end.error))
      );
      stack.defer(async () => {
        await running.box.close();
        await running.ended;
      });
    }
    const options = { agent: "notes", boxes: this.#boxes, deadlineMs: 60_000 };
    const client = stack.use(new AgentClient<typeof note>(options));
    const checks = async () => await findDamage(started) ?? await findWrongNotes(client, allowed);
    return await Promise.race([damage.promise, checks()]);
  }

  [Symbol.dispose](): void {
    this.#workspace[Symbol.dispose]();
  }
}

/** Only a leader answers for the notes, so every store is checked on its own too. */
async function findDamage(boxes: readonly Box[]): Promise<string | undefined> {
  await Promise.all(boxes.map((box) => box.scrub()));
  return boxes.flatMap((box) => box.host.agents.flatMap((id) => box.storeTroubleOf(id) ?? []))[0];
}

async function findWrongNotes(
  client: AgentClient<typeof note>,
  allowed: Allowed,
): Promise<string | undefined> {
  const found = await Promise.all(Array.from(allowed, async ([key, texts]) => {
    const { text, rows, count } = await client.ask({ type: "read", key });
    const hasRows = equal(rows, rowsOf(key, text)) && count === rows.length;
    return texts.includes(text) && hasRows ? [] : key;
  }));
  const wrong = found.flat();
  if (wrong.length > 0) {
    return `${wrong.length} notes have a wrong text or wrong rows, such as ${wrong[0]}`;
  }
}
