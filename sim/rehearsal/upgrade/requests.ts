// What clients ask while boxes still have the old code. The workload is that of the new grid, so it
// may use messages and fields that the old code does not know. Old code would refuse such a
// message, and ignore such a field. No upgrade can prevent that, so a rehearsal withholds these
// requests from the old code.

import type { Step } from "../../../core/host/step.ts";
import type { AnyMessage, Context, Protocol } from "../../../core/contract/agent.ts";
import { fieldNamesOf } from "../../../core/config/shape.ts";
import type {
  MailSettings,
  Simulation,
  TerminalSettings,
} from "../../../core/config/simulation.ts";
import { type Path, quote, showPath } from "../../../core/text/wording.ts";
import { copyJson, type Json } from "../../../core/data/data.ts";
import { fieldsOf, isObject, ownValue, valueAt } from "../../../core/data/record.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { typeOf } from "../../../core/grid/grid.ts";
import { agentId } from "../../../core/id.ts";
import { type Schema, validate } from "../../../core/schema/schema.ts";
import { sample } from "../../workload/operations.ts";
import { answersOf, fill } from "../../workload/template.ts";
import type { MailTransition } from "../../workload/mail.ts";
import { withheld } from "../../workload/open_requests.ts";
import type { GridProgram } from "../../world/definitions.ts";
import { bodyFor } from "../../../core/schema/fields/message.ts";
import { isEqual } from "../../../core/data/equal.ts";

type Request = MailSettings["messages"][number];
type Noting = Pick<Context<unknown, Protocol, never, never, never, never>, "from" | "note">;
type Line = TerminalSettings["lines"][number];

/** A program, and the "simulation" of its grid file if it has one. */
export interface ProgramVersion extends GridProgram {
  readonly simulation?: Simulation | undefined;
}

/**
 * What the old code does not know of a message: the whole message, or the fields at these paths.
 */
type Novelty = "message" | readonly Path[];

function noveltyOf(message: AnyMessage, old: AgentDefinition, next: AgentDefinition): Novelty {
  const before = read(message, old);
  const after = read(message, next);
  if (after === undefined) return [];
  return before === undefined ? "message" : pathsOnlyIn(after, before, message);
}

/**
 * A message without the fields that an agent's schema does not have; undefined if the agent refuses
 * it.
 */
function read(message: AnyMessage, { on, protocol }: AgentDefinition): unknown {
  const schema: Schema<unknown> | undefined = Object.hasOwn(on, message.type)
    ? protocol[message.type]
    : undefined;
  const verdict = schema && validate(schema, bodyFor(schema, message));
  return verdict?.ok ? verdict.value : undefined;
}

/** The fields of `sent` that `kept` has and `other` has not. */
function pathsOnlyIn(kept: unknown, other: unknown, sent: unknown, path: Path = []): Path[] {
  if (![kept, other, sent].every(isObject)) return [];
  return Object.entries(fieldsOf(sent)).flatMap(([key, part]) => {
    if (!Object.hasOwn(fieldsOf(kept), key) || (path.length === 0 && key === "type")) return [];
    if (!Object.hasOwn(fieldsOf(other), key)) return [[...path, key]];
    return pathsOnlyIn(fieldsOf(kept)[key], fieldsOf(other)[key], part, [...path, key]);
  });
}

/**
 * Wraps the old definition of an agent, so that it drops the requests of clients that only the new
 * one understands. To the client they look lost. Messages of other agents get through, since an
 * upgrade has to cope with those.
 */
export function withholdingNewRequests(
  old: AgentDefinition,
  next: AgentDefinition,
  isClient: (agent: string) => boolean,
): AgentDefinition {
  // With timers, a dropped request may still be handled later: an executor that loses the lead
  // hands back a message if a timer has done something in the same step.
  const isFinal = Object.keys(old.onTimer ?? {}).length === 0;
  const on = Object.entries(old.on).map(([type, handler]) => {
    const guarded = (state: object, message: AnyMessage, ctx: Noting & Pick<Step, "scope">) => {
      const novelty = isClient(ctx.from) ? noveltyOf(message, old, next) : [];
      if (novelty.length === 0) return handler?.(state, message, ctx);
      // Tell the checks that the missing answer is not the agent's fault.
      if (ctx.scope !== undefined) ctx.scope.isExcused = true;
      ctx.note(withheld, { from: ctx.from, message: message as Json, isFinal });
    };
    return [type, guarded];
  });
  return { ...old, on: Object.fromEntries(on) };
}

/** The definition behind the name of an agent, also of one that lives on several boxes. */
function definitionOf(
  name: string,
  { grid, definitions }: GridProgram,
): AgentDefinition | undefined {
  return definitions.get(typeOf(agentId(name), grid) ?? "");
}

/**
 * A workload's requests for the time of an upgrade, and notices for the user about what was
 * changed.
 */
