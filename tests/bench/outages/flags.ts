// The flags of the benchmark, and the check that this machine has what it needs.

import { parseArgs } from "node:util";
import { resolve } from "@std/path";
import { messageOf } from "../../../core/error.ts";
import { parseSeed } from "../../../core/random.ts";
import { findProgram } from "../../rigs/programs.ts";
import { isFile } from "../peers/installed.ts";
import { type Fault, faults } from "./faults.ts";
import { type Consensus, protocolTitles } from "./table.ts";

export const help = `deno task bench:outages [FLAGS]

Cause faults on three real boxes under a light load, and print a Markdown table of the longest
call that a client saw, from each fault until 3 s after its repair. A trial takes 15 to 60 s.
Times are not judged: take them on a quiet machine. It needs root on Linux, and runs in namespaces
of its own, with loopback only. Each box has a tmpfs whose syncs take 2 ms.

Flags:
  --only REGEX       Cause only the faults whose names match (default: all)
  --consensus NAMES  Use these protocols (default vr,paxos)
  --entry JSON       Add fields to the service's entry in the grid, such as '{"handlerMs":1000}'
  --seed N           Draw the load and the storm from this seed (default 1)
  --logs DIR         Write the boxes' logs of each trial into this folder
  --program PATH     Run this executable (default dist/ovid); the client is always that of this clone

Each trial prints a line of progress on stderr:
  write, read        The longest call of each kind
  rate               The writes a second during the fault, as a share of those before it
  runs               How often a slow handler began
  load               The load average of the machine

The exit code is 1 if a write was lost or doubled, a read was stale or showed uncommitted data,
a call was stuck, or a box ended by itself.

Faults:
${faults.map(({ name, title }) => `  ${name.padEnd(29)}${title}`).join("\n")}

Example:
  deno task bench:outages --only "^(kill|lose) leader$" --consensus vr`;

export interface Flags {
  readonly faults: readonly Fault[];
  readonly protocols: readonly Consensus[];
  readonly entry: object;
  readonly seed: bigint;
  readonly logs: string | undefined;
  readonly program: string;
}

/** @throws {Error} that names the wrong flag. */
export function parseFlags(args: string[]): Flags {
  const { values } = parseArgs({
    args,
    options: {
      only: { type: "string", default: "" },
      consensus: { type: "string", default: "vr,paxos" },
      entry: { type: "string", default: "{}" },
      seed: { type: "string", default: "1" },
      logs: { type: "string" },
      program: { type: "string", default: "dist/ovid" },
    },
  });
  return {
    faults: parseFlag("--only", values.only, faultsMatching),
    protocols: parseFlag("--consensus", values.consensus, parseProtocols),
    entry: parseFlag("--entry", values.entry, parseEntry),
    seed: parseFlag("--seed", values.seed, parseSeed),
    logs: values.logs === undefined ? undefined : resolve(values.logs),
    program: resolve(values.program),
  };
}

function parseFlag<Value>(flag: string, text: string, parse: (text: string) => Value): Value {
  try {
    return parse(text);
  } catch (error) {
    throw new Error(`Cannot use ${flag} ${JSON.stringify(text)}: ${messageOf(error)}`);
  }
}

function faultsMatching(pattern: string): Fault[] {
  const chosen = faults.filter(({ name }) => new RegExp(pattern).test(name));
  if (chosen.length > 0) return chosen;
  throw new Error("it matches no fault; --help lists their names");
}

function parseProtocols(text: string): Consensus[] {
  const names = [...new Set(text.split(","))];
  if (names.every((name): name is Consensus => Object.hasOwn(protocolTitles, name))) return names;
  throw new Error("expected vr, paxos or vr,paxos");
}

function parseEntry(text: string): object {
  const entry: unknown = JSON.parse(text);
  if (typeof entry !== "object" || entry === null || Array.isArray(entry)) {
    throw new Error("expected a JSON object");
  }
  if ("consensus" in entry) throw new Error("choose the protocol with --consensus");
  return entry;
}

/** The Debian package of each program that the benchmark runs. */
const packages = {
  cc: "gcc",
  ip: "iproute2",
  nft: "nftables",
  mount: "mount",
  unshare: "util-linux",
  setpriv: "util-linux",
};

/** @throws {Error} that says how to get all that is missing. */
export function requirePrograms({ program }: Flags): void {
  if (Deno.build.os !== "linux") throw new Error("This benchmark needs Linux");
  const steps = Object.entries(packages).filter(([name]) => findProgram(name) === undefined)
    .map(([name, debian]) => `apt-get install ${debian}: there is no ${name} on the PATH`);
  if (Deno.uid() !== 0) steps.push("become root, which the firewall and the mounts need");
  if (!isFile(program)) {
    steps.push(`deno task compile, or name an executable with --program: there is no ${program}`);
  }
  if (steps.length > 0) {
    throw new Error(`Cannot run the benchmark. First:\n  ${steps.join("\n  ")}`);
  }
}
