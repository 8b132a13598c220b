// Writes a grid as a compose file: a service for each box, reachable by its name, with a volume for its data.

import { basename, dirname, isAbsolute, join, resolve } from "@std/path";
import { stringify } from "@std/yaml";
import { shellWord } from "../../core/config/wording.ts";
import type { Grid } from "../../core/grid.ts";
import type { BoxId } from "../../core/id.ts";
import { attachFlag, type Deployment, reachFlags, useOf } from "./deployment.ts";
import { fileNameOf } from "../grid/security.ts";

/**
 * The text of a compose file.
 *
 * @param folder The grid's folder, relative to the compose file.
 */
export function composeFile(deployment: Deployment, folder: string): string {
  const { grid, image, isNew, terminals } = deployment;
  const names = serviceNames(grid.boxes);
  const file = `/grid/${basename(grid.file)}`;
  const addressOf = (box: BoxId) => `${names.get(box)}:${portOf(box)}`;
  const reach = reachFlags(grid, grid.boxes, addressOf);
  // A container has no certificate but that of its box.
  const identityOf = (box: BoxId) =>
    grid.security === undefined ? [] : [`--identity=${fileNameOf(box)}`];
  const services = grid.boxes.map((box) => {
    const itself = [...reachFlags(grid, [box], addressOf), ...identityOf(box)];
    const hasTerminal = terminals.some((id) => grid.agents.get(id)?.box === box);
    return [names.get(box) ?? "", {
      image,
      command: [
        ...["box", file, box, "--data=/data"],
        ...reach,
        ...attachFlag(deployment, box),
        ...isNew ? ["--new"] : [],
      ],
      healthcheck: {
        test: ["CMD", "ovid", "status", file, box, "--ready", ...itself],
        ...{ interval: "10s", timeout: "5s", start_period: "30s" },
      },
      volumes: [
        // The long form, since in the short one a colon in a folder's name ends the name.
        { type: "bind", source: mountable(folder), target: "/grid", read_only: true },
        ...keysOf(grid, box, folder),
        { type: "volume", source: names.get(box), target: "/data" },
      ],
      ...{ networks: ["grid"], init: true, restart: "on-failure", stop_grace_period: "15s" },
      ...hasTerminal ? { stdin_open: true, tty: true } : {},
    }];
  });
  const privateKeys = grid.security === undefined
    ? []
    : grid.boxes.map((box) => placeOf(folder, ownPath(grid.security?.key, box)));
  const { does, command, operands } = useOf(grid);
  const [[box, service] = ["" as BoxId, ""]] = names;
  const inside = ["docker", "compose", "exec", service, "ovid"];
  const use = [...inside, command, file, ...reach, ...identityOf(box)];
  const body = {
    services: Object.fromEntries(services),
    // A NATS server is elsewhere.
    networks: { grid: grid.links === undefined ? { internal: true } : {} },
    volumes: Object.fromEntries(Array.from(names.values(), (name) => [name, {}])),
  };
  return [
    "# Made by `ovid export compose`: each box of the grid in a container.",
    ...isNew ? ["# For the first start of its replicas alone: it lets them begin anew."] : [],
    ...privateKeys.length === 0 ? [] : [
      "# The containers' user must be able to read the private keys:",
      `# sudo chown 10001 ${privateKeys.map(shellWord).join(" ")}`,
    ],
    `# ${does}:`,
    `# ${use.map(shellWord).join(" ")}${operands}`,
    // A single dollar would start a variable.
    stringify(body, { lineWidth: -1, useAnchors: false }).replaceAll("$", "$$$$"),
  ].join("\n");
}

/** Mounts that leave a container only the certificate of its own box. */
function keysOf({ security }: Grid, box: BoxId, folder: string): unknown[] {
  if (security === undefined) return [];
  const files = [security.ca, security.cert, security.key].map((path) => ownPath(path, box));
  const folders = new Set(files.map((path) => dirname(resolve("/grid", path))));
  return [
    // They hide the other files of the grid's folder.
    ...Array.from(folders, (target) => ({ type: "tmpfs", target })).filter(({ target }) =>
      target.startsWith("/grid/")
    ),
    ...files.map((path) => ({
      ...{ type: "bind", source: mountable(placeOf(folder, path)), target: resolve("/grid", path) },
      read_only: true,
    })),
  ];
}

/** Where a file of the grid is, from the compose file. */
function placeOf(folder: string, path: string): string {
  return isAbsolute(path) ? path : join(folder, path);
}

function ownPath(path = "", box: BoxId): string {
  return path.replaceAll("{name}", fileNameOf(box));
}

/** A valid host name for each box: from its port, or from a number if the ports are not unique. */
function serviceNames(boxes: readonly BoxId[]): ReadonlyMap<BoxId, string> {
  const ports = boxes.map(portOf);
  const distinct = new Set(ports).size === ports.length;
  return new Map(boxes.map((box, index) => [box, `box-${distinct ? ports[index] : index + 1}`]));
}

function portOf(box: BoxId): string {
  return box.slice(box.lastIndexOf(":") + 1);
}

/** A relative path with a leading `./`, so that it is not taken for the name of a volume. */
function mountable(path: string): string {
  return path === "" ? "." : /^\.{0,2}\//.test(path) ? path : `./${path}`;
}
