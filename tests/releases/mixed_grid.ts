// Three boxes, each of which runs either a release or today's sources.

import { assertEquals } from "@std/assert";
import { fromFileUrl } from "@std/path";
import { freePorts, ovidCommand, Running, Workspace } from "../e2e/shared/support.ts";
import { readFiles, writeFiles } from "./data_archive.ts";

export class MixedGrid implements AsyncDisposable {
  readonly boxes: string[] = freePorts(3).map((port) => `127.0.0.1:${port}`);
  readonly project: Workspace = new Workspace();
  readonly #running = new Map<string, Running>();

  /**
   * @param release The folder with the sources of the release.
   * @param folder The files of the project, relative to this file.
   */
  constructor(readonly release: string, folder: string, agentsOn: (boxes: string[]) => object) {
    this.writeProject(folder);
    const grid = JSON.stringify({ agents: agentsOn(this.boxes) });
    Deno.writeTextFileSync(this.project.file("grid.json"), grid);
  }

  /** Copies the files of a folder, relative to this file, over those of the project. */
  writeProject(folder: string): void {
    writeFiles(this.project.path, readFiles(fromFileUrl(new URL(folder, import.meta.url))));
  }

  /** Starts boxes, and waits until they are ready. */
  async start(boxes: readonly string[], build: "old" | "new"): Promise<void> {
    const cwd = this.project.path;
    const sources = build === "old" ? this.release : undefined;
    for (const box of boxes) {
      const { command, args: line } = ovidCommand(
        ["box", "grid.json", box, "--supervised", ...this.#running.has(box) ? [] : ["--new"]],
        sources,
      );
      this.#running.set(box, new Running([], { cwd, command, line }));
    }
    for (const box of boxes) {
      const args = ["status", "grid.json", box, "--ready", "--wait", "60000"];
      const { command, args: line } = ovidCommand(args, sources);
      await using status = new Running([], { cwd, command, line });
      assertEquals((await status.end()).code, 0, status.stdout + status.stderr + this.logs);
    }
  }

  async stop(boxes: readonly string[], signal: Deno.Signal): Promise<void> {
    for (const box of boxes) this.#running.get(box)?.kill(signal);
    for (const box of boxes) await this.#running.get(box)?.end();
  }

  /** The end of what each box has printed since its latest start. */
  get logs(): string {
    return Array.from(
      this.#running,
      ([box, { stdout, stderr }]) => `\n${box}:\n${(stdout + stderr).slice(-4000)}`,
    ).join("");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop(this.boxes, "SIGKILL");
    this.project[Symbol.dispose]();
  }
}
