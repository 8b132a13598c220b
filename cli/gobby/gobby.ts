// `ovid gobby`: keys, locks and elections of a running Gobby, by a single command or at a prompt.

import { GobbyClient } from "../../client/gobby.ts";
import { OperationError } from "../../core/messages/operation_error.ts";
import { messageOf } from "../../core/error.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";
import { unlessAborted } from "../../transport/unless_aborted.ts";
import { clientFlags, readClientAddresses } from "../grid/addresses.ts";
import {
  BadGridError,
  type Command,
  exitCodes,
  flagsIn,
  parseCall,
  type ParsedArguments,
  refuseFlags,
  UsageError,
} from "../shell/command.ts";
import { PromptLocks } from "./prompt_locks.ts";
import { findSubcommand, splitWords, subcommands } from "./subcommands.ts";
import { gridFlags, refused } from "../grid/file.ts";
import { readRunningFile } from "../grid/later.ts";
import { readLines, standardInput, typedLines } from "../shell/terminal.ts";
import { print, printError } from "../shell/output.ts";
import { accessAs } from "../grid/access.ts";

const subcommandsHelp = Object.entries(subcommands).map(([usage, { doc }]) =>
  `  ${usage.padEnd(43)}${doc}`
)
  .join("\n");

const beside = ["ovid box examples/gobby/grid.json"];
/** A setup command for the examples, which waits until the boxes have elected a master. */
const ready = "ovid gobby --timeout 120000 examples/gobby/grid.json put ready yes";

export const command: Command = {
  name: "gobby",
  synopsis: "GRID [COMMAND...]",
  doc:
    `Finds Gobby's servers in the grid file and connects to them. Without a command, it reads commands from standard input,
one a line. Put -- before an argument that begins with a dash.

Commands:
${subcommandsHelp}

lock and elect run a command with OVID_LOCK and OVID_TOKEN in its environment, and return its exit code. If the lock
may be lost, the command and all processes that it has started get a SIGTERM, and after --grace a SIGKILL. They are
killed at once if ovid itself is killed, or suspended for most of --session.

Exit codes: 0 success, 1 something failed, was refused or does not exist, 2 wrong usage, 3 the grid file cannot run, 75
another client has the lock, so lock or elect did not run its command.`,
  operands: [1, Infinity],
  flags: {
    "--json": "Print JSON, one line per result or event",
    "--timeout MS": "Time limit of an operation, in ms; default 10000",
    "--session MS":
      "Time without a sign of this program after which its locks are released, in ms; default 10000",
    "--wait MS": "Longest wait for a lock, in ms, 0 for none; default: no limit, but 0 for acquire",
    "--grace MS":
      "Time between SIGTERM and SIGKILL, in ms; default 5000. A lock in doubt cuts it to a quarter of --session",
    "--foreground": "Give the terminal, and Ctrl-C, to the command of lock or elect",
    "--from REVISION": "First revision that watch prints; default: the next one",
    "--count N": "Stop watch after N events, at the end of a revision; default: never",
    "--stale": "Let get and range answer from any server, with the age of the answer",
    "--force": "Let restore write into a store that is not empty",
    ...clientFlags,
    ...gridFlags,
  },
  examples: {
    "ovid gobby examples/gobby/grid.json put colour blue": {
      doc: "Puts a key",
      after: [ready],
      beside,
    },
    "ovid gobby examples/gobby/grid.json watch jobs/ --from 1 --count 1": {
      doc: "The first change in the history",
      after: [ready, "ovid gobby examples/gobby/grid.json put jobs/1 mow"],
      beside,
    },
    "ovid gobby examples/gobby/grid.json lock backup --wait 0 -- ./backup.sh": {
      doc: "Runs a command unless another client has the lock",
      after: [ready],
      beside,
    },
    "ovid gobby examples/gobby/grid_with_spares.json members replace locks/r3 locks/r4": {
      doc: "Replaces a lost replica by a spare",
      after: [ready.replace("grid", "grid_with_spares")],
      beside: ["ovid box examples/gobby/grid_with_spares.json"],
    },
    "ovid gobby examples/gobby/grid.json": {
      doc: "A prompt that accepts the same commands",
      input: ["put colour blue", "get colour"],
      after: [ready],
      beside,
    },
  },
  async run(call) {
    const [path = "", ...commandWords] = call.operands;
    // A wrong command is reported first, even if the grid is wrong, too.
    if (commandWords.length > 0) findSubcommand(commandWords);
    const { grid, problems } = await readRunningFile(path, call);
    if (grid === undefined) throw refused("run", path, problems);
    const addresses = readClientAddresses(call, grid);
    const { servers, replicas } = findGobby(grid, path, addresses);
    const sessionTtlMs = call.integer("session", 100, 3_600_000) ?? 10_000;
    const deadlineMs = call.integer("timeout", 1, 3_600_000) ?? 10_000;
    const warn = (warning: string) => printError(`ovid: ${warning}`);
    const name = `${Deno.hostname()}:${Deno.pid}`;
    const { transport } = await accessAs("client", call, grid);
    await using gobby = new GobbyClient({
      isCommand: true,
      name,
      transport,
      servers,
      replicas,
      sessionTtlMs,
      deadlineMs,
      warn,
    });
    const prompt = commandWords.length === 0 ? new PromptLocks() : undefined;
    const known = { gobby, prompt, transport, addresses: { ...servers, ...replicas } };
    const options = optionsOf(call);
    const execute = async (line: ParsedArguments, signal: AbortSignal) => {
      const [subcommand, operands] = findSubcommand(line.operands.slice(1));
      const own = optionsOf(line);
      if (prompt !== undefined && (options.foreground || own.foreground)) {
        throw new UsageError("Cannot use --foreground at the prompt, which needs the terminal");
      }
      const json = options.json || own.json;
      return await subcommand.run({ ...known, ...own, json, operands, signal }).catch((error) => {
        throw withTimeoutAdvice(error, servers, own.stale, path);
      });
    };
    if (commandWords.length === 0) return await runPrompt(execute, options.json);
    return await execute(call, new AbortController().signal);
  },
};

