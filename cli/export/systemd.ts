// Writes a grid as systemd units: a template whose instances are the boxes, and a unit for the
// backup.

import {
  type BackupPlan,
  cannotExport,
  type ExportedGrid,
  initHint,
  shipHint,
} from "./deployment.ts";
import { unlessThrown } from "../../core/error.ts";
import { shellLiteral } from "../../core/text/wording.ts";
import {
  comments,
  shellLine,
  systemdInstance,
  systemdPattern,
  systemdProgram,
  systemdWord,
} from "./escape.ts";
import { envFileOf } from "../grid/env_file.ts";
import { selfCommand } from "../shell/self.ts";

const installHints = [
  "# Once, so that your units run while you are logged out: sudo loginctl enable-linger $USER",
  "# Or, as root: save it in /etc/systemd/system, add User=NAME below [Service], and leave out --user.",
];

/**
 * The end of both units. Without an identifier, the journal would name all of them after the
 * program's file.
 */
const lastLines = ["SyslogIdentifier=%N", "", "[Install]", "WantedBy=default.target", ""];

/** The text of a unit that runs any box of the grid, by this program and its present place. */
export function systemdUnit({ name, grid, isInsecure, needsInit }: ExportedGrid): string {
  const access = isInsecure ? ["--insecure"] : grid.security === undefined ? ["--secret"] : [];
  const init = shellLine(["ovid", "init", grid.file, ...isInsecure ? ["--insecure"] : []]);
  const starts = grid.boxes.map((box) =>
    `# systemctl --user enable --now ${shellLiteral(`${name}@${systemdInstance(box)}.service`)}`
  );
  return [
    "# Made by `ovid export systemd`. Each machine needs the program and the grid at the places in ExecStart.",
    `# Save this there as ~/.config/systemd/user/${name}@.service, and start each box on its own machine:`,
    ...starts,
    ...needsInit ? [comments([initHint, init]).trimEnd()] : [],
    ...installHints,
    ...access.includes("--secret")
      ? ["# The boxes share a secret. Run commands as their user, and with the same grid file."]
      : [],
    "# For Prometheus, add --metrics=HOST:PORT to ExecStart. Each box of a machine needs a port of its own.",
    "# To change the grid: copy the edited file to each machine, start the new boxes as above, and run ovid apply GRID.",
    "# Only when that has ended, stop the boxes that have left: systemctl --user disable --now UNIT",
    "[Unit]",
    `Description=Box %I of ${name}`,
    // Restart without limit, for example until the network is up.
    "StartLimitIntervalSec=0",
    "",
    "[Service]",
    [execStart(["box", grid.file]), "%I", ...access].join(" "),
    `EnvironmentFile=-${systemdPattern(envFileOf(grid.file))}`,
    "Restart=on-failure",
    "RestartSec=1",
    // Exit codes 2 and 3 mean wrong usage and a bad grid, which a restart cannot fix.
    "RestartPreventExitStatus=2 3",
    // Signal only the main process: a stopping box hands over first, and needs its child processes
    // until then.
    "KillMode=mixed",
    // A box replaces an activity process that has run out of memory.
    "OOMPolicy=continue",
    "TimeoutStopSec=30",
    "SuccessExitStatus=143",
    ...lastLines,
  ].join("\n");
}

/** The text of a unit that runs the continuous backup. */
export function backupUnit(
  { name, grid, isInsecure }: ExportedGrid,
  { folder, flags }: BackupPlan,
): string {
  return [
    "# Made by `ovid export systemd`: the backup alone. For the unit of the boxes, export without --backup-every.",
    "# One machine runs it, and needs the program and the grid at the places in ExecStart.",
    ...grid.security === undefined
      ? []
      : ["# That machine also needs the certificate of the client, which may control."],
    `# Save this there as ~/.config/systemd/user/${name}-backup.service, and start it:`,
    `# systemctl --user enable --now ${name}-backup.service`,
    ...installHints,
    `# ${shipHint}`,
    "[Unit]",
    `Description=Backup of ${name}`,
    "StartLimitIntervalSec=0",
    "",
    "[Service]",
    execStart(["backup", grid.file, folder, ...flags, ...isInsecure ? ["--insecure"] : []]),
    // The backup's temporary files grow with the number of entities, and /tmp may be in memory.
    "Environment=TMPDIR=/var/tmp",
    // No exit code is final: the folder's disk may be full, or not mounted yet.
    "Restart=on-failure",
    "RestartSec=10",
    ...lastLines,
  ].join("\n");
}

/** The path of the grid file in a unit for boxes; undefined for any other text. */
export function gridFileIn(unit: string): string | undefined {
  const word = /^ExecStart=.* "box" "((?:[^"\\]|\\.)*)" %I/m.exec(unit)?.[1];
  const encoded = word?.replaceAll(
    /\\x(..)|\\(.)|([%$])\3/g,
    (_, hex, escaped, doubled) => hex ? `%${hex}` : encodeURIComponent(escaped ?? doubled),
  );
  return encoded && unlessThrown(() => decodeURIComponent(encoded));
}

function execStart(words: readonly string[]): string {
  const { command, args } = selfCommand(words);
  if (/["'\\\p{Cc}]/u.test(command)) {
    const expected = "expected a path without quotes, backslashes and control characters";
    throw cannotExport("systemd", `this program is ${JSON.stringify(command)}, ${expected}`);
  }
  return `ExecStart=${[systemdProgram(command), ...args.map(systemdWord)].join(" ")}`;
}
