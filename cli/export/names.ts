// The name of a deployment. Compose and Kubernetes name their volumes after it, so it must stay
// the same in a checkout in another folder.

import { basename, dirname, resolve } from "@std/path";
import { realOf } from "../../admin/folders.ts";
import { textOf } from "../../box/if_there.ts";
import { parseEnv } from "../grid/env_syntax.ts";
import { badValue, type ParsedArguments, UsageError } from "../shell/command.ts";
import { printError } from "../shell/output.ts";
import { deploymentName } from "./deployment.ts";
import type { EarlierExports } from "./volume_record.ts";
import { nameForms, nameIn, recordFile, type Supervisor } from "./volumes.ts";

/**
 * The name that `--name` gives, or else that of the earlier exports. Only a first export takes it
 * from a folder, or from the `.env` of Compose.
 *
 * @throws {UsageError} if the earlier exports leave it open, or if Compose would use another.
 */
export function chooseName(
  system: Supervisor,
  gridFile: string,
  call: ParsedArguments,
  past: EarlierExports,
): string {
  const envFile = resolve(dirname(call.value("out") ?? "."), ".env");
  // Compose prefers this variable to the name in its file.
  const preferred = system !== "compose" ? undefined : parseEnv(
    (textOf(envFile) ?? "").replaceAll("\r\n", "\n"),
  ).assignments.findLast(({ name }) => name === projectVariable)?.value || undefined;
  const name = findName(system, gridFile, call, past, preferred);
  if (name === (preferred ?? name)) return name;
  throw new UsageError(
    `Cannot name the Compose project ${name}: ${projectVariable} in ${envFile} would give it the volumes of ${preferred}. ` +
      `Delete that line, or give --name ${preferred} if ${listCommands.compose} shows that name`,
  );
}

const projectVariable = "COMPOSE_PROJECT_NAME";

function findName(
  system: Supervisor,
  gridFile: string,
  call: ParsedArguments,
  past: EarlierExports,
  preferred: string | undefined,
): string {
  const given = call.value("name");
  if (given !== undefined) {
    if (nameForms[system].pattern.test(given)) return given;
    throw badValue("--name", given, nameForms[system].words);
  }
  const { name: recorded, volumes } = past.record[system];
  const file = recordFile(gridFile);
  const hasFrom = call.value("from") !== undefined;
  const derived = system === "compose" ? preferred ?? projectNameOf(call.value("out")) : undefined;
  const written = nameIn(system, past.text);
  // A compose file without a name runs under that of its folder. That of --from may be a copy.
  const running = written ?? (past.text === "" || hasFrom ? undefined : derived);
  const refuse = (found: string) =>
    new UsageError(
      `Cannot tell the name of this grid's deployment, after which its volumes are named: ${found}. ` +
        `Give the name that runs with --name; ${listCommands[system]} shows it`,
    );
  if (!hasFrom && running !== undefined && running !== (recorded ?? running)) {
    throw refuse(`it is ${running} for ${call.value("out")}, and ${recorded} in ${file}`);
  }
  const known = written ?? recorded;
  if (known !== undefined) return known;
  if (system === "kubernetes" && volumes.size > 0 && basename(gridFile, ".json") === "grid") {
    throw refuse(`${file} lacks it, and the earlier export may have been made in another folder`);
  }
  const name = derived ?? deploymentName(gridFile);
  if (system === "compose" && preferred === undefined && (volumes.size > 0 || past.text !== "")) {
    printError(
      `ovid: the Compose project is named ${name} from now on, after this folder; if docker compose ls shows another name, export again with --name`,
    );
  }
  return name;
}

const listCommands = {
  compose: "docker compose ls",
  kubernetes: "kubectl get statefulset",
  systemd: "systemctl --user list-units",
} as const;

/** The name that Compose gives to a file at `out` that has none; undefined if it would refuse. */
function projectNameOf(out: string | undefined): string | undefined {
  // Compose goes by the shell's path of the working folder, with its links.
  const logical = Deno.env.get("PWD") ?? "";
  const cwd = realOf(logical) === realOf(Deno.cwd()) ? logical : Deno.cwd();
  const folder = basename(out === undefined ? resolve(cwd) : dirname(resolve(cwd, out)));
  return folder.toLowerCase().replaceAll(/[^a-z0-9_-]/g, "").replace(/^[_-]+/, "") || undefined;
}
