import { assert, assertEquals, assertMatch } from "@std/assert";
import { parse } from "@std/yaml";
import { parseGrid } from "../../core/config/parse.ts";
import type { Grid, GridSecurity } from "../../core/grid/grid.ts";
import { composeFile } from "./compose.ts";
import type { ExportedGrid } from "./deployment.ts";
import { assignVolumes } from "./volumes.ts";

interface Compose {
  readonly services: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  readonly volumes: Readonly<Record<string, unknown>>;
  readonly networks: Readonly<Record<string, unknown>>;
}

// The names that the Compose Specification defines for a service, as far as we use them.
const known = [
  ...["image", "command", "healthcheck", "volumes", "networks", "init", "restart"],
  ...["env_file", "environment", "stop_grace_period", "stdin_open", "tty"],
];

function gridOf(boxes: readonly string[], file = "/here/grid.json"): Grid {
  const agents = Object.fromEntries(
    boxes.map((box, index) => [index, { type: "chat", box }]),
  );
  const { grid } = parseGrid(JSON.stringify(agents), file);
  assert(grid !== undefined);
  return { ...grid, file };
}

interface Options extends Partial<ExportedGrid> {
  readonly folder?: string;
}

function textOf(grid: Grid, { folder = "", ...options }: Options = {}): string {
  const usual = { name: "shop", grid, terminals: [], image: "ovid", isInsecure: false };
  const files = new Map([[grid.file, ""]]);
  const volumes = assignVolumes("compose", grid.boxes, new Map());
  return composeFile({ ...usual, files, volumes, ...options }, folder);
}

function compose(grid: Grid, options?: Options): Compose {
  return parse(textOf(grid, options)) as Compose;
}

/** The volume that is mounted as the grid's folder. */
function sourceOf(service: Compose["services"][string] | undefined): string | undefined {
  return (service?.volumes as { source: string }[] | undefined)?.[0]?.source;
}

Deno.test("composeFile() gives each box a service, a volume, and the names of all others", () => {
  const boxes = ["127.0.0.1:5000", "127.0.0.1:5001", "[::1]:5002"];
  const { services, volumes, networks } = compose(gridOf(boxes));
  const names = ["box-5000", "box-5001", "box-5002"];
  assertEquals(Object.keys(services), names);
  assertEquals(Object.keys(volumes), names);
  assertEquals(networks, { grid: { internal: true } });
  const at =
    "--at=127.0.0.1:5000=box-5000:5000,127.0.0.1:5001=box-5001:5001,[::1]:5002=box-5002:5002";
  for (const [index, service] of Object.values(services).entries()) {
    for (const key of Object.keys(service)) assert(known.includes(key), key);
    assertEquals(service.command, [
      "box",
      "/grid/grid.json",
      boxes[index],
      "--data=/data",
      "--insecure",
      at,
      "--metrics=0.0.0.0:9464",
    ]);
    assertEquals(service.volumes, [
      { type: "bind", source: ".", target: "/grid", read_only: true },
      { type: "volume", source: names[index], target: "/data" },
    ]);
    assertEquals([service.networks, service.restart], [["grid"], "unless-stopped"]);
  }
});

Deno.test("composeFile() numbers boxes whose ports are the same, and takes odd names as they are", () => {
  const grid = gridOf(["127.0.0.1:5000", "127.0.0.2:5000"], '/a/$HOME "x": #.json');
  const { services } = compose(grid, { folder: "../a:b $x", image: "host:5/ovid" });
  assertEquals(Object.keys(services), ["box-1", "box-2"]);
  const [first] = Object.values(services);
  // Two dollars stand for one, so this is not a variable.
  assertEquals((first?.command as string[])[1], '/grid/$$HOME "x": #.json');
  assertEquals([first?.image, sourceOf(first)], ["host:5/ovid", "../a:b $$x"]);
});

Deno.test("composeFile() gives a terminal to one agent of a box", () => {
  const grid = gridOf(["127.0.0.1:5000", "127.0.0.1:5000", "127.0.0.1:5001"]);
  const { services } = compose(grid, {
    terminals: [...grid.agents.keys()].slice(0, 2),
    folder: "sub",
  });
  const { "box-5000": first, "box-5001": second } = services;
  assertEquals([first?.tty, first?.stdin_open, second?.tty], [true, true, undefined]);
  assertEquals((first?.command as string[]).at(-1), "--attach=0");
  assertEquals(sourceOf(second), "./sub");
});

