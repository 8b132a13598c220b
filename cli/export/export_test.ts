import { assert, assertEquals, assertMatch, assertNotEquals, assertRejects } from "@std/assert";
import { dirname, fromFileUrl, join } from "@std/path";
import { parse } from "@std/yaml";
import type { StatefulSet } from "kubernetes-types/apps";
import type { Pod } from "kubernetes-types/core";
import { parseCall } from "../shell/command.ts";
import { command } from "./export.ts";
import { chooseSizes } from "./volume_record.ts";
import { runningIn, sizesIn, volumesIn } from "./volumes.ts";

/** A folder with the grid `app/g.json`. */
function project() {
  const folder = Deno.makeTempDirSync({ prefix: "ovid-test-" });
  const path = (name: string) => join(folder, name);
  const write = (name: string, text: string) => {
    Deno.mkdirSync(dirname(path(name)), { recursive: true });
    Deno.writeTextFileSync(path(name), text);
  };
  return {
    path,
    write,
    /** Exports a grid to `out`, and returns what was written. */
    async run(system: string, grid: object, out: string, ...flags: string[]) {
      write("app/g.json", JSON.stringify(grid));
      const call = parseCall(command, [
        system,
        path("app/g.json"),
        "--out",
        path(out),
        ...flags,
        "--insecure",
      ]);
      assert(call !== undefined);
      assertEquals(await command.run(call), 0);
      return Deno.readTextFileSync(path(out));
    },
    [Symbol.dispose]: () => Deno.removeSync(folder, { recursive: true }),
  };
}

function podOf(manifest: string) {
  const { spec } = parse(manifest.split("\n---\n")[3] ?? "") as StatefulSet;
  return { ...spec?.template.spec, replicas: spec?.replicas };
}

// The grid from which the release wrote the files in tests/releases/exports.
const locks = { type: "gobby", boxes: ["127.0.0.4:5000", "[::1]:5000", "127.0.0.2:5000"] };
const extra = { type: "dummy", box: "127.0.0.10:5000" };

for (const system of ["compose", "kubernetes"] as const) {
  Deno.test(`ovid export ${system}: each box keeps the volume that 3777d019 gave it`, async () => {
    const old = fromFileUrl(
      import.meta.resolve(`../../tests/releases/exports/3777d019_${system}.txt`),
    );
    const released = [...volumesIn(system, Deno.readTextFileSync(old))];
    const first = system === "compose" ? "box-1" : "0";
    assertEquals([released.length, released[0]], [3, [first, "127.0.0.2:5000"]]);
    const grown = [...released, [system === "compose" ? "box-4" : "3", extra.box]];
    const volumes = async (written: Promise<string>): Promise<unknown> =>
      [...volumesIn(system, await written)].sort();

    using recorded = project();
    assertEquals(await volumes(recorded.run(system, { locks }, "a")), released);
    assertEquals(await volumes(recorded.run(system, { extra, locks }, "b")), grown);

    using replaced = project();
    Deno.copyFileSync(old, replaced.path("a"));
    assertEquals(await volumes(replaced.run(system, { extra, locks }, "a")), grown);

    // The first record is written after the box was added, and is wrong.
    using late = project();
    await late.run(system, { extra, locks }, "a");
    Deno.copyFileSync(old, late.path("b"));
    await assertRejects(() => late.run(system, { extra, locks }, "b"), Error, "with --from");
    assertEquals(await volumes(late.run(system, { extra, locks }, "b", "--from", old)), grown);
    assertEquals(await volumes(late.run(system, { extra, locks }, "c")), grown);
    const other = () => late.run(system, { locks }, "c", "--from", late.path("app/g.volumes"));
    await assertRejects(other, Error, `expected what ovid export ${system} wrote`);
  });
}

const on = (...ports: number[]) =>
  Object.fromEntries(ports.map((port) => [port, { type: "dummy", box: `127.0.0.1:${port}` }]));

