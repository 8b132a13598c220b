// The benchmarks' agents as virtual objects and workflows of Restate. Their handlers run in a Node process of their own.

import { createServer } from "node:http2";
import process from "node:process";
import { loadPackage } from "../harness/clients.ts";

interface Context {
  readonly key: string;
  get(name: string): Promise<number | null>;
  set(name: string, value: number): void;
  run<Value>(name: string, step: () => Value): Promise<Value>;
  promise(name: string): Promise<number> & { resolve(value: number): Promise<void> };
  objectClient(object: { name: string }, key: string): { increment(): Promise<number> };
  objectSendClient(object: { name: string }, key: string): { increment(options: unknown): void };
  workflowClient(workflow: { name: string }, key: string): { run(value: number): Promise<number> };
}

const [packages = "", address = ""] = process.argv.slice(2);
const { object, workflow, handlers, rpc, RestatePromise, createEndpointHandler } = loadPackage(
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

const counters = {
  increment,
  get: handlers.object.shared(async (ctx: Context) => await ctx.get("total") ?? 0),
  relay: (ctx: Context) => ctx.objectClient({ name: "others" }, ctx.key).increment(),
  async echo(ctx: Context, text: string): Promise<number> {
    const { length } = await ctx.run("echo", () => text);
    ctx.set("total", length);
    return length;
  },
  incrementLater(ctx: Context, delay: number): Promise<number> {
    ctx.objectSendClient({ name: "counters" }, ctx.key).increment(rpc.sendOpts({ delay }));
    return Promise.resolve(0);
  },
};

const runs = {
  signal: {
    run: async (ctx: Context) => await ctx.promise("go"),
    go: (ctx: Context, value: number) => ctx.promise("go").resolve(value),
  },
  child: {
    run: (ctx: Context, value: number) => ctx.workflowClient({ name: "flow" }, ctx.key).run(value),
  },
  sequence: {
    async run(ctx: Context, count: number): Promise<number> {
      let value = 0;
      while (value < count) value = await ctx.run("step", () => value + 1);
      return value;
    },
  },
  parallel: {
    async run(ctx: Context, length: number): Promise<number> {
      const steps = Array.from({ length }, (_, value) => ctx.run("step", () => value + 1));
      return (await RestatePromise.all(steps)).at(-1);
    },
  },
};

const services = [
  object({ name: "counters", handlers: counters }),
  object({ name: "others", handlers: { increment } }),
  workflow({ name: "flow", handlers: { run } }),
  ...Object.entries(runs).map(([name, handlers]) => workflow({ name, handlers })),
];
const [host, port] = address.split(":");
createServer(createEndpointHandler({ services })).listen({ host, port: Number(port) });
