// What a manifest has for production: dropped privileges, requests, and the rules that keep the
// boxes apart. `--small-cluster` leaves out the parts that need nodes or room.

import type { Affinity, Container, PodAffinityTerm, PodSpec } from "kubernetes-types/core";
import { majorityOf } from "../../../core/grid/majority.ts";
import type { BoxId } from "../../../core/id.ts";
import type { ExportedGrid, ReplicaGroup } from "../deployment.ts";
import { labelsOf, podCount, podName, podNameLabel } from "./objects.ts";

/**
 * The resource requests of each kind of container. For a small grid, an idle box was measured at 30m
 * and 125 MB, the backup at 10m and 90 MB, `ovid apply` at 100 MB, and an idle HAProxy at 15 MB. Each
 * of three boxes took about 400m and 400 MB for 1,000 calls a second.
 */
const requests = {
  box: { cpu: "250m", memory: "512Mi" },
  backup: { cpu: "50m", memory: "256Mi" },
  command: { cpu: "10m", memory: "128Mi" },
  haproxy: { cpu: "50m", memory: "32Mi" },
};

type LabelSelector = NonNullable<PodAffinityTerm["labelSelector"]>;

const nodeLabel = "kubernetes.io/hostname";
const zoneLabel = "topology.kubernetes.io/zone";

export const smallClusterRisk =
  "with --small-cluster, one node may get a majority of the boxes, and the pods request no memory or processor time; " +
  "--production undoes that";

/**
 * The fields by which a container meets the Pod Security Standard "restricted", and a quota of
 * requests.
 */
export function productionFields(
  { isSmallCluster }: ExportedGrid,
  kind: keyof typeof requests,
): Pick<Container, "securityContext" | "resources"> {
  return {
    securityContext: {
      allowPrivilegeEscalation: false,
      capabilities: { drop: ["ALL"] },
      seccompProfile: { type: "RuntimeDefault" },
    },
    ...!isSmallCluster && { resources: { requests: requests[kind] } },
  };
}

/** The boxes that are spread strictly, and how many of them a node may have. */
interface StrictSpread {
  readonly boxes: readonly BoxId[];
  readonly perNode: number;
}

/**
 * The strict spread constraint; undefined if no group has several boxes. Boxes without replicas,
 * and those that leave, may run anywhere.
 *
 * All pods have one template, which can have only one strict constraint for nodes. So the boxes of
 * all groups are spread together, by the lowest limit of any group.
 */
function strictSpread({ groups = [] }: ExportedGrid): StrictSpread | undefined {
  const spread = groups.filter(({ boxes }) => new Set(boxes).size > 1);
  if (spread.length === 0) return undefined;
  return {
    boxes: [...new Set(spread.flatMap(({ boxes }) => boxes))],
    perNode: Math.min(...spread.map(boxesPerNode)),
  };
}

/** How many boxes a group can lose and keep a majority, but at least one. */
function boxesPerNode({ boxes, size }: ReplicaGroup): number {
  const replicasPerBox = Map.groupBy(boxes, (box) => box).values().map(({ length }) => length);
  return Math.max(1, Math.floor((size - majorityOf(size)) / Math.max(...replicasPerBox)));
}

/** The header line that says how many nodes the manifest needs, or what it risks. */
export function nodesHint(deployment: ExportedGrid): string[] {
  const strict = strictSpread(deployment);
  if (deployment.isSmallCluster) return [`Note: ${smallClusterRisk}.`];
  if (strict === undefined) return [];
  const nodes = Math.ceil(strict.boxes.length / strict.perNode);
  return [
    `It needs ${nodes} nodes that take its pods. With fewer, a pod stays Pending, unless you export with --small-cluster.`,
  ];
}

/**
 * Spreads the boxes over the nodes. The scheduler also counts a node that is cordoned or tainted.
 * So under the strict constraint, the box of a drained node waits for that node, or for an empty
 * one.
 *
 * There is only one constraint, since `kubectl apply` merges all that have the same `topologyKey`.
 */
export function spreadFields(
  deployment: ExportedGrid,
): Pick<PodSpec, "topologySpreadConstraints" | "affinity"> {
  const among = (boxes: readonly BoxId[]) => ({
    topologyKey: nodeLabel,
    labelSelector: podsOf(deployment, "In", boxes),
  });
  const all = deployment.grid.boxes;
  const strict = strictSpread(deployment);
  const affinity = affinityOf(deployment, strict?.boxes ?? all);
  if (strict === undefined || deployment.isSmallCluster) {
    return {
      affinity,
      topologySpreadConstraints: [{
        ...among(all),
        maxSkew: 1,
        whenUnsatisfiable: "ScheduleAnyway",
      }],
    };
  }
  const { boxes, perNode } = strict;
  return {
    affinity,
    topologySpreadConstraints: [{
      ...among(boxes),
      maxSkew: perNode,
      whenUnsatisfiable: "DoNotSchedule",
      // Kubernetes measures skew from the emptiest node, or from zero if there are fewer nodes than
      // `minDomains`. With one node per box, some node is empty whenever a box is scheduled. So
      // `maxSkew` limits the boxes per node, however many nodes there are.
      minDomains: boxes.length,
    }],
  };
}

/**
 * Prefers a zone of its own for each of `boxes`, and then a node of its own for each pod.
 *
 * A spread constraint for zones would not do. If it is strict, the scheduler rejects each node
 * without a zone label. Otherwise it ranks such a node last, even below a zone that has all boxes.
 */
function affinityOf(deployment: ExportedGrid, boxes: readonly BoxId[]): Affinity {
  const term = (weight: number, topologyKey: string, labelSelector: LabelSelector) => (
    { weight, podAffinityTerm: { topologyKey, labelSelector } }
  );
  const apart = [
    term(50, zoneLabel, podsOf(deployment, "In", boxes)),
    term(10, nodeLabel, podsOf(deployment, "In", deployment.grid.boxes)),
  ];
  if (podCount(deployment) === boxes.length) {
    return { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: apart } };
  }
  // The scheduler also counts the terms of the pods that run, and all pods have the same terms. So
  // the other pods would push `boxes` out of their zones, and into one that has a replica already.
  // An affinity of equal weight cancels that, and one more term keeps the others on separate nodes.
  const others = {
    matchLabels: labelsOf("ovid", deployment.name),
    ...podsOf(deployment, "NotIn", boxes),
  };
  return {
    podAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [term(50, zoneLabel, others)] },
    podAntiAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [...apart, term(50, nodeLabel, others)],
    },
  };
}

function podsOf(
  deployment: ExportedGrid,
  operator: "In" | "NotIn",
  boxes: readonly BoxId[],
): LabelSelector {
  const values = boxes.map((box) => podName(deployment, box)).sort();
  return { matchExpressions: [{ key: podNameLabel, operator, values }] };
}
