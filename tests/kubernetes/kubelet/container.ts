// One life of a container: its command, its probes, and its stop.

import { setTimeout as sleep } from "node:timers/promises";
import { join, resolve } from "@std/path";
import type { Container, Pod, Probe } from "kubernetes-types/core";
import { exists, ifThere } from "../../../box/if_there.ts";
import { projectPath } from "../../e2e/support.ts";
import { startLogged } from "../host.ts";
import type { Sandbox } from "./network.ts";
import { type Stored, volumeFolder } from "./volumes.ts";

/** The period of probes until a container is first ready. It is shorter than the manifest's, so rollouts are faster. */
const startPeriodMs = 500;
/** The time limit of every probe. The manifest's is too short for an old release that runs from its sources. */
const probeSecondsMax = 30;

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
  const env: Record<string, string> = { PATH: `/app/vendor:${Deno.env.get("PATH")}` };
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
  const { name, image = "", command = [], args = [], ports } = container;
  const podName = `${pod.metadata?.name}`;
  const env = environmentOf(container, options);
  const pidFile = join("pids", `${podName}.${name}`);
  const main = startLogged(`logs/${podName}.${name}`, [
    ...["nsenter", "-t", `${sandbox.pid}`, "-n", "-u", "unshare", "--mount", "bash"],
    projectPath("tests/kubernetes/kubelet/container.sh"),
    ...[
      pidFile,
      resolve("images", image),
      sandbox.hostsFile,
      ...mountsOf(container, pod, env),
      "--",
    ],
    ...[...command, ...args].map((word) => expand(word, env)),
  ], env);
  const stop = new AbortController();
  const ended = main.end().then(() => stop.abort());
  const signal = AbortSignal.any([deleted, stop.signal]);

  async function passes({ exec, httpGet }: Probe = {}): Promise<boolean> {
    if (exec?.command !== undefined) {
      const words = exec.command.map((word) => expand(word, env));
      const line = ["timeout", `${probeSecondsMax}`, "kubectl", "exec", podName, "-c", name, "--"];
      return (await startLogged(`logs/${podName}.probes`, [...line, ...words]).end()).success;
    }
    if (httpGet === undefined) return exists(pidFile);
    const port = ports?.find(({ name }) => name === httpGet.port)?.containerPort ?? httpGet.port;
    const limit = AbortSignal.timeout(1000 * probeSecondsMax);
    return await fetch(`http://${sandbox.address}:${port}${httpGet.path}`, { signal: limit })
      .then((answer) => answer.text().then(() => answer.ok)).catch(() => false);
  }
  /** Returns false as soon as the container is to stop. */
  const rest = (ms: number) => sleep(ms, true, { signal }).catch(() => false);

  const { startupProbe, livenessProbe, readinessProbe } = container;
  while (!signal.aborted && !await passes(startupProbe)) await rest(startPeriodMs);
  while (!signal.aborted && !await passes(readinessProbe)) await rest(startPeriodMs);
  if (!signal.aborted) report(true);
  /** Probes until the container stops, and tells after each probe whether too many have failed in a row. */
  async function watch(probe: Probe | undefined, tell: (hasFailed: boolean) => void) {
    const { periodSeconds = 10, failureThreshold = 3 } = probe ?? {};
    for (let failures = 0; await rest(1000 * periodSeconds);) {
      failures = await passes(probe) ? 0 : failures + 1;
      tell(failures >= failureThreshold);
    }
  }
  await Promise.all([
    watch(readinessProbe, (hasFailed) => report(!hasFailed)),
    watch(livenessProbe, (hasFailed) => hasFailed && stop.abort()),
  ]);
  report(false);
  const graceMs = 1000 * (pod.spec?.terminationGracePeriodSeconds ?? 30);
  const timer = setTimeout(() => main.kill("SIGKILL"), graceMs);
  main.kill("SIGTERM");
  await ended;
  clearTimeout(timer);
  ifThere(() => Deno.removeSync(pidFile));
}
