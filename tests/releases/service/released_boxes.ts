// The processes of a release, in a temporary folder and at a chosen time of day. The writers of archives use them.

import { fromFileUrl, join } from "@std/path";
import { eventually } from "../../eventually.ts";

const realNow = Date.now;
const shiftedDate = fromFileUrl(new URL("shifted_date.ts", import.meta.url));

export const sleep = (ms: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, ms));

/** A request to append `records` records of `length` characters that change no state. */
type Fill = { type: "fill"; key: string; records: number; length: number };

export class ReleasedBoxes implements AsyncDisposable {
  readonly #root = Deno.makeTempDirSync({ prefix: "ovid-release-" });
  readonly folder: string = join(this.#root, "project");
  readonly #shiftFile = join(this.#root, "shift");
  readonly #running = new Map<string, Deno.ChildProcess>();
  /** The folder with the sources of the release that new processes run. */
  source: string;

  constructor(source: string, date: number) {
    this.source = source;
    Deno.mkdirSync(this.folder);
    this.setDate(date);
  }

  /** Sets the time of day of the release's processes, and of this one. */
  setDate(date: number): void {
    const shift = date - realNow();
    Deno.writeTextFileSync(`${this.#shiftFile}.new`, `${shift}`);
    Deno.renameSync(`${this.#shiftFile}.new`, this.#shiftFile);
    Date.now = () => realNow() + shift;
  }

  #spawn(...args: string[]): Deno.ChildProcess {
    const flags = ["-A", "--no-check", "--preload", shiftedDate];
    const program = ["-c", join(this.source, "deno.json"), join(this.source, "cli/main.ts")];
    return new Deno.Command(Deno.execPath(), {
      args: ["run", ...flags, ...program, ...args],
      cwd: this.folder,
      stdin: "piped",
      env: { OVID_DATE_SHIFT_FILE: this.#shiftFile },
    }).spawn();
  }

  async ovid(...args: string[]): Promise<void> {
    if (!(await this.#spawn(...args).status).success) throw new Error(`Cannot ${args.join(" ")}`);
  }

  /** Starts those of the boxes that do not run yet. */
  start(file: string, boxes: readonly string[], ...flags: string[]): void {
    for (const box of boxes.filter((box) => !this.#running.has(box))) {
      this.#running.set(box, this.#spawn("box", file, box, ...flags));
    }
  }

  async kill(boxes: readonly string[] = [...this.#running.keys()]): Promise<void> {
    const children = boxes.flatMap((box) => this.#running.get(box) ?? []);
    for (const box of boxes) this.#running.delete(box);
    await Promise.allSettled(children.map((child) => Promise.try(() => child.kill("SIGKILL"))));
    await Promise.all(children.map((child) => child.status));
  }

  /** Asks an agent on a box to append, until that box has written another snapshot. */
  async snapshot(box: string, ask: (request: Fill) => Promise<unknown>): Promise<void> {
    const folder = join(this.folder, ".ovid/grid", box.replace(":", "_"), "journal");
    const journals = () =>
      Array.from(Deno.readDirSync(folder), ({ name }) => name)
        .filter((name) => name.startsWith("journal-")).join();
    const before = journals();
    while (journals() === before) {
      await ask({ type: "fill", key: "fill", records: 100, length: 50_000 });
      // Without a pause, the next filler would be in the new journal.
      await sleep(300);
    }
    await eventually("a snapshot", () => !journals().includes(before));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    Deno.removeSync(this.#root, { recursive: true });
  }
}
