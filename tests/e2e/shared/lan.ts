// Hosts in a network of their own: Linux network namespaces, joined by a switch. A link between two of them can break
// silently, in one direction or in both: what one host sends then goes to a hardware address that no other host has.

import { Running } from "./support.ts";

const unusedAddress = "02:00:00:00:00:00";

/** On a busy machine, programs that wait for the processor would say nothing about times. Only root may do this. */
export const inRealTime = ["chrt", "--rr", "1"];

function run(command: string, ...args: string[]): void {
  const { success, stderr } = new Deno.Command(command, { args }).outputSync();
  if (success) return;
  throw new Error(`${command} ${args.join(" ")}: ${new TextDecoder().decode(stderr)}`);
}

const ip = (...args: string[]) => run("ip", ...args);

/** See the top of this file. */
export class Lan implements Disposable {
  readonly #name = `ovid-${crypto.randomUUID().slice(0, 6)}`;
  readonly #added = new DisposableStack();
  readonly #addresses: string[];

  /** Why this machine cannot have such hosts, if it cannot. */
  static fault(): string | undefined {
    try {
      new Lan(1)[Symbol.dispose]();
      run("chrt", ...inRealTime.slice(1), "true");
    } catch (error) {
      return String(error);
    }
  }

  constructor(hosts: number) {
    this.#addresses = Array.from({ length: hosts }, (_, host) => `10.0.0.${host + 1}`);
    try {
      const between = this.#add("switch");
      ip("-n", between, "link", "add", "bridge", "up", "type", "bridge");
      for (let host = 0; host < hosts; host++) {
        const name = this.#add(`${host}`);
        const port = ["link", "add", `port${host}`, "up", "master", "bridge", "type", "veth"];
        ip("-n", between, ...port, "peer", "name", "eth0", "netns", name);
        ip("-n", name, "address", "add", `${this.address(host)}/24`, "dev", "eth0");
        for (const device of ["lo", "eth0"]) ip("-n", name, "link", "set", device, "up");
        // What is in this folder replaces files of /etc there.
        const folder = `/etc/netns/${name}`;
        Deno.mkdirSync(folder, { recursive: true });
        this.#added.defer(() => Deno.removeSync(folder, { recursive: true }));
      }
      this.#nameHosts();
    } catch (error) {
      this[Symbol.dispose]();
      throw error;
    }
  }

  #add(host: string): string {
    const name = `${this.#name}-${host}`;
    ip("netns", "add", name);
    this.#added.defer(() => ip("netns", "delete", name));
    return name;
  }

  address(host: number): string {
    return this.#addresses[host] ?? "";
  }

  /** The hosts know each other as `host0` and so on. */
  #nameHosts(): void {
    const names = this.#addresses.map((address, host) => `${address} host${host}\n`).join("");
    for (const host of this.#addresses.keys()) {
      const file = `/etc/netns/${this.#name}-${host}/hosts`;
      Deno.writeTextFileSync(file, `127.0.0.1 localhost\n${names}`);
    }
  }

  /** Gives a host another address, under the same name. */
  move(host: number, address: string): void {
    const change = (act: string) => {
      const device = [`${this.address(host)}/24`, "dev", "eth0"];
      ip("-n", `${this.#name}-${host}`, "address", act, ...device);
    };
    change("delete");
    this.#addresses[host] = address;
    change("add");
    this.#nameHosts();
  }

  /** Limits what a host sends. More has to wait for up to 50 ms, and what comes on top is lost. */
  slow(host: number, kilobits: number): void {
    const queue = ["tbf", "rate", `${kilobits}kbit`, "burst", "4kb", "latency", "50ms"];
    run("tc", "-n", `${this.#name}-${host}`, "qdisc", "add", "dev", "eth0", "root", ...queue);
  }

  /** The beginning of a command line that runs a program on a host. */
  on(host: number): string[] {
    return ["ip", "netns", "exec", `${this.#name}-${host}`];
  }

  /** Runs a program on a host. */
  run(host: number, program: { command: string; args: readonly string[] }): Running {
    const [command = "", ...on] = [...this.on(host), ...inRealTime];
    return new Running([], { command, line: [...on, program.command, ...program.args] });
  }

  /** Loses everything that `from` sends to `to`, until the returned function is called. */
  silence(from: number, to: number): () => void {
    const name = `${this.#name}-${from}`;
    const neighbour = [this.address(to), "dev", "eth0"];
    ip(
      "-n",
      name,
      "neighbour",
      "replace",
      ...neighbour,
      "lladdr",
      unusedAddress,
      "nud",
      "permanent",
    );
    return () => ip("-n", name, "neighbour", "delete", ...neighbour);
  }

  [Symbol.dispose](): void {
    this.#added.dispose();
  }
}