function optionsOf(call: ParsedArguments) {
  return {
    json: call.has("json"),
    graceMs: call.integer("grace", 0, 3_600_000) ?? 5000,
    foreground: call.has("foreground"),
    force: call.has("force"),
    waitMs: call.integer("wait", 0, 86_400_000),
    from: call.integer("from", 1, Number.MAX_SAFE_INTEGER),
    count: call.integer("count", 1, Number.MAX_SAFE_INTEGER),
    stale: call.has("stale"),
  };
}

const replicaTypes: ReadonlySet<string> = new Set(["paxos_member", "vr_replica"]);

/** The addresses of Gobby's servers, and of the agents that keep its data, or could. */
function findGobby({ agents }: Grid, path: string, addresses: ReadonlyMap<BoxId, string>) {
  const servers: Record<string, string> = {};
  const replicas: Record<string, string> = {};
  for (const { id, type, box, attrs } of agents.values()) {
    const address = addresses.get(box) ?? box;
    if (type === "gobby_server") servers[id] = address;
    else if (replicaTypes.has(type) && attrs.machine === "gobby_service") replicas[id] = address;
  }
  if (Object.keys(servers).length > 0) return { servers, replicas };
  throw new BadGridError(
    `Cannot use Gobby by grid ${JSON.stringify(path)}: it has no agents of type gobby_server`,
  );
}

// Runs the prompt. A failed line does not end the session, but makes a script exit with 1.
async function runPrompt(
  execute: (line: ParsedArguments, signal: AbortSignal) => Promise<number>,
  json: boolean,
): Promise<number> {
  const interactive = Deno.stdin.isTerminal();
  let failed = false;
  let runningCommand: AbortController | undefined;
  let left: AbortController | undefined;
  // Ctrl-C stops the running command. A second Ctrl-C stops waiting for its cleanup, such as
  // releasing a lock. Ctrl-D ends the session.
  const interrupt = () => {
    if (runningCommand?.signal.aborted) left?.abort(new Error("It goes on in the background"));
    runningCommand?.abort(new Error("Interrupted; a write that was sent may still happen"));
  };
  const lines = interactive ? typedLines("gobby> ", { interrupt }) : readLines(standardInput());
  for await (const line of lines) {
    const said = splitWords(line);
    if (said.length === 0) continue;
    if (said[0] === "exit" || said[0] === "quit") break;
    try {
      const call = parseCall(command, ["GRID", ...said]);
      if (call === undefined || said[0] === "help") {
        print(subcommandsHelp);
        continue;
      }
      refuseClientFlags(call);
      runningCommand = new AbortController();
      left = new AbortController();
      const code = await unlessAborted(execute(call, runningCommand.signal), left.signal);
      if (code !== exitCodes.fine) failed = true;
    } catch (error) {
      failed = true;
      const why = messageOf(error);
      if (json) print(JSON.stringify({ failed: why }));
      else printError(why);
    } finally {
      runningCommand = undefined;
    }
  }
  return failed && !interactive ? exitCodes.failure : exitCodes.fine;
}

// Refuses the flags that configure the client, which already exists when the prompt appears.
function refuseClientFlags(call: ParsedArguments): void {
  const outer = flagsIn({ "--timeout MS": "", "--session MS": "", ...clientFlags });
  for (const { name, value } of outer) {
    refuseFlags(call, [name], `at the prompt, expected ovid gobby GRID --${name} ${value}`);
  }
}

// Adds advice to a timeout. Usually the user has started too few boxes, or killed too many.
function withTimeoutAdvice(
  error: unknown,
  servers: Readonly<Record<string, string>>,
  stale: boolean,
  grid: string,
): unknown {
  if (!(error instanceof OperationError) || error.code !== "timeout") return error;
  const boxes = new Set(Object.values(servers)).size;
  const wanted = stale ? "one" : "more than half";
  const advice =
    `Gobby needs ${wanted} of its ${boxes} boxes; to see what is wrong: ovid status ${grid}`;
  return new Error(`${error.message}. ${advice}`, { cause: error });
}
