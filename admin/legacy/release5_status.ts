// Reads the status of a box of release 0.5.0 or earlier, which has no report. Such a box mixes its
// findings with an agent's own fields, and names agents within its sentences. So this can only
// guess: an own field passes for a finding if it has the finding's name and type.

import { z } from "zod";
import type { BoxFinding, BoxReport, ReportedAgent, Words } from "../../box/status_report.ts";
import type { BoxStatus } from "../../box/operator/status.ts";
import { type Findings, flatNames } from "../../core/host/findings.ts";

const count = z.number();
const texts = z.array(z.string());

const pendingItem = z.looseObject({
  kind: z.string().default(""),
  name: z.string().default(""),
  ageMs: count.default(0),
  to: z.string().optional(),
  key: z.string().optional(),
  queue: z.string().optional(),
  error: z.string().optional(),
});

const pending = z.object({
  alarms: count.default(0),
  activities: count.default(0),
  questions: count.default(0),
  failing: count.optional(),
  held: count.optional(),
  heldActivities: texts.optional(),
  heldPending: z.array(count).optional(),
  blocked: z.array(z.object({
    name: z.string(),
    behind: z.enum(["failing", "held"]),
    waiting: count,
    isLowerBound: z.literal(true).optional(),
    queues: z.array(z.object({ queue: z.string(), waiting: count, id: z.string() })),
  })).optional(),
  stuck: count.optional(),
  givenUp: count.optional(),
  unhandled: count.optional(),
  nextAlarmAt: count.optional(),
  oldest: z.array(pendingItem).default([]),
  oldestUnhandled: z.array(pendingItem).optional(),
});

type Schemas = { readonly [name in keyof Findings]?: z.ZodType };

/** The findings that any agent may have. `fault` and `stopped` are only shown, so they stay own. */
const ofAnyAgent: Schemas = {
  ready: z.boolean(),
  entities: count,
  indexed: count,
  indexing: texts,
  holdsWork: z.literal(true),
  holdsBackQuestionsOf: texts,
  subscribers: count,
  runs: z.record(z.string(), count).nullable(),
  pending,
  overloaded: z.literal(true),
  upgraded: count,
  toUpgrade: count,
  outdated: count,
  unindexed: count,
};

const ofReplica: Schemas = {
  ...ofAnyAgent,
  member: z.literal(false),
  leader: z.string().nullable(),
  epoch: count,
  view: count,
  position: count,
  version: count,
  groupVersion: count,
  upgrade: z.object({ to: count, waitsFor: texts }),
  differsFrom: texts,
  unsettled: count,
};

export function guessReport(status: BoxStatus): BoxReport {
  const { statuses, awaits, objections = [], remarks = [], room } = status;
  const finding = (kind: BoxFinding["kind"], text: string) => ({ kind, words: markAgents(text) });
  return {
    agents: statuses.map(splitFields),
    findings: [
      ...awaits.map((text) => finding("awaits", text)),
      ...objections.map((text) => finding("objection", text)),
      // A nearly full disk is the first remark.
      ...remarks.map((text, at) =>
        finding(room === "low" && at === 0 ? "lowDisk" : "remark", text)
      ),
    ],
  };
}

function splitFields(
  { agent, life, says = {}, needs }: BoxStatus["statuses"][number],
): ReportedAgent {
  const isReplica = typeof says.position === "number" &&
    ("leader" in says || says.member === false);
  const own = { ...says };
  const findings: Record<string, unknown> = needs === undefined ? {} : { needs };
  for (const [name, schema] of Object.entries(isReplica ? ofReplica : ofAnyAgent)) {
    const field = flatNames[name as keyof Findings];
    const { success, data } = schema.safeParse(says[field]);
    if (!success) continue;
    findings[name] = data;
    delete own[field];
  }
  return { agent, life, own, findings };
}

/** Takes each word with a slash for the id of a part, such as `votes/r1of3`. */
function markAgents(text: string): Words {
  const pieces = text.split(/(agent )?([^\s,()]*\/[^\s,()]*[^\s,():.])/);
  // The pieces come in threes: plain text, the title if there is one, and the id.
  return pieces.flatMap((piece, at): Words => {
    if (at % 3 === 0) return [piece];
    return at % 3 === 1 ? [] : [{ agent: piece, ...pieces[at - 1] ? { isTitled: true } : {} }];
  });
}
