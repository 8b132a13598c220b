// One turn of a product: new servers, alone on the machine, and one program that calls them through the product's client.

import { fromFileUrl, join } from "@std/path";
import * as esbuild from "esbuild";
import { Process } from "../../../master/bench/process.ts";
import { bundleClient } from "../../../tools/binary/bundle.ts";
import { pause } from "../../../transport/pause.ts";
import { flushed } from "./flushed.ts";
import type { Product, Site } from "./products.ts";
import type { Load, Measured, Work } from "./program/callers.ts";
import { countProcessorTime, memoryOf } from "./usage.ts";

/** Writes what Node runs into a folder: the programs, and `ovid/client` as the npm package has it. */
export async function writePrograms(folder: string): Promise<void> {
  await Deno.writeFile(join(folder, "client.mjs"), await bundleClient());
  await esbuild.build({
    entryPoints: ["main", "restate_handlers"].map((name) =>
      fromFileUrl(import.meta.resolve(`./program/${name}.ts`))
    ),
    ...{ bundle: true, format: "esm", platform: "node", target: "node18" },
    ...{ outdir: folder, outExtension: { ".js": ".mjs" } },
  });
  await esbuild.stop();
}

/** The callers of a warm-up, and the most callers of any row. */
const warmUpCalls = 64;
export const mostCalls = 1024;

const loneWarmUpFactor = 5;

export class Turn implements AsyncDisposable {
  /** From the start of the servers to the answer to the first write, in milliseconds. */
  readonly firstWriteMs: number;
  readonly #stack: AsyncDisposableStack;
  readonly #program: Process;
  readonly #pids: readonly number[];
  readonly #folder: string;
  readonly #warm = new Set<Work>();

  private constructor(
    stack: AsyncDisposableStack,
    program: Process,
    pids: number[],
    folder: string,
    firstWriteMs: number,
  ) {
    this.#stack = stack;
    this.#program = program;
    this.#pids = pids;
    this.#folder = folder;
    this.firstWriteMs = firstWriteMs;
  }

  static async begin(product: Product, site: Omit<Site, "folder">): Promise<Turn> {
    await using stack = new AsyncDisposableStack();
    const folder = Deno.makeTempDirSync({ prefix: "ovid-peers-" });
    stack.defer(() => Deno.removeSync(folder, { recursive: true }));
    const { programs, packages } = site;
    const args = [
      join(programs, "main.mjs"),
      product.client,
      join(programs, "client.mjs"),
      packages,
    ];
    const program = stack.use(new Process({ command: "node", args }));
    // The program's own start is not that of the servers.
    await program.hear();
    const { addresses, commands } = product.servers({ ...site, folder });
    const began = performance.now();
    const servers = commands.map((command) => stack.use(new Process(command)));
    // A server that ends says more than its client could.
    const ends = servers.map(async (server) => {
      for (;;) await server.hear();
    });
    await Promise.race([program.ask(JSON.stringify(addresses)), ...ends]);
    return new Turn(
      stack.move(),
      program,
      servers.map(({ pid }) => pid),
      folder,
      performance.now() - began,
    );
  }

  /** The servers' processor time in milliseconds a second, once they have settled. */
  async idle(ms: number): Promise<number> {
    await pause(ms);
    const counted = countProcessorTime(this.#pids);
    await pause(2 * ms);
    return counted();
  }

  /** The servers' memory in MB. */
  memory(): number {
    return memoryOf(this.#pids);
  }

  /** Lets the servers finish the work that earlier writes have left. */
  async settle(): Promise<void> {
    const lastKey = crypto.randomUUID();
    await this.run({ work: "settle", calls: 1, ms: 0, lastKey });
    await flushed(this.#folder, lastKey);
  }

  /** Measures a load. The first one of its work and lone calls follow a warm-up, and puts are read back afterwards. */
  async measure(load: Load, warmUpMs: number): Promise<Measured> {
    const { work, calls, keys = calls } = load;
    if (work === "get" && !this.#warm.has("get")) {
      await this.run({ work: "put", calls: warmUpCalls, keys: mostCalls, ms: 0 });
    }
    if (!this.#warm.has(work)) await this.run({ work, calls: warmUpCalls, ms: warmUpMs });
    this.#warm.add(work);
    // Code that runs once for each batch is still cold after many concurrent calls.
    if (calls === 1) await this.run({ work, calls, ms: loneWarmUpFactor * warmUpMs });
    const measured = await this.run(load);
    if (work === "put") {
      await this.run({ work: "get", calls: Math.min(calls, warmUpCalls), keys, ms: 0 });
    }
    return measured;
  }

  async run(load: Load): Promise<Measured> {
    return JSON.parse(await this.#program.ask(JSON.stringify(load)));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }
}
