// Changes a grid of real boxes while clients count, and checks that the history is linearizable, that nothing
// acknowledged is lost, and that nothing counts twice.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { AgentClient } from "../../../client/agent_client.ts";
import type { Json } from "../../../core/data/data.ts";
import type { Model } from "../../../sim/checker/model.ts";
import { eventually } from "../../eventually.ts";
import { ovid, type ProcessResult } from "./support.ts";
import { Load } from "./load.ts";
import { RealBoxes } from "./real_boxes.ts";

/** The type of the keyed counter in a {@linkcode Site}. */
export const counterType = "./counter.ts";

/** `add` counts one, and `fill` stores a text beside the count. */
const counterSource = `
import { defineAgent } from "ovid";
import { z } from "zod";
const key = z.string();
const tell = ({ durable }, ctx) => ctx.answer({ type: "total", ...durable, label: ctx.attrs.label });
export default defineAgent({
  type: "counter",
  keyedBy: "key",
  attrs: z.object({ label: z.string().default("") }),
  protocol: {
    add: z.object({ key }),
    fill: z.object({ key, text: z.string() }),
    get: z.object({ key }),
    total: z.object({ total: z.int(), text: z.string(), label: z.string() }),
    counted: z.object({ total: z.int() }),
  },
  requests: { add: "total", fill: "counted" },
  queries: { get: "total" },
  record: z.object({ text: z.string().optional() }),
  durable: () => ({ total: 0, text: "" }),
  apply: (durable, { text }) => void (text === undefined ? durable.total++ : durable.text = text),
  on: {
    add(state, _, ctx) {
      ctx.append({});
      ctx.publish({ type: "counted", total: state.durable.total });
      tell(state, ctx);
    },
    fill({ durable }, { text }, ctx) {
      ctx.append({ text });
      ctx.answer({ type: "counted", total: durable.total });
    },
    get: (state, _, ctx) => tell(state, ctx),
  },
});
`;

/** The entries of a grid file, by their names. */
export type Agents = Readonly<Record<string, Readonly<Record<string, Json>>>>;

/** A folder with grid files and the counter, and the processes that run there. */
export class Site extends RealBoxes {
  readonly boxes: readonly string[] = this.addresses;

  constructor(boxes: number) {
    super({ boxes, supervised: true });
    this.writeFile("counter.ts", counterSource);
  }

  /** Writes a grid file, and returns its path. */
  write(name: string, agents: Agents, more: object = {}): string {
    return this.writeFile(`${name}.json`, JSON.stringify({ agents, ...more }, undefined, 2));
  }

  /** Runs the program to its end. */
  ovid(...args: string[]): Promise<ProcessResult> {
    return ovid(args, { cwd: this.workspace.path });
  }

  /** Starts boxes, and waits until they are up. */
  async start(grid: string, boxes: readonly string[], ...flags: string[]): Promise<void> {
    await Promise.all(boxes.map((box) => this.runAs(box, "box", grid, box, ...flags).up()));
  }
}

/** Fails unless a command has this exit code, and has printed each of `parts`. */
export function assertOutcome(
  { code, stdout, stderr }: ProcessResult,
  wanted: number,
  ...parts: string[]
) {
  assertEquals(code, wanted, stdout + stderr);
  for (const part of parts) assertStringIncludes(stdout + stderr, part);
}

/** Runs a test at a site, and shows what its processes have printed if it fails. */
export function siteTest(
  name: string,
  boxes: number,
  test: (site: Site, ...boxes: string[]) => unknown,
) {
  Deno.test(name, async () => {
    await using site = new Site(boxes);
    try {
      await test(site, ...site.boxes);
    } catch (error) {
      console.error(site.logs);
      throw error;
    }
  });
}

/** A client of the service under test. No call may fail. */
export interface Counting extends AsyncDisposable {
  /** Counts one, and returns the new total of the key. */
  add(key: string): Promise<number>;
  total(key: string): Promise<number>;
  store(key: string, text: string): Promise<unknown>;
  stored(key: string): Promise<string>;
}

export const deadlineMs = 120_000;

const boxesOf = ({ box, boxes = [box ?? null] }: Agents[string]) => boxes as string[];

/** A client of the entry `counter`. */
function connectToCounter(agents: Agents): Counting {
  const boxes = boxesOf(agents.counter ?? {});
  const client = new AgentClient({ agent: "counter", boxes, deadlineMs });
  return {
    add: async (key) => Number((await client.ask({ type: "add", key })).total),
    total: async (key) => Number((await client.ask({ type: "get", key })).total),
    store: (key, text) => client.ask({ type: "fill", key, text }),
    stored: async (key) => String((await client.ask({ type: "get", key })).text),
    [Symbol.asyncDispose]: () => client.close(),
  };
}

/** A process that gets `kill -9` during a change, and is started again at once. */
export interface Kill {
  /** The index of a box, or the command itself. */
  readonly who: number | "apply";
  /** When `ovid apply` has printed this: `[2/` for the second stage, `Nothing was rehearsed` before the first. */
  readonly after: string;
}

/** One change, from the grid before it. */
export interface Step {
  readonly agents: Agents;
  /** The indexes of boxes that are killed for good before it. */
  readonly lost?: readonly number[];
  /** In their order. */
  readonly kills?: readonly Kill[];
}

