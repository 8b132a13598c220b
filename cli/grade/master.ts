// `ovid master`: reads commands from a pipe or a terminal; starts, commands and crashes servers.

import { Buffer } from "node:buffer";
import { cyan } from "@std/fmt/colors";
import { printableEntry, printableLines } from "../../core/text/escape.ts";
import { decodeSavedText } from "../../core/config/saved_text.ts";
import { LabMaster, type LabMasterOptions } from "../../master/lab_master.ts";
import { Master } from "../../master/master.ts";
import { temporaryFolder } from "../../master/process.ts";
import { cleanLabLine, cleanLine } from "../../master/saved_script.ts";
import { recogniseDialect, verbs } from "../../master/script.ts";
import type { ScriptResult } from "../../master/script_run.ts";
import { labIn } from "../../master/test_files.ts";
import { type Command, exitCodes, UsageError } from "../shell/command.ts";
import { gridFlags, requireGrid } from "../grid/file.ts";
import { readMasterOptions } from "./launcher.ts";
import { wantsColour } from "../shell/log.ts";
import { sandboxFlags } from "../grid/sandbox.ts";
import { onStopSignals } from "../shell/signals.ts";
import { readLines, standardInput, typedLines, writeAll } from "../shell/terminal.ts";

export const command: Command = {
  name: "master",
  synopsis: "[GRID]",
  doc: `Commands, one a line; with GRID boxes are named by their addresses, without it by numbers:

  BOX start [PORT]     starts a box that takes commands on PORT, or on a free port
  ID start N PORT      starts server ID of N
  BOX alive            who is alive, as that box sees it
  BOX broadcast TEXT   sends TEXT to all that are alive
  BOX get              what was broadcast, as that box saw it
  BOX crash            kills it
  sleep MS, exit

With --lab, the script is one of a later lab; see ovid help grade.

After a start or a crash, the master goes on as soon as all boxes have noticed it, at the latest after 3 s or 1 s.
Standard output has what the original master prints, and standard error has the rest. Exit code 1 if anything went
wrong.`,
  operands: [0, 1],
  flags: {
    "--debug": "Show what the boxes print",
    "--lab": "Run a script of a later lab, recognised by its commands",
    "--annotate": "Show which box answered",
    "--process FILE": "Start servers with this script, ./process ID N PORT or GRID BOX PORT",
    "--timeout S": "Time limit of the script, or by hand of each answer, in seconds; default 120",
    "--port-offset N": "Add N to the ports of the boxes",
    ...sandboxFlags,
    ...gridFlags,
  },
  examples: {
    "ovid master <tests/conformance/goovid/chatroom/alive.input": "Runs a script",
    "ovid master examples/chat/grid.json": {
      doc: "Commands the boxes of a grid",
      input: ["127.0.0.1:5000 start", "127.0.0.1:5000 alive", "127.0.0.1:5000 crash", "exit"],
    },
  },
  async run(call) {
    const [path] = call.operands;
    const stop = new AbortController();
    const print = (line: string) => writeAll(Deno.stdout, `${line}\n`);
    // Escape output only for a terminal. A pipe gets the same bytes as from the original master.
    const out = (line: string) => print(Deno.stdout.isTerminal() ? printableLines(line) : line);
    const note = (line: string) => writeAll(Deno.stderr, `ovid: ${printableEntry(line)}\n`);
    const options = { ...readMasterOptions(call), out, note, signal: stop.signal };
    const grid = path === undefined ? undefined : (await requireGrid(path, call)).grid;
    const interactive = Deno.stdin.isTerminal();
    const input = interactive ? undefined : await bufferLines(scriptLines());
    const dialect = grid === undefined ? recogniseDialect(input?.head ?? "") ?? "numeric" : "box";
    let signalled = 130;
    using _signals = onStopSignals((code) => {
      signalled = code;
      stop.abort();
    });
    if (call.has("lab")) {
      const lines = input?.lines ?? readLines(standardInput());
      const { ended, exitCode } = await runLab(options, lines, call.value("process") !== undefined);
      return ended === "signal" ? signalled : exitCode;
    }
    const paint = wantsColour(Deno.stdout) ? cyan : String;
    const master = new Master({
      ...options,
      dialect,
      interactive,
      gridFile: grid?.file,
      boxes: grid?.boxes,
      onAnswer(box) {
        if (call.has("annotate")) writeAll(Deno.stdout, `${paint(`${box}:`)} `);
      },
      log: (line) => call.has("debug") ? out(line) : undefined,
    });
    const lines = input?.lines ?? typedLines("> ", {
      interrupt: () => stop.abort(),
      signal: stop.signal,
      completer: (line) => complete(line, grid?.boxes ?? master.servers.map(({ name }) => name)),
    });
    const { ended, exitCode } = await master.run(cleaned(lines));
    return ended === "signal" ? signalled : interactive ? exitCodes.fine : exitCode;
  },
};

async function runLab(
  options: Omit<LabMasterOptions, "lab" | "isSlow">,
  lines: AsyncIterable<string>,
  isSlow: boolean,
): Promise<ScriptResult> {
  const written = await Array.fromAsync(lines);
  const lab = labIn(written.join("\n"));
  if (lab === undefined) {
    throw new UsageError("Cannot use --lab: the script has no command of a later lab");
  }
  const script = written.map((line) => cleanLabLine(line, lab)).join("\n");
  using data = temporaryFolder("ovid-master-");
  return await new LabMaster({ ...options, dataDir: data.path, lab, isSlow }).run(script);
}

/**
 * Yields the lines of standard input as they arrive. If the first bytes show UTF-16 or CR line
 * endings, the whole input is read first.
 */
async function* scriptLines(): AsyncGenerator<string> {
  const input = standardInput();
  const { value: first } = await input.next();
  if (first === undefined) return;
  const bytes = async function* () {
    yield first;
    yield* input;
  }();
  const hasOnlyCr = !first.includes(0x0a) && first.subarray(0, -1).includes(0x0d);
  if (!hasOnlyCr && !first.subarray(0, 4).includes(0)) return yield* readLines(bytes);
  yield* decodeSavedText(Buffer.concat(await Array.fromAsync(bytes)), "standard input").split("\n");
}

async function* cleaned(lines: AsyncIterable<string>): AsyncGenerator<string> {
  for await (const line of lines) yield cleanLine(line);
}

// Reads ahead until a line that names a server reveals the script's dialect. Returns the lines read
// so far, and an iterator over all lines.
async function bufferLines(lines: AsyncGenerator<string>) {
  const first: string[] = [];
  while (recogniseDialect(first.map(cleanLine).join("\n")) === undefined) {
    const next = await lines.next();
    if (next.done) break;
    first.push(next.value);
  }
  return {
    head: first.map(cleanLine).join("\n"),
    lines: async function* () {
      yield* first;
      yield* lines;
    }(),
  };
}

/** Tab completion: a server's name for the first word, and a command for the next. */
function complete(line: string, servers: readonly string[]): [string[], string] {
  const last = line.slice(line.lastIndexOf(" ") + 1);
  const candidates = last === line ? [...servers, "sleep", "exit"] : verbs;
  return [candidates.filter((word) => word.startsWith(last)).map((word) => `${word} `), last];
}
