// Reads each export as its supervisor does. A container is a folder with the image and its mounts, and has a free port.

import { assert, assertMatch } from "@std/assert";
import { dirname, join } from "@std/path";
import { parse } from "@std/yaml";
import type { PodSpec, SecretVolumeSource } from "kubernetes-types/core";
import { parseEnv } from "node:util";
import { exists } from "../../../../box/if_there.ts";
import { initIn } from "../../shared/export_support.ts";
import { freePorts } from "../../shared/support.ts";
import type { Image } from "./image.ts";
import { fine, ownFolder, type Place } from "./processes.ts";

/** Something that is laid out and can be started. */
export interface Unit extends Place {
  readonly command: readonly string[];
  readonly probe: readonly string[];
  /** The exit codes after which it is not started again. */
  readonly final: readonly number[];
}

/** The units of an export by their names; `init` lets the grid begin, and `apply` changes it. */
export type Reader = (text: string, site: Site) => Promise<Map<string, Unit>>;

interface Container extends Pick<Unit, "command" | "probe"> {
  readonly image: string | undefined;
  readonly env: Record<string, string>;
  readonly mounts: readonly (readonly [path: string, text: string])[];
}

const variablesIn = (file = "") => parseEnv(Deno.readTextFileSync(file)) as Record<string, string>;

export class Site {
  readonly project: string;
  readonly image: Image;
  /** The names by which exports have asked for the image. */
  readonly tags = new Set<string | undefined>();
  readonly #folder: string;
  readonly #addresses = new Map<string, string>();

  constructor(folder: string, image: Image) {
    this.#folder = ownFolder(folder);
    this.project = join(folder, "shop");
    this.image = image;
  }

  get ovid(): string {
    return join(this.project, "node_modules/.bin/ovid");
  }

