// What `--production` adds to a manifest. Each part could stop a cluster that works without it: by
// a lack of nodes or of room, or because an activity needs a privilege.

import type { Container, PodSpec } from "kubernetes-types/core";
import { majorityOf } from "../../../core/grid/majority.ts";
import type { BoxId } from "../../../core/id.ts";
import type { Deployment, ReplicaGroup } from "../deployment.ts";
import { podName, podNameLabel } from "./objects.ts";

/**
 * The resource requests of each kind of container. docs/reference/deployment.md has the
 * measurements.
 */
const requests = {
  box: { cpu: "250m", memory: "512Mi" },
  backup: { cpu: "50m", memory: "256Mi" },
  apply: { cpu: "10m", memory: "128Mi" },
  haproxy: { cpu: "50m", memory: "32Mi" },
};

export const withoutProduction =
  "without --production, one node may get a majority of the boxes, the pods request no memory or processor time, and " +
  'a namespace that enforces the Pod Security Standard "restricted" refuses them';

/**
 * The fields by which a container meets the Pod Security Standard "restricted", and a quota of
 * requests.
 */
export function productionFields(
  { isProduction }: Deployment,
  kind: keyof typeof requests,
): Pick<Container, "securityContext" | "resources"> {
  if (!isProduction) return {};
  return {
    securityContext: {
      allowPrivilegeEscalation: false,
      capabilities: { drop: ["ALL"] },
      seccompProfile: { type: "RuntimeDefault" },
    },
    resources: { requests: requests[kind] },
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
function strictSpread({ isProduction, groups = [] }: Deployment): StrictSpread | undefined {
  const spread = groups.filter(({ boxes }) => new Set(boxes).size > 1);
  if (!isProduction || spread.length === 0) return undefined;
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

/** The header line that says how many nodes the manifest needs; none without a strict spread. */
export function nodesHint(deployment: Deployment): string[] {
  const strict = strictSpread(deployment);
  if (strict === undefined) return [];
  const nodes = Math.ceil(strict.boxes.length / strict.perNode);
  return [`It needs ${nodes} nodes that take its pods. With fewer, a pod stays Pending.`];
}

/**
 * Spreads the boxes over the nodes. The scheduler also counts a node that is cordoned or tainted.
 * So under the strict constraint, the box of a drained node waits for that node, or for an empty
 * one.
 *
 * There is only one constraint, since `kubectl apply` merges all that have the same `topologyKey`.
 */
export function spreadFields(
  deployment: Deployment,
): Pick<PodSpec, "topologySpreadConstraints" | "affinity"> {
  const among = (boxes: readonly BoxId[]) => {
    const values = boxes.map((box) => podName(deployment, box)).sort();
    return {
      topologyKey: "kubernetes.io/hostname",
      labelSelector: { matchExpressions: [{ key: podNameLabel, operator: "In", values }] },
    };
  };
  const all = among(deployment.grid.boxes);
  const strict = strictSpread(deployment);
  if (strict === undefined) {
    return {
      topologySpreadConstraints: [{ ...all, maxSkew: 1, whenUnsatisfiable: "ScheduleAnyway" }],
    };
  }
  const { boxes, perNode } = strict;
  const apart = { weight: 100, podAffinityTerm: all };
  return {
    affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [apart] } },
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