for (const system of ["compose", "kubernetes"] as const) {
  Deno.test(`ovid export ${system} --change keeps the boxes that run, and can be repeated`, async () => {
    using folder = project();
    const change = (...ports: number[]) => folder.run(system, on(...ports), "a", "--change");
    await assertRejects(() => change(1), Error, "without the export that runs");
    await folder.run(system, on(1, 2, 3, 4), "a");
    await folder.run(system, on(2, 3), "a");
    const text = await change(2, 5);
    assertEquals<unknown>(runningIn(system, text), ["127.0.0.1:2", "127.0.0.1:3"]);
    assert(text.includes("--join"));
    assertEquals(await change(2, 5), text);
    if (system === "kubernetes") await assertRejects(() => change(1, 2), Error, "stays idle");
    const after = await folder.run(system, on(2, 5), "a");
    assertEquals<unknown>(runningIn(system, after), ["127.0.0.1:2", "127.0.0.1:5"]);
  });

  Deno.test(`runningIn() finds the boxes in the ${system} file of 3777d019`, () => {
    const old = import.meta.resolve(`../../tests/releases/exports/3777d019_${system}.txt`);
    const running = runningIn(system, Deno.readTextFileSync(fromFileUrl(old)));
    assertEquals<unknown>(running.toSorted(), locks.boxes.toSorted());
  });
}

Deno.test("ovid export kubernetes: the pod of a box that has left is idle, or gone if it was the last", async () => {
  using folder = project();
  await folder.run("kubernetes", on(1, 2, 3), "a");
  const { replicas, containers: [container] = [] } = podOf(
    await folder.run("kubernetes", on(2), "b"),
  );
  assertEquals(replicas, 2);
  const script = 'say() { echo "$@"; exit; }\n' +
    container?.command?.[2]?.replaceAll("exec ovid", "say");
  const said = [["g-0", "10.0.0.1"], ["g-1", "fd00::1"]].map(([POD = "", POD_IP = ""]) => {
    const shell = new Deno.Command("sh", { args: ["-c", script], env: { POD, POD_IP } });
    return new TextDecoder().decode(shell.outputSync().stdout).replace(/ --insecure.*|\n/s, "");
  });
  assertEquals(said, [
    "box --idle --metrics=0.0.0.0:9464",
    "box /grid/g.json 127.0.0.1:2 --data=/data --metrics=[::]:9464",
  ]);
  const later = volumesIn("kubernetes", await folder.run("kubernetes", on(2, 4), "c"));
  assertEquals<unknown>(later.get("3"), "127.0.0.1:4");
});

const addresses = (...ports: number[]) => ports.map((port) => `127.0.0.1:${port}`);
const gobbyOn = (...ports: number[]) => ({ type: "gobby", boxes: addresses(...ports) });
const security = { ca: "ca.crt", cert: "{name}.crt", key: "{name}.key" };

Deno.test("ovid export kubernetes: each version of the files has its own names, and each key its own mount", async () => {
  using folder = project();
  const names = async (agents: object, ...flags: string[]) => {
    const manifest = await folder.run("kubernetes", { agents, security }, "a", ...flags);
    const { volumes = [], containers: [box] = [] } = podOf(manifest);
    const mounted = box?.volumeMounts?.flatMap(({ subPathExpr }) => subPathExpr ?? []) ?? [];
    const paths = volumes[1]?.secret?.items?.map(({ path }) => path);
    assertEquals(paths?.slice(0, 3), mounted.map((path) => path.replace("$(POD)", "g-0")));
    return volumes[0]?.projected?.sources?.[0]?.secret?.name;
  };
  const first = await names(on(1, 2));
  assertEquals(await names(on(1, 2), "--image=other"), first);
  assertNotEquals(await names(on(2)), first);
});

