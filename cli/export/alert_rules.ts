// The alert rules for Prometheus, over the metrics of box/telemetry/metrics/catalog.ts.
//
// Leaders and executors move between boxes. So a rule about an agent or a group drops the labels of
// the box, or each move would restart its wait.

export interface AlertRule {
  readonly name: string;
  /** With `critical`, calls fail or data are in danger now. */
  readonly severity: "critical" | "warning";
  readonly expression: string;
  /** How long the expression must hold before the alert fires. */
  readonly minutes: number;
  /** A word in braces stands for the value of that label. */
  readonly summary: string;
  readonly action: string;
  /** The page of the manual that says more. */
  readonly page: string;
}

/** Formats the durations in expressions. A test can replace it to shorten them. */
export interface Durations {
  range(minutes: number): string;
  seconds(minutes: number): number;
}

/**
 * The labels that tell grids apart. In Kubernetes, two namespaces may have jobs of the same name.
 */
const grid = "job, namespace";
const agent = `${grid}, agent`;
const group = `${agent}, group`;

export function alertRules(durations: Durations): AlertRule[] {
  return [requestRules, workRules, groupRules, boxRules, diskRules, backupRules]
    .flatMap((rules) => rules(durations));
}

/**
 * Makes the expression for how much a counter has grown in the last minutes, summed by some labels.
 * `increase` alone misses what was counted before the first scrape, so each series uses the first
 * of these cases that applies:
 *
 * 1. Its increase, if that exceeds its value, as after a restart.
 * 2. Its value, if its box has started in that time. A restart that reaches the old value shows
 *    no reset.
 * 3. Its highest value, if the series has begun in that time, even if its pod is gone again.
 *    This needs a box that was scraped before, or is new too: an old box that Prometheus has only
 *    just found may have counted long ago.
 * 4. Its increase.
 */
function countWith({ range, seconds }: Durations) {
  const uptime = "ovid_uptime_seconds";
  const onBox = `on (${grid}, instance, box)`;
  return (labels: string, series: string, minutes: number): string => {
    const span = range(minutes);
    const age = seconds(minutes);
    return `sum by (${labels}) (
      increase(${series}[${span}]) > ${series}
      or ${series} and ${onBox} ${uptime} < ${age}
      or (max_over_time(${series}[${span}]) unless ${series} offset ${span})
      and ${onBox} (${uptime} offset ${span} or max_over_time(${uptime}[${span}]) < ${age})
      or increase(${series}[${span}]))`;
  };
}

function requestRules(durations: Durations): AlertRule[] {
  const { range } = durations;
  const count = countWith(durations);
  const requests = (outcome: string) => `ovid_requests_total{outcome="${outcome}"}`;
  const ofType = (outcome: string, minutes: number) =>
    count(`${agent}, type`, requests(outcome), minutes);
  return [{
    name: "OvidHandlerThrows",
    severity: "critical",
    // Each type is judged alone, since healthy reads would hide a broken write. The part after `or`
    // is for rare requests.
    expression: `${ofType("error", 5)} >= 5
      and ${ofType("error", 5)} > ${ofType("ok", 5)}
      or ${ofType("error", 60)} >= 3
      and ${ofType("ok", 60)} == 0`,
    minutes: 2,
    summary: "Most {type} requests to {agent} throw",
    action: "Read the error in the log, and fix the handler or go back to the previous code",
    page: "changes/schemas_and_code.md#go-back",
  }, {
    name: "OvidHandlerErrors",
    severity: "warning",
    expression: `${count(agent, "ovid_handler_errors_total", 5)} > 0
      unless on (${agent}) ALERTS{alertname="OvidHandlerThrows"}`,
    minutes: 15,
    summary: "Handlers of {agent} throw again and again",
    action: "Read the errors in the log, and fix the handlers",
    page: "operations/monitor.md#logs",
  }, {
    name: "OvidOverloaded",
    severity: "critical",
    expression: `max by (${agent}) (max_over_time(ovid_agent_overloaded[${range(2)}])) > 0
      or ${count(agent, requests("overloaded"), 2)} > 0`,
    minutes: 5,
    summary: "{agent} gets more calls than it can answer",
    action: "Move computation to activities, or add shards",
    page: "reference/overload.md#what-to-do",
  }, {
    name: "OvidRequestsRefused",
    severity: "warning",
    expression: `${count(agent, requests("unavailable"), 5)} > 0`,
    minutes: 15,
    summary: "{agent} refuses valid requests",
    action: "Look up the error code that its callers get",
    page: "services/debugging.md#a-call-fails",
  }, {
    name: "OvidGatewayErrors",
    severity: "warning",
    expression: `${count(agent, 'ovid_http_responses_total{code=~"5.."}', 5)}
      / ${count(agent, "ovid_http_responses_total", 5)} > 0.05`,
    minutes: 15,
    summary: "Over 5% of the answers of {agent} are server errors",
    action: "Find the failing agent with `ovid status`",
    page: "operations/monitor.md#status",
  }];
}

