// `ovid export`: writes files that run a grid on other systems.

import { dirname, relative, resolve } from "@std/path";
import { strangersIn } from "../../agents/new_group.ts";
import { activityModules, requireModules } from "../../box/admin/activities.ts";
import { isHere } from "../../core/config/address.ts";
import { natsServers } from "../../core/nats_servers.ts";
import {
  BadGridError,
  type Command,
  exitCodes,
  unknownWord,
  UsageError,
} from "../shell/command.ts";
import { attachFlag, type Deployment } from "./deployment.ts";
import { isWithin, readGridFiles } from "./files.ts";
import { chooseVolumes, recordVolumes } from "./volume_record.ts";
import { printOrWrite } from "../shell/files.ts";
import { gridFlags, requireGrid } from "../grid/file.ts";
import { terminalsOf } from "../grid/boxes.ts";
import { printError } from "../shell/output.ts";

const systems = ["compose", "kubernetes", "systemd"];

export const command: Command = {
  name: "export",
  synopsis: "compose|kubernetes|systemd GRID",
  doc: `The first lines of the file say what is left to do, and how to use the grid.

compose: each box is a service in a private network. The grid's folder is mounted. Only boxes with activities or a
gateway can reach other systems. The port of a gateway is published. To type to an agent, run docker compose attach SERVICE.
kubernetes: each box is a pod of a StatefulSet. The manifest has the grid in a Secret, its plugins and activities, but no private keys.
systemd: each box is an instance of one unit. It expects this program and the grid where they are now, on each machine.

For compose and kubernetes, a file beside the grid, such as grid.volumes, records which box has which volume. Keep it.

Build the image for containers and pods with Ovid's Dockerfile: docker build -t ovid .`,
  words: systems,
  operands: [2, 2],
  flags: {
    "--out FILE": "Output file; default: standard output",
    "--image NAME": "Image of containers and pods; default: ovid",
    "--from FILE":
      "Give each box the volume that it has in this earlier export; default: as grid.volumes says",
    "--new": "Start replicas with an empty disk; only for the very first start of their group",
    ...gridFlags,
  },
  examples: {
    "ovid export compose examples/kvs/grid.json --out compose.yaml":
      "Then: docker compose up --detach, docker compose attach box-5000",
    "ovid export kubernetes examples/gobby/grid.json --new":
      "To apply it: ... | kubectl apply -f -",
  },
  async run(call) {
    const [what = "", path = ""] = call.operands;
    if (!systems.includes(what)) throw new UsageError(unknownWord(what, what, systems));
    if (call.value("plugins") !== undefined) {
      throw new UsageError("Cannot use --plugins, expected the plugins in the grid's folder");
    }
    if (what === "systemd" && call.value("image") !== undefined) {
      throw new UsageError("Cannot use --image with systemd, which runs this program itself");
    }
    const system = what === "compose" || what === "kubernetes" ? what : undefined;
    if (system === undefined && call.value("from") !== undefined) {
      throw new UsageError("Cannot use --from with systemd, where boxes have no volumes");
    }
    const loaded = await requireGrid(path, call);
    const { grid, definitions, types, serviceFiles = [] } = loaded;
    requireModules(loaded);
    const plugins = [
      ...serviceFiles,
      ...types.values().flatMap(({ file }) => file === undefined ? [] : [file]),
      ...activityModules(loaded).map(({ file }) => file),
    ];
    const out = call.value("out");
    const home = out === undefined ? Deno.cwd() : dirname(resolve(out));
    const deployment: Deployment = {
      grid,
      terminals: terminalsOf(grid, definitions),
      image: call.value("image") ?? "ovid",
      files: system === undefined ? new Map() : await readGridFiles(grid.file, plugins),
      volumes: system === undefined ? new Map() : await chooseVolumes(system, grid, call),
      isNew: call.has("new"),
      isInsecure: call.has("insecure"),
    };
    const text = await write(what, deployment, home);
    await printOrWrite(out, text);
    if (system !== undefined) recordVolumes(system, grid, deployment.volumes);
    if (!deployment.isNew && strangersIn(grid, definitions).length > 0) {
      printError("ovid: for the very first start of its replicas, export the grid with --new");
    }
    return exitCodes.fine;
  },
};

async function write(what: string, deployment: Deployment, home: string): Promise<string> {
  const { grid, files } = deployment;
  const folder = dirname(grid.file);
  const local = grid.links && natsServers(grid.links.nats).find(isHere);
  if (what !== "systemd" && local !== undefined) {
    throw new BadGridError(
      `Cannot write a ${what} file: links.nats is on ${
        new URL(local).host
      }, expected an address that containers can reach`,
    );
  }
  if (what === "compose") {
    const real = Deno.realPathSync(folder);
    const linked = files.keys().find((file) =>
      isWithin(folder, file) && !isWithin(real, Deno.realPathSync(file))
    );
    if (linked !== undefined) {
      throw new BadGridError(
        `Cannot write a compose file: ${
          JSON.stringify(linked)
        } is a link out of the grid's folder, which a ` +
          "container cannot follow; name the file that it leads to",
      );
    }
    return (await import("./compose.ts")).composeFile(deployment, relative(home, folder));
  }
  const crowded = grid.boxes.find((box) => attachFlag(deployment, box).length > 0);
  if (crowded !== undefined) {
    throw new BadGridError(
      `Cannot write a ${what} file: several agents want the terminal of box ${crowded}, expected one`,
    );
  }
  if (what === "systemd") return (await import("./systemd.ts")).systemdUnit(deployment);
  return (await import("./kubernetes.ts")).kubernetesManifest(deployment);
}
