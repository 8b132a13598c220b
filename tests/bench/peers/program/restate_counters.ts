// The counters as a virtual object of Restate, whose handlers run in a Node process of their own.

import { createServer } from "node:http2";
import process from "node:process";
import { loadPackage } from "./clients.ts";

interface Context {
  get(name: string): Promise<number | null>;
  set(name: string, value: number): void;
}

const [packages = "", address = ""] = process.argv.slice(2);
const { object, createEndpointHandler } = loadPackage(packages, "@restatedev/restate-sdk");

async function increment(ctx: Context): Promise<number> {
  const before = await ctx.get("total") ?? 0;
  ctx.set("total", before + 1);
  return before + 1;
}

const total = async (ctx: Context) => await ctx.get("total") ?? 0;

const services = [object({ name: "counters", handlers: { increment, total } })];
const [host, port] = address.split(":");
createServer(createEndpointHandler({ services })).listen({ host, port: Number(port) });
