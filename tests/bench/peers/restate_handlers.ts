// The counters as a virtual object of Restate, and the workflow of three steps. Their handlers run in a Node process of their own.

import { createServer } from "node:http2";
import process from "node:process";
import { loadPackage } from "../harness/clients.ts";

interface Context {
  get(name: string): Promise<number | null>;
  set(name: string, value: number): void;
  run(name: string, step: () => number): Promise<number>;
}

const [packages = "", address = ""] = process.argv.slice(2);
const { object, workflow, createEndpointHandler } = loadPackage(
  { packages },
  "@restatedev/restate-sdk",
);

async function increment(ctx: Context): Promise<number> {
  const before = await ctx.get("total") ?? 0;
  ctx.set("total", before + 1);
  return before + 1;
}

async function run(ctx: Context, value: number): Promise<number> {
  for (let step = 0; step < 3; step++) value = await ctx.run("step", () => value + 1);
  return value;
}

const services = [
  object({ name: "counters", handlers: { increment } }),
  workflow({ name: "flow", handlers: { run } }),
];
const [host, port] = address.split(":");
createServer(createEndpointHandler({ services })).listen({ host, port: Number(port) });
