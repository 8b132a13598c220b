// Statuses for tests of the commands that read them. Each has every field that a box sends, and
// passes through the same reader as a real one.

import { assert } from "@std/assert";
import { readStatus } from "../../admin/ask_status.ts";
import type { BoxStatus } from "../../box/operator/status.ts";
import { type BoxReport, type ReportedAgent, textOf, wordsOf } from "../../box/status_report.ts";
import type { AgentStatus } from "../../core/contract/agent.ts";
import type { AgentFindings } from "../../core/host/findings.ts";
import type { PendingStatus } from "../../core/host/work/pending_status.ts";
import type { BoxId } from "../../core/id.ts";

/** The fields that a box derives from its report. */
type Derived = "statuses" | "awaits" | "objections" | "remarks";

/** How a box differs from an idle one that is ready. `agents` and `findings` are those of its report. */
export type Told = Partial<Omit<BoxStatus, Derived | "report" | "agents"> & BoxReport>;

/** The report of a running agent. */
export function running(
  agent: string,
  findings: AgentFindings,
  own: AgentStatus = {},
): ReportedAgent {
  return { agent, life: "running", own, findings };
}

/** Pending work with nothing but these counts. */
export function pendingOf(counts: Partial<PendingStatus>): PendingStatus {
  return { alarms: 0, activities: 0, questions: 0, oldest: [], ...counts };
}

/** What `askStatus` returns for such a box. */
export function answerOf(
  box: string,
  { agents = [], findings = [], ...told }: Told = {},
): { readonly box: BoxId; readonly status: BoxStatus } {
  const textsOf = (...kinds: BoxReport["findings"][number]["kind"][]) =>
    wordsOf({ findings }, ...kinds).map((words) => textOf(words));
  const sent: BoxStatus = {
    ...{ type: "status", box, version: "1.0.0", upMs: 0, agents: 1, journalBytes: 0 },
    ...{ queued: 0, held: 0, syncMs: 1, syncAgeMs: 0 },
    ...{ lacks: [], requests: [], replicas: [], heard: [], founders: [], links: [], statuses: [] },
    awaits: textsOf("awaits"),
    objections: textsOf("objection"),
    remarks: textsOf("lowDisk", "remark"),
    report: { agents, findings },
    ...told,
  };
  const answer = readStatus(box as BoxId, JSON.parse(JSON.stringify(sent)));
  assert("status" in answer, "a box could send this status");
  return answer;
}
