// The table of docs/reference/metrics.md, from the rules that `ovid export alerts` writes.

import { alertRules } from "../../cli/export/alert_rules.ts";
import { realDurations } from "../../cli/export/alerts.ts";

export function alertBlocks(): Record<string, string> {
  const rows = alertRules(realDurations).map((rule) => [
    `[${rule.name}](../${rule.page})`,
    rule.severity,
    rule.summary.replaceAll(/\{(\w+)\}/g, (_, label) => label.toUpperCase()),
  ]);
  const head = ["alert", "severity", "meaning"];
  const lines = [head, head.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`);
  return { alerts: lines.join("\n") };
}
