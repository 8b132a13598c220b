// All metrics of a box, for Prometheus and for OpenTelemetry. Their labels come from the grid and the code, and never from
// what callers send. A test compares this list with docs/reference/metrics.md.

import { runStatuses, sumRuns } from "../../../core/contract/run_statuses.ts";
import { agentOfGroup } from "../../../core/grid/parts.ts";
import type { AgentFindings } from "../../../core/host/findings.ts";
import type { ReportedAgent } from "../../status_report.ts";
import type { BoxStatus } from "../../operator/status.ts";
import type { CertificateExpiry, Sample } from "../telemetry.ts";
import type { Histogram } from "./histogram.ts";
import type { Meter } from "./meter.ts";
import { refusesData } from "../../../core/host/disk/free_space.ts";

/** What the metrics are read from. */
export interface MetricSources {
  readonly status: BoxStatus;
  readonly meter: Meter;
  readonly expiry?: CertificateExpiry | undefined;
}

export type Labels = Sample[0];

type Samples<T> = (reading: MetricSources) => Sample<T>[];

export type Metric =
  & {
    /** The metric's name in OpenTelemetry. */
    readonly name: string;
    /** "s", "By", or a word in braces, which does not become a part of the name in Prometheus. */
    readonly unit: string;
    readonly description: string;
  }
  & (
    | { readonly kind: "counter" | "gauge"; readonly read: Samples<number> }
    | { readonly kind: "histogram"; readonly read: Samples<Histogram> }
  );

/** The value of a metric. Undefined gives no sample. */
type Figure = number | boolean | undefined;

type Replica = NonNullable<BoxStatus["replicas"]>[number];

const numeric =
  (kind: "counter" | "gauge") =>
  (name: string, unit: string, description: string, figures: Samples<Figure>): Metric => ({
    kind,
    name: `ovid.${name}`,
    unit,
    description,
    read: (reading) =>
      figures(reading).flatMap(([labels, figure]) =>
        figure === undefined ? [] : [[labels, Number(figure)]]
      ),
  });

const counter = numeric("counter");
const gauge = numeric("gauge");

function histogram(name: string, description: string, read: Samples<Histogram>): Metric {
  return { kind: "histogram", name: `ovid.${name}`, unit: "s", description, read };
}

const seconds = (ms: number | undefined): Figure => ms === undefined ? undefined : ms / 1000;

function ofBox(read: (status: BoxStatus) => Figure): Samples<Figure> {
  return ({ status }) => [[{}, read(status)]];
}

function ofLinks(read: (link: BoxStatus["links"][number]) => Figure): Samples<Figure> {
  return ({ status }) => status.links.map((link) => [{ peer: link.peer }, read(link)]);
}

function ofReplicas(read: (replica: Replica, meter: Meter) => Figure): Samples<Figure> {
  return ({ status: { replicas }, meter }) =>
    // A grid that names its replicas by hand may have several of a group on one box.
    Array.from(Map.groupBy(replicas, ({ group }) => group), ([group, all]) => {
      const figures = all.flatMap((replica) => read(replica, meter) ?? []).map(Number);
      const labels = { agent: agentOfGroup(group), group };
      return [labels, figures.length === 0 ? undefined : Math.max(...figures)];
    });
}

function ofRequests(kind: "duration" | "wait"): Samples<Histogram> {
  return ({ meter }) =>
    [...meter.agents.values()].filter(({ types }) => types.size > 0)
      .map((counts) => [{ agent: counts.agent }, counts[kind]]);
}

/** For each agent, a figure from the reports of its shards and parts on this box. */
function ofAgents(read: (reports: readonly ReportedAgent[]) => Figure): Samples<Figure> {
  return ({ status, meter }) => {
    const byAgent = Map.groupBy(status.report.agents, ({ agent }) => meter.nameOf(agent));
    return Array.from(meter.agents.keys(), (agent) => [{ agent }, read(byAgent.get(agent) ?? [])]);
  };
}