function workRules(durations: Durations): AlertRule[] {
  const count = countWith(durations);
  return [{
    name: "OvidAgentFailed",
    severity: "critical",
    expression: "ovid_agent_failed == 1",
    minutes: 1,
    summary: "{agent} was stopped on {box}",
    action: "Fix the error in the log, and restart the box",
    page: "operations/monitor.md#logs",
  }, {
    name: "OvidRunStuck",
    severity: "warning",
    expression: `sum by (${agent}) (ovid_runs_stuck) > 0`,
    minutes: 5,
    summary: "Runs of {agent} are stuck",
    action: "Find the line with `ovid entity`, and deploy a fix",
    page: "services/workflows.md#change-the-code",
  }, {
    name: "OvidRunFailed",
    severity: "warning",
    expression: `${count(agent, "ovid_runs_failed_total", 15)} > 0`,
    minutes: 1,
    summary: "Runs of {agent} have failed",
    action: "List them with `ovid entities --where status=failed`",
    page: "operations/monitor.md#failed-runs",
  }, {
    name: "OvidWorkFailing",
    severity: "warning",
    // A stuck run also counts as failing work.
    expression: `sum by (${agent}) (ovid_work_failing - ovid_runs_stuck) > 0`,
    minutes: 30,
    summary: "Pending work of {agent} keeps failing",
    action: "Read its errors in `ovid status`, and retry, resolve or cancel it",
    page: "operations/monitor.md#repair-its-work",
  }];
}

function groupRules(durations: Durations): AlertRule[] {
  const { seconds } = durations;
  const count = countWith(durations);
  return [{
    name: "OvidNoLeader",
    severity: "critical",
    expression: `max by (${group}) (ovid_group_has_leader) == 0`,
    minutes: 2,
    summary: "{group} has no leader",
    action: "Bring back a majority of its boxes",
    page: "reference/recovery.md#a-lost-majority",
  }, {
    name: "OvidReplicaLost",
    severity: "warning",
    // In a rolling restart, every scrape may find some member down. So the start of a member
    // restarts the wait.
    expression: `min by (${group}) (ovid_group_replicas - ovid_group_replicas_up) > 0
      unless on (${group})
      (ovid_group_has_leader and on (${grid}, box) ovid_uptime_seconds < ${seconds(2)})`,
    minutes: 5,
    summary: "{group} lacks a replica",
    action: "Find its box with `ovid status`, and start or replace it",
    page: "reference/recovery.md",
  }, {
    name: "OvidReplicaBehind",
    severity: "warning",
    expression: `max by (${group}) (ovid_group_lag_operations) > 10000`,
    minutes: 30,
    summary: "A replica of {group} is over 10,000 operations behind",
    action: "Check its disk and network with `ovid status --watch`",
    page: "operations/monitor.md#status",
  }, {
    name: "OvidFrequentElections",
    severity: "warning",
    // A rolling restart may cause two elections for each member.
    expression: `${count(group, "ovid_elections_total", 30)} > 20`,
    minutes: 5,
    summary: "{group} had over 20 elections in half an hour",
    action: "Look for slow handlers, disks and links",
    page: "reference/overload.md#how-a-box-shares-its-time",
  }, {
    name: "OvidReplicasDiffer",
    severity: "critical",
    expression: `max by (${group}) (ovid_replica_differs) == 1`,
    minutes: 1,
    summary: "The replicas of {group} have different states",
    action: "Stop any deploy, and read `replicas.differ` in the log",
    page: "reference/recovery.md#replicas-that-differ",
  }];
}

