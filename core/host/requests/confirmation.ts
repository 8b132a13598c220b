// Keeps a session small while some of its requests wait. The receiver asks for reports (../../messages/open_report.ts) in rounds. A round
// covers all numbers so far, page by page. The next one is due when the session has grown by as many requests as were
// listed, so the cost for each request is constant, however many wait.

import { fieldsOf } from "../../data/record.ts";
import type { AgentId } from "../../id.ts";
import type { OpenReport, WantedReport } from "../../messages/open_report.ts";
import { optionsOf, receiptType, type RequestTag, withAnswerTag } from "../../contract/tags.ts";
import { findSession, type Session, type Slot } from "../records/answer_table.ts";
import type { Caller } from "../records/ledger.ts";
import { requestLimits } from "./retention.ts";
import { type Step, volatilePart } from "../step.ts";
import { workRulesOf } from "../work_rules.ts";

/** After this time a report counts as lost. */
const reportMs = 250;

/** A full session rests between two rounds, for this long for each open request. */
const restMsEach = 0.02;

/** How many sessions have their rounds remembered. One that is forgotten begins a new round. */
const roundsMax = 10_000;

interface Rounds {
  /** The size of the session at which the next round begins. */
  dueSize: number;
  /** No report is asked for before this time. */
  askAt: number;
  /** The numbers that the present round has yet to cover; null between two rounds. */
  left: [after: number, upTo: number] | null;
}

function roundsOf(step: Step, [table, name]: Slot): Rounds {
  const all = volatilePart(step, "ovid.rounds", () => new Map<string, Rounds>());
  if (all.size > roundsMax) all.clear();
  return all.getOrInsertComputed(`${table} ${name}`, () => ({ dueSize: 0, askAt: 0, left: null }));
}

/** Asks the caller of a new request for a report, if one is due. The answer must follow this, since it ends the request. */
export function askForReport(step: Step, caller: Caller, slot: Slot, session: Session): void {
  const { unconfirmedMax, reportedMax } = workRulesOf(step.instance.definition);
  const { size } = session.answers;
  if (size < unconfirmedMax || step.format < 5) return;
  const rounds = roundsOf(step, slot);
  if (step.now < rounds.askAt || (rounds.left === null && size < rounds.dueSize)) return;
  rounds.left ??= [session.floor, session.highest];
  rounds.askAt = step.now + reportMs;
  const wants: WantedReport = [...rounds.left, reportedMax];
  const receipt = { type: receiptType, asked: slot[2], wants };
  // Clients and gateways take any message with an answer's tag for the answer.
  const { agent, shard } = caller;
  step.sendUnchecked(agent, shard === undefined ? receipt : withAnswerTag(receipt, slot[2], shard));
}

/** Records a report, if it is the next page of the present round. */
export function takeReport(step: Step, slot: Slot, [after, upTo, open]: OpenReport): void {
  const [table, name] = slot;
  const { ledger, definition } = step.instance;
  const session = ledger && findSession(ledger.answers, slot);
  if (table === "keys" || session === undefined) return;
  const rounds = roundsOf(step, slot);
  const { left } = rounds;
  if (left === null || after !== left[0] || upTo > left[1]) return;
  // The session was forgotten, and has begun again. Nothing is known of the numbers before this page.
  if (after > Math.max(session.floor, session.reported?.upTo ?? 0)) {
    rounds.left = null;
    return;
  }
  const { unconfirmedMax, reportedMax, questionsMax } = workRulesOf(definition);
  const isLast = upTo === left[1] || open.length < reportedMax;
  step.appendToLedger(["reported", table, name, [after, Math.max(after, upTo), open], isLast]);
  rounds.left = isLast ? null : [upTo, left[1]];
  rounds.askAt = 0;
  if (!isLast) return;
  const { size } = session.answers;
  const listed = session.reported?.open.length ?? 0;
  const sizeMax = table === "peers" ? questionsMax : requestLimits.answersOfSession;
  const room = sizeMax - size;
  // A full session must always be due, since it cannot grow.
  rounds.dueSize = Math.min(size + Math.max(unconfirmedMax, listed), size + (room >> 1), sizeMax);
  if (room < unconfirmedMax) rounds.askAt = step.now + reportMs + restMsEach * listed;
}

const heldField = "ovid.heldBack";

/**
 * Whether a new durable question has to wait, since its session is full and no answer in it may be forgotten. One that
 * acknowledges others makes room itself. Those of a divided session acknowledge nothing, and would wait for ever.
 */
export function holdsBack(step: Step, slot: Slot, session: Session, tag: RequestTag): boolean {
  const { questionsMax } = workRulesOf(step.instance.definition);
  if (slot[0] !== "peers" || session.answers.size < questionsMax) return false;
  const [number, , acked] = tag;
  if (number <= session.highest || acked > session.floor) return false;
  if (acked === 0 && optionsOf(tag)?.session !== undefined) return false;
  volatilePart(step, heldField, () => new Map<string, AgentId>()).set(slot[1], step.from);
  step.note("request.held_back", { from: step.from, limit: questionsMax });
  return true;
}

/** The agents whose new durable questions have to wait. */
export function heldBackAgents({ instance }: Pick<Step, "instance">): AgentId[] {
  const held = fieldsOf(instance.state)[heldField] as Map<string, AgentId> | undefined;
  const { questionsMax } = workRulesOf(instance.definition);
  const isFull = (name: string): boolean =>
    (instance.ledger?.answers.peers.get(name)?.answers.size ?? 0) >= questionsMax;
  return [...new Set(held?.entries().flatMap(([name, agent]) => isFull(name) ? [agent] : []))];
}
