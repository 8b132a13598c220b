// The warning of an export whose boxes have neither certificates nor a secret.

import { type Deployment, deploymentName } from "./deployment.ts";
import { clientLabel } from "./network_policy.ts";

/** Says who can control the exported grid; undefined if only its operator can. */
export function accessWarning(system: string, deployment: Deployment): string | undefined {
  const { security, file } = deployment.grid;
  if (security !== undefined || (system === "systemd" && !deployment.isInsecure)) return undefined;
  const label = `${clientLabel(deploymentName(file))}=true`;
  const reach = system === "kubernetes"
    ? `The NetworkPolicy admits only the grid's pods and those with the label ${label}, if the cluster enforces it. `
    : system === "compose"
    ? "On Linux, that includes every user of the host. "
    : "";
  return "the grid has no certificates, so its boxes run with --insecure: any program that can connect to one can read " +
    `and change all data. ${reach}Add certificates, as docs/production.md shows`;
}
