import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { parseGrid } from "../../../core/config/parse.ts";
import { deployment } from "../../../tests/rigs/deployment.ts";
import { BadGridError } from "../../shell/command.ts";
import { deploymentName } from "../deployment.ts";
import { kubernetesManifest } from "./manifest.ts";
import { systemdUnit } from "../systemd.ts";
import { assignVolumes } from "../volumes.ts";

const { grid } = deployment;

function shopManifest(agents: object): string {
  const shop = parseGrid(JSON.stringify(agents), "/srv/shop.json").grid ?? grid;
  return kubernetesManifest({
    ...deployment,
    name: "shop",
    publishesGobby: true,
    grid: { ...shop, file: "/srv/shop.json" },
    files: new Map([["/srv/shop.json", "{}"]]),
    volumes: assignVolumes("kubernetes", shop.boxes, new Map()),
  });
}

Deno.test("deploymentName() is a host name", () => {
  const names = ["/x/kvs/grid.json", "/x/My grid.json", "/x/7.json", "/grid.json"];
  assertEquals(names.map(deploymentName), ["kvs", "my-grid", "grid-7", "grid"]);
});

Deno.test("kubernetesManifest() refuses plugins that are longer than a ConfigMap", () => {
  const manifest = (length: number) =>
    kubernetesManifest({
      ...deployment,
      files: new Map([["/srv/a.ts", "é".repeat(length / 2)]]),
      volumes: assignVolumes("kubernetes", grid.boxes, new Map()),
    });
  assertStringIncludes(manifest(1 << 20), "ConfigMap");
  assertThrows(() => manifest((1 << 20) + 2), BadGridError, "1048578 bytes");
});

Deno.test("kubernetesManifest() warns of each object that is too long for a plain kubectl apply", () => {
  const tooLong = (gridText: string, plugin: string) => {
    const warnings: string[] = [];
    const text = kubernetesManifest({
      ...deployment,
      files: new Map([["/srv/g.json", gridText], ["/srv/a.ts", plugin]]),
      volumes: assignVolumes("kubernetes", grid.boxes, new Map()),
    }, (warning) => warnings.push(warning));
    assertEquals(text.match(/(?<=^# Note: ).*--server-side --force-conflicts/gm) ?? [], warnings);
    return warnings.map((warning) => warning.split(" ")[1]);
  };
  const appliedBytes = { "a": 1, "я": 2, "€": 3, "😀": 4, '"': 2, "\n": 2, "<": 6, "\u2028": 6 };
  for (const [sign, bytes] of Object.entries(appliedBytes)) {
    const [fits, exceeds] = [sign.repeat(261_000 / bytes), sign.repeat(262_000 / bytes)];
    assertEquals(tooLong(fits, fits), [], sign);
    assertEquals(tooLong("", exceeds), ["ConfigMap"], sign);
    assertEquals(tooLong(exceeds, ""), ["Secret"], sign);
  }
});

Deno.test("systemdUnit() says how to start each box on its own machine", () => {
  const starts = systemdUnit(deployment).split("\n").filter((line) =>
    line.includes("enable --now")
  );
  assertEquals(starts, [
    "# systemctl --user enable --now 'a-b-home-100@127.0.0.1:5000.service'",
    "# systemctl --user enable --now 'a-b-home-100@\\x5b::1\\x5d:5001.service'",
  ]);
});

Deno.test("kubernetesManifest() gives a gateway a Service only if it listens on all addresses", () => {
  const web = (attrs: object) => ({
    type: "gateway",
    box: "127.0.0.1:5000",
    attrs: { expose: ["a"], ...attrs },
  });
  const agents = { near: web({ port: 8080 }), open: web({ port: 8081, hostname: "0.0.0.0" }) };
  const text = shopManifest(agents);
  assertStringIncludes(text, "kubectl port-forward shop-0 8080");
  const services = text.split("---\n").filter((part) => part.includes("kind: Service"));
  assertEquals(services.length, 2);
  assertStringIncludes(services[1] ?? "", "statefulset.kubernetes.io/pod-name: shop-0");
  assertStringIncludes(services[1] ?? "", "port: 8081");
});

Deno.test("kubernetesManifest() gives the gateways that serve the same one Service", () => {
  const web = (number: number, exposed: string) => ({
    type: "gateway",
    box: `127.0.0.1:${5000 + number}`,
    attrs: { expose: [exposed], port: 8080 + number, hostname: "0.0.0.0" },
  });
  const agents = { one: web(0, "a"), admin: web(1, "b"), two: web(2, "a") };
  const text = shopManifest(agents);
  assertStringIncludes(text, '"one", "two" share the Service shop-gateway:8080');
  assertStringIncludes(text, "httpchk GET /health");
  assertEquals(text.match(/\S+(?= check$)/gm), ["shop-0-8080:8080", "shop-2-8082:8082"]);
});

Deno.test("kubernetesManifest() shares a Service only among the gobby_gateways of one Gobby and token", () => {
  const boxOf = (number: number) => `127.0.0.1:${5000 + number}`;
  const open = { hostname: "0.0.0.0", token: { env: "TOKEN" } };
  const locks = (number: number, servers: string[], attrs: object = open) => ({
    [`client${number}`]: { type: "gobby_client", box: boxOf(number), attrs: { servers } },
    [`locks${number}`]: {
      type: "gobby_gateway",
      box: boxOf(number),
      attrs: { client: `client${number}`, port: 8080, ...attrs },
    },
  });
  const web = (number: number) => ({
    type: "gateway",
    box: boxOf(number),
    attrs: { expose: ["a", "b"], port: 80, ...open },
  });
  const text = shopManifest({
    ...locks(0, ["a", "b"]),
    ...locks(1, ["b", "a"]),
    ...locks(2, ["c"]),
    ...locks(3, ["a", "b"], { ...open, token: { env: "OTHER" } }),
    ...locks(4, ["a", "b"], { token: open.token }),
    web0: web(0),
    web1: web(1),
  });
  assertEquals(text.match(/(?<=The gateways ).*(?=, through)/g), [
    '"web0", "web1" share the Service shop-gateway:80',
    '"locks0", "locks1" share the Service shop-gobby-gateway:8080',
  ]);
  assertEquals(
    text.match(/(?<=name: )shop-\d-8080/g),
    ["shop-0-8080", "shop-1-8080", "shop-2-8080", "shop-3-8080"],
  );
  assertStringIncludes(text, "kubectl port-forward shop-4 8080");
});
