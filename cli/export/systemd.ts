// Writes a grid as a systemd unit: a template whose instances are the boxes.

import { type Deployment, deploymentName } from "./deployment.ts";
import { shellLiteral } from "../../core/config/wording.ts";
import { systemdInstance, systemdPattern, systemdProgram, systemdWord } from "./escape.ts";
import { envFileOf } from "../grid/env_file.ts";
import { BadGridError } from "../shell/command.ts";
import { selfCommand } from "../shell/self.ts";

/** The text of a unit that runs any box of the grid, by this program and its present place. */
export function systemdUnit({ grid, isInsecure, isNew }: Deployment): string {
  const name = deploymentName(grid.file);
  const flags = [...isInsecure ? ["--insecure"] : [], ...isNew ? ["--new"] : []];
  const { command, args } = selfCommand(["box", grid.file]);
  if (/["'\\\p{Cc}]/u.test(command)) {
    throw new BadGridError(
      `Cannot write a systemd file: this program is ${
        JSON.stringify(command)
      }, expected a path without quotes, ` +
        "backslashes and control characters",
    );
  }
  const starts = grid.boxes.map((box) =>
    `# systemctl --user enable --now ${shellLiteral(`${name}@${systemdInstance(box)}.service`)}`
  );
  return [
    "# Made by `ovid export systemd`. Each machine needs the program and the grid at the places in ExecStart.",
    `# Save this there as ~/.config/systemd/user/${name}@.service, and start each box on its own machine:`,
    ...starts,
    "# Once, so that they run while you are logged out: loginctl enable-linger",
    "# Or, as root: save it in /etc/systemd/system, add User=NAME below [Service], and leave out --user.",
    "# To change the grid: copy the edited file to each machine, start the new boxes as above, and run ovid apply GRID.",
    "# Only when that has ended, stop the boxes that have left: systemctl --user disable --now UNIT",
    ...isNew ? ["# For the first start of its replicas alone: take --new away afterwards."] : [],
    "[Unit]",
    `Description=Box %I of ${name}`,
    // It tries again for as long as it takes, such as until the network is there.
    "StartLimitIntervalSec=0",
    "",
    "[Service]",
    `ExecStart=${[systemdProgram(command), ...args.map(systemdWord), "%I", ...flags].join(" ")}`,
    `EnvironmentFile=-${systemdPattern(envFileOf(grid.file))}`,
    "Restart=on-failure",
    "RestartSec=1",
    // A wrong command or grid stays wrong.
    "RestartPreventExitStatus=2 3",
    // A box that is told to stop hands over first, and needs the processes of its agents until then.
    "KillMode=mixed",
    // A box replaces an activity process that has run out of memory.
    "OOMPolicy=continue",
    "TimeoutStopSec=30",
    "SuccessExitStatus=143",
    "",
    "[Install]",
    "WantedBy=default.target",
    "",
  ].join("\n");
}
