// The flags that run plugins in sandboxes, and the processes of these sandboxes.

import { type SandboxLimits, sandboxLimits } from "../../box/isolation/sandbox/limits.ts";
import type { SandboxOptions } from "../../box/isolation/sandbox/type.ts";
import { exitCodes, type Flags, type ParsedArguments, passFlags } from "../shell/command.ts";
import { childDebugger } from "../../box/debugger.ts";
import { selfCommand } from "../shell/self.ts";

export const sandboxFlags: Flags = {
  "--sandbox": "Run plugins in a sandbox: no files, no network, and they cannot block the box",
  "--sandbox-ms MS": "Time limit of a handler in a sandbox, in ms; default 1000",
};

// Memory outside the plugin's heap: the engine, this program's code and a second, smaller heap.
const besideHeapMegabytes = 256;

export function readSandbox(
  call: Pick<ParsedArguments, "has" | "integer">,
): SandboxOptions & { readonly all: boolean } {
  const stepMs = call.integer("sandbox-ms", 1, 3_600_000) ?? sandboxLimits.stepMs;
  const limits = { ...sandboxLimits, stepMs };
  return { all: call.has("sandbox"), start: startSandbox, limits };
}

/** The flags that pass these options on to another `ovid box`. */
export function passSandbox(call: ParsedArguments): string[] {
  return passFlags(call, ["sandbox", "sandbox-ms"]);
}

export function startSandbox({ heapMegabytes }: SandboxLimits): Deno.ChildProcess {
  // Without this flag the runtime would download modules that are not cached, even without
  // permission.
  const { command, args } = selfCommand(["box", `--sandboxed=${heapMegabytes}`], ["--cached-only"]);
  return new Deno.Command(command, {
    args,
    env: { ...childDebugger(), DENO_V8_FLAGS: `--max-old-space-size=${heapMegabytes}` },
    stdin: "piped",
    stdout: "piped",
    stderr: "null",
  }).spawn();
}

/** Runs the process of a sandbox, until its box has gone or its plugin must be stopped. */
export async function runSandboxed(heapMegabytes: number): Promise<number> {
  const { watchSandbox } = await import("../../box/isolation/sandbox/supervisor.ts");
  const worker = new URL("../../box/isolation/sandbox/worker.ts", import.meta.url);
  await watchSandbox(worker, (heapMegabytes + besideHeapMegabytes) * 1024 * 1024);
  return exitCodes.fine;
}
