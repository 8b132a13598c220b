// The column STATUS of `ovid status`: a phrase for each finding and each own field of an agent.

import type { ReportedAgent } from "../../box/status_report.ts";
import type { AgentFindings } from "../../core/host/findings.ts";
import { pastable } from "../grid/next_command.ts";
import { countPending } from "./pending.ts";
import { countRuns } from "./runs.ts";

/** What a phrase may need, besides the value of its finding. */
interface Subject extends ReportedAgent {
  /** The position of each replica that has reported. */
  readonly positions: ReadonlyMap<string, number | undefined>;
}

/** The findings, and the agent's own fields as one more entry. */
type Values = Required<AgentFindings> & Pick<ReportedAgent, "own">;

/** For a finding that another phrase or line tells, or that only the box needs. */
const elsewhere = (): string[] => [];

/** The phrases of each finding, in the order in which a row shows them. */
const phrases: {
  readonly [name in keyof Values]: (value: Values[name], subject: Subject) => string[];
} = {
  needs: (what) => [`needs ${what}`],
  ready: (isReady, { findings }) => isReady || findings.needs ? [] : ["not ready"],
  leader: (leader, subject) => leader === null ? [] : describeLeader(leader, subject),
  position: asField("position"),
  own: (fields, { findings }) =>
    Object.entries(fields).filter(([name]) => name !== "ready" || findings.ready === undefined)
      .flatMap(([name, value]) => asField(name)(value)),
  statusError: asField("fault"),
  stopped: asField("stopped"),
  member: asField("member"),
  epoch: asField("epoch"),
  view: asField("view"),
  version: asField("version"),
  groupVersion: asField("groupVersion"),
  unsettled: asField("unsettled"),
  entities: asField("entities"),
  unindexed: asField("unindexed"),
  indexed: (indexed, { findings: { entities, indexing } }) => [
    entities === undefined
      ? `indexed ${indexed}`
      : `builds its index (${indexed} of ${entities}${describeWaitingLists(indexing)})`,
  ],
  storesDefaults: () => ["has defaults to store"],
  migratesArrays: () => ["has arrays to store as rows"],
  indexesRows: (names) => [`builds the index of ${names}`],
  holdsWork: () => ["holds its activities"],
  holdsBackQuestionsOf: (agents) => [`holds back questions of ${agents} (too many are open)`],
  subscribers: asField("subscribers"),
  overloaded: asField("overloaded"),
  toUpgrade: (remaining, { findings }) => [describeUpgrade(remaining, findings.outdated)],
  runs: countRuns,
  pending: countPending,
  indexing: elsewhere,
  upgraded: elsewhere,
  outdated: elsewhere,
  duplicate: elsewhere,
  storeFault: elsewhere,
  members: elsewhere,
  upgrade: elsewhere,
  leading: elsewhere,
  differsFrom: elsewhere,
};

export function describeAgent(report: ReportedAgent, positions: Subject["positions"]): string[] {
  const values: Partial<Values> = { ...report.findings, own: report.own };
  const describe = <Name extends keyof Values>(name: Name): string[] => {
    const value: Values[Name] | undefined = values[name];
    return value === undefined ? [] : phrases[name](value, { ...report, positions });
  };
  const names = Object.keys(phrases) as (keyof Values)[];
  return [...report.life === "running" ? [] : [report.life], ...names.flatMap(describe)];
}

/** Shows a value after its name, as in `term 2`, and a boolean as `master` or `not master`. */
function asField(name: string): (value: unknown) => string[] {
  return (value) => {
    if (typeof value === "boolean") return [value ? name : `not ${name}`];
    return [`${name} ${JSON.stringify(value)}`];
  };
}

function describeLeader(leader: string, { agent, findings, positions }: Subject): string[] {
  if (leader === agent) return ["leads"];
  // The boxes answer at slightly different moments, so a follower may seem to be ahead.
  const behind = (positions.get(leader) ?? NaN) - (findings.position ?? NaN);
  return [`follows ${leader}`, ...behind > 0 ? [`${behind} behind`] : []];
}

/** @param fields The index fields that are being built; undefined if the box does not name them. */
function describeWaitingLists(fields: AgentFindings["indexing"]): string {
  if (fields === undefined) return "";
  if (fields.length === 0) return "; no list waits";
  const names = fields.includes("*")
    ? "any field"
    : fields.map((field) => pastable(field)).join(" or ");
  return `; lists by ${names} wait`;
}

function describeUpgrade(remaining: number, failing: number | undefined): string {
  const remain = remaining === 1 ? "1 entity remains" : `${remaining} entities remain`;
  return `upgrading (${remain}${failing === undefined ? "" : `, ${failing} failing`})`;
}
