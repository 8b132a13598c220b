// Lists everything that an agent waits for, in one form: the work in its ledger, and the timers and
// questions in its memory.

import { awaitsNextStart } from "../../core/contract/next_start.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { parseTimerKey } from "../../core/host/work/entities.ts";
import { ledgerOf } from "../../core/host/records/ledger.ts";
import type { AgentRemark } from "../world/service_words.ts";
import { remarkOn } from "../world/transcript.ts";
import type { World } from "../world/world.ts";
import { isRetention } from "../world/workflow_runs.ts";
import { type LocatedAgent, pendingIn } from "./work_checks.ts";

/** Something that an agent waits for. */
export interface AwaitedWork {
  readonly runner: LocatedAgent;
  readonly kind: "activity" | "alarm" | "question" | "timer" | "request";
  /** Unique among the waits of one runner and kind. A question's id is its number. */
  readonly id: string;
  readonly name: string;
  readonly entity?: string | undefined;
  /** Whether the wait survives a crash. */
  readonly isDurable: boolean;
  /** How soon the wait ends; for a question, how soon it times out. */
  readonly inMs: number;
}

/** The fields that this file needs of a question (see core/definitions/ask.ts). */
interface PlainQuestion {
  readonly id: number;
  readonly message: AnyMessage;
  readonly scope?: { readonly key?: string };
}

export const keyOf = ({ runner, kind, id }: AwaitedWork): string => `${runner.name} ${kind} ${id}`;

/** Describes a wait, such as `the alarm expire of key1`. */
export function describeWait({ kind, name, entity, isDurable }: AwaitedWork): string {
  if (kind === "request") return "the answer to a request";
  const sort = kind !== "question" ? "" : isDurable ? "durable " : "plain ";
  return `the ${sort}${kind} ${name}${entity === undefined ? "" : ` of ${entity}`}`;
}

/** Adds a remark about an entity to the story. */
export function remark(world: World, box: string, about: AgentRemark): void {
  remarkOn(world, box, `${about.agent}: ${about.words}`, about);
}

export function waitsOf(runner: LocatedAgent, world: World): AwaitedWork[] {
  const wallNow = world.timeOfDay(runner.box).agreed;
  const stored = pendingIn(runner).filter(([, work]) => !isRetention(runner, work)).map((
    [id, work],
  ): AwaitedWork => ({
    runner,
    kind: work.kind,
    id: work.kind === "question" ? String(work.number) : id,
    name: work.kind === "question" ? work.message.type : work.name,
    entity: work.origin.entity,
    isDurable: true,
    inMs: awaitsNextStart(work)
      ? Infinity
      : (work.kind === "question" ? work.endsAt ?? Infinity : work.at) - wallNow,
  }));
  return [...stored, ...volatileOf(runner, world), ...requestsOf(runner)];
}

function volatileOf(runner: LocatedAgent, world: World): AwaitedWork[] {
  const { timers: names = [], keyedBy } = runner.definition ?? {};
  const now = world.clock(runner.box).now(world.nowUs);
  const timers = runner.timers();
  const waits: AwaitedWork[] = [];
  for (const { name, key, at } of timers) {
    if (!names.includes(name) || /^(ask|ovid)\./.test(name)) continue;
    const entity = keyedBy && key && parseTimerKey(key)[0];
    const id = `${name} ${key}`;
    waits.push({ runner, kind: "timer", id, name, entity, isDurable: false, inMs: at - now });
  }
  const { open } = fieldsOf(fieldsOf(runner.state)["ovid.questions"]);
  const questions: Iterable<PlainQuestion> = open instanceof Map ? open.values() : [];
  for (const { id: number, message: { type: name }, scope } of questions) {
    const id = String(number);
    const timeout = timers.find((each) => each.name === "ask.timeout" && each.key === id);
    const inMs = (timeout?.at ?? Infinity) - now;
    waits.push({ runner, kind: "question", id, name, entity: scope?.key, isDurable: false, inMs });
  }
  return waits;
}

/** The requests that have taken effect, and have no answer yet. */
function requestsOf(runner: LocatedAgent): AwaitedWork[] {
  const table = ledgerOf(runner.state)?.answers;
  const waits: AwaitedWork[] = [];
  for (const sessions of table === undefined ? [] : [table.sessions.recent, table.peers]) {
    // Bypass the Maps' own `entries`, which a snapshot intercepts: see `workIn`.
    for (const [session, { answers }] of Map.prototype.entries.call(sessions)) {
      for (const [number, answer] of Map.prototype.entries.call(answers)) {
        if (answer !== null) continue;
        const id = `${session} ${number}`;
        waits.push({ runner, kind: "request", id, name: "", isDurable: true, inMs: Infinity });
      }
    }
  }
  return waits;
}
