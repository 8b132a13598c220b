// The handler of the questions of ../../messages/inspection.ts. An action is a request like any other, so it takes effect once.

import type { AnyMessage } from "../../contract/agent.ts";
import { lengths } from "../../data/lengths.ts";
import { formatCursor } from "../../messages/cursor.ts";
import {
  type EntitySummary,
  type Inspections,
  inspections,
  type InspectionType,
  needsControl,
  type Relay,
  relayField,
  resultType,
  type WorkView,
} from "../../messages/inspection.ts";
import {
  answerCaller,
  answerRepetition,
  failCaller,
  guarded,
  type Handler,
} from "../requests/requests.ts";
import { dataOf, type Step } from "../step.ts";
import { recentIndexOf } from "../store/recent_index.ts";
import { actOnWork } from "./actions.ts";
import { countEntities } from "./counts.ts";
import { listEntities } from "./lists.ts";
import { lostEntitiesOf } from "./lost.ts";
import { type Found, mergeFound, pageOf } from "./pages.ts";
import { Refusal } from "./refusal.ts";
import { listFailing, viewOfEntity } from "./views.ts";
import { findWork } from "../work/work.ts";

type Question = { [T in InspectionType]: { readonly type: T } & Inspections[T] }[InspectionType];

/** How many recently changed entities one step indexes. */
const indexedMax = 1024;

/** For a message that `validateInspection` accepts. */
export const takeInspection: Handler = (state, received, context) => {
  const [message, step] = [received as AnyMessage & Question, context as Step];
  // A shard that only passes an action on stores nothing. Its answer would outlast a change of the shards.
  const isPassedOn = message.type === "ovid.work" && findWork(step, message.work) === undefined;
  if (isPassedOn && answerRepetition(step, message)) return;
  const isQuery = inspections[message.type] === "query" || isPassedOn;
  const declared = { [isQuery ? "queries" : "requests"]: { [message.type]: resultType } };
  guarded(declared, message.type, () => {
    const caller = step.scope?.caller;
    if (caller === undefined) return;
    try {
      answerCaller(step, caller, { type: resultType, ...resultOf(step, message) });
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      failCaller(step, caller, error.code, error.message);
    }
  })(state, message, step);
};

function resultOf(step: Step, question: AnyMessage & Question): object {
  // A box checks the rights of its clients. In a test, agents play those.
  if (needsControl(question.type) && !step.isClient(step.from) && !step.checks) {
    throw new Refusal("only an operator may ask that, and no agent");
  }
  const relay = step.shard === undefined ? undefined : question[relayField] as Relay | undefined;
  const isLast = relay === undefined || relay.shard + 1 >= relay.shards;
  const forward = (found?: object) => ({
    [relayField]: {
      ...question,
      [relayField]: { ...relay, shard: (relay?.shard ?? 0) + 1, found },
    },
  });
  if (question.type === "ovid.work") {
    const result = actOnWork(step, question);
    return isLast || result.work !== undefined ? result : forward();
  }
  if (question.type !== "ovid.failing" && step.instance.definition.keyedBy === undefined) {
    throw new Refusal("the agent has no keyedBy, and so no entities");
  }
  if (question.type === "ovid.entity") return viewOfEntity(step, question.key);
  if (question.type !== "ovid.failing" && !catchUp(step)) {
    // The caller asks again from the same place.
    if (question.type !== "ovid.count") {
      return { items: [], next: question.after ?? formatCursor("", question.orderBy) };
    }
    const { resume = { shard: 0, shards: relay?.shards ?? 1, from: "" } } = question;
    return { count: 0, counts: [], resume };
  }
  if (question.type === "ovid.count") {
    const { problems, ...counted } = countEntities(step, question, relay);
    if (!isLast && counted.resume === undefined) return forward({ ...counted, problems });
    if (problems?.[0] !== undefined) throw new Refusal(problems[0]);
    return counted;
  }
  if (question.type === "ovid.failing") {
    const earlier = relay?.found as Found<WorkView> | undefined;
    const { found } = mergeFound(earlier, listFailing(step, question), question, {
      complete: (work) => work,
    });
    return isLast ? pageOf(found) : forward(found);
  }
  const earlier = relay?.found as Found<EntitySummary> | undefined;
  const { found, texts } = listEntities(step, question, earlier);
  if (!isLast) return forward(found);
  const packed = question.mayPack ? `[${texts.join()}]` : undefined;
  // Escapes can double the length of packed items.
  const isPacked = packed !== undefined && packed.length < lengths.part / 2;
  const usesFields = question.orderBy !== undefined || Object.keys(question.where ?? {}).length > 0;
  const lost = usesFields ? lostEntitiesOf(step) : [];
  const page = {
    ...pageOf(found, question.orderBy),
    ...isPacked && { items: [], packed },
    ...lost.length > 0 && { lost },
  };
  if (question.type !== "ovid.entities" || !question.withSortable) return page;
  return { ...page, sortable: [...step.instance.definition.sortable ?? []] };
}

/** After many writes, the first list or count takes several steps to index them. Returns whether that is done. */
function catchUp(step: Step): boolean {
  return recentIndexOf(dataOf(step).entities).update(step.instance.definition, indexedMax);
}