Deno.test("ovid export kubernetes gives no node more than a minority of a group", async () => {
  const strict = async (first: object, ...later: [grid: object, ...flags: string[]][]) => {
    using folder = project();
    let manifest = await folder.run("kubernetes", first, "a");
    for (const [grid, ...flags] of later) {
      manifest = await folder.run("kubernetes", grid, "a", ...flags);
    }
    const [own, ...more] = podOf(manifest).topologySpreadConstraints ?? [];
    // kubectl apply would merge them.
    assertEquals(more, []);
    if (own?.whenUnsatisfiable !== "DoNotSchedule") return undefined;
    const pods = own.labelSelector?.matchExpressions?.[0]?.values;
    // With a lower figure, the skew could count from a node that has a box.
    assertEquals(own.minDomains, pods?.length);
    return `${own.maxSkew} of ${pods} on ${/needs (\d+) nodes/.exec(manifest)?.[1]}`;
  };
  const three = { locks: gobbyOn(1, 2, 3) };
  const moved = { locks: gobbyOn(2, 3, 4) };
  assertEquals(await strict({ ...three, ...on(4) }), "1 of g-0,g-1,g-2 on 3");
  assertEquals(await strict({ locks: gobbyOn(1, 2, 3, 4, 5) }), "2 of g-0,g-1,g-2,g-3,g-4 on 3");
  assertEquals(await strict(three, [moved, "--change"]), "1 of g-1,g-2,g-3 on 3");
  assertEquals(
    await strict(three, [moved, "--change", "--small-cluster"], [moved, "--production"]),
    "1 of g-1,g-2,g-3 on 3",
  );
  assertEquals(await strict({ locks: gobbyOn(1, 2) }), "1 of g-0,g-1 on 2");
  assertEquals(await strict({ locks: gobbyOn(1, 2, 3, 4) }), "1 of g-0,g-1,g-2,g-3 on 4");
  const five = "g-0,g-1,g-2,g-3,g-4";
  assertEquals(await strict({ ...three, more: gobbyOn(1, 2, 3, 4, 5) }), `1 of ${five} on 5`);
  /** Replicas that are named by hand, on these boxes. Those after the first `size` are spares. */
  const byHand = (name: string, size: number, ...ports: number[]) => {
    const replicas = Array.from({ length: size }, (_, at) => `${name}${at}`);
    const attrs = { replicas, machine: "kv" };
    return Object.fromEntries(
      addresses(...ports).map((box, at) => [`${name}${at}`, { type: "vr_replica", box, attrs }]),
    );
  };
  assertEquals(await strict(byHand("a", 5, 1, 2, 3, 4, 5)), `2 of ${five} on 3`);
  assertEquals(await strict(byHand("a", 3, 1, 2, 3, 4, 5)), `1 of ${five} on 5`);
  assertEquals(await strict(byHand("a", 7, 1, 1, 1, 2, 3, 4, 5)), `1 of ${five} on 5`);
  const two = { ...byHand("a", 3, 1, 2, 3), ...byHand("b", 3, 3, 4, 5) };
  assertEquals(await strict(two), `1 of ${five} on 5`);
  assertEquals(await strict({ locks: gobbyOn(1) }), undefined);
  assertEquals(await strict(on(1, 2, 3)), undefined);
  assertEquals(await strict(three, [three, "--small-cluster"], [three]), undefined);
});

Deno.test("ovid export kubernetes restricts every container, and makes requests unless the cluster is small", async () => {
  using folder = project();
  folder.write(
    "app/own.ts",
    `import { defineAgent } from "ovid"; import { z } from "zod";
    const protocol = { ask: z.object({}), done: z.object({}) };
    export default defineAgent({ type: "own", protocol, requests: { ask: "done" }, on: { ask() {} } });`,
  );
  const attrs = {
    expose: ["own"],
    hostname: "0.0.0.0",
    public: true,
    token: "0123456789abcdef0123",
  };
  const [a, b] = addresses(1, 2).map((box, index) => (
    { type: "gateway", box, attrs: { ...attrs, port: 8080 + index } }
  ));
  const agents = { a, b, own: { type: "./own.ts", box: "127.0.0.1:1" } };
  const containers = async (...flags: string[]) =>
    (await folder.run("kubernetes", agents, "a", "--backup-every=1s", ...flags)).split("\n---\n")
      .map((text) => parse(text) as StatefulSet & Pod)
      .flatMap(({ spec }) => (spec?.template?.spec ?? spec)?.containers ?? [])
      .filter((each) => each.securityContext?.seccompProfile)
      .map(({ name, resources }) => resources?.requests?.memory ? name : `small ${name}`);
  assertEquals(await containers(), ["haproxy", "box", "backup"]);
  assertEquals(await containers("--small-cluster"), ["small haproxy", "small box", "small backup"]);
  assertEquals(await containers("--production"), ["haproxy", "box", "backup"]);
  assertEquals(await containers("--change"), ["box", "apply", "backup"]);
});

Deno.test("ovid export kubernetes: passwords are in the Secret alone, and others cannot read secrets", async () => {
  using folder = project();
  const links = { nats: ["nats://a.example:1", "nats://me:PASSWORD@b.example:1"] };
  const manifest = await folder.run("kubernetes", { agents: { locks }, security, links }, "a");
  const telling = manifest.split("\n---\n").filter((object) => object.includes("PASSWORD"));
  assertEquals(telling.map((object) => /^kind: (.*)/m.exec(object)?.[1]), ["Secret"]);
  const modes = podOf(manifest).volumes?.map((each) =>
    (each.projected ?? each.secret)?.defaultMode
  );
  assertEquals(modes, [0o440, 0o440]);
  links.nats.push("nats://me:PASSWORD@localhost:1");
  const refused = () => folder.run("kubernetes", { agents: { locks }, security, links }, "a");
  await assertRejects(refused, Error, "links.nats is on localhost:1, expected");
});

