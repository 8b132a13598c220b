// Keeps what the nodes of `ovid maelstrom` write to standard error, in a file for each.

import { join } from "@std/path";
import { ignoreOvidFolder } from "../../admin/git/ignore_data.ts";
import { quote } from "../../core/text/wording.ts";
import { describeFileError, fileError } from "../shell/files.ts";
import { printError } from "../shell/output.ts";

/** Nodes often log each message, and a write for each line would slow the network down. */
const bufferLengthMax = 16 * 1024;

interface Log {
  readonly path: string;
  buffer: string;
  /** How many more characters the log may take; negative once it is cut off. */
  room: number;
}

export class NodeLogs implements Disposable {
  readonly #logs = new Map<string, Log>();
  /** Whether any node has logged anything. */
  isUsed = false;

  /**
   * Makes an empty file for each node.
   *
   * @throws {UsageError} if that is not possible.
   */
  constructor(readonly dir: string, nodes: readonly string[], lengthMax = 256 * 2 ** 20) {
    try {
      Deno.mkdirSync(dir, { recursive: true });
      ignoreOvidFolder(dir);
      for (const node of nodes) {
        const path = join(dir, `${node}.log`);
        Deno.writeTextFileSync(path, "");
        this.#logs.set(node, { path, buffer: "", room: lengthMax });
      }
    } catch (error) {
      throw fileError(`write logs to ${quote(dir)}`, error, "folder");
    }
  }

  add(node: string, line: string): void {
    const log = this.#logs.get(node);
    if (log === undefined || log.room < 0) return;
    this.isUsed = true;
    log.room -= line.length + 1;
    log.buffer += log.room < 0 ? "ovid: this log is too long, the rest is dropped\n" : `${line}\n`;
    if (log.buffer.length > bufferLengthMax) flush(log);
  }

  [Symbol.dispose](): void {
    this.#logs.forEach(flush);
  }
}

/** Writes the buffer to its file. If that fails, as on a full disk, only the log ends. */
function flush(log: Log): void {
  try {
    if (log.buffer !== "") Deno.writeTextFileSync(log.path, log.buffer, { append: true });
  } catch (error) {
    printError(
      `ovid: warning: ${quote(log.path)} ends early: ${describeFileError(error, "folder")}`,
    );
    log.room = -1;
  }
  log.buffer = "";
}
