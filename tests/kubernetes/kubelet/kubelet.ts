// A stand-in for the kubelets of all nodes. It runs the pods that the scheduler has placed, reports whether they are
// ready, and confirms their deletion. ../README.md says what it leaves out.

import { setTimeout as sleep } from "node:timers/promises";
import type { Container, Pod } from "kubernetes-types/core";
import type { Api } from "../api.ts";
import { runContainer } from "./container.ts";
import type { Network } from "./network.ts";
import { type Stored, updateVolume, volumeFolder } from "./volumes.ts";

const syncMs = 250;
const restartMs = 2000;

async function readStored(api: Api): Promise<Stored> {
  const stored = new Map<string, Record<string, string>>();
  for (const { metadata, data = {} } of await api.list("configmaps")) {
    stored.set(`configmap/${metadata?.name}`, data);
  }
  for (const { metadata, data = {} } of await api.list("secrets")) {
    const decode = (text: string) => new TextDecoder().decode(Uint8Array.fromBase64(text));
    const entries = Object.entries(data).map(([key, text]) => [key, decode(text)]);
    stored.set(`secret/${metadata?.name}`, Object.fromEntries(entries));
  }
  return stored;
}

function note(pod: string, event: string): void {
  const line = `${new Date().toISOString()} ${pod} ${event}\n`;
  Deno.writeTextFileSync("logs/kubelet", line, { append: true });
}

class PodWorker {
  readonly #deletion = new AbortController();
  readonly #restarts = new Map<string, number>();
  readonly #ready = new Set<string>();
  #stored: Stored = new Map();
  #life: Promise<void> | undefined;
  #hasEnded = false;
  #reported = "";

  constructor(readonly api: Api, readonly network: Network) {}

  /** Takes the pod one step towards what the API server says of it. */
  async sync(pod: Pod, stored: Stored): Promise<void> {
    const { name = "", uid = "", deletionTimestamp } = pod.metadata ?? {};
    const { volumes = [], containers = [] } = pod.spec ?? {};
    this.#stored = stored;
    const hasVolumes = volumes.every((each) => updateVolume(volumeFolder(uid, each), each, stored));
    if (deletionTimestamp !== undefined) this.#deletion.abort();
    else if (hasVolumes) this.#life ??= this.#run(pod);
    if (deletionTimestamp !== undefined && (this.#hasEnded || this.#life === undefined)) {
      note(name, "is deleted");
      await this.api.call("DELETE", `pods/${name}`, { gracePeriodSeconds: 0 });
      return;
    }
    const isReady = this.#ready.size === containers.length;
    const containerStatuses = containers.map(({ name, image }) => (
      { name, image, ready: this.#ready.has(name), restartCount: this.#restarts.get(name) ?? 0 }
    ));
    const summary = JSON.stringify(containerStatuses.map(({ image: _, ...rest }) => rest));
    if (summary === this.#reported) return;
    this.#reported = summary;
    note(name, `on ${pod.spec?.nodeName}: ${summary}`);
    const ready = {
      type: "Ready",
      status: isReady ? "True" : "False",
      lastTransitionTime: new Date(),
    };
    const status = { phase: "Running", conditions: [ready], containerStatuses };
    await this.api.call("PATCH", `pods/${name}/status`, { status });
  }

  async #run(pod: Pod): Promise<void> {
    {
      await using sandbox = await this.network.addPod(`${pod.metadata?.name}`, pod.spec?.subdomain);
      const deleted = this.#deletion.signal;
      const keepRunning = async (container: Container) => {
        const { name } = container;
        const report = (isReady: boolean) => void this.#ready[isReady ? "add" : "delete"](name);
        for (let restarts = 0; !deleted.aborted; restarts++) {
          this.#restarts.set(name, restarts);
          await runContainer(container, { pod, sandbox, stored: this.#stored, deleted, report });
          await sleep(restartMs, undefined, { signal: deleted }).catch(() => {});
        }
      };
      await Promise.all((pod.spec?.containers ?? []).map(keepRunning));
    }
    this.#hasEnded = true;
  }
}

/** Runs until the process ends. */
export async function runKubelet(api: Api, network: Network): Promise<never> {
  const workers = new Map<string | undefined, PodWorker>();
  Deno.mkdirSync("pids");
  for (;; await sleep(syncMs)) {
    const pods = (await api.list("pods")).filter(({ spec }) => spec?.nodeName !== undefined);
    const stored = await readStored(api);
    for (const pod of pods) {
      await workers.getOrInsertComputed(pod.metadata?.uid, () => new PodWorker(api, network))
        .sync(pod, stored);
    }
  }
}
