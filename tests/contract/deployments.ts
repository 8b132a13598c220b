// The probe in each way that it can be deployed, in the simulator and on real boxes in this process.

import { assert } from "@std/assert";
import { vrClient } from "../../agents/group/client/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { Box } from "../../box/box.ts";
import { memoryJournal, MemoryStore } from "../../box/journal/memory.ts";
import type { BoxStatus } from "../../box/operator/status.ts";
import { AgentClient } from "../../client/agent_client.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { parseGrid } from "../../core/config/parse.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { messageOf } from "../../core/error.ts";
import type { BoxId } from "../../core/id.ts";
import { formatRequest, makeAsker, parseMessage } from "../../sim/workload/asker.ts";
import { World } from "../../sim/world/world.ts";
import { MemoryNetwork } from "../../transport/memory.ts";
import { throwIfFailed } from "../rigs/box_failure.ts";
import { searchSize } from "../rigs/search_size.ts";
import { probe, requests } from "./probe.ts";

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"] as BoxId[];
const fiveBoxes = [...boxes, "127.0.0.1:5", "127.0.0.1:6"] as BoxId[];

/** Where the probe lives. Its friend, another probe, lives in the same way. */
export const deployments = {
  "one box": { box: boxes[0] },
  "three boxes": { boxes },
  "three boxes by Paxos": { boxes, consensus: "paxos" },
  "shards": { boxes, shard: { by: "key", into: 4 } },
  "shards with copies": { boxes: fiveBoxes, shard: { by: "key", into: 6, copies: 3 } },
};

/**
 * The deployments that run on real boxes. Three of them cover a single box, both consensus
 * protocols and shards. The simulator and the nightly run take all five.
 */
export const realDeployments = searchSize<Record<string, object>>({
  "one box": deployments["one box"],
  "three boxes by Paxos": deployments["three boxes by Paxos"],
  "shards with copies": deployments["shards with copies"],
}, deployments);

/** What a row of the contract does with a grid, wherever that runs. */
export interface Deployed {
  /** The name by which the probe knows the sender. */
  readonly sender: string;
  /** Repeats a request to the probe until it is answered. */
  ask(request: AnyMessage): Promise<AnyMessage>;
  /** Sends a request once, and does not wait. */
  tell(request: AnyMessage): void;
  /** Waits until a condition holds. */
  until(what: string, condition: () => boolean | Promise<boolean>): Promise<void>;
  /** Kills all boxes of the probe, and starts them again. */
  crash(): Promise<void>;
  /** What was reported of faults, each with the name of its agent. */
  faults(): string[];
  /** The same for the faults that have stopped an agent. */
  stopped(): string[];
}

function programOf(home: object, more = {}) {
  const agents = {
    probe: { type: "probe", ...home, routes: { friend: ["friend"] } },
    friend: { type: "probe", ...home, attrs: { colour: "red" }, routes: { friend: [] } },
    ...more,
  };
  const { grid, problems } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined, JSON.stringify(problems));
  const types: AgentDefinition[] = [
    probe,
    vrClient,
    makeAsker("asker", Object.keys(requests), ["seen"]),
  ];
  const definitions = withParts(new Map(types.map((each) => [each.type, each])), grid);
  return { grid, first: asNew(grid, definitions), definitions };
}

/** In the simulator, the sender is an agent on a box of its own. */
export class Simulated implements Deployed {
  readonly sender = "ann";
  readonly world: World;
  #id = 0;

  constructor(home: object) {
    const { grid, first, definitions } = programOf(home, {
      ann: { type: "asker", box: "127.0.0.1:4" },
    });
    this.world = new World({
      grid: first,
      laterGrid: grid,
      definitions,
      seed: 1n,
      allowFaults: true,
    });
    this.world.start();
  }

  ask(request: AnyMessage): Promise<AnyMessage> {
    const id = ++this.#id;
    for (let sent = 0; sent < 50; sent++) {
      this.world.line("ann", formatRequest("probe", { ...request, id }));
      for (let ms = 0; ms < 200; ms += 5) {
        this.world.runFor(5);
        const answer = this.world.printed("ann").map(parseMessage).find((each) => each.id === id);
        if (answer !== undefined) return Promise.resolve(answer);
      }
    }
    throw new Error(`No answer to ${JSON.stringify(request)}`);
  }

  tell(request: AnyMessage): void {
    this.world.line("ann", formatRequest("probe", { ...request, id: ++this.#id }));
  }

  async until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
    for (const end = this.world.now + 10_000; !await condition(); this.world.runFor(10)) {
      assert(this.world.now < end, `Not within 10 s: ${what}`);
    }
  }

  crash(): Promise<void> {
    const own = this.world.grid.boxes.filter((box) => fiveBoxes.includes(box));
    for (const box of own) this.world.crash(box);
    this.world.start(...own);
    return Promise.resolve();
  }

  faults(): string[] {
    return this.world.failures.map(({ fault }) => `${fault.agent}: ${messageOf(fault.error)}`);
  }

  stopped(): string[] {
    return this.faults().filter((_, at) => this.world.failures[at]?.fault.then === "stopped");
  }
}

/** On real boxes, the sender is a client. */
export class Real implements Deployed, AsyncDisposable {
  readonly sender: string;
  readonly client: AgentClient;
  readonly logged: string[] = [];
  readonly #program: ReturnType<typeof programOf>;
  readonly #network = new MemoryNetwork();
  readonly #stores = new Map(fiveBoxes.map((box) => [box, new MemoryStore()]));
  #boxes: Box[] = [];

  private constructor(home: object) {
    this.#program = programOf(home);
    const options = { agent: "probe", boxes: this.#program.grid.boxes, transport: this.#network };
    this.client = new AgentClient({ ...options, deadlineMs: 60_000 });
    this.sender = this.client.id;
  }

  static async start(home: object): Promise<Real> {
    const real = new Real(home);
    await real.#start(real.#program.first);
    return real;
  }

  async #start(grid = this.#program.grid): Promise<void> {
    const log = (text: string) => void this.logged.push(text);
    this.#boxes = await Promise.all(grid.boxes.map((box) =>
      Box.start({
        box,
        grid,
        definitions: this.#program.definitions,
        transport: this.#network,
        journal: memoryJournal(this.#stores.get(box)),
        seed: 1n,
        log: { debug: log, info: log, warn: log, error: log },
      })
    ));
    await throwIfFailed(...this.#boxes);
  }

  ask(request: AnyMessage): Promise<AnyMessage> {
    return this.client.ask(request);
  }

  tell(request: AnyMessage): void {
    // Its deadline comes before its first repetition.
    this.client.ask(request, { deadlineMs: 200 }).catch(() => {});
  }

  async until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
    for (const end = performance.now() + 60_000; !await condition();) {
      assert(performance.now() < end, `Not within 60 s: ${what}`);
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
  }

  async crash(): Promise<void> {
    await Promise.all(this.#boxes.map((box) => box.close()));
    await this.#start();
  }

  faults(): string[] {
    return this.logged.flatMap((line) => {
      const [, agent, why] = /^agent (\S+) (?:starts again|was stopped).*?Error: (.*)/.exec(line) ??
        [];
      return agent === undefined ? [] : [`${agent}: ${why}`];
    });
  }

  stopped(): string[] {
    return this.logged.filter((line) => line.includes("was stopped"));
  }

  /** What `ovid status` shows of agents. */
  statuses(): BoxStatus["statuses"] {
    return this.#boxes.flatMap((box) => box.status().statuses);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.client.close();
    await Promise.all(this.#boxes.map((box) => box.close()));
  }
}
