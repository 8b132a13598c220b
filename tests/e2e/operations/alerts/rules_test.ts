// The exported alert rules with their real durations, on made-up series. grid_test.ts tries them on real boxes.

import { assertEquals } from "@std/assert";
import { parse } from "@std/yaml";
import { alertRules } from "../../../../cli/export/alert_rules.ts";
import { realDurations } from "../../../../cli/export/alerts.ts";
import { yaml } from "../../../../cli/export/escape.ts";
import { ovid, projectPath, Workspace } from "../../shared/support.ts";
import { lacksPrometheus, promtool } from "./prometheus.ts";

/** A series, with a value for each minute in promtool's notation: "0+2x3" is 0 2 4 6, and "_" is no sample. */
function series(name: string, values: string, labels: Record<string, string> = {}) {
  const { box = "a" } = labels;
  const all = Object.entries({ job: "shop", box, instance: box, ...labels });
  const text = all.map(([label, value]) => `${label}="${value}"`).join();
  return { series: `${name === "up" ? "" : "ovid_"}${name}{${text}}`, values };
}

type Series = ReturnType<typeof series>;

const requests = (type: string, outcome: string, values: string, labels = {}) =>
  series("requests_total", values, { agent: "notes", type, outcome, ...labels });

/** An alert, the minute in which it first fires, and its series. No other alert may fire. */
type Trouble = [alert: string, minute: number, ...Series[]];

/** The uptime of a box that has run for days. */
const oldBox = series("uptime_seconds", "900000+60x90");
/** The uptime of a box that is first scraped in minute 10. */
const newBox = series("uptime_seconds", "_x10 30+60x80");

/** Pods that follow each other, and count only before their single scrape. */
function briefPods(name: string, labels: Record<string, string> = {}): Series[] {
  return Array.from({ length: 20 }, (_, at) => {
    const [before, instance] = [`_x${10 + at}`, `pod${at}`];
    return [
      series(name, `${before} 1 stale`, { ...labels, instance }),
      series("uptime_seconds", `${before} 30 stale`, { instance }),
    ];
  }).flat();
}

/** What a box has counted before the first scrape of the series, in which `increase` sees nothing. */
const unscraped: Record<string, Trouble> = {
  "a new pod has thrown often": [
    "OvidHandlerThrows",
    12,
    newBox,
    requests("put", "error", "_x10 9x80"),
    requests("put", "ok", "_x10 1x80"),
  ],
  "a new pod has thrown for each rare request": [
    "OvidHandlerThrows",
    12,
    newBox,
    requests("put", "error", "_x10 3x80"),
    requests("put", "ok", "_x10 0x80"),
  ],
  "an old box throws for a type that it had never got": [
    "OvidHandlerThrows",
    12,
    oldBox,
    requests("put", "error", "_x10 9x80"),
    requests("put", "ok", "_x10 0x80"),
  ],
  "each new pod throws": ["OvidHandlerErrors", 25, ...briefPods("handler_errors_total")],
  "each new pod sheds calls": [
    "OvidOverloaded",
    15,
    ...briefPods("requests_total", { outcome: "overloaded" }),
  ],
  "each new pod refuses calls": [
    "OvidRequestsRefused",
    25,
    ...briefPods("requests_total", { outcome: "unavailable" }),
  ],
  "each new pod gives a server error": [
    "OvidGatewayErrors",
    25,
    ...briefPods("http_responses_total", { code: "503" }),
  ],
  "a new pod has failed runs": [
    "OvidRunFailed",
    11,
    newBox,
    series("runs_failed_total", "_x10 3x80"),
  ],
  "a pod has failed runs, and is gone after one scrape": [
    "OvidRunFailed",
    11,
    series("uptime_seconds", "_x10 30 stale"),
    series("runs_failed_total", "_x10 3 stale"),
  ],
  "a restarted box has failed as many runs as before": [
    "OvidRunFailed",
    31,
    series("uptime_seconds", "900000+60x29 30+60x60"),
    series("runs_failed_total", "1x90"),
  ],
  "a run fails just before a restart": [
    "OvidRunFailed",
    31,
    series("uptime_seconds", "900000+60x30 30+60x59"),
    series("runs_failed_total", "0x29 1 0x59"),
  ],
  "a new pod has won many elections": [
    "OvidFrequentElections",
    15,
    newBox,
    series("elections_total", "_x10 21x80"),
  ],
};

