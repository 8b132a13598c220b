// A grid of the previous release is upgraded box by box under load, and then all of its boxes are killed. The ledger of each
// kind of agent must come through: its pending work, its unanswered requests, its sessions and its idempotency keys.

import { assert, assertEquals } from "@std/assert";
import { dirname } from "@std/path";
import { globSync } from "node:fs";
import { AgentClient } from "../../../client/mod.ts";
import { hasCommit, sourcesOf } from "../../e2e/shared/older.ts";
import { MixedGrid } from "../mixed_grid.ts";
import { latestRelease } from "../releases.ts";

/** The receiver of each agent's durable questions. */
const receivers = {
  unkeyedOne: "unkeyedMany",
  unkeyedMany: "keyedOne",
  keyedOne: "keyedMany",
  keyedMany: "unkeyedOne",
} as const;
type Agent = keyof typeof receivers;
const agents = Object.keys(receivers) as Agent[];

const workTypes = ["alarm", "activity", "question"];
const types = ["write", "defer", ...workTypes];
const held = { upgrade: "held until upgraded", restart: "held until restarted" };

function agentsOn(boxes: string[]): Record<Agent, object> {
  const keyed = { type: "./keyed.ts", activities: "./activities.ts" };
  const unkeyed = { ...keyed, type: "./unkeyed.ts" };
  return {
    unkeyedOne: { ...unkeyed, box: boxes[0] },
    unkeyedMany: { ...unkeyed, boxes },
    keyedOne: { ...keyed, box: boxes[1] },
    keyedMany: { ...keyed, boxes },
  };
}

interface Request {
  readonly agent: Agent;
  readonly message: { type: string; key: string; line: string; agent?: Agent };
  readonly idempotencyKey: string | undefined;
  /** The count in the answer, or the error. */
  readonly outcome: Promise<unknown>;
}

/** The lines that an agent must have for a request. Work that was lost, and begun again by a retry, has one too many. */
function linesOf({ agent: asked, message }: Request, agent: Agent): string[] {
  const { type, line } = message;
  if (agent !== asked) return agent === message.agent ? [line] : [];
  return workTypes.includes(type) ? [`${line} began`, line] : [line];
}

/** The clients of all agents, and all that they have asked. */
class Clients implements AsyncDisposable {
  readonly #grid: MixedGrid;
  readonly #clients = new Map<Agent, AgentClient>();
  readonly #requests: Request[] = [];

  constructor(grid: MixedGrid) {
    this.#grid = grid;
  }

  of(agent: Agent): AgentClient {
    return this.#clients.getOrInsertComputed(
      agent,
      () => new AgentClient({ agent, boxes: this.#grid.boxes, deadlineMs: 180_000 }),
    );
  }

  /** Sends a request of each type, with an idempotency key and without. Each has a line of its own. */
  send(agent: Agent, key: string): Promise<unknown>[] {
    return types.flatMap((type) =>
      [true, false].map((hasKey) => {
        const line = `${type} ${this.#requests.length}`;
        const message = { type, key, line, ...type === "question" && { agent: receivers[agent] } };
        const idempotencyKey = hasKey ? line : undefined;
        const outcome = this.of(agent).ask(message, { idempotencyKey })
          .then(({ count }) => count, String);
        this.#requests.push({ agent, message, idempotencyKey, outcome });
        return outcome;
      })
    );
  }

  /** Begins work that stays pending, and waits until the agents have it. */
  async hold(): Promise<void> {
    await Promise.all(agents.map((agent) => {
      for (const key of Object.values(held)) this.send(agent, key);
      return Promise.all(this.send(agent, "load"));
    }));
  }

  async release(key: string): Promise<void> {
    Deno.writeTextFileSync(this.#grid.project.file(key), "");
    for (const agent of agents) await this.of(agent).ask({ type: "release", key });
  }

  /** Keeps all agents busy during `action`. */
  async underLoad(action: () => Promise<void>): Promise<void> {
    let isOver = false;
    const loops = agents.map(async (agent) => {
      for (let round = 0; !isOver; round++) {
        await Promise.all(this.send(agent, `load ${round % 16}`));
      }
    });
    await action().finally(() => isOver = true);
    await Promise.all(loops);
  }

  /** Checks that each request is answered, gets that answer again for its idempotency key, and took effect once. */
  async check(exceptKey?: string): Promise<void> {
    await using others = new Clients(this.#grid);
    for (const [key, requests] of Map.groupBy(this.#requests, ({ message }) => message.key)) {
      if (key === exceptKey) continue;
      await Promise.all(requests.map(async ({ agent, message, idempotencyKey, outcome }) => {
        const [first, what] = [await outcome, `${agent}, page "${key}", ${message.line}`];
        if (typeof first !== "number") throw new Error(`${what}: ${first}${this.#grid.logs}`);
        if (idempotencyKey === undefined) return;
        assertEquals((await others.of(agent).ask(message, { idempotencyKey })).count, first, what);
      }));
      for (const agent of agents) {
        const expected = requests.flatMap((request) => linesOf(request, agent));
        if (key.startsWith("held")) expected.push("released");
        const { lines } = await others.of(agent).ask({ type: "read", key });
        assertEquals((lines as string[]).toSorted(), expected.sort(), `${agent}, page "${key}"`);
      }
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const client of this.#clients.values()) await client[Symbol.asyncDispose]();
  }
}

/** Appends records until each box has a snapshot, so that the upgrade finds work both there and in the journal. */
async function fill(grid: MixedGrid, clients: Clients): Promise<void> {
  const snapshots = () =>
    new Set(
      globSync(".ovid/**/snapshot-*[0-9]", { cwd: grid.project.path }).map((file) => dirname(file)),
    ).size;
  for (let round = 0; snapshots() < grid.boxes.length; round++) {
    assert(round < 500, "each box writes a snapshot");
    await Promise.all(agents.map((agent) => clients.of(agent).ask({ type: "fill", key: "fill" })));
  }
}

Deno.test({
  name:
    `a grid of ${latestRelease} is upgraded under load: each request and its work take effect once`,
  ignore: !hasCommit(latestRelease),
  async fn() {
    await using grid = new MixedGrid(await sourcesOf(latestRelease), "pending_work", agentsOn);
    await grid.start(grid.boxes, "old");
    await using clients = new Clients(grid);
    await clients.hold();
    await fill(grid, clients);

    await clients.underLoad(async () => {
      await clients.hold();
      for (const [index, box] of grid.boxes.entries()) {
        await grid.stop([box], index === 1 ? "SIGTERM" : "SIGKILL");
        await grid.start([box], "new");
        await clients.hold();
      }
      await clients.release(held.upgrade);
    });
    await clients.check(held.restart);

    await grid.stop(grid.boxes, "SIGKILL");
    await grid.start(grid.boxes, "new");
    await clients.release(held.restart);
    await clients.check();
  },
});
