// The pods that run a command for the grid: the backup, `ovid init` and `ovid apply`.

import type { StatefulSet } from "kubernetes-types/apps";
import type { Container, Pod, PodSpec } from "kubernetes-types/core";
import { shellLiteral } from "../../../core/text/wording.ts";
import { backupProgram, type ExportedGrid, initHint } from "../deployment.ts";
import { kubernetesWord, shellLine } from "../escape.ts";
import type { CarriedFiles } from "./grid_files.ts";
import { clientKeys } from "./keys.ts";
import { clientLabel } from "./network_policy.ts";
import { environmentOf, labelsOf, securityContext, statefulSetOf } from "./objects.ts";
import { productionFields } from "./production.ts";
import type { ScriptSubcommand } from "./steps_script.ts";

/** What a pod needs to run a command for the grid. */
export interface PodAccess {
  readonly name: string;
  readonly files: CarriedFiles;
  readonly reach: readonly string[];
}

/**
 * A script that sleeps until SIGTERM. It needs the trap, since a container's first process ignores
 * signals without a handler.
 */
const idleScript = 'trap "exit 0" TERM; sleep infinity & wait; exit 0';

/** How long `ovid init` waits for the boxes, which may still need their volumes and the image. */
const initMs = 600_000;

/**
 * A pod with the boxes' files and the client's certificate, and the command that puts the
 * certificate into the Secret `secretName`.
 */
function clientPodOf(
  deployment: ExportedGrid,
  { files }: PodAccess,
  secretName: string,
  container: Container,
): { spec: PodSpec; secrets: string[] } {
  const keys = clientKeys(deployment, secretName);
  const volumeMounts = [files.mount, ...keys.mounts, ...container.volumeMounts ?? []];
  const volumes = [files.volume, ...keys.volumes];
  return {
    spec: { securityContext, containers: [{ ...container, volumeMounts }], volumes },
    secrets: keys.commands,
  };
}

/** What the user does for a pod. */
export interface Instructions {
  /** The commands that make its Secrets. */
  readonly secrets: readonly string[];
  /** Lines for the top of the manifest. */
  readonly hints: readonly string[];
  readonly steps: readonly ScriptSubcommand[];
}

const secretHints = (commands: readonly string[]): string[] =>
  commands.map((command) => `And: ${command}`);

/**
 * The backup's StatefulSet, if any, and the instructions for it. A StatefulSet never runs two
 * copies, and `kubectl delete -f` keeps its volume.
 */
export function backupSetOf(
  deployment: ExportedGrid,
  access: PodAccess,
  size: string,
): { sets: StatefulSet[] } & Omit<Instructions, "steps"> {
  const { backup, image } = deployment;
  if (backup === undefined) return { sets: [], secrets: [], hints: [] };
  const { name, files: { gridFile: file }, reach } = access;
  const own = `${name}-backup`;
  const { spec, secrets } = clientPodOf(deployment, access, `${own}-keys`, {
    name: "backup",
    image,
    ...productionFields(deployment, "backup"),
    command: ["ovid", "backup", file, backup.folder, ...backup.flags, ...reach].map(kubernetesWord),
    volumeMounts: [{ name: "data", mountPath: backup.folder }],
  });
  const labels = labelsOf(backupProgram, name);
  return {
    sets: [statefulSetOf({ name: own, labels }, { replicas: 1, partition: 0, size }, spec)],
    secrets,
    hints: [
      ...secretHints(secrets),
      `The pod ${own}-0 runs ovid backup. Its points: kubectl exec ${own}-0 -c backup -- ovid points ${backup.folder}`,
      "Copy the backup to other storage. docs/operations/kubernetes.md shows that, and a restore.",
    ],
  };
}

/** An idle pod in which the user runs a command of Ovid with the client's certificate. */
interface CommandPod {
  readonly pod: Pod;
  readonly name: string;
  /** The commands that make its Secret, wait for it, and delete both. */
  readonly secrets: string[];
  readonly wait: string;
  readonly remove: string;
}

function commandPodOf(
  deployment: ExportedGrid,
  access: PodAccess,
  command: string,
  moreLabels: Readonly<Record<string, string>> = {},
): CommandPod {
  const { name, files: { hash } } = access;
  const { grid, image } = deployment;
  // The volumes of a pod cannot change, so each version of the files has a pod of its own.
  const own = `${name}-${command}-${hash}`;
  const secretName = `${name}-client`;
  const { spec, secrets } = clientPodOf(deployment, access, secretName, {
    name: command,
    image,
    ...productionFields(deployment, "command"),
    command: ["sh", "-c", idleScript],
    envFrom: environmentOf(name),
  });
  // The pod has labels of its own, or the boxes' Service and disruption budget would count it.
  const labels = { ...labelsOf(`ovid-${command}`, name), ...moreLabels };
  return {
    pod: { apiVersion: "v1", kind: "Pod", metadata: { name: own, labels }, spec },
    name: own,
    secrets,
    wait: `kubectl wait --for=condition=Ready --timeout=5m pod/${own}`,
    remove: `kubectl delete pod/${own}${grid.security ? ` secret/${secretName}` : ""}`,
  };
}

/**
 * How to run `ovid init`, if the grid needs it. The certificate of a box may not control, so the
 * step has a pod of its own. The manifest lacks that pod, or each deploy would create it again.
 */
export function initStepOf(
  deployment: ExportedGrid,
  access: PodAccess,
): Omit<Instructions, "secrets"> {
  if (!deployment.needsInit) return { hints: [], steps: [] };
  const label = { [clientLabel(access.name)]: "true" };
  const { pod, name, secrets, wait, remove } = commandPodOf(deployment, access, "init", label);
  const init = ["ovid", "init", access.files.gridFile, `--timeout=${initMs}`, ...access.reach];
  const commands = [
    ...secrets,
    `${shellLine(["printf", "%s", JSON.stringify(pod)])} | kubectl apply -f -`,
    wait,
    shellLine(["kubectl", "exec", name, "--", ...init]),
  ];
  return {
    hints: ["To start a new grid, apply this file.", initHint, ...commands, remove],
    steps: [{
      name: "init",
      doc: "Let a new grid begin, with ovid init; only after the very first apply",
      commands: [`trap ${shellLiteral(remove)} EXIT`, ...commands],
    }],
  };
}

/** The pod in which `ovid apply` runs, and how to use it. */
export function applyPodOf(
  deployment: ExportedGrid,
  access: PodAccess,
): { pods: Pod[] } & Instructions {
  const { pod, name, secrets, wait, remove } = commandPodOf(deployment, access, "apply");
  // Skip the rehearsal, since a pod lacks the modules of the grid's "simulation".
  const apply = ["ovid", "apply", access.files.gridFile, "--rehearse=0", ...access.reach];
  const run = shellLine(["kubectl", "exec", "-it", name, "--", ...apply]);
  const hints = [
    ...secretHints(secrets),
    "For a change alone. Apply this file, which starts the new boxes, and change the grid:",
    wait,
    run,
    "When that has succeeded, export without --change, apply that file, and clean up:",
    remove,
  ];
  const steps = [
    {
      name: "change",
      operands: "[FLAG...]",
      doc: "Change the grid with ovid apply",
      commands: [wait, `${run} "$@"`],
    },
    { name: "end-change", doc: "Delete the pod of ovid apply", commands: [remove] },
  ];
  return { pods: [pod], secrets, hints, steps };
}