const troubles: Record<string, Trouble> = {
  ...unscraped,
  "a write throws among reads, and works in other grids": [
    "OvidHandlerThrows",
    3,
    requests("put", "error", "0+10x90"),
    requests("put", "ok", "7x90"),
    requests("get", "ok", "0+100000x90"),
    requests("put", "ok", "0+1000x90", { job: "blog" }),
    requests("put", "ok", "0+1000x90", { namespace: "staging" }),
    series("handler_errors_total", "0+10x90", { agent: "notes" }),
  ],
  "a write begins to throw": [
    "OvidHandlerThrows",
    23,
    requests("put", "error", "0x19 0+100x70"),
    requests("put", "ok", "0+10x19 200x70"),
  ],
  "a rare request always throws": [
    "OvidHandlerThrows",
    47,
    requests("put", "error", "0x14 1x14 2x14 3x45"),
    requests("put", "ok", "0x90"),
  ],
  "an alarm throws": ["OvidHandlerErrors", 16, series("handler_errors_total", "0+1x90")],
  "calls wait": ["OvidOverloaded", 5, series("agent_overloaded", "1 0 1 0 1 0 1")],
  "calls are shed": ["OvidOverloaded", 6, requests("put", "overloaded", "0+9x90")],
  "calls are refused": ["OvidRequestsRefused", 16, requests("put", "unavailable", "0+1x90")],
  "a tenth of the answers are timeouts": [
    "OvidGatewayErrors",
    16,
    series("http_responses_total", "0+1x90", { code: "504" }),
    series("http_responses_total", "0+9x90", { code: "200" }),
  ],
  "an agent was stopped": ["OvidAgentFailed", 1, series("agent_failed", "1x90")],
  "a stuck run moves to another box": [
    "OvidRunStuck",
    5,
    ...["runs_stuck", "work_failing"].flatMap((name) => [
      series(name, "1x2 0x87"),
      series(name, "0x2 1x87", { box: "b" }),
    ]),
  ],
  "one run fails": ["OvidRunFailed", 11, series("runs_failed_total", "0x9 1x80")],
  "work fails": [
    "OvidWorkFailing",
    30,
    series("work_failing", "1x90"),
    series("runs_stuck", "0x90"),
  ],
  "only another grid has a leader": [
    "OvidNoLeader",
    2,
    series("group_has_leader", "0x90"),
    series("group_has_leader", "1x90", { job: "blog" }),
  ],
  "a replica is lost while boxes outside its group start": [
    "OvidReplicaLost",
    5,
    series("group_replicas", "3x90"),
    series("group_replicas_up", "2x90"),
    series("group_has_leader", "1x90"),
    series("uptime_seconds", "0+60x90", { box: "d" }),
    series("uptime_seconds", "0+60x90", { job: "blog" }),
  ],
  "a replica lags": ["OvidReplicaBehind", 30, series("group_lag_operations", "20000x90")],
  "leaders change": ["OvidFrequentElections", 8, series("elections_total", "0+8x90")],
  "states differ": ["OvidReplicasDiffer", 1, series("replica_differs", "1x90")],
  "a box ends": ["OvidBoxDown", 6, series("up", "1 0x89"), series("ready", "1 stale")],
  "a box never starts": ["OvidBoxDown", 5, series("up", "0x90", { job: "ovid-shop" })],
  "the only box vanishes from among other targets and grids": [
    "OvidGridMissing",
    6,
    series("up", "1 stale"),
    series("ready", "1 stale"),
    series("up", "1x90", { box: "x" }),
    series("ready", "1x90", { namespace: "staging" }),
  ],
  "a box vanishes before it has answered": [
    "OvidGridMissing",
    5,
    series("up", "0 stale", { job: "ovid-shop" }),
  ],
  "a link is down": ["OvidBoxUnreachable", 10, series("link_up", "0x90")],
  "a box keeps crashing": [
    "OvidBoxRestarts",
    10,
    series("uptime_seconds", "70 10 ".repeat(9) + "70"),
  ],
  "a box crashes after nine minutes, again and again": [
    "OvidBoxRestarts",
    61,
    series("uptime_seconds", "30+60x8 stale _x2 ".repeat(7) + "30+60x6"),
  ],
  "a box lives for one scrape, and its supervisor waits five minutes": [
    "OvidBoxCrashLoop",
    14,
    series("up", "1 0x4 ".repeat(15) + "1"),
    series("ready", "1 stale _x4 ".repeat(15) + "1"),
    series("uptime_seconds", "30 stale _x4 ".repeat(15) + "30"),
  ],
  "a certificate has 30 days left": [
    "OvidCertificateExpiring",
    16,
    series("certificate_expiry_seconds", `${30 * 86_400 + 600}x90`, { certificate: "box" }),
    series("certificate_expiry_seconds", `${900 * 86_400}x90`, { certificate: "authority" }),
  ],
  "a box waits": ["OvidBoxNotReady", 15, series("ready", "0x90")],
  "a store is damaged": ["OvidBoxTrouble", 10, series("troubles", "1x90")],
  "a disk hangs": ["OvidDiskStalled", 1, series("disk_trouble", "1x90", { trouble: "stalled" })],
  "a disk is slow": ["OvidDiskSlow", 10, series("disk_trouble", "1x90", { trouble: "slow" })],
  "a disk fills": ["OvidDiskFilling", 61, series("disk_free_bytes", "3000-10x90")],
  "a disk is low": ["OvidDiskLow", 2, series("disk_trouble", "1x90", { trouble: "low" })],
  "a disk is full": ["OvidDiskFull", 1, series("disk_trouble", "1x90", { trouble: "full" })],
  "a continuous backup ends, and that of another grid goes on": [
    "OvidBackupOld",
    16,
    series("backup_age_seconds", "0+60x90"),
    series("backup_interval_seconds", "10x90"),
    series("backup_age_seconds", "5x90", { job: "blog" }),
  ],
  "a daily backup is missed": ["OvidBackupOld", 66, series("backup_age_seconds", "90000+60x90")],
};

