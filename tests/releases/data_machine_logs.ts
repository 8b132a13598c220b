// Stores a log for each built-in machine, with digests of the results and the state that a source tree computes. After
// raising a machine's version, store its present rules with:
//
//   deno run -A tests/releases/data_machine_logs.ts NAME

// deno-lint-ignore-file no-explicit-any

import { fromFileUrl, join, toFileUrl } from "@std/path";
import { writeArchive } from "./data_archive.ts";
import { digestOf } from "./data_digest.ts";
import { gobbyLog, randomOf } from "./data_gobby_log.ts";

/** Executes a log, which may look at the state between its operations. */
export function execute(machine: any, version: number, logOf: (state: any) => Iterable<unknown>) {
  const state = machine.initial();
  for (let from = 1; from < version; from++) machine.upgrade?.(state, from);
  const operations = [];
  const results = [];
  for (const operation of logOf(state)) {
    operations.push(operation);
    // Whether the result of a batch has room for its events changes nothing: its master then asks for them.
    results.push(digestOf({ ...machine.apply(state, operation, version), events: undefined }));
  }
  const { readings: _, ...kept } = state;
  return { operations, results, state: digestOf(kept) };
}

export async function writeMachineLogs(name: string, source: string, format: 1 | 2): Promise<void> {
  const load = (path: string) => import(toFileUrl(join(source, "agents", path)).href);
  const { builtInMachines } = await load(format === 1 ? "machine/registry.ts" : "machines.ts");
  const folder = format === 1 ? "" : name === "3777d019" ? "goovid/" : "course/goovid/";
  const { commandLog } = await load(`${folder}paxos_chatroom/command_log.ts`);
  const { below, pick } = randomOf(format);
  const many = (draw: () => unknown) => () => Array.from({ length: 200 }, draw);
  const text = () => pick(["", "a", "b", "茶", "v".repeat(10_000)]);
  const logs: Record<string, (state: any) => Iterable<unknown>> = {
    gobby_service: (state) => gobbyLog(state, format, format, 1100),
    kv: many(() => ({
      key: pick(["a", "b", "c"]),
      ...pick<object>([
        ...[{ kind: "get" }, { kind: "delete" }, { kind: "put", value: text() }],
        { kind: "cas", expected: pick([null, text()]), value: text() },
      ]),
    })),
    counter: many(() =>
      below(5) === 0
        ? { kind: "read" }
        : { kind: "add", amount: pick([1, -7, 2 ** 52, -(2 ** 52)]) }
    ),
    command_log: many(() => ({ client: pick(["100", "101"]), request: below(9), message: text() })),
  };
  const stored = [...builtInMachines.values(), commandLog].map((machine) => {
    const { version = 1 } = machine;
    return {
      machine: machine.name,
      version,
      ...execute(machine, version, logs[machine.name] as any),
    };
  });
  writeArchive(`${name}_machines`, stored);
}

if (import.meta.main) {
  await writeMachineLogs(
    Deno.args[0] ?? "present",
    fromFileUrl(new URL("../..", import.meta.url)),
    2,
  );
}