Deno.test("ovid export: no box is process 1 of its container, where orphans would stay as zombies", async () => {
  using folder = project();
  assertEquals(podOf(await folder.run("kubernetes", { locks }, "a")).shareProcessNamespace, true);
  const { services } = parse(await folder.run("compose", { locks }, "b")) as { services: object };
  assertEquals(Object.values(services).map(({ init }) => init), [true, true, true, true]);
});

Deno.test("ovid export kubernetes: the manifest of a private grid file is private", {
  ignore: Deno.build.os === "windows",
}, async () => {
  using folder = project();
  for (const name of ["app/g.json", "a"]) folder.write(name, "");
  Deno.chmodSync(folder.path("a"), 0o644);
  for (const mode of [0o644, 0o600]) {
    Deno.chmodSync(folder.path("app/g.json"), mode);
    await folder.run("kubernetes", { locks }, "a");
    assertEquals(Number(Deno.statSync(folder.path("a")).mode) & 0o777, mode);
  }
});

Deno.test("ovid export includes services and imports from outside the grid's folder, or refuses them", async () => {
  using folder = project();
  const plugin = (from: string) =>
    `import { defineAgent } from "ovid"; import { type } from "${from}";
    export default defineAgent({ type, doc: "Does nothing.", protocol: {}, on: {} });`;
  folder.write("lib/type.ts", 'export const type = "own";');
  folder.write("app/own.ts", plugin("../lib/type.ts"));
  folder.write(
    "app/service.ts",
    `import { defineService } from "ovid/grid";
    export default defineService({
      type: "service",
      doc: "One agent.",
      expand: ({ boxes: [box] }) => ({ own: { type: "./own.ts", box } }),
    });`,
  );
  const manifest = await folder.run("kubernetes", {
    a: { type: "./service.ts", boxes: [extra.box] },
  }, "a");
  const sources = podOf(manifest).volumes?.[0]?.projected?.sources ?? [];
  assertEquals(
    sources.flatMap((each) => (each.secret ?? each.configMap)?.items ?? []).map(({ path }) => path),
    ["app/g.json", "app/service.ts", "app/own.ts", "lib/type.ts"],
  );
  folder.write("app/absolute.ts", plugin(folder.path("lib/type.ts")));
  for (const system of ["compose", "kubernetes"] as const) {
    const refused = () => folder.run(system, { a: { ...extra, type: "./absolute.ts" } }, "b");
    await assertRejects(refused, Error, "expected a relative path");
  }
  Deno.symlinkSync("../lib/type.ts", folder.path("app/link.ts"));
  folder.write("app/linked.ts", plugin("./link.ts"));
  const linked = () => folder.run("compose", { a: { ...extra, type: "./linked.ts" } }, "b");
  await assertRejects(linked, Error, "is a link out of the grid's folder");
});

Deno.test("ovid export carries the activities with their imports, and lets them reach other systems", async () => {
  using folder = project();
  folder.write(
    "app/own.ts",
    `import { defineAgent } from "ovid"; import { z } from "zod";
    const activities = { call: { input: z.null(), output: z.null() } };
    export default defineAgent({ type: "own", protocol: {}, on: {}, activities, onResult: { call() {} } });`,
  );
  folder.write(
    "lib/call.ts",
    'throw new Error("An export runs no activities"); export function call() {}',
  );
  folder.write("app/calls.ts", 'import { call } from "../lib/call.ts"; export default { call };');
  const bare = { type: "./own.ts", box: extra.box };
  const agents = { a: { ...bare, activities: "./calls.ts" } };
  const sources =
    podOf(await folder.run("kubernetes", agents, "a")).volumes?.[0]?.projected?.sources ?? [];
  assertEquals(
    sources.flatMap((each) => (each.secret ?? each.configMap)?.items ?? []).map(({ path }) => path),
    ["app/g.json", "app/own.ts", "app/calls.ts", "lib/call.ts"],
  );
  const compose = await folder.run("compose", agents, "b");
  assert(compose.includes("/grid/lib/call.ts"), compose);
  const { networks, services } = parse(compose) as {
    networks: object;
    services: { [name: string]: { networks: string[] } };
  };
  assertEquals(networks, { grid: { internal: true }, outside: {} });
  assertEquals(
    Object.entries(services).slice(1).map(([name, { networks }]) => [name, networks]),
    [["init", ["grid"]], ["release", ["grid"]]],
  );
  assertEquals(Object.values(services)[0].networks, ["grid", "outside"]);
  await assertRejects(
    () => folder.run("compose", { a: bare }, "c"),
    Error,
    "there is no code for call",
  );
});

