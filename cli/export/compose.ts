// Writes a grid as a compose file: a service for each box, reachable by its name, with a volume for
// its data.

import { dirname, isAbsolute, join, relative, resolve } from "@std/path";
import type { Grid } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";
import { envFileOf } from "../grid/env_file.ts";
import { ownDataVariable } from "../box/own_data.ts";
import {
  attachFlag,
  type BackupPlan,
  changeHint,
  containerPathMapper,
  type ExportedGrid,
  gatewayPorts,
  initHint,
  isEveryAddress,
  metricsFlag,
  portOf,
  reachFlags,
  shipHint,
  usageExampleOf,
} from "./deployment.ts";
import { comments, composeYaml, shellLine } from "./escape.ts";
import { isWithin } from "./files.ts";
import { namesByBox } from "./volumes.ts";
import { cacheFolder } from "../../box/plugins/deno_cache.ts";
import { fileNameOf } from "../../admin/folders.ts";
import { clientDefault } from "../../admin/keys/security.ts";

/**
 * The text of a compose file.
 *
 * @param folder The grid's folder, relative to the compose file.
 */
export function composeFile(deployment: ExportedGrid, folder: string): string {
  const {
    grid,
    image,
    project,
    needsInit,
    terminals,
    files,
    volumes,
    running,
    backup,
    cached = [],
  } = deployment;
  const names = namesByBox(volumes);
  const inContainer = containerPathMapper(deployment);
  const file = inContainer(grid.file);
  const home = dirname(grid.file);
  const onHost = (path: string) => mountable(join(folder, relative(home, path)));
  const common = { image, env_file: [{ path: onHost(envFileOf(grid.file)), required: false }] };
  const imported = [...files.keys()].filter((path) => !isWithin(home, path))
    .map((path) => readOnly(onHost(path), inContainer(path)));
  const cacheOf = (path: string) =>
    join("/cache/deno", relative(Deno.realPathSync(cacheFolder()), Deno.realPathSync(path)));
  const addressOf = (box: BoxId) => `${names.get(box)}:${portOf(box)}`;
  const reach = reachFlags(grid, addressOf);
  // A container has no certificate but that of its box.
  const identityOf = (box: BoxId) =>
    grid.security === undefined ? [] : [`--identity=${fileNameOf(box)}`];
  const published = publishedPorts(deployment);
  const withActivities = grid.agents.values().filter(({ activities }) => activities !== undefined)
    .map(({ box }) => box).toArray();
  // These boxes also need the network "outside": an internal network lets no activity reach other
  // systems, and publishes no port.
  const callers = new Set([...withActivities, ...published.keys()]);
  const cache = cached.length > 0 && { XDG_CACHE_HOME: "/cache" };
  const mountsOf = (owner: string) => [
    project ? readOnly(onHost(grid.file), file) : readOnly(folder, dirname(file)),
    ...imported,
    ...cached.map((path) => readOnly(path, cacheOf(path))),
    ...keysOf(grid, owner, folder, dirname(file)),
  ];
  const client = {
    // Run as root, since the client's private key stays owned by a user of the host.
    ...grid.security !== undefined && { user: "0" },
    ...cache && { environment: cache },
    volumes: mountsOf(clientDefault),
    networks: ["grid"],
    init: true,
  };
  const serviceFor = (command: string) => ({
    ...common,
    // The profile keeps `docker compose up` from starting this service.
    profiles: [command],
    // `docker compose run` appends its further arguments, such as --yes, to the entrypoint.
    entrypoint: ["ovid", command, file, ...reach],
    ...client,
  });
  const services = grid.boxes.map((box) => {
    const hasTerminal = terminals.some((id) => grid.agents.get(id)?.box === box);
    return [names.get(box) ?? "", {
      ...common,
      command: [
        "box",
        file,
        box,
        "--data=/data",
        ...reach,
        metricsFlag(grid),
        ...attachFlag(deployment, box),
        ...hostFlagsOf(deployment, box),
        ...running?.includes(box) === false ? ["--join"] : [],
      ],
      environment: { [ownDataVariable]: "true", ...cache },
      healthcheck: {
        test: ["CMD", "ovid", "status", file, box, "--ready", ...reach, ...identityOf(box)],
        interval: "10s",
        timeout: "5s",
        start_period: "30s",
      },
      volumes: [
        ...mountsOf(box),
        { type: "volume", source: names.get(box), target: "/data" },
      ],
      ...published.has(box) && { ports: published.get(box) },
      networks: callers.has(box) ? ["grid", "outside"] : ["grid"],
      // A box listens on its service name, which Docker would resolve only to its address in the
      // network "outside".
      ...callers.has(box) && { extra_hosts: [`${names.get(box)}:0.0.0.0`] },
      init: true,
      // With "on-failure", Docker would not restart the box after a reboot.
      restart: "unless-stopped",
      stop_grace_period: "30s",
      ...hasTerminal ? { stdin_open: true, tty: true } : {},
    }];
  });
  const body = {
    name: deployment.name,
    services: {
      ...Object.fromEntries(services),
      ...needsInit && { init: serviceFor("init") },
      // A restore holds activities, and a box's certificate lacks the right to release them.
      ...withActivities.length > 0 && { release: serviceFor("release") },
      ...running && { apply: serviceFor("apply") },
      ...backup && { backup: backupService(backup, { image, ...client }, file, reach) },
    },
    // With NATS links the network cannot be internal, since the NATS server is outside it.
    networks: {
      grid: grid.links === undefined ? { internal: true } : {},
      ...callers.size > 0 && { outside: {} },
    },
    volumes: {
      ...Object.fromEntries(grid.boxes.map((box) => [names.get(box), {}])),
      ...backup && { backup: {} },
    },
  };
  return headOf(deployment, folder, file, (box) => [...reach, ...identityOf(box)]) +
    composeYaml(body);
}

