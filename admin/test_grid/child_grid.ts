// The boxes of `startGrid`. They get the path of the real grid file, to find its code and packages, but another text.

// deno-lint-ignore-file ovid/no-flags -- It runs the command.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { AgentClient } from "../../client/agent_client.ts";
import { messageOf } from "../../core/error.ts";
import type { BoxId } from "../../core/id.ts";
import { nodeTcp } from "../../transport/node_tcp.ts";
import { pause } from "../../transport/pause.ts";
import { askStatus } from "../ask_status.ts";
import { gridError } from "../error.ts";
import { fileNameOf } from "../folders.ts";
import { BoxProcess } from "./box_process.ts";
import { DataFolder } from "./data_folder.ts";
import { type LocalGrid, localGrid } from "./local_grid.ts";
import type { StartGridOptions, TestGrid } from "./options.ts";
import { requireOptions } from "../../core/text/option_table.ts";
import { agentClientOptions } from "../../client/agent_options.ts";

const lookMs = 50;

export class ChildGrid implements TestGrid {
  readonly boxes: readonly string[];
  readonly #folder = new DataFolder();
  readonly folder: string = this.#folder.path;
  readonly #local: LocalGrid;
  readonly #options: StartGridOptions;
  readonly #running = new Map<string, BoxProcess>();
  readonly #clients: { close(): Promise<void> }[] = [];
  readonly #stopped = new AbortController();

  static async start(file: string | URL, options: StartGridOptions): Promise<ChildGrid> {
    const path = `${file}`.startsWith("file:") ? fileURLToPath(file) : `${file}`;
    const local = await localGrid(path);
    const grid = new ChildGrid(local, options);
    try {
      writeFileSync(join(grid.folder, "grid.json"), local.text);
      for (const box of grid.boxes) grid.#spawn(box, ["--new"]);
      await Promise.all(grid.boxes.map((box) => grid.#awaitReady(box)));
      return grid;
    } catch (error) {
      await grid.stop();
      throw error;
    }
  }

  private constructor(local: LocalGrid, options: StartGridOptions) {
    this.#local = local;
    this.#options = options;
    this.boxes = local.grid.boxes;
  }

  readonly address: TestGrid["address"] = (box) => lookUp("box", box, this.#local.addresses);

  readonly url: TestGrid["url"] = (gateway) => {
    const { gateways } = this.#local;
    const [first = ""] = gateways.keys();
    return `http://${lookUp("gateway", gateway ?? first, gateways).address}`;
  };

  readonly client: TestGrid["client"] = (agent, options) => {
    const { agent: _agent, boxes: _boxes, ...known } = agentClientOptions;
    requireOptions("create a client", options, known);
    this.#stopped.signal.throwIfAborted();
    const boxes = lookUp("agent", agent, this.#local.homes).map(this.address);
    return this.#keep(new AgentClient({ transport: nodeTcp, ...options, agent, boxes }));
  };

  readonly kill: TestGrid["kill"] = async (box, signal = "SIGKILL") => {
    await lookUp("box", box, this.#running).kill(signal);
  };

  readonly restart: TestGrid["restart"] = async (box) => {
    await this.kill(box);
    // Another call may have started it meanwhile.
    if (this.#running.get(box)?.end !== undefined) this.#spawn(box, []);
    await this.#awaitReady(box);
  };

  readonly stop: TestGrid["stop"] = async () => {
    this.#stopped.abort(new Error("Cannot use a grid that was stopped"));
    await Promise.all(this.#clients.splice(0).map((client) => client.close()));
    await Promise.all(Array.from(this.#running.values(), (child) => child.kill("SIGKILL")));
    await this.#folder.remove();
  };

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  #keep<Client extends { close(): Promise<void> }>(client: Client): Client {
    this.#clients.push(client);
    return client;
  }

  #spawn(box: string, flags: readonly string[]): void {
    this.#stopped.signal.throwIfAborted();
    const args = [
      this.#local.grid.file,
      this.address(box),
      `--grid-text=${join(this.folder, "grid.json")}`,
      `--data=${join(this.folder, fileNameOf(box))}`,
      // A public gateway may have relied on certificates.
      "--insecure",
      ...flags,
    ];
    this.#running.set(box, new BoxProcess(box, args, this.#options));
    this.#folder.setWriters([...this.#running.values()].flatMap((child) => child.processId ?? []));
  }

  async #awaitReady(box: string): Promise<void> {
    const { deadlineMs = 60_000 } = this.#options;
    const child = lookUp("box", box, this.#running);
    const endsAt = performance.now() + deadlineMs;
    for (let problem; (problem = await this.#problemOf(box)) !== undefined;) {
      if (child.end !== undefined || performance.now() > endsAt) {
        const why = child.end ?? `it is not ready after ${deadlineMs} ms: ${problem}`;
        const lines = [`Cannot start box ${box}: ${why}`, ...child.lines];
        throw gridError("start.failed", lines.join("\n"));
      }
      await pause(lookMs, this.#stopped.signal);
      this.#stopped.signal.throwIfAborted();
    }
  }

  /** Why a box is not ready. It need not wait for boxes that have ended. */
  async #problemOf(box: string): Promise<string | undefined> {
    const address = this.address(box);
    const answer = await askStatus(nodeTcp, address as BoxId, address);
    if ("fault" in answer) return answer.fault;
    const alive = this.boxes.filter((each) => this.#running.get(each)?.end === undefined)
      .map(this.address);
    const { awaits, links } = answer.status;
    const unlinked = links.filter(({ peer, up }) => !up && alive.includes(peer));
    const awaited = [...awaits, ...unlinked.map(({ peer }) => `a link to ${peer}`)];
    if (awaited.length > 0) return `it waits for ${awaited.join(", ")}`;
    try {
      for (const gateway of this.#local.gateways.values()) {
        if (gateway.box === box) {
          (await nodeTcp.dial(gateway.address, this.#stopped.signal)).close();
        }
      }
    } catch (error) {
      return messageOf(error);
    }
  }
}

function lookUp<T>(what: string, name: string, known: ReadonlyMap<string, T>): T {
  const found = known.get(name);
  if (found !== undefined) return found;
  const names = [...known.keys()].join(", ") || "none";
  const cannot = `Cannot find ${what} ${JSON.stringify(name)}`;
  throw gridError("option.invalid", `${cannot}: the grid has ${names}`);
}
