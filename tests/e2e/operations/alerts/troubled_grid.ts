// A grid of real boxes in which a test can cause troubles. Three boxes have the replicas. A fourth has an agent of its
// own, and a small disk that can fill and hang.

import { statfsSync } from "node:fs";
import { freePorts, programCommand, projectPath, Running } from "../../shared/support.ts";
import { RealBoxes } from "../../shared/real_boxes.ts";

const note = `import { defineAgent } from "ovid";
import { z } from "zod";
const call = z.object({ key: z.string(), rounds: z.int().default(0), fails: z.boolean().default(false) });
export default defineAgent({
  type: "note", keyedBy: "key", unknownFields: "drop",
  protocol: { put: call, pay: call, get: call, has: z.object({ hash: z.int() }) },
  requests: { put: "has", pay: "has" }, queries: { get: "has" },
  durable: z.object({ hash: z.int().default(0) }),
  on: {
    put({ durable: { hash } }, { rounds }, ctx) {
      for (let round = 0; round <= rounds; round++) hash = (Math.imul(hash, 31) + round + 1) | 0;
      ctx.update({ hash });
      ctx.answer({ type: "has", hash });
    },
    pay(_, { key, fails }, ctx) {
      if (fails) throw new Error("Cannot pay " + key);
      ctx.answer({ type: "has", hash: 0 });
    },
    get: ({ durable: { hash } }, _, ctx) => ctx.answer({ type: "has", hash }),
  },
});`;

const trip = `import { defineWorkflow } from "ovid";
import { z } from "zod";
export default defineWorkflow({
  type: "trip", unknownFields: "drop", input: z.object({ json: z.string() }), output: z.int(),
  fromClients: ["start", "cancel"],
  *run(flow, { json }) {
    yield* flow.sleep(1);
    return JSON.parse(json).length;
  },
});`;

const freeAddress = (): string => `127.0.0.1:${freePorts(1)[0]}`;

export class TroubledGrid implements AsyncDisposable {
  readonly boxes = new RealBoxes();
  readonly #workspace = this.boxes.workspace;
  readonly file = this.boxes.grid;
  readonly smallBox = freeAddress();
  /** For each box, the address of its metrics. */
  readonly targets: ReadonlyMap<string, string> = new Map(
    [...this.boxes.addresses, this.smallBox].map((box) => [box, freeAddress()]),
  );
  readonly #port = freePorts(1)[0];
  readonly #small: Running;

  constructor() {
    const boxes = this.boxes.addresses;
    const attrs = { port: this.#port, expose: ["notes", "trips", "drafts"], queueMs: 750 };
    const grid = {
      notes: { type: "./note.ts", boxes, shard: { by: "key", into: 2 } },
      trips: { type: "./trip.ts", boxes },
      drafts: { type: "./note.ts", box: this.smallBox },
      web: { type: "gateway", box: boxes[0], attrs },
    };
    Deno.writeTextFileSync(this.#workspace.file("note.ts"), note);
    Deno.writeTextFileSync(this.#workspace.file("trip.ts"), trip);
    Deno.writeTextFileSync(this.file, JSON.stringify(grid));
    for (const box of boxes) this.start(box, "--new");
    this.#small = this.boxes.adopt(this.#startSmallBox());
  }

  start(box: string, ...flags: string[]): void {
    this.boxes.startBox(box, `--metrics=${this.targets.get(box)}`, ...flags);
  }

  #startSmallBox(): Running {
    const flags = [`--metrics=${this.targets.get(this.smallBox)}`, "--data=disk/data"];
    const main = projectPath("cli/main.ts");
    const { command, args } = programCommand(main, ["box", this.file, this.smallBox, ...flags]);
    args.splice(args.indexOf(main), 0, "--preload", import.meta.resolve("./hanging_disk.ts"));
    const script = 'mkdir disk && mount -t tmpfs -o size=64m tmpfs disk && exec "$@"';
    const line = ["-rm", "sh", "-c", script, "sh", command, ...args];
    return new Running([], { command: "unshare", line, cwd: this.#workspace.path });
  }

  startBackup(): Running {
    return this.boxes.run("backup", this.file, this.#workspace.file("backup"), "--every", "1s");
  }

  /** Calls the gateway, and returns the status of its answer. */
  async post(path: string, body: object): Promise<number> {
    const response = await fetch(`http://127.0.0.1:${this.#port}/${path}`, {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify(body),
    });
    await response.bytes();
    return response.status;
  }

  /** The text of each box's metrics. */
  scrape(): Promise<string[]> {
    const read = async (target: string) => await (await fetch(`http://${target}/metrics`)).text();
    return Promise.all(this.targets.values().map(read));
  }

  /** Lets the small disk hang until the result is disposed. */
  hangDisk(): Disposable {
    return temporaryFile(this.#workspace.file("hang"), 0);
  }

  /** Leaves only so much room on the small disk, until the result is disposed. */
  fillDisk(freeBytes: number): Disposable {
    // The disk is mounted only in the box's namespace.
    const disk = `/proc/${this.#small.process.pid}/cwd/disk`;
    const { bavail, bsize } = statfsSync(disk);
    return temporaryFile(`${disk}/foreign-${freeBytes}`, bavail * bsize - freeBytes);
  }

  get logs(): string {
    return `${this.boxes.lastLines()}\n${this.#small.stderr}`;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.boxes[Symbol.asyncDispose]();
  }
}

function temporaryFile(path: string, bytes: number): Disposable {
  Deno.writeFileSync(path, new Uint8Array(bytes));
  return { [Symbol.dispose]: () => Deno.removeSync(path) };
}
