// `ovid export`: writes files that run a grid on other systems.

import { dirname, relative, resolve } from "@std/path";
import { strangersIn } from "../../agents/new_group.ts";
import { bundlePlugin } from "../../box/plugins/bundle.ts";
import { isHere } from "../../core/config/address.ts";
import {
  BadGridError,
  type Command,
  exitCodes,
  unknownWord,
  UsageError,
} from "../shell/command.ts";
import { attachFlag, type Deployment } from "./deployment.ts";
import { printOrWrite } from "../shell/file_fault.ts";
import { gridFlags, requireGrid, type RunnableGrid } from "../grid/file.ts";
import { terminalsOf } from "../grid/boxes.ts";

const systems = ["compose", "kubernetes", "systemd"];

export const command: Command = {
  name: "export",
  synopsis: "compose|kubernetes|systemd GRID",
  doc: `The first lines of the file say what is left to do, and how to use the grid.

compose: each box is a service in a private network. The grid's folder is mounted. To type to an agent, run
docker compose attach SERVICE.
kubernetes: each box is a pod of a StatefulSet. The manifest contains the grid and its plugins, but no private keys.
systemd: each box is an instance of one unit. It expects this program and the grid where they are now, on each machine.

Build the image for containers and pods with Ovid's Dockerfile: docker build -t ovid .`,
  words: systems,
  operands: [2, 2],
  flags: {
    "--out FILE": "Output file; default: standard output",
    "--image NAME": "Image of containers and pods; default: ovid",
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
    const runnable = await requireGrid(path, call);
    const { grid, definitions } = runnable;
    const out = call.value("out");
    const home = out === undefined ? Deno.cwd() : dirname(resolve(out));
    const deployment: Deployment = {
      grid,
      terminals: terminalsOf(grid, definitions),
      image: call.value("image") ?? "ovid",
      isNew: call.has("new"),
      isInsecure: call.has("insecure"),
    };
    const text = await write(what, deployment, runnable, home);
    await printOrWrite(out, text);
    if (!deployment.isNew && strangersIn(grid, definitions).length > 0) {
      console.error("ovid: for the very first start of its replicas, export the grid with --new");
    }
    return exitCodes.fine;
  },
};

async function write(
  what: string,
  deployment: Deployment,
  { grid, types }: RunnableGrid,
  home: string,
): Promise<string> {
  const folder = dirname(grid.file);
  if (what !== "systemd" && grid.links !== undefined && isHere(grid.links.nats)) {
    throw new BadGridError(
      `Cannot write a ${what} file: links.nats is ${grid.links.nats}, expected an address that containers can reach`,
    );
  }
  if (what === "compose") {
    return (await import("./compose.ts")).composeFile(deployment, relative(home, folder));
  }
  const crowded = grid.boxes.find((box) => attachFlag(deployment, box).length > 0);
  if (crowded !== undefined) {
    throw new BadGridError(
      `Cannot write a ${what} file: several agents want the terminal of box ${crowded}, expected one`,
    );
  }
  if (what === "systemd") return (await import("./systemd.ts")).systemdUnit(deployment);
  const files = new Set([grid.file]);
  for (const { file } of types.values()) {
    for (const input of file === undefined ? [] : (await bundlePlugin(file)).inputs) {
      files.add(input);
    }
  }
  const texts = await Promise.all(
    Array.from(files, async (file) => [file, await Deno.readTextFile(file)] as const),
  );
  const { kubernetesManifest } = await import("./kubernetes.ts");
  return kubernetesManifest(deployment, folder, new Map(texts));
}
