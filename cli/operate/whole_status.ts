// The lines of `ovid status` about agents with `boxes`. Boxes report on parts, but people get one
// row for each agent or shard, with its status and the replicas that need attention.

import type { StatusAnswer } from "../../admin/ask_status.ts";
import {
  byId,
  type Mention,
  type ReportedAgent,
  textOf,
  type Words,
} from "../../box/status_report.ts";
import type { AgentEntry, Grid } from "../../core/grid/grid.ts";
import { WholeAgents } from "../../core/host/whole_agents.ts";
import { describeGroup, groupOf, roleOf } from "../../core/grid/parts.ts";

/** What a box says of one of its agents. */
export type AgentOnBox = ReportedAgent & { readonly box: string };

export const reportsIn = (answers: readonly StatusAnswer[]): AgentOnBox[] =>
  answers.flatMap(({ box, ...answer }) =>
    "fault" in answer ? [] : answer.status.report.agents.map((each) => ({ box, ...each }))
  );

/** The statuses of a grid, divided into those of agents with `boxes` and all others. */
export class WholeStatus {
  readonly #entries: ReadonlyMap<string, AgentEntry>;
  readonly #whole: WholeAgents;
  readonly #answers: readonly StatusAnswer[];
  readonly #reported: readonly AgentOnBox[];

  constructor(grid: Pick<Grid, "agents">, answers: readonly StatusAnswer[]) {
    this.#entries = grid.agents;
    this.#whole = new WholeAgents(grid.agents.values());
    this.#answers = answers;
    this.#reported = reportsIn(answers);
  }

  /** Whether the report under this name is included in {@linkcode rows}. */
  covers(agent: string): boolean {
    const entry = this.#entries.get(agent);
    // An agent with `boxes` has no entry, and nor has a shard. Parts other than replicas report
    // only when they are in trouble, and then get rows of their own.
    if (entry === undefined) return this.#whole.names.has(this.#whole.nameOf(agent));
    return roleOf(entry.type) === "replica";
  }

  /**
   * The name, box and status of each agent or shard that has a replica on a box that was asked.
   *
   * @param phrasesOf The words for what an agent says of itself.
   */
  rows(phrasesOf: (reported: AgentOnBox) => string[]): string[][] {
    const replicas = this.#entries.values().filter(({ type }) => roleOf(type) === "replica");
    return [...Map.groupBy(replicas, ({ id }) => groupOf(id))].flatMap(([group, all]) => {
      const asked = all.filter(({ box }) => this.#answers.some((answer) => answer.box === box));
      const statuses = asked.flatMap(({ id }) => this.#reportOf(id) ?? []);
      const [leader] = statuses.filter(({ agent, findings }) => findings.leader === agent)
        .sort((a, b) => Number(b.findings.position) - Number(a.findings.position));
      const followed = statuses.map(({ findings }) => findings.leader).find((id) =>
        typeof id === "string"
      );
      // The agent runs on the leader's box. A former leader's box may still report on it.
      const box = leader?.box ?? this.#entries.get(followed ?? "")?.box;
      const own = this.#reported.find((each) => each.agent === group && each.box === box);
      const version = leader?.findings.groupVersion ?? leader?.findings.version;
      const phrases = [
        // Scripts find the leader's box by this word, in the second column.
        ...leader !== undefined ? ["leads"] : box === undefined ? ["no leader"] : [],
        ...own === undefined ? [] : phrasesOf(own),
        ...version === undefined ? [] : [`version ${version}`],
        this.#describeReplicas(asked, asked.length === all.length, leader),
      ];
      return asked.length === 0 ? [] : [[group, box ?? "-", phrases.join(", ")]];
    });
  }

  #describeReplicas(
    asked: readonly AgentEntry[],
    isAll: boolean,
    leader: AgentOnBox | undefined,
  ): string {
    const conditions = asked.map((replica) => [replica.box, this.#troubleOf(replica, leader)]);
    if (!isAll) {
      return conditions.map(([box, trouble = "takes part"]) => `its replica on ${box} ${trouble}`)
        .join(", ");
    }
    const troubles = conditions.filter(([, trouble]) => trouble).map((words) => words.join(" "));
    const count = `${asked.length - troubles.length} of ${asked.length} replicas up to date`;
    return troubles.length === 0 ? count : `${count} (${troubles.join(", ")})`;
  }

  /** Why a replica is not up to date; undefined if it is. */
  #troubleOf({ id, box }: AgentEntry, leader: AgentOnBox | undefined): string | undefined {
    const answer = this.#answers.find((each) => each.box === box);
    if (answer !== undefined && "fault" in answer) return "is down";
    if (answer?.status.disk !== undefined) return `has a ${answer.status.disk} disk`;
    const status = this.#reportOf(id);
    if (status === undefined) return "is missing";
    const { life, findings } = status;
    if (life !== "running") return life === "failed" ? "has failed" : `is ${life}`;
    if (findings.member === false) return "stands by";
    if (findings.needs !== undefined) return `needs ${findings.needs}`;
    const behind = Number(leader?.findings.position) - Number(findings.position);
    if (behind > 0) return `is ${behind} behind`;
    return findings.ready === false ? "is catching up" : undefined;
  }

  /** The text of `words`, with parts named in the terms of the grid file. */
  textOf(words: Words): string {
    return textOf(words, (mention) => this.nameOf(mention));
  }

  /** What a user calls a part, such as "the replica of votes on BOX" for `votes/r1of3`. */
  nameOf(mention: Mention): string {
    const { agent: id } = mention;
    const asGroup = (group: string) => byId({ ...mention, agent: describeGroup(group) });
    const entry = this.#entries.get(id);
    if (entry === undefined) return this.covers(id) ? asGroup(id) : byId(mention);
    const role = this.#whole.isPart(id) ? roleOf(entry.type) : undefined;
    if (role === "replica") return `the replica of ${describeGroup(groupOf(id))} on ${entry.box}`;
    return role === "executor" ? asGroup(groupOf(id)) : byId(mention);
  }

  #reportOf(agent: string): AgentOnBox | undefined {
    return this.#reported.find((each) => each.agent === agent);
  }
}