/** Five boxes are down for four minutes each, so that no scrape in 20 minutes finds the group whole. */
function rollingRestart(): Series[] {
  const boxes = ["a", "b", "c", "d", "e"];
  const isDown = (box: number, minute: number) => Math.floor(minute / 4) === box + 1;
  return boxes.flatMap((box, at) => {
    const backAt = 4 * (at + 2);
    const of = (name: string, value: (minute: number) => number | "stale", labels = {}) => {
      const missing = name === "up" ? 0 : "stale";
      const values = Array.from({ length: 90 }, (_, m) => isDown(at, m) ? missing : value(m));
      return series(name, values.join(" "), { box, ...labels });
    };
    const leads = (minute: number) => at === (isDown(0, minute) ? 1 : 0);
    const countUp = (minute: number) => boxes.filter((_, each) => !isDown(each, minute)).length;
    return [
      of("up", () => 1),
      of("ready", (minute) => Number(minute !== backAt)),
      of("uptime_seconds", (minute) => 60 * (minute < backAt ? minute + 999 : minute - backAt)),
      of("elections_total", (minute) => minute < backAt ? 50 : 2),
      of("group_has_leader", (minute) => Number(minute % 4 !== 0 || minute > 24)),
      of("group_replicas", (minute) => leads(minute) ? 5 : "stale"),
      of("group_replicas_up", (minute) => leads(minute) ? countUp(minute) : "stale"),
      ...boxes.map((peer, to) => of("link_up", (minute) => Number(!isDown(to, minute)), { peer })),
    ];
  });
}