function boxRules({ range, seconds }: Durations): AlertRule[] {
  const up = 'up{job=~"ovid.*"}';
  const day = range(24 * 60);
  return [{
    name: "OvidBoxDown",
    severity: "critical",
    // Every target of Prometheus has `up`. A box is known by the name of its job, or by what it has
    // reported.
    expression: `${up} == 0
      or up == 0 and on (${grid}, instance) last_over_time(ovid_ready[${day}])`,
    minutes: 5,
    summary: "The box at {instance} does not answer Prometheus",
    action: "Read the end of its log, and start it with `--metrics`",
    page: "operations/production.md#start-and-stop",
  }, {
    name: "OvidBoxCrashLoop",
    severity: "critical",
    // Each short life of a box restarts the wait of OvidBoxDown.
    expression: `avg_over_time(up[${range(30)}]) < 0.5 and resets(up[${range(30)}]) >= 3
      and on (${grid}, instance) (${up} or last_over_time(ovid_ready[${day}]))`,
    minutes: 1,
    summary: "The box at {instance} keeps ending, and is down most of the time",
    action: "Read the log of its last run, and check its limit of memory",
    page: "operations/production.md#sizing",
  }, {
    name: "OvidGridMissing",
    severity: "critical",
    // A target that service discovery drops has no `up`. While other boxes remain, they report it
    // as unreachable.
    expression:
      `count by (${grid}) (last_over_time(ovid_ready[${day}]) or last_over_time(${up}[${day}]))
      unless on (${grid}) (ovid_ready or ${up} == 1 or ALERTS{alertname="OvidBoxDown",alertstate="firing"})`,
    minutes: 5,
    summary: "Prometheus no longer finds any box of {job}",
    action: "Check that its pods or containers exist",
    page: "operations/production.md#start-and-stop",
  }, {
    name: "OvidBoxUnreachable",
    severity: "warning",
    expression: `count by (${grid}, peer) (ovid_link_up == 0)`,
    minutes: 10,
    summary: "Other boxes have no link to {peer}",
    action: "Check that box, its certificate and the network",
    page: "operations/monitor.md#status",
  }, {
    name: "OvidBoxRestarts",
    severity: "warning",
    // A supervisor may wait five minutes before each start, so the starts are counted over hours.
    expression: `resets(ovid_uptime_seconds[${range(120)}]) >= 5
      and resets(ovid_uptime_seconds[${range(30)}]) > 0`,
    minutes: 1,
    summary: "{box} restarted five times in two hours",
    action: "Read its log, and check its limit of memory",
    page: "operations/production.md#sizing",
  }, {
    name: "OvidBoxNotReady",
    severity: "warning",
    expression: "ovid_ready == 0",
    minutes: 15,
    summary: "{box} is not ready",
    action: "See what it waits for in `ovid status`",
    page: "operations/monitor.md#status",
  }, {
    name: "OvidBoxTrouble",
    severity: "warning",
    expression: "ovid_troubles > 0",
    minutes: 10,
    summary: "{box} needs an operator, as for lost data, its store, clock or activities",
    action: "Do what `ovid status` says",
    page: "reference/errors.md",
  }, {
    name: "OvidCertificateExpiring",
    severity: "warning",
    expression: `ovid_certificate_expiry_seconds - time() < ${seconds(30 * 24 * 60)}`,
    minutes: 5,
    summary: "The {certificate} certificate of {box} expires within 30 days",
    action: "Replace the certificates, and give each box its new files",
    page: "operations/secure.md#replace-certificates",
  }];
}

function diskRules({ range, seconds }: Durations): AlertRule[] {
  const has = (trouble: string) => `ovid_disk_trouble{trouble="${trouble}"} == 1`;
  const page = "reference/overload.md";
  const speed = { action: "Check or replace the disk", page: `${page}#a-slow-disk` };
  const room = { action: "Enlarge the disk, or delete data", page: `${page}#a-full-disk` };
  return [{
    name: "OvidDiskStalled",
    severity: "critical",
    expression: has("stalled"),
    minutes: 1,
    summary: "The disk of {box} hangs",
    ...speed,
  }, {
    name: "OvidDiskSlow",
    severity: "warning",
    expression: has("slow"),
    minutes: 10,
    summary: "The disk of {box} is slow",
    ...speed,
  }, {
    name: "OvidDiskFilling",
    severity: "warning",
    expression: `predict_linear(ovid_disk_free_bytes[${range(60)}], ${seconds(6 * 60)}) < 0`,
    minutes: 60,
    summary: "The disk of {box} will be full within six hours",
    ...room,
  }, {
    name: "OvidDiskLow",
    severity: "warning",
    expression: has("low"),
    minutes: 2,
    summary: "The disk of {box} is nearly full",
    ...room,
  }, {
    name: "OvidDiskFull",
    severity: "critical",
    expression: has("full"),
    minutes: 1,
    summary: "The disk of {box} is full, and new data are refused",
    ...room,
  }];
}

function backupRules({ seconds }: Durations): AlertRule[] {
  // Take the minimum, since a box does not know of backup points made while it was down.
  const age = `min by (${grid}) (ovid_backup_age_seconds)`;
  const interval = `max by (${grid}) (ovid_backup_interval_seconds)`;
  return [{
    name: "OvidBackupOld",
    severity: "warning",
    expression: `${age} > 2 * ${interval} + ${seconds(10)}
      or ${age} > ${seconds(26 * 60)} unless ${interval}`,
    minutes: 5,
    summary: "The last backup of {job} is old",
    action: "Read the output of `ovid backup`, and start it again",
    page: "operations/backup.md",
  }];
}
