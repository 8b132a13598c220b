// Writes a grid as objects of Kubernetes. The types of the objects are those of its API, so that
// the compiler checks them.

import type { Service } from "kubernetes-types/core";
import type { PodDisruptionBudget } from "kubernetes-types/policy";
import type { BoxId } from "../../../core/id.ts";
import { shellLiteral } from "../../../core/text/wording.ts";
import { envFileOf } from "../../grid/env_file.ts";
import {
  cannotExport,
  changeHint,
  type ExportedGrid,
  reachFlags,
  sizesDefault,
  usageExampleOf,
} from "../deployment.ts";
import { comments, shellLine, yaml } from "../escape.ts";
import { applyWarnings } from "./apply_limit.ts";
import { boxPod } from "./box_pod.ts";
import { applyPodOf, backupSetOf, initStepOf, type PodAccess } from "./client_pods.ts";
import { publishGateways } from "./gateway_services.ts";
import { carryFiles } from "./grid_files.ts";
import { boxKeys } from "./keys.ts";
import { clientLabel, networkPolicy } from "./network_policy.ts";
import {
  boxPort,
  labelsOf,
  orUpdate,
  podCount,
  podName,
  podNumber,
  statefulSetOf,
} from "./objects.ts";
import { nodesHint } from "./production.ts";
import { type ScriptSubcommand, stepsScript } from "./steps_script.ts";

/**
 * The text of a manifest for `kubectl apply`.
 *
 * @param warn Called with each warning about the manifest's size. Its header repeats them.
 * @throws {BadGridError} if the grid and its plugins are too long, or if a change brings back a box
 * that has left.
 */
export function kubernetesManifest(
  deployment: ExportedGrid,
  warn?: (warning: string) => void,
): string {
  const { name, grid, sizes = sizesDefault } = deployment;
  const { metadata, access, keys, partition, change, backup, init } = partsOf(deployment);
  const { labels } = metadata;
  const { files, reach } = access;
  const service: Service = {
    apiVersion: "v1",
    kind: "Service",
    metadata,
    spec: {
      clusterIP: "None",
      // Boxes must reach each other to become ready.
      publishNotReadyAddresses: true,
      selector: labels,
      ports: [{ name: "box", port: boxPort }],
    },
  };
  const budget: PodDisruptionBudget = {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata,
    spec: { maxUnavailable: grid.boxes.length > 1 ? 1 : 0, selector: { matchLabels: labels } },
  };
  const shape = { replicas: podCount(deployment), partition, size: sizes.box };
  const set = statefulSetOf(metadata, shape, boxPod(deployment, access, keys));
  const gateways = publishGateways(deployment, metadata);
  const { does, command, operands } = usageExampleOf(grid);
  const pod = grid.boxes.slice(0, 1).map((box) => podName(deployment, box));
  const use = ["kubectl", "exec", "-it", ...pod, "--", "ovid", command, files.gridFile, ...reach];
  const policy = networkPolicy(deployment, metadata);
  const lasting = [files.config, service, ...gateways.objects, budget, set, files.secret];
  const objects = [...lasting, policy, ...change.pods, ...backup.sets];
  const tooLong = applyWarnings(objects);
  for (const warning of tooLong) warn?.(warning);
  return comments([
    "Made by `ovid export kubernetes`: each box of the grid in a pod.",
    "Its Secret has the grid file in clear, with any passwords and tokens.",
    ...nodesHint(deployment),
    "An export with --out also writes a script beside this file, which runs the commands below.",
    ...preparationsOf(deployment),
    ...grid.security === undefined
      ? [
        `It has no certificates. A pod with the label ${
          clientLabel(name)
        }=true passes its NetworkPolicy, and has all rights.`,
      ]
      : keys.commands.map((command) => `First: ${command}`),
    ...tooLong.map((warning) => `Note: ${warning}.`),
    ...backup.hints,
    ...init.hints,
    ...partition !== undefined ? [] : updateSteps(deployment, access),
    ...change.hints,
    ...gateways.hints,
    `${does}:`,
    `${shellLine(use)}${operands}`,
  ]) + objects.map(yaml).join("---\n");
}

/** The text of the script that goes with the manifest. */
export function kubernetesScript(deployment: ExportedGrid): string {
  const { access, keys, partition, change, backup, init } = partsOf(deployment);
  const envFile = shellLiteral(envFileOf(deployment.grid.file));
  const build = buildCommand(deployment) ??
    "echo 'The pods run the image of Ovid, so there is nothing to build.'";
  const secrets = [
    `if [ -e ${envFile} ]; then ${envCommand(deployment)}`,
    `else printf 'There is no %s, so the variables stay as they are.\\n' ${envFile}; fi`,
    ...keys.commands,
    ...backup.secrets,
    ...change.secrets,
  ];
  const prune = {
    name: "prune",
    doc: "Delete the files of earlier exports, which a rollback needs",
    commands: [access.files.deleteOthers],
  };
  return stepsScript([
    { name: "build", doc: "Build and push the image", commands: [build] },
    { name: "secrets", doc: "Make or update the Secrets of .env and the keys", commands: secrets },
    ...init.steps,
    // During a change, the running boxes still mount the files of an earlier export.
    ...partition === undefined ? [prune] : change.steps,
    ...commandSteps(deployment, access),
  ]);
}

