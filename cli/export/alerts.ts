// `ovid export alerts`: writes the alert rules as a rule file of Prometheus.

import {
  type Command,
  exitCodes,
  flagsIn,
  type ParsedArguments,
  refuseFlags,
  UsageError,
} from "../shell/command.ts";
import { printOrWrite } from "../shell/files.ts";
import { alertRules, type Durations } from "./alert_rules.ts";
import { comments, yaml } from "./escape.ts";

export const realDurations: Durations = {
  range: (minutes) => minutes % 60 === 0 ? `${minutes / 60}h` : `${minutes}m`,
  seconds: (minutes) => 60 * minutes,
};

export function alertsFile(durations: Durations): string {
  const rules = alertRules(durations).map((rule) => ({
    alert: rule.name,
    expr: rule.expression.replaceAll(/\n +/g, "\n"),
    for: durations.range(rule.minutes),
    labels: { severity: rule.severity },
    annotations: {
      summary: rule.summary.replaceAll(/\{(\w+)\}/g, (_, label) => `{{ $labels.${label} }}`),
      description: `${rule.action}. See ${rule.page} in Ovid's manual.`,
    },
  }));
  return comments([
    "Alert rules for Prometheus, written by ovid export alerts. List this file under rule_files.",
    'Scrape every box, with one job for each grid, and begin the name of the job with "ovid".',
  ]) + yaml({ groups: [{ name: "ovid", rules }] });
}

export async function exportAlerts(call: ParsedArguments, { flags }: Command): Promise<number> {
  const others = flagsIn(flags).map(({ name }) => name).filter((name) => name !== "out");
  const where = "with alerts, which are the same for every grid";
  refuseFlags(call, others, where);
  if (call.operands.length > 1) throw new UsageError(`Cannot use a grid ${where}`);
  await printOrWrite(call.value("out"), alertsFile(realDurations));
  return exitCodes.fine;
}