const harmless: Record<string, Series[]> = {
  "a rolling restart": rollingRestart(),
  "the only box comes back at another address": ["up", "ready"].flatMap((name) => [
    series(name, "1 stale"),
    series(name, "_x5 1x85", { instance: "b" }),
  ]),
  "Prometheus finds an old box": [
    series("uptime_seconds", "_x10 900000+60x80"),
    series("runs_failed_total", "_x10 3x80"),
    series("elections_total", "_x10 50x80"),
  ],
  "an old box misses scrapes": [
    series("uptime_seconds", "900000+60x19 stale _x19 902400+60x50"),
    series("runs_failed_total", "3x19 stale _x19 3x50"),
  ],
  "an old box restarts, and loses a series": [
    series("uptime_seconds", "900000+60x29 30+60x60"),
    requests("put", "error", "9x29 stale"),
    requests("put", "ok", "0x29 stale"),
  ],
  "a new pod has served many calls, and then a few throw": [
    newBox,
    requests("put", "ok", "_x10 1000x80"),
    requests("put", "error", "_x10 0 3x79"),
  ],
  "one throw": [
    requests("put", "error", "0x9 1x80"),
    requests("put", "ok", "0x90"),
    series("handler_errors_total", "0x9 1x80"),
  ],
  "the mistakes of callers": [
    requests("put", "rejected", "0+100x90"),
    series("http_responses_total", "0+100x90", { code: "400" }),
  ],
  "a burst": [
    series("agent_overloaded", "0 1 1 0x87"),
    requests("put", "overloaded", "0 50 99x88"),
  ],
  "a target that is no box is down": [series("up", "0x90", { box: "x" }), series("ready", "1x90")],
  "a target that is no box keeps crashing": [series("up", "1 0x4 ".repeat(15) + "1")],
  "three deploys in half an hour": [
    series("up", "1x4 0x3 ".repeat(3) + "1x63", { job: "ovid-shop" }),
    series("uptime_seconds", "30+60x4 stale _x3 ".repeat(3) + "30+60x63"),
  ],
  "one large file": [series("disk_free_bytes", "1000x19 400x70")],
  "a box has missed a point": [
    series("backup_age_seconds", "100000+60x90"),
    series("backup_age_seconds", "0+60x90", { box: "b" }),
  ],
  "a backup every week": [
    series("backup_age_seconds", "500000+60x90"),
    series("backup_interval_seconds", "604800x90"),
  ],
};

/** All cases run side by side, each with its own jobs, so a rule that mixes grids fails. */
function inJobsOf(name: string, input: readonly Series[]): Series[] {
  return input.map((each) => ({
    ...each,
    series: each.series.replace(/job="[^"]*/, `$&: ${name}`),
  }));
}

/** Expects that exactly these alerts have fired in a case until a minute, each for one subject. */
function firedUntil(name: string, minute: number, ...alerts: string[]) {
  return {
    expr:
      `count by (alertname) (last_over_time(ALERTS{alertstate="firing",job=~".*: ${name}"}[1d]))`,
    eval_time: `${minute}m`,
    exp_samples: alerts.map((alert) => ({ labels: `{alertname="${alert}"}`, value: 1 })),
  };
}

Deno.test("each alert has a trouble that tests it", () => {
  assertEquals(
    new Set(Object.values(troubles).map(([alert]) => alert)),
    new Set(alertRules(realDurations).map(({ name }) => name)),
  );
});

Deno.test("each alert on a counter has a trouble that was counted before the first scrape", () => {
  const onCounters = alertRules(realDurations).filter(({ expression }) =>
    expression.includes("_total")
  );
  assertEquals(
    new Set(Object.values(unscraped).map(([alert]) => alert)),
    new Set(onCounters.map(({ name }) => name)),
  );
});

Deno.test("promtool: each exported alert fires on time, and only for its trouble", {
  ignore: lacksPrometheus,
}, async () => {
  using workspace = new Workspace();
  const [rules, file] = [workspace.file("rules.yml"), workspace.file("tests.yml")];
  assertEquals((await ovid(["export", "alerts", "--out", rules])).code, 0);
  const read = (path: string) => parse(Deno.readTextFileSync(path));
  assertEquals(read(rules), read(projectPath("docs/alerts.yml")));
  await promtool(["check", "rules", "--lint-fatal", rules]);
  const [inputs, checks]: [Series[], object[]] = [[], []];
  for (const [name, [alert, minute, ...input]] of Object.entries(troubles)) {
    inputs.push(...inJobsOf(name, input));
    checks.push(firedUntil(name, minute - 1));
    checks.push(firedUntil(name, minute, alert), firedUntil(name, 90, alert));
  }
  for (const name of Object.keys(unscraped)) {
    checks.push({ expr: `ALERTS{job=~".*: ${name}"}`, eval_time: "90m", exp_samples: [] });
  }
  for (const [name, input] of Object.entries(harmless)) {
    inputs.push(...inJobsOf(name, input));
    checks.push(firedUntil(name, 90));
  }
  const tests = [{ interval: "1m", input_series: inputs, promql_expr_test: checks }];
  Deno.writeTextFileSync(file, yaml({ rule_files: [rules], tests }));
  await promtool(["test", "rules", file]);
});