export interface Adapted<T> {
  readonly transition: T;
  readonly notices: readonly string[];
}

/** The messages for the time before and during an upgrade. */
export function mailTransition(
  { to, messages }: MailSettings,
  old: ProgramVersion,
  next: ProgramVersion,
): Adapted<Omit<MailTransition, "isOver">> {
  const targets = [to].flat().flatMap((name) => {
    const before = definitionOf(name, old);
    const after = definitionOf(name, next);
    return before === undefined || after === undefined ? [] : [{ before, after }];
  });
  const noveltyIn = ({ message }: Request): Novelty => {
    const sent = { ...fieldsOf(fill(message, sample)), type: message.type };
    const found = targets.map(({ before, after }) => noveltyOf(sent, before, after));
    return found.find((novelty) => novelty.length > 0) ?? [];
  };
  const { workload, model } = old.simulation ?? {};
  const former = typeof workload === "object" && workload.type === "mail" ? workload.messages : [];
  // An agent with the same code in both grids, such as the client of a group, may only relay
  // requests. Its schema then does not show what the old code knows, so go by the old workload.
  const isRelay = targets.every(({ before, after }) => before === after);
  const relayed = isRelay ? shared(messages, former, ({ message }) => message) : messages;
  const notices = new Set<string>();
  const before = messages.flatMap((request) => {
    const { type } = request.message;
    if (!relayed.includes(request)) {
      notices.add(lateNotice(JSON.stringify(request.message)));
      return [];
    }
    const novelty = noveltyIn(request);
    if (novelty.length === 0) return [request];
    const fields = novelty === "message" ? [] : novelty;
    const forms = request.operation === undefined && fields.length > 0
      ? [{ ...request, message: without(request.message, fields) }]
      : model === next.simulation?.model
      ? former.filter(({ message }) => message.type === type)
      : [];
    const standIns = forms.filter((each) => noveltyIn(each).length === 0);
    const isCovered = standIns.length > 0 ||
      messages.some((each) => each.message.type === type && noveltyIn(each).length === 0);
    const what = fields.length === 0
      ? `take ${JSON.stringify(request.message)}`
      : `know ${fields.map((path) => quote(showPath(path))).join(", ")} in ${quote(type)}`;
    notices.add(
      `the old code does not ${what}, so only the new code gets that; upgrade your real clients last`,
    );
    if (fields.length > 0 && !isCovered) {
      notices.add(
        `the old code gets no ${quote(type)} at all: add one to "messages" that it knows`,
      );
    }
    return standIns;
  });
  const answers = [...messages, ...before].flatMap(({ answers }) => [...answersOf(answers).keys()]);
  const newFields = new Map(answers.map((type) => {
    const known = fieldsIn(old, type);
    return [type, fieldsIn(next, type).filter((field) => !known.includes(field))];
  }));
  const newFieldsOf = (type: string) => newFields.get(type) ?? [];
  const during = [...new Set([...before, ...relayed])];
  return { transition: { before, during, newFieldsOf }, notices: [...notices] };
}

/** The fields that messages of this type have, by the protocols of all agents. */
function fieldsIn({ definitions }: GridProgram, type: string): string[] {
  return [...definitions.values()].flatMap(({ protocol }) => {
    const schema = ownValue(protocol, type);
    return (schema && fieldNamesOf(schema)) ?? [];
  });
}

/**
 * The lines to type until all boxes are upgraded. A line has no schema, so only the old workload
 * shows which lines the old code knows.
 */
export function terminalTransition(
  { lines }: TerminalSettings,
  old: ProgramVersion,
): Adapted<Line[]> {
  const { workload } = old.simulation ?? {};
  const former = typeof workload === "object" && workload.type === "terminal" ? workload.lines : [];
  const textOf = (each: Line) => typeof each === "string" ? each : each.line;
  const transition = shared(lines, former, textOf);
  const late = lines.filter((each) => !transition.includes(each));
  return { transition, notices: late.map((each) => lateNotice(JSON.stringify(textOf(each)))) };
}

function lateNotice(request: string): string {
  return `the old grid's workload has no ${request}, so clients ask that only after the last upgrade`;
}

/**
 * The requests that the old workload also has. If it has none of them, it is no guide, so all
 * count.
 */
function shared<R>(all: readonly R[], former: readonly R[], formOf: (request: R) => unknown): R[] {
  const json = (request: R) => fill(formOf(request), sample);
  const found = all.filter((each) => former.some((other) => isEqual(json(each), json(other))));
  return found.length === 0 ? [...all] : found;
}

function without(message: Request["message"], fields: readonly Path[]): Request["message"] {
  const copy = copyJson(message);
  for (const path of fields) {
    const owner = valueAt(copy, path.slice(0, -1));
    Reflect.deleteProperty(fieldsOf(owner), path.at(-1) ?? "");
  }
  return copy;
}
