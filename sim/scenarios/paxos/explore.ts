// The subject `paxos` of `ovid explore`: three members, one operation, and a second leader.

import { ballotSchema, compareBallots } from "../../../agents/paxos/ballot.ts";
import { makePaxosMember } from "../../../agents/built_in_replicas.ts";
import { type PaxosRules, paxosRules } from "../../../agents/paxos/rules.ts";
import { type PaxosState, recordSchema } from "../../../agents/paxos/state.ts";
import type { Subject } from "../../explore/explore.ts";
import type { BoxStep } from "../../explore/state.ts";
import { groupSubject, replicas as members } from "../group/explore.ts";

/**
 * The memory of the judge of `paxos`: what the disks have ever held, which a box's state may have
 * dropped.
 */
export interface PaxosSeen {
  /** By slot and ballot: the accepted value, and who accepted it. */
  readonly accepted: Readonly<Record<string, { readonly value: string; readonly by: string }>>;
  /** By slot: what a quorum has accepted in one ballot. */
  readonly chosen: Readonly<Record<number, string>>;
}

const quorum = 2;

/**
 * Rules without pre-votes. Safety does not depend on pre-votes, and they would add too many states.
 */
export const impatientPaxos: PaxosRules = { ...paxosRules, isMissedByQuorum: () => true };
const member = makePaxosMember({ rules: impatientPaxos });

/**
 * The subject `paxos`: one operation of one client at three members. One value is chosen in each
 * slot, only chosen values are decided, and answered operations were chosen.
 */
export const paxosSubject: Subject<PaxosSeen> = groupSubject(member, {
  name: "paxos",
  doc: "Three members with a counter, one operation of one client, one timer of any of them",
  seen: { accepted: {}, chosen: {} },
  judge: judgePaxosStep,
});

function judgePaxosStep(
  seen: PaxosSeen,
  step: BoxStep,
  violated: (what: string) => never,
): PaxosSeen {
  const accepted = { ...seen.accepted };
  const chosen = { ...seen.chosen };
  for (const { agent, record } of step.appends) {
    if (!members.includes(agent)) continue;
    const parsed = recordSchema.parse(JSON.parse(record));
    if (parsed.kind !== "accept") continue;
    const { slot, ballot, value } = parsed;
    const key = `slot ${slot}, ballot ${ballot.round} of ${ballot.leader}`;
    const text = JSON.stringify(value);
    const known = accepted[key] ?? { value: text, by: "" };
    if (known.value !== text) {
      violated(`${agent} accepts ${text} in ${key}, another ${known.value}`);
    }
    const by = [...new Set([...known.by.split(" "), agent])].filter((each) => each !== "").sort();
    accepted[key] = { value: text, by: by.join(" ") };
    if (by.length < quorum) continue;
    const other = chosen[slot] ??= text;
    if (other !== text) violated(`${key} chooses ${text}, and ${other} was chosen`);
  }
  for (const [agent, { state }] of step.to.agents) {
    if (!members.includes(agent) || !("durable" in state)) continue;
    // The cast is safe, since the members of this grid are Paxos members.
    judgeMember(agent, state as unknown as PaxosState, chosen, violated);
  }
  const isAnswered = step.outputs.some(({ output }) => JSON.stringify(output).includes("applied"));
  if (isAnswered && !Object.values(chosen).some((value) => value.includes('"apply"'))) {
    violated("the client has an answer to an operation that was never chosen");
  }
  return { accepted, chosen };
}

function judgeMember(
  agent: string,
  { durable, decided, promised }: PaxosState,
  chosen: PaxosSeen["chosen"],
  violated: (what: string) => never,
): void {
  for (const [index, value] of durable.log.entries()) {
    const slot = durable.base + index + 1;
    const text = JSON.stringify(value);
    if (chosen[slot] === text) continue;
    violated(
      `${agent} takes ${text} for decided in slot ${slot}, where ${chosen[slot]} was chosen`,
    );
  }
  if (decided > Object.keys(chosen).length) violated(`${agent} takes slot ${decided} for decided`);
  if (compareBallots(ballotSchema.parse(durable.promise.ballot), promised) < 0) {
    violated(`${agent} has promised ballot ${promised.round}, which its disk does not know`);
  }
}