Deno.test("ovid export kubernetes keeps the sizes of the export that it replaces", async () => {
  using folder = project();
  const sizes = async (out: string, ...flags: string[]) =>
    Object.fromEntries(
      sizesIn(await folder.run("kubernetes", { locks }, out, "--backup-every=1s", ...flags)),
    );
  assertEquals(await sizes("a"), { "g": "1Gi", "g-backup": "10Gi" });
  const larger = { "g": "20Gi", "g-backup": "1.5Ti" };
  assertEquals(await sizes("a", "--volume-size=20Gi", "--backup-size=1.5Ti"), larger);
  assertEquals(await sizes("a"), larger);
  assertEquals(await sizes("b", "--from", folder.path("a")), larger);
  const warnings = (size: string) => {
    const call = parseCall(command, ["kubernetes", "g.json", `--volume-size=${size}`]);
    assert(call !== undefined);
    return chooseSizes(call, Deno.readTextFileSync(folder.path("a")), "g").warnings.join();
  };
  assertEquals(warnings("20480Mi"), "");
  assertMatch(warnings("30Gi"), /statefulset g --cascade=orphan.*patch pvc data-g-0/);
  assertMatch(warnings("20G"), /cannot shrink/);
});

Deno.test("ovid export does not take the backup of an earlier export for a box", async () => {
  for (const system of ["compose", "kubernetes"] as const) {
    using folder = project();
    const plain = await folder.run(system, { locks }, "a");
    const backedUp = await folder.run(system, { locks }, "a", "--backup-every=1s");
    assertNotEquals(backedUp, plain);
    assertEquals(runningIn(system, backedUp), runningIn(system, plain));
    assertEquals(await folder.run(system, { locks }, "a"), backedUp);
  }
});

Deno.test("ovid export refuses sizes and backups that would not work", async () => {
  using folder = project();
  const refuses = (line: string, message: string) => {
    const [system = "", ...flags] = line.split(" ");
    return assertRejects(
      () => folder.run(system, { locks }, "g@.service", ...flags),
      Error,
      message,
    );
  };
  for (const size of ["20", "500m", "20GB", "0Gi", "-1Gi", "1Gi\n"]) {
    await refuses(`kubernetes --volume-size=${size}`, "such as 20Gi");
  }
  await refuses("compose --volume-size=1Gi", "only with kubernetes");
  await refuses("systemd --production", "only with kubernetes");
  await refuses("compose --backup-every=1s --backup-folder=a", "only with systemd");
  await refuses("kubernetes --backup-size=1Gi", "without --backup-every");
  await refuses("compose --backup-every=soon", "for --backup-every");
  await refuses("compose --backup-every=1s --backup-keep=7ms", "7 ms for --backup-keep");
  await refuses("compose --backup-every=1s --backup-keep=3000", "a time with a unit");
  await refuses("folder --backup-every=1s", "only copies files");
  await refuses("systemd --backup-every=1s", "without --backup-folder");
  await refuses("systemd --backup-every=1s --backup-folder=a", "a unit of its own");
});

// A user of 0.5.0 may have published the port by hand, or may rely on its being private.
for (const [system, sign] of [["compose", "0.0.0.0:8082:8082"], ["kubernetes", "g-0-8082"]]) {
  Deno.test(`ovid export ${system}: only --publish-gobby publishes a gobby_gateway`, async () => {
    using folder = project();
    const box = "127.0.0.1:1";
    const open = { hostname: "0.0.0.0", public: true, token: { env: "TOKEN" } };
    const attrs = { client: "client", port: 8082, ...open };
    const grid = {
      locks: gobbyOn(1),
      client: { type: "gobby_client", box, attrs: { servers: ["locks/s1"] } },
      web: { type: "gobby_gateway", box, attrs },
    };
    assert(!(await folder.run(system, grid, "a")).includes(sign));
    assert((await folder.run(system, grid, "b", "--publish-gobby")).includes(sign));
  });
}