/** What both the manifest and its script are made of. */
function partsOf(deployment: ExportedGrid) {
  const { name, grid, sizes = sizesDefault } = deployment;
  const metadata = { name, labels: labelsOf("ovid", name) };
  const reach = reachFlags(grid, (box) => `${podName(deployment, box)}.${name}:${boxPort}`);
  const access = { name, files: carryFiles(deployment, metadata), reach };
  const partition = partitionOf(deployment);
  const change = partition === undefined
    ? { pods: [], secrets: [], hints: [changeHint], steps: [] }
    : applyPodOf(deployment, access);
  const backup = backupSetOf(deployment, access, sizes.backup);
  const init = initStepOf(deployment, access);
  return { metadata, access, keys: boxKeys(deployment, name), partition, change, backup, init };
}

/** The steps that run a command of Ovid in a pod. Only the backup's certificate may control. */
function commandSteps(
  deployment: ExportedGrid,
  { name, files, reach }: PodAccess,
): ScriptSubcommand[] {
  const run = (pod: string) =>
    `exec kubectl exec ${pod} -- ovid "$command" ${shellLine([files.gridFile, ...reach])} "$@"`;
  const [first] = deployment.grid.boxes.map((box) => podName(deployment, box));
  const usual = deployment.backup === undefined ? `${first} -c box` : `${name}-backup-0 -c backup`;
  return [{
    name: "ovid",
    operands: "COMMAND...",
    doc: "Run a command of Ovid, with the grid file and the addresses",
    commands: ["[ $# -ge 1 ] || usage", "command=$1", "shift", run(usual)],
  }, {
    name: "ovid-in",
    operands: "POD COMMAND...",
    doc: "Run it in the pod of a box",
    commands: ["[ $# -ge 2 ] || usage", "pod=$1 command=$2", "shift 2", run('"$pod" -c box')],
  }];
}

/**
 * With --change, the number of the first new pod. Pods below it keep their template, so none
 * restarts. A restarted box would adopt part of the edited file by itself, and a leaving box would
 * stop too early.
 */
function partitionOf(deployment: ExportedGrid): number | undefined {
  const { grid, running } = deployment;
  if (running === undefined) return undefined;
  const numberOf = (box: BoxId) => podNumber(deployment, box);
  const partition = Math.max(...running.map(numberOf)) + 1;
  const idle = grid.boxes.find((box) => !running.includes(box) && numberOf(box) < partition);
  if (idle === undefined) return partition;
  const found = `box ${idle} has left the grid, and its pod stays idle during a change`;
  throw cannotExport("kubernetes", `${found}; give the new box another address`);
}

/** What to do before and after a running grid gets this manifest. */
function updateSteps({ grid }: ExportedGrid, { name, files }: PodAccess): string[] {
  // The user must check by hand that no box is down. A preStop hook could only delay the stop, not
  // cancel it, and would also delay a repair or a stop of all boxes.
  const check = [
    "An update stops a box even while another is down. Unless it repairs that box, apply it only if this succeeds:",
    `kubectl rollout status statefulset/${name} --timeout=10s`,
  ];
  return [
    ...grid.boxes.length > 1 ? check : [],
    `Once you need no rollback, delete the files of earlier exports: ${files.deleteOthers}`,
  ];
}

/** What to do before the manifest is applied: the image, and the Secret with the environment. */
function preparationsOf(deployment: ExportedGrid): string[] {
  const pull = `The cluster must be able to pull the image ${JSON.stringify(deployment.image)}`;
  const build = buildCommand(deployment);
  return [
    ...build === undefined
      ? [`${pull}, which the Dockerfile of this version of Ovid builds.`]
      : [`${pull}. Name your registry with --image, and:`, build],
    `For secrets and settings: ${envCommand(deployment)}`,
  ];
}

function buildCommand({ image, project }: ExportedGrid): string | undefined {
  return project && shellLine(["docker", "build", "--push", "-t", image, project.folder]);
}

function envCommand({ name, grid }: ExportedGrid): string {
  const source = shellLiteral(`--from-env-file=${envFileOf(grid.file)}`);
  return `kubectl create secret generic ${name}-env ${source} ${orUpdate}`;
}
