// One life of a container: its variables, its mounts, its command, and its stop.

import { join, resolve } from "@std/path";
import type { Container, Pod } from "kubernetes-types/core";
import { exists, ifThere } from "../../../box/if_there.ts";
import { projectPath } from "../../e2e/shared/support.ts";
import { startLogged } from "../host.ts";
import type { Sandbox } from "./network.ts";
import { probeSecondsMax, probeUntilStop } from "./probes.ts";
import { type Stored, volumeFolder } from "./volumes.ts";

export interface ContainerOptions {
  readonly pod: Pod;
  readonly sandbox: Sandbox;
  readonly stored: Stored;
  /** Aborts when the pod is deleted. */
  readonly deleted: AbortSignal;
  readonly report: (isReady: boolean) => void;
}

function environmentOf(container: Container, { pod, sandbox, stored }: ContainerOptions) {
  const fields: Record<string, string | undefined> = {
    "metadata.name": pod.metadata?.name,
    "status.podIP": sandbox.address,
  };
  const env: Record<string, string> = {
    PATH: `/app/vendor:${Deno.env.get("PATH")}`,
    // The home is the host's, but a new container must remember no grid.
    XDG_STATE_HOME: "/state",
  };
  for (const { secretRef } of container.envFrom ?? []) {
    Object.assign(env, stored.get(`secret/${secretRef?.name}`));
  }
  for (const { name, value, valueFrom } of container.env ?? []) {
    const text = value ?? fields[valueFrom?.fieldRef?.fieldPath ?? ""];
    if (text === undefined) throw new Error(`The stand-in for the kubelet cannot set ${name}`);
    env[name] = text;
  }
  return env;
}

/** Replaces each `$(NAME)` and `$$`, as Kubernetes does in commands and in `subPathExpr`. */
function expand(word: string, env: Record<string, string>): string {
  return word.replace(/\$\$|\$\((\w+)\)/g, (all, name) => name ? env[name] ?? all : "$");
}

/** The source, the target and the mode of each mount. */
function mountsOf({ volumeMounts = [] }: Container, pod: Pod, env: Record<string, string>) {
  return volumeMounts.flatMap(({ name, mountPath, subPath, subPathExpr = "", readOnly }) => {
    if (mountPath.startsWith("/var/run/secrets/")) return [];
    const volume = pod.spec?.volumes?.find((each) => each.name === name) ?? { name };
    const source = join(
      volumeFolder(`${pod.metadata?.uid}`, volume),
      subPath ?? expand(subPathExpr, env),
    );
    // The kubelet makes a folder of a subPath that does not exist.
    if (!exists(source)) Deno.mkdirSync(source, { recursive: true });
    return [source, mountPath, readOnly ? "ro" : "rw"];
  });
}

/** Runs a container until it ends, fails its probes, or its pod is deleted. */
export async function runContainer(container: Container, options: ContainerOptions): Promise<void> {
  const { pod, sandbox, deleted, report } = options;
  const { name, image = "", command = [], args = [] } = container;
  const podName = `${pod.metadata?.name}`;
  const env = environmentOf(container, options);
  const pidFile = join("pids", `${podName}.${name}`);
  const script = projectPath("tests/kubernetes/kubelet/container.sh");
  const enter = ["nsenter", "-t", `${sandbox.pid}`, "-n", "-u", "unshare", "-m", "bash", script];
  const files = [pidFile, resolve("images", image), sandbox.hostsFile];
  const expanded = (words: string[]) => words.map((word) => expand(word, env));
  const line = [
    ...files,
    ...mountsOf(container, pod, env),
    "--",
    ...expanded([...command, ...args]),
  ];
  const main = startLogged(`logs/${podName}.${name}`, [...enter, ...line], env);
  const stop = new AbortController();
  const ended = main.end().then(() => stop.abort());
  deleted.addEventListener("abort", () => stop.abort(), { signal: stop.signal });
  const exec = ["timeout", `${probeSecondsMax}`, "kubectl", "exec", podName, "-c", name, "--"];
  const execute = async (words: string[]) =>
    (await startLogged(`logs/${podName}.probes`, [...exec, ...expanded(words)]).end()).success;
  const hasStarted = () => exists(pidFile);
  await probeUntilStop(container, { address: sandbox.address, execute, hasStarted, report, stop });
  report(false);
  const graceMs = 1000 * (pod.spec?.terminationGracePeriodSeconds ?? 30);
  const timer = setTimeout(() => main.kill("SIGKILL"), graceMs);
  main.kill("SIGTERM");
  await ended;
  clearTimeout(timer);
  ifThere(() => Deno.removeSync(pidFile));
}