/** The service of the backup. It runs no code of the user's, so it gets no secrets from `.env`. */
function backupService(
  { folder, flags }: BackupPlan,
  client: { readonly image: string; readonly user?: string; readonly volumes: readonly unknown[] },
  file: string,
  reach: readonly string[],
): unknown {
  return {
    ...client,
    command: ["backup", file, folder, ...flags, ...reach],
    volumes: [...client.volumes, { type: "volume", source: "backup", target: folder }],
    // Root is needed only for the files of other users.
    ...client.user !== undefined && { cap_drop: ["ALL"], cap_add: ["DAC_OVERRIDE"] },
    restart: "unless-stopped",
  };
}

/**
 * The ports that each box publishes. A gateway that listens on all addresses does so on the host,
 * too; any other on loopback. If boxes of several machines have the same port, Docker picks a free
 * one for all but the first.
 */
function publishedPorts(deployment: ExportedGrid): Map<BoxId, string[]> {
  const published = new Map<BoxId, string[]>();
  const taken = new Set<number>();
  for (const { box, hostname, port } of gatewayPorts(deployment)) {
    // Docker accepts no host names here, and cannot bind another machine's address.
    const host = isEveryAddress(hostname) ? "0.0.0.0" : "127.0.0.1";
    published.getOrInsert(box, []).push(`${host}:${taken.has(port) ? "" : port}:${port}`);
    taken.add(port);
  }
  return published;
}

/** The comment at the top: what to do before the first start, and how to use the grid. */
function headOf(
  { grid, image, project, needsInit, volumes, running, backup }: ExportedGrid,
  folder: string,
  file: string,
  flagsOf: (box: BoxId) => string[],
): string {
  const privateKeys = grid.security === undefined
    ? []
    : grid.boxes.map((box) => placeOf(folder, ownPath(grid.security?.key, box)));
  const { does, command, operands } = usageExampleOf(grid);
  const [box = "" as BoxId] = grid.boxes;
  const inside = ["docker", "compose", "exec", namesByBox(volumes).get(box) ?? "", "ovid"];
  const use = [...inside, command, file, ...flagsOf(box)];
  return comments([
    "Made by `ovid export compose`: each box of the grid in a container.",
    ...project === undefined ? [] : [
      "Build its image first:",
      shellLine([
        "docker",
        "build",
        "-t",
        image,
        mountable(join(folder, relative(dirname(grid.file), project.folder))),
      ]),
    ],
    ...privateKeys.length === 0 ? [] : [
      "The containers' user must be able to read the private keys:",
      shellLine(["sudo", "chown", "10001", ...privateKeys.map(mountable)]),
      "After ovid keys --renew, repeat that command, and restart each container.",
    ],
    ...needsInit
      ? ["Start the boxes: docker compose up --detach", initHint, "docker compose run --rm init"]
      : [],
    ...running === undefined ? [changeHint] : [
      "For a change alone. Start the new boxes, and change the grid:",
      "docker compose up --detach --no-recreate",
      "docker compose run --rm apply",
      "When that has succeeded, export without --change, and stop the boxes that have left:",
      "docker compose up --detach --remove-orphans",
    ],
    ...backup === undefined ? [] : [
      "The service backup runs ovid backup. `docker compose down --volumes` deletes its volume, too. Its points:",
      `docker compose exec backup ovid points ${backup.folder}`,
      shipHint,
    ],
    `${does}:`,
    `${shellLine(use)}${operands}`,
  ]);
}

/**
 * A read-only bind mount. It uses the long syntax, since the short one would split a path at a
 * colon.
 */
function readOnly(source: string, target: string): unknown {
  return { type: "bind", source: mountable(source), target, read_only: true };
}

/**
 * Mounts that leave a container only the certificate of its `owner`, a box or a client.
 *
 * @param home The grid's folder in the container.
 */
function keysOf({ security }: Grid, owner: string, folder: string, home: string): unknown[] {
  if (security === undefined) return [];
  const files = [security.ca, security.cert, security.key].map((path) => ownPath(path, owner));
  const folders = new Set(files.map((path) => dirname(resolve(home, path))));
  return [
    // Empty tmpfs mounts hide the other certificates in the grid's folder.
    ...Array.from(folders, (target) => ({ type: "tmpfs", target })).filter(({ target }) =>
      target.startsWith(`${home}/`)
    ),
    ...files.map((path) => readOnly(placeOf(folder, path), resolve(home, path))),
  ];
}

/** The path of one of the grid's files, as seen from the compose file. */
function placeOf(folder: string, path: string): string {
  return isAbsolute(path) ? path : join(folder, path);
}

function ownPath(path = "", owner: string): string {
  return path.replaceAll("{name}", fileNameOf(owner));
}

/** A relative path with a leading `./`, so that it is not taken for the name of a volume. */
function mountable(path: string): string {
  return path === "" ? "." : /^(\.{0,2}\/|\.{1,2}$)/.test(path) ? path : `./${path}`;
}

/**
 * The flags that make a box's gateways listen on all addresses, since a port on a container's
 * loopback cannot be published.
 */
function hostFlagsOf(deployment: ExportedGrid, box: BoxId): string[] {
  const flags = gatewayPorts(deployment).filter((each) => each.box === box)
    .map(({ isGobby }) => `--${isGobby ? "gobby-" : ""}gateway-host=0.0.0.0`);
  return [...new Set(flags)];
}