  async layOut(host: string, { image, command, probe, env, mounts }: Container): Promise<Unit> {
    assertMatch(`${image}`, /^shop:[0-9a-f]{12}$/);
    this.tags.add(image);
    const root = join(this.#folder, host);
    if (!exists(root)) await fine(["cp", "-al", this.image.root, root], { cwd: this.#folder });
    for (const [path, text] of mounts) {
      Deno.mkdirSync(dirname(join(root, path)), { recursive: true });
      Deno.writeTextFileSync(join(root, path), text);
    }
    const addressOf = (name: string) =>
      this.#addresses.getOrInsertComputed(name, () => `127.0.0.1:${freePorts(1)}`);
    const here = (word: string) =>
      word.replaceAll(/(?<=^|[ =])\/(?=app|data|home)/g, `${root}/`)
        .replaceAll(/(\$POD|\$\(hostname -f\)):5000/g, () => addressOf(host))
        .replaceAll(/(box-\d+|shop-\d)(\.shop)?:\d+/g, (_, other) => addressOf(other))
        .replace("0.0.0.0:9464", () => addressOf(`metrics of ${host}`)).replace(
          "=0.0.0.0",
          "=127.0.0.1",
        ).replace(
          "$PATH",
          Deno.env.get("PATH") ?? "",
        );
    const own = Object.entries(this.image.env).map(([name, value]) => [name, here(value)]);
    return {
      cwd: join(root, this.image.workdir),
      env: { ...Object.fromEntries(own), ...env },
      command: command.map(here),
      probe: probe.map(here),
      final: [],
    };
  }
}

interface Service {
  readonly image: string;
  readonly entrypoint?: string[];
  readonly command?: string[];
  readonly environment?: Record<string, string>;
  readonly env_file: [{ path: string }];
  readonly healthcheck?: { test: string[] };
  readonly volumes: { type: string; source: string; target: string }[];
}

const compose: Reader = async (text, site) => {
  const units = new Map<string, Unit>();
  const { services } = parse(text) as { services: Record<string, Service> };
  for (const [name, service] of Object.entries(services)) {
    const unit = await site.layOut(name, {
      image: service.image,
      command: [...service.entrypoint ?? site.image.entrypoint, ...service.command ?? []],
      probe: service.healthcheck?.test.slice(1) ?? [],
      env: { ...variablesIn(join(site.project, service.env_file[0].path)), ...service.environment },
      mounts: service.volumes.filter(({ type }) => type === "bind")
        .map(({ source, target }) => [target, Deno.readTextFileSync(join(site.project, source))]),
    });
    units.set(name, unit);
  }
  return units;
};

interface KubernetesObject {
  readonly kind: string;
  readonly stringData?: Record<string, string>;
  readonly spec: PodSpec & { replicas: number; template: { spec: PodSpec } };
}

/** The files in /keys of a pod, from the Secret that a command at the top of the manifest creates. */
function keysOf(
  manifest: string,
  host: string,
  { secretName, items }: SecretVolumeSource = {},
): Container["mounts"] {
  const line = manifest.split("\n").find((each) => each.includes(`generic ${secretName} `)) ?? "";
  return [...line.matchAll(/--from-file=([^=\s]+)=(\S+)/g)].flatMap(([, key, file = ""]) =>
    (items ?? [{ key, path: `${host}/${key}` }])
      .filter((item) => item.key === key && dirname(item.path) === host)
      .map(({ path }) => [path.replace(host, "/keys"), Deno.readTextFileSync(file)] as const)
  );
}

const curl = ["curl", "-fsS", "--noproxy", "*"];

const kubernetes: Reader = async (text, site) => {
  const objects = text.split("\n---\n").map((each) => parse(each) as KubernetesObject);
  const [set, secret, pod] = ["StatefulSet", "Secret", "Pod"]
    .map((wanted) => objects.find(({ kind }) => kind === wanted));
  const [, created, envFile] = /create secret generic (\S+) --from-env-file=(\S+)/.exec(text) ?? [];
  const units = new Map<string, Unit>();
  const add = async (host: string, { containers: [own], volumes }: PodSpec, exec?: string[]) => {
    assert(own !== undefined && own.envFrom?.[0]?.secretRef?.name === created);
    const words = (all: string[] = []) => all.map((word) => word.replaceAll("$$", "$"));
    const env = Object.fromEntries(own.env?.map(({ name, value = host }) => [name, value]) ?? []);
    // With a subPath, a container sees the file itself, and none of the kubelet's links.
    const { mountPath = "", subPath } = own.volumeMounts?.[0] ?? {};
    const items = volumes?.[0]?.projected?.sources?.[0]?.secret?.items;
    const { key = "" } = items?.find(({ path }) => path === subPath) ?? {};
    const unit = await site.layOut(host, {
      image: own.image,
      command: exec ?? words(own.command),
      probe: [...curl, `http://0.0.0.0:9464${own.readinessProbe?.httpGet?.path}`],
      env: { ...variablesIn(envFile), ...env },
      mounts: [
        [mountPath, secret?.stringData?.[key] ?? ""],
        ...keysOf(text, host, volumes?.[1]?.secret),
      ],
    });
    units.set(host, unit);
  };
  assert(set !== undefined);
  for (let at = 0; at < set.spec.replicas; at++) await add(`shop-${at}`, set.spec.template.spec);
  const init = initIn(text);
  if (init?.pod.spec) await add("init", init.pod.spec, init.command.split(" "));
  if (pod) await add("apply", pod.spec, / -- (ovid apply .*)/.exec(text)?.[1]?.split(" "));
  return units;
};

const systemd: Reader = (text, { ovid, project }) => {
  const setting = (name: string) => new RegExp(`^${name}=-?(.*)`, "m").exec(text)?.[1] ?? "";
  const grid = join(project, "grid.json");
  const common = {
    cwd: "/",
    env: { HOME: project, ...variablesIn(setting("EnvironmentFile")) },
    final: `0 ${setting("RestartPreventExitStatus")} ${setting("SuccessExitStatus")}`.split(" ")
      .map(Number),
  };
  const units = new Map<string, Unit>();
  for (const [, box = ""] of text.matchAll(/enable --now '?shop@(\S+)\.service/g)) {
    const command = setting("ExecStart").replaceAll('"', "").replace("%I", box).split(" ");
    units.set(box, { ...common, command, probe: [ovid, "status", grid, box, "--ready"] });
  }
  const command = [ovid, "apply", grid];
  return Promise.resolve(units.set("apply", { ...common, command, probe: [] }));
};

export const readers: Readonly<Record<string, Reader>> = { systemd, compose, kubernetes };
