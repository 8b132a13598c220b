// The flags that an export to containers takes over from the earlier ones of its deployment, so
// that a forgotten flag stops no backup. `--insecure` and `--change` count only for the export that
// is given them.

import type { ParsedArguments } from "../shell/command.ts";
import { printError } from "../shell/output.ts";
import { printable } from "../../core/text/escape.ts";
import { backupFlagsIn } from "./backup_plan.ts";
import { imageDefault, sizesDefault } from "./deployment.ts";
import { shellLine } from "./escape.ts";
import { untaggedImage } from "./project_image.ts";
import type { EarlierExports } from "./volume_record.ts";
import {
  containersIn,
  keptFlags,
  nameIn,
  type RecordedFlag,
  recordFile,
  type System,
} from "./volumes.ts";

/**
 * Adds the remembered flags that `given` lacks, and prints them.
 *
 * @param name The name of the deployment. A staging copy has flags of its own.
 * @returns The completed call, and the flags of all deployments for the record.
 */
export function rememberFlags(
  system: System,
  { name, gridFile }: { readonly name: string; readonly gridFile: string },
  given: ParsedArguments,
  past: EarlierExports,
): { call: ParsedArguments; flags: RecordedFlag[] } {
  const { name: recordedName, flags: recorded = [] } = past.record[system];
  const ofName = recorded.filter((each) => each.name === name);
  // A record that does not know the deployment is new, or older than the recording of flags.
  const isKnown = recordedName === name || ofName.length > 0;
  const earlier = !isKnown && (nameIn(system, past.text) ?? name) === name
    ? flagsShownIn(system, past.text)
    : new Map(ofName.map(({ flag, value }) => [flag, value]));
  if (given.has("production")) earlier.delete("small-cluster");
  const own: RecordedFlag[] = [];
  const added: string[] = [];
  for (const [flag, hasValue] of keptFlags[system]) {
    const value = hasValue ? given.value(flag) : given.has(flag) ? "" : undefined;
    const chosen = value ?? earlier.get(flag);
    if (chosen === undefined) continue;
    own.push({ name, flag, value: chosen });
    if (value === undefined) added.push(hasValue ? `--${flag}=${chosen}` : `--${flag}`);
  }
  if (added.length > 0) {
    const drop = `to drop one, delete its line in ${recordFile(gridFile)}`;
    printError(printable(`ovid: using the earlier export's flags ${shellLine(added)}; ${drop}`));
  }
  const valueOf = (flag: string) => own.find((each) => each.flag === flag)?.value;
  const call: ParsedArguments = {
    ...given,
    has: (flag) => valueOf(flag) === "" || given.has(flag),
    value: (flag) => valueOf(flag) || given.value(flag),
  };
  return { call, flags: [...recorded.filter((each) => each.name !== name), ...own] };
}

/** The flags of the image, the backup and the cluster that would give an exported file again. */
function flagsShownIn(system: System, text: string): Map<string, string> {
  const { box, backup } = containersIn(system, text);
  const flags = new Map(backupFlagsIn(backup?.command ?? []));
  const values = [
    ["image", box && untaggedImage(box.image), imageDefault],
    ["volume-size", box?.volumeSize, sizesDefault.box],
    ["backup-size", backup?.volumeSize, sizesDefault.backup],
  ] as const;
  for (const [flag, value, usual] of values) {
    if (value !== undefined && value !== usual) flags.set(flag, value);
  }
  if (box?.hasRequests === false) flags.set("small-cluster", "");
  return flags;
}