export interface TrialOptions {
  /** How many addresses `grids` gets. */
  readonly boxes: number;
  /** The first grid, and the changes. */
  readonly grids: (boxes: readonly string[]) => readonly [Agents, ...Step[]];
  /** The size of the state, in entities of 1,000 characters; default 0.1. */
  readonly megabytes?: number;
  /** Each sends its next request when the last is answered; default 16. */
  readonly clients?: number;
  /** How long each waits between two requests, in ms; default 0. Tests spare the processor with it. */
  readonly thinkMs?: number;
  /** Makes a client from the first grid; default: one of the entry `counter`, of {@linkcode counterType}. */
  readonly connect?: (agents: Agents) => Counting;
}

const keys = Array.from({ length: 24 }, (_, index) => `k${index}`);

const model: Model<number> = {
  initial: () => 0,
  apply(before, operation) {
    const state = before + Number((operation as string[])[0] === "add");
    return { state, result: state };
  },
  encode: String,
  partition: (operation) => (operation as string[])[1] ?? "",
  isRead: (operation) => (operation as string[])[0] === "total",
  passage: (operation, total) => ({
    from: { only: `${Number(total) - Number((operation as string[])[0] === "add")}` },
    to: `${total}`,
  }),
};

/** Lets clients count and read all the time. Returns the acknowledged counts of each key, which grow with the load. */
function keepCounting(load: Load, clients: readonly Counting[]): ReadonlyMap<string, number> {
  const added = new Map<string, number>();
  for (const [index, client] of clients.entries()) {
    load.addClient((turn) => {
      const key = keys[(index + 7 * turn) % keys.length] ?? "";
      const kind = turn % 5 === 4 ? "total" : "add";
      return {
        operation: [kind, key],
        async send() {
          const total = await client[kind](key);
          if (kind === "add") added.set(key, (added.get(key) ?? 0) + 1);
          return total;
        },
      };
    });
  }
  return added;
}

const ballastOf = (index: number) => `${index}:`.padEnd(1000, index.toString(36));

/** Calls `work` for each entity of the ballast, 64 at a time. */
async function forBallast(count: number, work: (key: string, text: string) => Promise<unknown>) {
  let next = 0;
  await Promise.all(Array.from({ length: 64 }, async () => {
    for (let index; (index = next++) < count;) await work(`b${index}`, ballastOf(index));
  }));
}

const allBoxesOf = (agents: Agents) => [...new Set(Object.values(agents).flatMap(boxesOf))];

/**
 * Runs the first grid, and applies each further one under load. The clients know only the boxes of the first grid, and the
 * boxes that have left are killed after each change.
 */
export async function runTrial(options: TrialOptions): Promise<void> {
  await using site = new Site(options.boxes);
  try {
    await runAt(site, options);
  } catch (error) {
    console.error(site.logs);
    throw error;
  }
}

async function runAt(site: Site, options: TrialOptions): Promise<void> {
  const { megabytes = 0.1, clients: count = 16, thinkMs = 0, connect = connectToCounter } = options;
  const [first, ...steps] = options.grids(site.boxes);
  await using stack = new AsyncDisposableStack();
  let grid = site.write("v0", first);
  await site.start(grid, allBoxesOf(first), "--new");
  const auditor = stack.use(connect(first));
  const entities = Math.round(1000 * megabytes);
  await forBallast(entities, (key, text) => auditor.store(key, text));
  const load = new Load({ thinkMs });
  const counts = keepCounting(load, Array.from({ length: count }, () => stack.use(connect(first))));
  for (const [index, step] of steps.entries()) {
    const next = site.write(`v${index + 1}`, step.agents);
    await change(site, load, [grid, next], step);
    grid = next;
  }
  await load.end();

  load.assertLinearizable(model);
  for (const [key, added] of counts) {
    assertEquals(await auditor.total(key), added, `the total of ${key} is what was acknowledged`);
  }
  await forBallast(
    entities,
    async (key, text) => assertEquals(await auditor.stored(key), text, key),
  );
}

async function change(
  site: Site,
  load: Load,
  [from, to]: readonly [string, string],
  { agents, lost = [], kills = [] }: Step,
): Promise<void> {
  const old = allBoxesOf(JSON.parse(Deno.readTextFileSync(from)).agents);
  const boxes = allBoxesOf(agents);
  const start = (box: string) =>
    old.includes(box) ? site.start(from, [box]) : site.start(to, [box], "--join");
  for (const index of lost) await site.kill(site.boxes[index] ?? "");
  await Promise.all(boxes.filter((box) => !old.includes(box)).map(start));
  await load.goesOn("before the change");
  const startApply = () => site.run("apply", from, to, "--yes", "--delete-data");
  let apply = startApply();
  for (const { who, after } of kills) {
    let hasEnded = false;
    void apply.process.status.then(() => hasEnded = true);
    await eventually(`apply prints ${after}`, () => hasEnded || apply.stdout.includes(after));
    if (who === "apply") {
      await apply[Symbol.asyncDispose]();
      apply = startApply();
      continue;
    }
    await site.kill(site.boxes[who] ?? "");
    await start(site.boxes[who] ?? "");
  }
  const limit = setTimeout(() => apply.kill("SIGKILL"), deadlineMs);
  const { code } = await apply.end().finally(() => clearTimeout(limit));
  assertEquals(code, 0, apply.stdout + apply.stderr);
  await load.goesOn("after the change");
  for (const box of old) if (!boxes.includes(box)) await site.kill(box);
  await load.goesOn("without the boxes that have left");
}
