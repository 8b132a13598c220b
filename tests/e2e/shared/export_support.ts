// Runs the containers of an export of shop.json as processes of this machine, with their commands and files.

import { assert, assertEquals } from "@std/assert";
import { dirname, join, resolve } from "@std/path";
import { parse } from "@std/yaml";
import type { StatefulSet } from "kubernetes-types/apps";
import type { ConfigMap, Pod, PodSpec, Secret } from "kubernetes-types/core";
import { shellLine } from "../../../cli/export/escape.ts";
import { eventually } from "../../eventually.ts";
import { deadlineMs } from "./apply_support.ts";
import { freePorts, ovidCommand, Running } from "./support.ts";

/** What an export runs in one container. */
interface Container {
  /** A script for `sh`. */
  readonly command: string;
  readonly probe?: string;
  /** Its files as they are now, by their paths. */
  readonly files: () => [path: string, text: string][];
}

/** What a system makes of an export. */
export interface Exported {
  /** By their host names. */
  readonly boxes: ReadonlyMap<string, Container>;
  readonly init: Container | undefined;
  readonly apply: Container | undefined;
  readonly backup: Container | undefined;
  /** Whether a container that runs is replaced. */
  readonly replaces: (host: string) => boolean;
}

interface Service {
  readonly command?: string[];
  readonly entrypoint?: string[];
  readonly healthcheck?: { readonly test: string[] };
  readonly volumes: { readonly type: string; readonly source: string; readonly target: string }[];
}

export function composeIn(folder: string): (text: string) => Exported {
  const containerOf = (service: Service): Container => ({
    command: `exec ${shellLine(service.entrypoint ?? ["ovid", ...service.command ?? []])}`,
    probe: shellLine(service.healthcheck?.test.slice(1) ?? []),
    files: () =>
      service.volumes.filter(({ type }) => type === "bind").flatMap(({ source, target }) =>
        (source === "." ? ["shop.json", "counter.ts"] : [""]).map((name): [string, string] => [
          join(target, name),
          Deno.readTextFileSync(resolve(folder, source, name)),
        ])
      ),
  });
  return (text) => {
    const { init, apply, backup, ...services } =
      (parse(text) as { services: Record<string, Service> }).services;
    return {
      boxes: new Map(Object.entries(services).map(([name, each]) => [name, containerOf(each)])),
      init: init && containerOf(init),
      apply: apply && containerOf(apply),
      backup: backup && containerOf(backup),
      replaces: () => !text.includes("docker compose up --detach --no-recreate"),
    };
  };
}

/** The pod and the command of `ovid init`, from the top of a manifest. */
export function initIn(manifest: string): { pod: Pod; command: string } | undefined {
  const [, pod] = /^# printf '%s' '(.*)' \| kubectl apply/m.exec(manifest) ?? [];
  const [, command] = / -- (ovid init .*)/.exec(manifest) ?? [];
  return pod && command ? { pod: JSON.parse(pod), command } : undefined;
}

export function cluster(): (text: string) => Exported {
  /** The Secrets and the ConfigMap, by their names. */
  const stored = new Map<string | undefined, Record<string, string> | undefined>();
  const filesOf = (pod: PodSpec | undefined, host: string) => (): [string, string][] => {
    const [grid, keys] = pod?.volumes ?? [];
    const secret = stored.get(keys?.secret?.secretName) ?? {};
    const items = keys?.secret?.items ??
      Object.keys(secret).map((key) => ({ key, path: `${host}/${key}` }));
    const read = (name: string | undefined, key: string) => {
      const text = stored.get(name)?.[key];
      assert(text !== undefined, `${name} has ${key}, which ${host} mounts`);
      return text;
    };
    return [
      ...(grid?.projected?.sources ?? []).flatMap(({ secret, configMap }) => {
        const { name, items = [] } = secret ?? configMap ?? {};
        return items.map(({ key, path }): [string, string] => [`/grid/${path}`, read(name, key)]);
      }),
      ...items.map(({ key, path }): [string, string] => [
        path.replace(`${host}/`, "/keys/"),
        read(keys?.secret?.secretName, key),
      ]).filter(([path]) => path.startsWith("/keys/")),
    ];
  };
  const scriptOf = (command: string[] = []) => command[2]?.replaceAll("$$", "$") ?? "";
  return (text) => {
    const [config, , , { spec }, secret, ...more] = text.split("\n---\n").map((each) =>
      parse(each)
    ) as [ConfigMap, unknown, unknown, StatefulSet, Secret, ...(Pod | StatefulSet)[]];
    const client = more.find((each): each is Pod => each.kind === "Pod");
    const backup = more.find((each): each is StatefulSet => each.kind === "StatefulSet")?.spec
      ?.template.spec;
    // Both have one name, and different keys.
    stored.set(secret.metadata?.name, { ...config.data, ...secret.stringData });
    for (const [line, name] of text.matchAll(/create secret generic (\S+).*/g)) {
      // The last step of a change only applies the manifest.
      if (client === undefined && stored.has(name)) continue;
      const files = [...line.matchAll(/--from-file=([^=\s]+)=(\S+)/g)];
      const texts = files.map(([, key, path = ""]) => [key, Deno.readTextFileSync(path)]);
      stored.set(name, Object.fromEntries(texts));
    }
    const init = initIn(text);
    const pod = spec?.template.spec;
    const [box] = pod?.containers ?? [];
    const hosts = Array.from({ length: spec?.replicas ?? 0 }, (_, number) => `shop-${number}`);
    return {
      boxes: new Map(hosts.map((host) => [host, {
        command: scriptOf(box?.command),
        probe: `curl -fsS --noproxy "*" http://0.0.0.0:9464${box?.readinessProbe?.httpGet?.path}`,
        files: filesOf(pod, host),
      }])),
      init: init && { command: `exec ${init.command}`, files: filesOf(init.pod.spec, "init") },
      apply: client && {
        command: `exec ${/ -- (ovid apply .*)/.exec(text)?.[1]}`,
        files: filesOf(client.spec, "apply"),
      },
      backup: backup && {
        command: `exec ${shellLine(backup.containers[0]?.command ?? [])}`,
        files: filesOf(backup, "backup"),
      },
      replaces: (host) =>
        hosts.indexOf(host) >= (spec?.updateStrategy?.rollingUpdate?.partition ?? 0),
    };
  };
}

