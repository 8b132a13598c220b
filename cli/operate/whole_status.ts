// The lines of `ovid status` about agents with `boxes`. Boxes report on parts. People get one row for each agent or
// shard, with what it says of itself, and with those of its replicas that need attention.

import type { StatusAnswer } from "../../admin/ask_status.ts";
import type { BoxStatus } from "../../box/operator/status.ts";
import type { AgentEntry, Grid } from "../../core/grid/grid.ts";
import { WholeAgents } from "../../core/host/whole_agents.ts";
import { describeGroup, groupOf, roleOf } from "../../core/grid/parts.ts";

/** What a box says of one of its agents. */
export type Reported = BoxStatus["statuses"][number] & { readonly box: string };

export const reportsIn = (answers: readonly StatusAnswer[]): Reported[] =>
  answers.flatMap(({ box, ...answer }) =>
    "fault" in answer ? [] : answer.status.statuses.map((each) => ({ box, ...each }))
  );

/** The statuses of a grid, divided into those of agents with `boxes` and all others. */
export class WholeStatus {
  readonly #entries: ReadonlyMap<string, AgentEntry>;
  readonly #whole: WholeAgents;
  readonly #answers: readonly StatusAnswer[];
  readonly #reported: readonly Reported[];

  constructor(grid: Pick<Grid, "agents">, answers: readonly StatusAnswer[]) {
    this.#entries = grid.agents;
    this.#whole = new WholeAgents(grid.agents.values());
    this.#answers = answers;
    this.#reported = reportsIn(answers);
  }

  /** Whether {@linkcode rows} stands for what is reported under this name. */
  covers(agent: string): boolean {
    const entry = this.#entries.get(agent);
    // What an executor runs has no entry. Other parts report only trouble, which keeps its row.
    if (entry === undefined) return this.#whole.names.has(this.#whole.nameOf(agent));
    return roleOf(entry.type) === "replica";
  }

  /**
   * The name, box and status of each agent or shard that has a replica on a box that was asked.
   *
   * @param phrasesOf The words for what an agent says of itself.
   */
  rows(phrasesOf: (reported: Reported) => string[]): string[][] {
    const replicas = this.#entries.values().filter(({ type }) => roleOf(type) === "replica");
    return [...Map.groupBy(replicas, ({ id }) => groupOf(id))].flatMap(([group, all]) => {
      const asked = all.filter(({ box }) => this.#answers.some((answer) => answer.box === box));
      const statuses = asked.flatMap(({ id }) => this.#statusOf(id) ?? []);
      const [leader] = statuses.filter(({ agent, says }) => says.leader === agent)
        .sort((a, b) => Number(b.says.position) - Number(a.says.position));
      const followed = statuses.map(({ says }) => says.leader).find((id) => typeof id === "string");
      // The executor beside the leader runs the agent. Another one may believe that it still does.
      const box = leader?.box ?? this.#entries.get(followed ?? "")?.box;
      const own = this.#reported.find((each) => each.agent === group && each.box === box);
      const version = leader?.says.groupVersion ?? leader?.says.version;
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
    leader: Reported | undefined,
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

  /** What keeps a replica from being of use; undefined if nothing does. */
  #troubleOf({ id, box }: AgentEntry, leader: Reported | undefined): string | undefined {
    const answer = this.#answers.find((each) => each.box === box);
    if (answer !== undefined && "fault" in answer) return "is down";
    if (answer?.status.disk !== undefined) return `has a ${answer.status.disk} disk`;
    const status = this.#statusOf(id);
    if (status === undefined) return "is missing";
    const { life, says, needs } = status;
    if (life !== "running") return life === "failed" ? "has failed" : `is ${life}`;
    if (says.member === false) return "stands by";
    if (needs !== undefined) return `needs ${needs}`;
    const behind = Number(leader?.says.position) - Number(says.position);
    if (behind > 0) return `is ${behind} behind`;
    return says.ready === false ? "is catching up" : undefined;
  }

  /** A sentence of a box, with the names of parts in its user's terms. */
  reword(sentence: string): string {
    return sentence.replace(/(agent )?([^\s,()]*\/[^\s,()]*[^\s,():.])/g, (all, agent = "", id) => {
      const entry = this.#entries.get(id);
      if (entry === undefined) return this.covers(id) ? agent + describeGroup(id) : all;
      if (!this.#whole.isPart(id)) return all;
      const role = roleOf(entry.type);
      if (role === "replica") return `the replica of ${describeGroup(groupOf(id))} on ${entry.box}`;
      return role === "executor" ? agent + describeGroup(groupOf(id)) : all;
    });
  }

  #statusOf(agent: string): Reported | undefined {
    return this.#reported.find((each) => each.agent === agent);
  }
}
