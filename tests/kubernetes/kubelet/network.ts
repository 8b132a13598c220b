// The network of the pods. Each pod has a network namespace and a new address on one bridge, and a hosts file stands in
// for the cluster's DNS. So the commands of the manifest run unchanged, and a pod that is gone answers nothing.

import { Running } from "../../e2e/shared/support.ts";
import { onHost } from "../../guest/host.ts";

/** The size of each hosts file. It is overwritten in place, so that a reader never finds it empty. */
const hostsBytes = 4096;

export interface Sandbox extends AsyncDisposable {
  /** The process that holds the pod's namespaces. */
  readonly pid: number;
  readonly address: string;
  readonly hostsFile: string;
}

export class Network {
  /** The line of each pod in the hosts files of the others. */
  readonly #records = new Set<string>();
  /** The first line of each hosts file, by its path. Only a pod itself knows its short name. */
  readonly #files = new Map([["hosts", ""]]);
  #count = 1;

  /** Also lets this process resolve the names of pods, as a client in the cluster does. */
  static async create(): Promise<Network> {
    const network = new Network();
    network.#publish();
    await onHost(`ip link set lo up
      ip link add name pods address 02:00:00:00:00:01 up type bridge
      ip address add 10.1.0.1/24 dev pods
      mount --bind hosts /etc/hosts`);
    return network;
  }

  async addPod(name: string, subdomain: string | undefined): Promise<Sandbox> {
    const number = ++this.#count;
    const address = `10.1.0.${number}`;
    const script = `hostname ${name} && echo ready && exec sleep infinity`;
    const pause = new Running([], { command: "unshare", line: ["-nu", "sh", "-c", script] });
    await pause.until("the pod has its namespaces", () => pause.stdout !== "");
    const { pid } = pause.process;
    await onHost(`ip link add name pod${number} up master pods type veth peer name eth0 netns ${pid}
      nsenter -t ${pid} -n sh -ec 'ip link set lo up; ip link set eth0 up; ip address add ${address}/24 dev eth0'`);
    const host = `${name}.${subdomain}`;
    const record = subdomain ? `${address} ${host}.default.svc.cluster.local ${host}` : address;
    const hostsFile = `hosts.${number}`;
    if (subdomain) this.#records.add(record);
    this.#files.set(hostsFile, `${record} ${name}`);
    this.#publish();
    const remove = async () => {
      this.#records.delete(record);
      this.#files.delete(hostsFile);
      this.#publish();
      await pause[Symbol.asyncDispose]();
    };
    return { pid, address, hostsFile, [Symbol.asyncDispose]: remove };
  }

  #publish(): void {
    for (const [path, own] of this.#files) {
      const text = [own, "127.0.0.1 localhost", ...this.#records, ""].join("\n");
      using file = Deno.openSync(path, { create: true, write: true });
      file.writeSync(new TextEncoder().encode(text.padEnd(hostsBytes, "\n")));
    }
  }
}