function sumOfAgents(read: (findings: AgentFindings) => number | undefined): Samples<Figure> {
  return ofAgents((all) => all.reduce((sum, { findings }) => sum + (read(findings) ?? 0), 0));
}

const pendingKinds = [["alarm", "alarms"], ["activity", "activities"], [
  "question",
  "questions",
]] as const;

function ofWork(
  field: typeof pendingKinds[number][1] | "failing" | "unhandled" | "held" | "stuck",
): Samples<Figure> {
  return sumOfAgents(({ pending }) => pending?.[field]);
}

export const requestHistograms: { readonly [kind in "duration" | "wait"]: Metric } = {
  duration: histogram(
    "request.duration",
    "Time from the arrival of a request until its answer may leave",
    ofRequests("duration"),
  ),
  wait: histogram("request.wait", "Time that a request waited for its turn", ofRequests("wait")),
};

const agentMetrics: readonly Metric[] = [
  counter(
    "requests",
    "{request}",
    "Requests, queries and lists that were answered",
    ({ meter }) =>
      [...meter.agents].flatMap(([agent, { types }]) =>
        [...types].flatMap(([type, { outcomes }]) =>
          Object.entries(outcomes).map(([outcome, n]) => [{ agent, type, outcome }, n] as const)
        )
      ),
  ),
  ...Object.values(requestHistograms),
  counter(
    "handler.errors",
    "{error}",
    "Errors that any handler threw",
    ({ meter }) => Array.from(meter.agents, ([agent, { errors }]) => [{ agent }, errors]),
  ),
  counter(
    "http.responses",
    "{response}",
    "Answers of a gateway",
    ({ meter }) =>
      [...meter.agents].flatMap(([agent, { responses }]) =>
        Array.from(responses, ([code, count]) => [{ agent, code: `${code}` }, count] as const)
      ),
  ),
  gauge(
    "agent.overloaded",
    "{agent}",
    "1 while an agent cannot keep up",
    ofAgents((all) => all.some(({ findings }) => findings.overloaded === true)),
  ),
  gauge(
    "agent.failed",
    "{agent}",
    "1 if an agent has failed, and waits for a restart of its box",
    ofAgents((all) => all.some(({ life }) => life === "failed")),
  ),
  gauge("entities", "{entity}", "Entities", sumOfAgents(({ entities }) => entities)),
  gauge(
    "work.pending",
    "{item}",
    "Pending alarms, activities and durable questions",
    (reading) =>
      pendingKinds.flatMap(([kind, field]) =>
        ofWork(field)(reading).map(([labels, count]) => [{ ...labels, kind }, count] as const)
      ),
  ),
  gauge("work.failing", "{item}", "Pending work that has an error", ofWork("failing")),
  gauge("work.unhandled", "{item}", "Failed activities that no handler got", ofWork("unhandled")),
  gauge("work.held", "{item}", "Pending work that waits for an operator", ofWork("held")),
  gauge("runs.stuck", "{run}", "Runs of a workflow that cannot go on", ofWork("stuck")),
  gauge(
    "runs",
    "{run}",
    "Stored runs of a workflow",
    (reading) =>
      runStatuses.flatMap((status) =>
        ofAgents((all) => sumRuns(all.map(({ findings }) => findings.runs))?.[status])(reading)
          .map(([labels, count]) => [{ ...labels, status }, count] as const)
      ),
  ),
  counter(
    "runs.failed",
    "{run}",
    "Runs of a workflow that have ended as failed",
    ({ meter }) => Array.from(meter.agents, ([agent, { failedRuns }]) => [{ agent }, failedRuns]),
  ),
];

