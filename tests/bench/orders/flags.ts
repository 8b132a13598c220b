// The flags of the benchmark, and the check that this machine has what they need.

import { parseArgs } from "node:util";
import { dirname, join, resolve } from "@std/path";
import { findProgram } from "../../rigs/programs.ts";
import { installCommands, isFile } from "../peers/installed.ts";
import { orderCount, ordersPerCustomer } from "../peers/program/orders.ts";
import { type Contender, contenders, type Settings } from "./plan.ts";
import { hasSyncDelay, parsePositive, parseRows, presets, works } from "./rows.ts";

const contenderNames = [...contenders.keys()].join(",");
const defaultRows = "latency saturated crash";

export const help = `deno task bench:orders [FLAGS]

Measure a service for orders in Ovid and in PostgreSQL, and print Markdown tables.
With the defaults, this takes about a quarter of an hour.

Flags:
  --only NAMES    The contenders, with one or three copies (default ${contenderNames})
  --rows ROWS     The rows, separated by spaces (default "${defaultRows}")
  --seconds N     The duration of every row, in place of its own
  --orders N      How many orders there are (default ${orderCount})
  --ovid PATH     The executable (default dist/ovid); the client is always that of this clone
  --postgres DIR  The folder of PostgreSQL's programs (default: that of initdb on the PATH)
  --packages DIR  The folder whose node_modules has the package pg (default dist/peers)
  --data DIR      A folder on the disk to measure (default /var/tmp)

A row has these fields, separated by commas:
  rate=N          N calls a second arrive at random
  calls=N         Or else, N callers each wait for their answer
  work=NAME       One of ${works.join(", ")} (default mixed)
  s=N             The duration, in seconds (default 15)
  syncMs=N        Add N ms to each sync of the servers

Or it is one of these names:
  crash           Kill all servers, start them again, and check every order
${[...presets].map(([name, rows]) => `  ${name.padEnd(16)}${rows}`).join("\n")}

Example:
  deno task bench:orders --only ovid1,ovid3 --rows "calls=64,work=update,s=14 crash"`;

export interface Flags extends Settings {
  readonly only: readonly Contender[];
  readonly data: string;
}

/** @throws {Error} that names the wrong flag. */
export function parseFlags(args: string[]): Flags {
  const { values } = parseArgs({
    args,
    options: {
      only: { type: "string", default: contenderNames },
      rows: { type: "string", default: defaultRows },
      seconds: { type: "string" },
      orders: { type: "string", default: `${orderCount}` },
      ovid: { type: "string", default: "dist/ovid" },
      postgres: { type: "string", default: dirname(findProgram("initdb") ?? "/usr/bin/initdb") },
      packages: { type: "string", default: "dist/peers" },
      data: { type: "string", default: "/var/tmp" },
    },
  });
  const orders = parsePositive("--orders", values.orders);
  if (orders % ordersPerCustomer !== 0) {
    throw new Error(`--orders is ${orders}, expected a multiple of ${ordersPerCustomer}`);
  }
  const seconds = values.seconds === undefined
    ? undefined
    : parsePositive("--seconds", values.seconds);
  return {
    only: values.only.split(",").map(contenderNamed),
    rows: parseRows(values.rows, seconds),
    orders,
    ovid: resolve(values.ovid),
    postgres: resolve(values.postgres),
    packages: resolve(values.packages),
    data: resolve(values.data),
  };
}

function contenderNamed(name: string): Contender {
  const contender = contenders.get(name);
  if (contender !== undefined) return contender;
  throw new Error(`--only has "${name}", expected some of ${contenderNames}`);
}

/** @throws {Error} that says how to get all that is missing. */
export function requirePrograms({ only, rows, ovid, postgres, packages }: Flags): void {
  if (Deno.build.os !== "linux") throw new Error("This benchmark needs Linux");
  const products = new Set(only.map(({ product }) => product));
  const steps = installCommands({ node: 20 }, packages);
  if (products.has("Ovid") && !isFile(ovid)) {
    steps.push(`deno task compile, or name an executable with --ovid: there is no ${ovid}`);
  }
  if (products.has("PostgreSQL")) {
    steps.push(...installCommands({ packages: ["pg"] }, packages));
    const missing = ["initdb", "postgres", "pg_basebackup"]
      .map((name) => join(postgres, name)).find((path) => !isFile(path));
    if (missing !== undefined) {
      steps.push(`install PostgreSQL, and name its folder with --postgres: there is no ${missing}`);
    }
  }
  if (rows.some(hasSyncDelay) && findProgram("cc") === undefined) {
    steps.push("install a C compiler as cc, which rows with syncMs need");
  }
  if (steps.length > 0) {
    throw new Error(`Cannot run the benchmark. First:\n  ${steps.join("\n  ")}`);
  }
}
