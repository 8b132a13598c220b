import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { parse } from "@std/yaml";
import type { StatefulSet } from "kubernetes-types/apps";
import type { Pod } from "kubernetes-types/core";
import type { NetworkPolicy } from "kubernetes-types/networking";
import { parseGrid } from "../../../core/config/parse.ts";
import { deployment as certified } from "../../../tests/rigs/deployment.ts";
import { accessWarning } from "../export.ts";
import type { ExportedGrid } from "../deployment.ts";
import { kubernetesManifest } from "./manifest.ts";
import { assignVolumes } from "../volumes.ts";

type Labels = Record<string, string>;

const box = "127.0.0.1:5001";
const gateways = {
  near: { type: "gateway", box, attrs: { expose: ["a"], port: 8080 } },
  web: { type: "gateway", box, attrs: { expose: ["a"], port: 8081, hostname: "0.0.0.0" } },
  locks: { type: "gobby_gateway", box, attrs: { port: 8082, hostname: "0.0.0.0" } },
};

function shop(agents: object): ExportedGrid {
  const { grid } = parseGrid(JSON.stringify(agents), "/srv/shop.json");
  assert(grid !== undefined);
  const volumes = assignVolumes("kubernetes", grid.boxes, new Map());
  return { ...certified, name: "shop", grid, volumes, files: new Map([[grid.file, "{}"]]) };
}

/**
 * The labels of a manifest's pods, and the ports of a box that a pod reaches by the rules of
 * Kubernetes.
 */
function clusterOf(deployment: ExportedGrid) {
  const manifest = kubernetesManifest(deployment);
  const initPods: Pod[] = Array.from(
    manifest.matchAll(/'({.*})'/g),
    ([, pod = ""]) => JSON.parse(pod),
  );
  const objects = manifest.split("\n---\n")
    .map((text) => parse(text) as NetworkPolicy | StatefulSet | Pod);
  const pods = [...objects, ...initPods].flatMap((each) =>
    each.kind === "StatefulSet" ? [each.spec?.template] : each.kind === "Pod" ? [each] : []
  ).map((pod) => pod?.metadata?.labels ?? {});
  const policy = objects.find((each): each is NetworkPolicy => each.kind === "NetworkPolicy")?.spec;
  assertEquals([policy?.podSelector.matchLabels, policy?.policyTypes], [pods[0], ["Ingress"]]);
  const matches = <T>(items: T[] = [], fits: (item: T) => boolean) =>
    items.length === 0 || items.some(fits);
  const reaches = (labels: Labels, wanted: number) =>
    policy?.ingress?.some(({ from, ports }) =>
      matches(
        ports,
        ({ port, endPort = port }) => wanted >= Number(port) && wanted <= Number(endPort),
      ) &&
      matches(
        from,
        ({ podSelector }) =>
          Object.entries(podSelector?.matchLabels ?? {}).every(([key, value]) =>
            labels[key] === value
          ),
      )
    );
  const portsFor = (labels: Labels) =>
    [5000, 8080, 8081, 8082].filter((port) => reaches(labels, port));
  return { pods, reaches, portsFor };
}

Deno.test("the NetworkPolicy lets other pods reach the public gateways, but no box", () => {
  const { pods: [own], portsFor } = clusterOf(shop(gateways));
  assertEquals(portsFor({}), [8081, 8082]);
  assertEquals(portsFor({ ...own, "app.kubernetes.io/instance": "other" }), [8081, 8082]);
  assertEquals(portsFor({ "ovid.client/shop": "true" }), [5000, 8081, 8082]);
  assertEquals(clusterOf(shop({ a: { type: "dummy", box } })).portsFor({}), []);
});

Deno.test("the NetworkPolicy admits boxes, the backup, ovid init and ovid apply, and closes no port that may serve", () => {
  const plain = shop({ a: { type: "dummy", box } });
  const backup = { folder: "/data", flags: [] };
  const { pods, reaches, portsFor } = clusterOf({ ...plain, backup, running: plain.grid.boxes });
  assertEquals(pods.map((labels) => reaches(labels, 5000)), [true, true, true, true]);
  assertEquals(portsFor({}), [8080, 8081, 8082]);
  assertEquals(clusterOf({ ...plain, hasOwnServers: true }).portsFor({}), [8080, 8081, 8082]);
});

Deno.test("with certificates, the NetworkPolicy leaves it to the boxes to refuse a client", () => {
  const volumes = assignVolumes("kubernetes", certified.grid.boxes, new Map());
  assertEquals(clusterOf({ ...certified, volumes }).portsFor({}), [5000]);
});

Deno.test("every pod may scrape the metrics, at a port that no gateway has", () => {
  for (const [port, metrics] of [[8080, 9464], [9464, 9465]] as const) {
    const deployment = shop({ web: { type: "gateway", box, attrs: { expose: ["a"], port } } });
    assert(clusterOf(deployment).reaches({}, metrics));
    const uses = ["prometheus.io/port: '", "--metrics=0.0.0.0:", "containerPort: "];
    for (const use of uses) {
      assertStringIncludes(kubernetesManifest(deployment), `${use}${metrics}`);
    }
  }
});

Deno.test("accessWarning() names each export that runs with --insecure", () => {
  const plain = shop(gateways);
  for (const system of ["compose", "kubernetes", "systemd"]) {
    assertEquals(accessWarning(system, certified), undefined);
    const isInsecure = system === "systemd";
    assertMatch(accessWarning(system, { ...plain, isInsecure }) ?? "", /--insecure/);
  }
  assertEquals(accessWarning("systemd", plain), undefined);
});