const groupMetrics: readonly Metric[] = [
  counter(
    "elections",
    "{election}",
    "Times that the replica on this box became the leader",
    ofReplicas(({ agent }, { elections }) => elections.get(agent) ?? 0),
  ),
  gauge(
    "group.has_leader",
    "{group}",
    "1 if the replica on this box leads, or hears a leader",
    ofReplicas(({ hasLeader }) => hasLeader),
  ),
  gauge(
    "group.replicas",
    "{replica}",
    "Members of a group that this box leads",
    ofReplicas(({ leading }) => leading?.members),
  ),
  gauge(
    "group.replicas_up",
    "{replica}",
    "Members that answer the leader, and the leader itself",
    ofReplicas(({ leading }) => leading?.up),
  ),
  gauge(
    "group.lag_operations",
    "{operation}",
    "Positions of the log that the slowest answering member lacks",
    ofReplicas(({ leading }) => leading?.lag),
  ),
  gauge(
    "replica.differs",
    "{replica}",
    "1 if the states of two replicas differ",
    ofReplicas(({ differs }) => differs),
  ),
];

const boxMetrics: readonly Metric[] = [
  gauge("ready", "{box}", "1 if the box is ready", ofBox(({ awaits }) => awaits.length === 0)),
  gauge(
    "troubles",
    "{trouble}",
    "Troubles of the box that need an operator, such as a damaged store or a wrong clock",
    ofBox(({ objections, clock }) => objections.length + Number(clock !== undefined)),
  ),
  gauge("uptime", "s", "Time since the box started", ofBox(({ upMs }) => seconds(upMs))),
  gauge(
    "queue",
    "{message}",
    "Messages that wait for their handlers",
    ofBox(({ queued }) => queued),
  ),
  gauge("held", "{batch}", "Batches that wait for the disk", ofBox(({ held }) => held)),
  gauge("link.up", "{link}", "1 if the link to another box is up", ofLinks(({ up }) => up)),
  gauge(
    "link.queue",
    "{character}",
    "Characters that wait to be written to a link",
    ofLinks(({ queuedCharacters }) => queuedCharacters),
  ),
  gauge(
    "sync.age",
    "s",
    "How long the oldest unfinished write to the disk has taken",
    ofBox(({ syncAgeMs }) => seconds(syncAgeMs)),
  ),
  histogram(
    "journal.sync.duration",
    "How long a commit of the journal took",
    ({ meter }) => [[{}, meter.syncs]],
  ),
  gauge(
    "disk.trouble",
    "{disk}",
    "1 if the disk is slow, stalled, low on room, or full",
    ({ status: { disk, room } }) => [
      [{ trouble: "slow" }, disk === "slow"],
      [{ trouble: "stalled" }, disk === "stalled"],
      [{ trouble: "low" }, room === "low"],
      [{ trouble: "full" }, refusesData(room ?? "enough")],
    ],
  ),
  gauge("disk.free", "By", "Free room on the disk", ofBox(({ freeBytes }) => freeBytes)),
  gauge("store.size", "By", "Size of the stores", ofBox(({ storeBytes }) => storeBytes)),
  gauge(
    "journal.size",
    "By",
    "Size of the journal and its snapshot",
    ofBox(({ journalBytes }) => journalBytes),
  ),
  gauge(
    "backup.age",
    "s",
    "Age of the last backup point that this box knows of",
    ofBox(({ backup }) => seconds(backup?.ageMs)),
  ),
  gauge(
    "backup.interval",
    "s",
    "Time between the points of a continuous backup",
    ofBox(({ backup }) => seconds(backup?.everyMs)),
  ),
  gauge(
    "certificate.expiry",
    "s",
    "When the certificate of the box or of its authority expires, as Unix time",
    ({ expiry }) => [
      [{ certificate: "box" }, seconds(expiry?.box)],
      [{ certificate: "authority" }, seconds(expiry?.authority)],
    ],
  ),
];

export const catalog: readonly Metric[] = [...agentMetrics, ...groupMetrics, ...boxMetrics];

/** The samples of all counters and gauges, by their names. */
export function samplesOf(reading: MetricSources): Map<string, Sample[]> {
  return new Map(
    catalog.flatMap((metric) =>
      metric.kind === "histogram" ? [] : [[metric.name, metric.read(reading)]]
    ),
  );
}
