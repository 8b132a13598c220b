// The pods that `ovid export kubernetes` writes, run as processes of this machine: their files, commands and probes.

import { assertEquals } from "@std/assert";
import { dirname, join } from "@std/path";
import { parse } from "@std/yaml";
import type { StatefulSet } from "kubernetes-types/apps";
import type { ConfigMap, Secret } from "kubernetes-types/core";
import { eventually } from "../eventually.ts";
import { freePorts, ovid, ovidCommand, Running, Workspace } from "./support.ts";

Deno.test("ovid export kubernetes: its pods find each other by certificate, and become ready", async () => {
  using workspace = new Workspace().copy("examples", "machines");
  const grid = workspace.file("grid.json");
  assertEquals((await ovid(["keys", grid])).code, 0);
  const exported = await ovid(["export", "kubernetes", grid, "--new"]);
  assertEquals(exported.code, 0, exported.stderr);
  const [config, , , set, hidden] = exported.stdout.split("\n---\n").map(parse) as [
    ConfigMap,
    unknown,
    unknown,
    StatefulSet,
    Secret,
  ];
  const pod = set.spec?.template.spec;
  const [container] = pod?.containers ?? [];
  const name = set.metadata?.name ?? "";
  const ports = freePorts(set.spec?.replicas ?? 0);

  const write = (path: string, text: string) => {
    Deno.mkdirSync(dirname(path), { recursive: true });
    Deno.writeTextFileSync(path, text);
  };
  const { command, args } = ovidCommand([]);
  write(workspace.file("bin/ovid"), `#!/bin/sh\nexec ${[command, ...args].join(" ")} "$@"\n`);
  Deno.chmodSync(workspace.file("bin/ovid"), 0o755);
  // The secret, as the command in the first lines of the manifest makes it.
  const secret = new Map(
    Array.from(
      exported.stdout.matchAll(/--from-file=([^=\s]+)=(\S+)/g),
      ([, key, path]) => [key, path],
    ),
  );

  /** Runs a command of a pod, with the folders and addresses that it has on this machine. */
  const run = (index: number, [shell = "", ...words]: readonly string[] = []) => {
    const home = workspace.file(`pod-${index}`);
    const here = words.map((word) =>
      word.replaceAll(/(?<=[ =])\/(?=grid|data)/g, `${home}/`)
        .replace("0.0.0.0:9464", "127.0.0.1:0")
        .replaceAll(`$POD:5000`, `127.0.0.1:${ports[index]}`)
        .replaceAll(new RegExp(`${name}-(\\d)\\.${name}:5000`, "g"), (_, other) =>
          `127.0.0.1:${ports[other]}`)
    );
    const env = {
      OVID_OWN_DATA: "true",
      POD: `${name}-${index}`,
      PATH: `${workspace.file("bin")}:${Deno.env.get("PATH")}`,
    };
    return new Running([], { command: shell, line: here, env });
  };
  await using running = new AsyncDisposableStack();
  const pods: Running[] = [];
  for (const index of ports.keys()) {
    const home = workspace.file(`pod-${index}`);
    for (const { secret, configMap } of pod?.volumes?.[0]?.projected?.sources ?? []) {
      const data = secret === undefined ? config.data : hidden.stringData;
      for (const { key, path } of (secret ?? configMap)?.items ?? []) {
        write(join(home, "grid", path), data?.[key] ?? "");
      }
    }
    for (const { key, path } of pod?.volumes?.[1]?.secret?.items ?? []) {
      const [, own] = path.split(`${name}-${index}/`);
      if (own !== undefined) {
        write(join(home, "keys", own), Deno.readTextFileSync(secret.get(key) ?? ""));
      }
    }
    pods.push(running.use(run(index, container?.command)));
  }
  const isLinked = (pod: Running) => pod.linksMade() >= ports.length - 1;
  await eventually("the pods are linked", () => pods.every(isLinked), 60_000);
  await eventually("a pod is ready", async () => {
    await using probe = run(1, container?.readinessProbe?.exec?.command);
    return (await probe.end()).code === 0;
  }, 60_000);
});

Deno.test("ovid export says that the first start of a group needs --new", async () => {
  const said = async (...args: string[]) => (await ovid(["export", "systemd", ...args])).stderr;
  const advice = "ovid: for the very first start of its replicas, export the grid with --new\n";
  assertEquals(await said("examples/gobby/grid.json"), advice);
  assertEquals(await said("examples/gobby/grid.json", "--new"), "");
  assertEquals(await said("examples/kvs/grid.json"), "");
});