Deno.test("composeFile() mounts certificates where the grid names them", () => {
  const mounts = (folder: string) => {
    const paths = { ca: "ca.crt", cert: "{name}.crt", key: "{name}.key" };
    const security = Object.fromEntries(
      Object.entries(paths).map(([kind, path]) => [kind, `${folder}/${path}`]),
    ) as unknown as GridSecurity;
    const { services } = compose({ ...gridOf(["127.0.0.1:5000"]), security }, { folder: "sub" });
    const volumes = services["box-5000"]?.volumes as { source?: string; target: string }[];
    return volumes.slice(1, -1).map(({ source, target }) => [source, target]);
  };
  const names = ["ca.crt", "127.0.0.1_5000.crt", "127.0.0.1_5000.key"];
  assertEquals(
    mounts("/etc/ovid"),
    names.map((name) => [`/etc/ovid/${name}`, `/etc/ovid/${name}`]),
  );
  assertEquals(mounts("keys"), [
    [undefined, "/grid/keys"],
    ...names.map((name) => [`./sub/keys/${name}`, `/grid/keys/${name}`]),
  ]);
});

Deno.test("composeFile() says how to use what runs", () => {
  const boxes = ["127.0.0.1:5000", "127.0.0.1:5001"];
  const plain = gridOf(boxes, "/here/a grid.json");
  assertMatch(
    textOf(plain),
    /^# docker compose exec box-5000 ovid send '\/grid\/a grid.json' --insecure --at=\S+:5001 AGENT MESSAGE$/m,
  );
  const agents = new Map(
    Array.from(plain.agents, ([id, entry]) => [id, { ...entry, type: "gobby_server" }]),
  );
  const text = textOf({ ...plain, agents });
  assertMatch(
    text,
    /^# docker compose exec box-5000 ovid gobby '\/grid\/a grid.json' --insecure --at=\S+:5001$/m,
  );
});

Deno.test("composeFile() mounts what plugins import from outside the grid's folder, and nothing beside it", () => {
  const grid = gridOf(["127.0.0.1:5000"], "/app/grids/a/grid.json");
  const paths = [grid.file, "/app/grids/a/plugin.ts", "/app/lib/sum.ts"];
  const { services } = compose(grid, { files: new Map(paths.map((path) => [path, ""])) });
  assertEquals((services["box-5000"]?.command as string[])[1], "/grid/grids/a/grid.json");
  assertEquals((services["box-5000"]?.volumes as unknown[]).slice(0, -1), [
    { type: "bind", source: ".", target: "/grid/grids/a", read_only: true },
    { type: "bind", source: "../../lib/sum.ts", target: "/grid/lib/sum.ts", read_only: true },
  ]);
});

Deno.test("composeFile() publishes the port of each gateway, on loopback unless it listens everywhere", () => {
  const web = (box: string, attrs = {}) => ({
    type: "gateway",
    box,
    attrs: { expose: ["a"], port: 8080, ...attrs },
  });
  const agents = {
    a: { type: "gateway", box: "127.0.0.1:5000", attrs: { port: 8000 } },
    near: web("127.0.0.1:5001"),
    open: web("127.0.0.1:5001", { port: 80, hostname: "0.0.0.0", public: true }),
    twin: web("127.0.0.1:5002"),
  };
  const { grid } = parseGrid(JSON.stringify(agents), "/here/grid.json");
  assert(grid !== undefined);
  const { services } = compose({ ...grid, file: "/here/grid.json" });
  const found = Object.values(services).map(({ ports, networks, command }) => [
    ports,
    networks,
    (command as string[]).includes("--gateway-host=0.0.0.0"),
  ]);
  assertEquals(found, [
    [undefined, ["grid"], false],
    [["127.0.0.1:8080:8080", "0.0.0.0:80:80"], ["grid", "outside"], true],
    [["127.0.0.1::8080"], ["grid", "outside"], true],
  ]);
  assertEquals(
    Object.values(services).map((service) => service.extra_hosts),
    [undefined, ["box-5001:0.0.0.0"], ["box-5002:0.0.0.0"]],
    "a box in two networks listens in both",
  );
});

Deno.test("composeFile() publishes a gobby_gateway alike, and leaves a gateway its port", () => {
  const locks = (box: string, attrs: object) => ({ type: "gobby_gateway", box, attrs });
  const agents = {
    twin: locks("127.0.0.1:5000", { port: 8080 }),
    near: locks("127.0.0.1:5001", { port: 8081 }),
    open: locks("127.0.0.1:5001", { port: 8082, hostname: "0.0.0.0", public: true }),
    free: locks("127.0.0.1:5002", { port: 0 }),
    web: { type: "gateway", box: "127.0.0.1:5003", attrs: { expose: ["a"], port: 8080 } },
  };
  const { grid } = parseGrid(JSON.stringify(agents), "/here/grid.json");
  assert(grid !== undefined);
  const { services } = compose({ ...grid, file: "/here/grid.json" }, { publishesGobby: true });
  const found = Object.values(services).map(({ ports, command }) => [
    ports,
    (command as string[]).filter((flag) => flag.includes("gateway-host")),
  ]);
  assertEquals(found, [
    [["127.0.0.1::8080"], ["--gobby-gateway-host=0.0.0.0"]],
    [["127.0.0.1:8081:8081", "0.0.0.0:8082:8082"], ["--gobby-gateway-host=0.0.0.0"]],
    [undefined, []],
    [["127.0.0.1:8080:8080"], ["--gateway-host=0.0.0.0"]],
  ]);
});