/** Runs containers, each with a folder and a port of its own. */
export class Engine implements AsyncDisposable {
  readonly #root: string;
  readonly #free = freePorts(6);
  readonly #addresses = new Map<string, string>();
  readonly #started: [host: string, Running][] = [];
  readonly #boxes = new Map<string, { container: Container; process: Running }>();

  constructor(root: string) {
    this.#root = root;
    const { command, args } = ovidCommand([]);
    Deno.mkdirSync(join(root, "bin"), { recursive: true });
    const script = `#!/bin/sh\nexec ${shellLine([command, ...args])} "$@"\n`;
    Deno.writeTextFileSync(join(root, "bin/ovid"), script, { mode: 0o755 });
  }

  get hosts(): string[] {
    return [...this.#boxes.keys()];
  }

  get logs(): string {
    return this.#started.map(([host, { stdout, stderr }]) => `${host}:\n${stdout}${stderr}`)
      .join("\n");
  }

  addressOf(host: string): string {
    return this.#addresses.getOrInsertComputed(host, () => `127.0.0.1:${this.#free.pop()}`);
  }

  /** Starts the boxes of a new grid, and runs the export's `ovid init`. */
  async begin({ boxes, init }: Exported): Promise<void> {
    assert(init !== undefined);
    for (const [host, container] of boxes) this.#launch(host, container);
    this.#mount("init", init);
    assertEquals((await this.#run("init", init.command).end()).code, 0);
    for (const [host, container] of boxes) await this.#awaitReady(host, container);
  }

  /** Stops the containers that an export lacks, and starts or replaces the others, the last one first. */
  async update({ boxes, replaces }: Exported): Promise<void> {
    for (const [host, { container }] of this.#boxes) {
      if (boxes.has(host)) this.#mount(host, container);
      else await this.#stop(host);
    }
    for (const [host, container] of [...boxes].reverse()) {
      if (!this.#boxes.has(host) || replaces(host)) await this.#start(host, container);
    }
  }

  /** Starts a container again with the command that it has. */
  async restart(host: string): Promise<void> {
    const { container } = this.#boxes.get(host) ?? {};
    assert(container !== undefined);
    await this.#start(host, container);
  }

  /** Returns what the command has printed. */
  async apply({ apply }: Exported): Promise<string> {
    assert(apply !== undefined);
    this.#mount("apply", apply);
    const process = this.#run("apply", `${apply.command} --yes`);
    assertEquals((await process.end()).code, 0);
    return process.stdout;
  }

  startBackup({ backup }: Exported): Running {
    assert(backup !== undefined);
    this.#mount("backup", backup);
    Deno.mkdirSync(join(this.#root, "backup/data/lost+found"), { recursive: true });
    return this.#run("backup", backup.command);
  }

  async #start(host: string, container: Container): Promise<void> {
    await this.#stop(host);
    this.#launch(host, container);
    await this.#awaitReady(host, container);
  }

  #launch(host: string, container: Container): void {
    this.#mount(host, container);
    this.#boxes.set(host, { container, process: this.#run(host, container.command) });
  }

  async #awaitReady(host: string, container: Container): Promise<void> {
    const isReady = async () => (await this.#run(host, `${container.probe}`).end()).code === 0;
    await eventually(`${host} is ready`, isReady, deadlineMs);
  }

  async #stop(host: string): Promise<void> {
    const { process } = this.#boxes.get(host) ?? {};
    this.#boxes.delete(host);
    process?.kill("SIGTERM");
    await process?.end();
  }

  #mount(host: string, { files }: Container): void {
    for (const [path, text] of files()) {
      const here = join(this.#root, host, path);
      Deno.mkdirSync(dirname(here), { recursive: true });
      Deno.writeTextFileSync(here, text);
    }
  }

  #run(host: string, script: string): Running {
    const here = script.replaceAll(/(?<=[ =])\/(?=grid|data)/g, `${join(this.#root, host)}/`)
      .replaceAll(/(\$POD|\$\(hostname -f\)):5000/g, () => this.addressOf(host))
      .replaceAll(/(box-\d+|shop-\d)(\.shop)?:\d+/g, (_, other) => this.addressOf(other))
      .replace("0.0.0.0:9464", () => this.addressOf(`metrics of ${host}`));
    const path = `${join(this.#root, "bin")}:${Deno.env.get("PATH")}`;
    const env = { OVID_OWN_DATA: "true", POD: host, PATH: path };
    const process = new Running([], { command: "sh", line: ["-c", here], env });
    this.#started.push([host, process]);
    return process;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#started.map(([, process]) => process[Symbol.asyncDispose]()));
  }
}

export const security = { ca: "keys/ca.crt", cert: "keys/{name}.crt", key: "keys/{name}.key" };
