// How `ovid master` and `ovid grade` start their servers. Ovid's own servers are this same program,
// run under supervision as a box or as a numeric chatroom server.

import { masterPortMin } from "../../box/links/master_port.ts";
import { isLoopback } from "../../core/config/address.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { decodeSavedJson } from "../../core/config/saved_json.ts";
import { oneOf, quote } from "../../core/text/wording.ts";
import type { BoxId } from "../../core/id.ts";
import type { Jail } from "../../master/jail.ts";
import { foreignLauncher } from "../../master/foreign.ts";
import { labsByName } from "../../master/labs.ts";
import type { Launch, Launcher } from "../../master/process.ts";
import type { AnyLab } from "../../master/test_files.ts";
import { type Flags, type ParsedArguments, refuseFlags, UsageError } from "../shell/command.ts";
import { serversMax } from "./chatroom.ts";
import { labServer, ownArgs } from "./lab_servers.ts";
import { passSandbox } from "../grid/sandbox.ts";
import { selfCommand } from "../shell/self.ts";
import { requireUnix } from "../../box/system.ts";

/** The first port that the original chatroom used for links between servers. */
const basePort = 3000;

/**
 * The options of a master that both commands have as flags. Foreign servers run in `jail`, if there
 * is one.
 */
export function readMasterOptions(call: ParsedArguments, jail?: Jail) {
  const file = call.value("process");
  if (file !== undefined) {
    requireUnix("use --process");
    refuseFlags(call, ["sandbox"], "with --process, whose servers do as they like");
  }
  const timeoutS = call.integer("timeout", 1, 1_000_000);
  return {
    launcher: file === undefined ? ownLauncher(passSandbox(call)) : foreignLauncher(file, jail),
    portOffset: call.integer("port-offset", 0, 50_000) ?? 0,
    debug: call.has("debug"),
    timeoutMs: timeoutS && timeoutS * 1000,
  };
}

const labNames = oneOf([...labsByName.keys()]);

export const labFlag: Flags = {
  "--lab NAME": `Take all scripts for those of this lab: ${labNames}`,
};

/** The lab that `--lab` names; undefined without that flag. */
export function readLab(call: ParsedArguments): AnyLab | undefined {
  const name = call.value("lab");
  if (name === undefined || labsByName.has(name)) return labsByName.get(name ?? "");
  throw new UsageError(`Cannot use ${quote(name)} for --lab, expected ${labNames}`);
}

function ownLauncher(boxFlags: readonly string[]): Launcher {
  return {
    launch: (launch) => {
      const args = serverArgs(launch, boxFlags);
      if (launch.debug) args.push("--debug");
      return { ...selfCommand([...args, "--supervised"]), supervised: true };
    },
    linkPorts,
  };
}

function linkPorts({ lab, count, gridFile, masterPort, portOffset }: Launch): number[] | undefined {
  // Do not relocate such a port: a server refuses it, and the test must not pass just because the
  // port was moved higher.
  if (masterPort < masterPortMin) return undefined;
  const portOf = (box: BoxId) => Number(box.slice(box.lastIndexOf(":") + 1)) + portOffset;
  if (lab !== undefined) return labServer(ownArgs(lab), basePort).grid.boxes.map(portOf);
  if (gridFile !== undefined) return plainBoxes(gridFile)?.map(portOf);
  if (count === undefined || count > serversMax) return undefined;
  return Array.from({ length: count }, (_, id) => basePort + portOffset + id);
}

/**
 * The boxes of a grid that has only dummy agents and loopback links; otherwise undefined, since
 * other agents may use ports and files of their own.
 */
function plainBoxes(gridFile: string): readonly BoxId[] | undefined {
  const text = decodeSavedJson(Deno.readFileSync(gridFile), gridFile, { onGuess() {} });
  const { grid } = parseGrid(text, gridFile);
  if (grid === undefined || grid.links !== undefined) return undefined;
  const isIdle = grid.agents.values().every(({ type }) => type === "dummy");
  return isIdle && grid.boxes.every(isLoopback) ? grid.boxes : undefined;
}

function serverArgs(launch: Launch, boxFlags: readonly string[]): string[] {
  const { dialect, box, count, lab, masterPort, portOffset, gridFile, dataDir } = launch;
  const data = dataDir === undefined ? [] : [`--data=${dataDir}`];
  const ports = [String(masterPort), `--base-port=${basePort + portOffset}`];
  if (lab !== undefined) return ["lab", ...ownArgs(lab), ...ports, ...data];
  if (dialect === "numeric") return ["chatroom", box, String(count), ...ports];
  if (gridFile === undefined) throw new Error(`Cannot start box ${box}, expected a grid file`);
  const flags = [`--master=${masterPort}`, `--port-offset=${portOffset}`, ...data, ...boxFlags];
  return ["box", gridFile, box, ...flags];
}
