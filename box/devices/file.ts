// The device `file`: agents append lines to files below the box's data folder, or replace them. If any step fails, the
// file keeps its old contents, the agent is told, and the next change is tried as usual.

import { dirname, isAbsolute, join, normalize } from "@std/path";
import type { DeviceEvents, FileOutput } from "../../core/contract/devices.ts";
import { messageOf } from "../../core/error.ts";
import type { AgentId } from "../../core/id.ts";
import { ownerOnly } from "../owner_only.ts";
import { writeText } from "../streams.ts";

/** How many characters may wait for the disk, in all files of a box; further output fails. */
export const fileCharactersMax: number = 64 << 20;

/** The file operations of the device. Tests replace them to make any of them fail. */
export type DeviceFiles = Pick<typeof Deno, "mkdir" | "open" | "rename" | "remove">;

export interface FileDeviceOptions {
  /** The folder for files; undefined for a box without a data folder, whose outputs fail. */
  readonly folder: string | undefined;
  readonly event: (agent: AgentId, event: DeviceEvents["file"]) => void;
  /** The wall clock, for timestamped lines. */
  readonly date: () => Date;
  /** Default: the system's. */
  readonly files?: DeviceFiles;
  /** Default: {@linkcode fileCharactersMax}. */
  readonly charactersMax?: number;
}

interface Change {
  readonly agent: AgentId;
  /** Whether the text is appended or replaces the file. */
  readonly append: boolean;
  readonly text: string;
}

/** Carries out the file outputs of agents. */
export class FileDevice {
  readonly #options: FileDeviceOptions;
  readonly #changes = new Map<string, Change[]>();
  readonly #tasks = new Map<string, Promise<void>>();
  #waitingCharacters = 0;

  constructor(options: FileDeviceOptions) {
    this.#options = options;
  }

  takeOutput(agent: AgentId, output: FileOutput): void {
    const { folder, date, charactersMax = fileCharactersMax } = this.#options;
    const { path } = output;
    const inside = normalize(path);
    if (folder === undefined) return this.#failed(agent, path, "this box has no data folder");
    if (isAbsolute(inside) || /^\.\.([\\/]|$)/.test(inside)) {
      return this.#failed(agent, path, "expected a relative path below the box's data folder");
    }
    const text = output.type === "write"
      ? output.lines.map((line) => `${line}\n`).join("")
      : `${output.stamp ? `${date().toISOString()} ` : ""}${output.text}\n`;
    // An empty queue takes a change of any length.
    const characters = this.#waitingCharacters + text.length;
    if (this.#waitingCharacters > 0 && characters > charactersMax) {
      const reason = `more than ${charactersMax} characters wait for the disk`;
      return this.#failed(agent, path, reason);
    }
    this.#waitingCharacters = characters;
    const waiting = this.#changes.getOrInsert(inside, []);
    waiting.push({ agent, append: output.type !== "write", text });
    this.#tasks.getOrInsertComputed(
      inside,
      () => this.#work(join(folder, inside), inside, waiting),
    );
  }

  /** Resolves when every change so far has been carried out or has failed. */
  async flush(): Promise<void> {
    while (this.#tasks.size > 0) await Promise.all(this.#tasks.values());
  }

  async #work(file: string, inside: string, queue: Change[]): Promise<void> {
    while (queue.length > 0) {
      const waiting = queue.splice(0);
      try {
        await carryOut(this.#options.files ?? Deno, file, waiting);
      } catch (error) {
        for (const agent of new Set(waiting.map((each) => each.agent))) {
          this.#failed(agent, inside, messageOf(error));
        }
      }
      for (const { text } of waiting) this.#waitingCharacters -= text.length;
    }
    this.#changes.delete(inside);
    this.#tasks.delete(inside);
  }

  #failed(agent: AgentId, path: string, reason: string): void {
    this.#options.event(agent, { type: "failed", path, reason });
  }
}

/** Writes the changes to one file. Only the last replacement and the appends after it matter. */
async function carryOut(
  files: DeviceFiles,
  path: string,
  changes: readonly Change[],
): Promise<void> {
  const last = changes.findLastIndex(({ append }) => !append);
  const text = changes.slice(Math.max(last, 0)).map((change) => change.text).join("");
  await files.mkdir(dirname(path), { recursive: true, mode: ownerOnly.folder });
  await (last < 0 ? append : replace)(files, path, text);
}

async function append(files: DeviceFiles, path: string, text: string): Promise<void> {
  using file = await files.open(path, { create: true, append: true });
  const { size } = await file.stat();
  try {
    await writeText(file, text);
  } catch (error) {
    // Half a line would merge with the next one. If truncating fails too, there is nothing better to do.
    await file.truncate(size).catch(() => {});
    throw error;
  }
}

/** Replaces a file atomically: readers see the old file or the new one, even after a loss of power. */
async function replace(files: DeviceFiles, path: string, text: string): Promise<void> {
  const temporary = `${path}.new`;
  using file = await files.open(temporary, { create: true, write: true, truncate: true });
  try {
    await writeText(file, text);
    await file.syncData();
    await files.rename(temporary, path);
  } catch (error) {
    await files.remove(temporary).catch(() => {});
    throw error;
  }
}
