// The grid file of the service, and the seeded choices that shape it.

import { assert } from "@std/assert";
import { pick, type Random } from "../../../core/random.ts";
import { freePorts } from "../../ports.ts";
import { type Agent, agents } from "./model.ts";

export interface Entry {
  readonly type: string;
  readonly box?: string;
  readonly boxes?: readonly string[];
  readonly shard?: { readonly by: string; readonly into: number; readonly copies?: number };
  readonly [key: string]: unknown;
}

export type Grid = Readonly<Record<Agent | "web", Entry>>;

/** All agents on one box, on three, or with three copies of each shard on four. */
export const layouts = ["three", "one", "copies"] as const;
export type Layout = typeof layouts[number];

/** The agents that may have shards. Users have unique values, which rule shards out. */
export const shardKeys = { accounts: "account", orders: "key" } as const;

const code: Readonly<Record<Agent, Entry>> = {
  accounts: { type: "./accounts.ts", activities: "./activities.ts", routes: { tally: ["tally"] } },
  orders: { type: "./orders.ts", routes: { accounts: ["accounts"] } },
  users: { type: "./users.ts" },
  tally: { type: "./tally.ts" },
};

/** Long enough for a busy machine. It also makes heartbeats rare, and so idle boxes cheap. */
export const electionTimeoutMs = 1500;

export function choose<T>(random: Random, among: readonly T[]): T {
  const chosen = pick(random, among);
  assert(chosen !== undefined, "there is something to choose from");
  return chosen;
}

export const newBox = (): string => `127.0.0.1:${freePorts(1)[0]}`;

export function boxesOf(grid: Grid): string[] {
  return [...new Set(Object.values(grid).flatMap(({ box, boxes }) => boxes ?? box ?? []))];
}

/** The boxes that have data, all of which other boxes have too. */
export function redundantBoxes(grid: Grid): string[] {
  return boxesOf(grid).filter((box) =>
    agents.some((agent) => grid[agent].boxes?.includes(box)) &&
    agents.every((agent) => grid[agent].box !== box)
  );
}

export function onBox(agent: Agent, box: string): Entry {
  return { ...code[agent], box };
}

export function onBoxes(agent: Agent, boxes: readonly string[], random: Random): Entry {
  return { ...code[agent], boxes, consensus: choose(random, ["vr", "paxos"]), electionTimeoutMs };
}

/** Three boxes for a new group: those of the grid, and new ones if it has too few. */
export function threeBoxes(grid: Grid): string[] {
  return [0, 1, 2].map((index) => boxesOf(grid)[index] ?? newBox());
}

/** The grid with a new address in the place of `box`. */
export function replacing(grid: Grid, box: string): Grid {
  return JSON.parse(JSON.stringify(grid).replaceAll(`"${box}"`, `"${newBox()}"`));
}

export function firstGrid(layout: Layout, port: number, random: Random): Grid {
  const box = newBox();
  const three = [box, newBox(), newBox()];
  const four = [...three, newBox()];
  const whole = (agent: Agent) =>
    layout === "one" ? onBox(agent, box) : onBoxes(agent, three, random);
  const shard = { by: shardKeys.accounts, into: 2 };
  const accounts = {
    one: onBox("accounts", box),
    three: { ...onBoxes("accounts", three, random), shard },
    copies: { ...onBoxes("accounts", four, random), shard: { ...shard, copies: 3 } },
  };
  return {
    accounts: accounts[layout],
    orders: whole("orders"),
    users: whole("users"),
    tally: whole("tally"),
    web: { type: "gateway", box, attrs: { port, expose: agents } },
  };
}
