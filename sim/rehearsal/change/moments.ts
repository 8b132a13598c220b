// The moments of a grid change at which crashes are aimed: when a box votes, stores a stage or
// enters it, and when a task is done.

import type { ConfigAgentRecord } from "../../../agents/config_agent/protocol.ts";
import { entering, isConfigAgent } from "../../../core/grid/change.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import type { CrashMoment } from "../../faults/aimed.ts";
import type { WorldEvent } from "../../world/event.ts";
import { enteredNote } from "../../world/service_words.ts";
import { type PlannedChange, type Plans, stageName } from "./plans.ts";

const promises = (box: string) => `${box} promises`;
const votes = (box: string) => `${box} votes`;
const stores = (box: string, stage: string) => `${box} stores ${stage}`;
const enters = (box: string, stage: string) => `${box} enters ${stage}`;
const isDone = (task: string) => `"${task}" is done`;

/** All moments of a run's changes at which a crash can be aimed, grouped by kind. */
export function aimsOf({ changes }: Plans): CrashMoment[][] {
  return changes.flatMap(aimsIn).filter((kind) => kind.length > 0);
}

function aimsIn({ number, from, to, plan: { stages } }: PlannedChange): CrashMoment[][] {
  const boxes = [...new Set([...from.boxes, ...to.boxes])];
  const added = boxes.filter((box) => !from.boxes.includes(box));
  const own = ({ tasks }: (typeof stages)[number]) =>
    tasks.filter((task) => !boxes.some((box) => task === entering(box)));
  return [
    [
      ...added.map((box) => ({ at: stores(box, stageName(number, -1)), box })),
      ...from.boxes.flatMap((box) => [promises, votes].map((does) => ({ at: does(box), box }))),
    ],
    ...stages.flatMap((stage, index) => [
      boxes.flatMap((box) =>
        [stores, enters].map((does) => ({ at: does(box, stageName(number, index)), box }))
      ),
      own(stage).map((task) => ({ at: isDone(task) })),
    ]),
  ];
}

/** Returns a function that names the moments that an event represents. Make one for each run. */
export function momentsInRun(): (event: WorldEvent) => string[] {
  const numbers = new Map<string, number>();
  return (event) => {
    if (event.kind === "note" && event.note.event === enteredNote) {
      return [enters(event.box, String(fieldsOf(event.note.detail).stage))];
    }
    if (event.kind !== "append" || !isConfigAgent(event.append.agent)) return [];
    const { box } = event;
    const record: ConfigAgentRecord = JSON.parse(event.append.record);
    const { promised, vote, progress, stage = progress?.stage, done = [] } = record;
    if (progress !== undefined) numbers.set(box, progress.change.number);
    if (promised !== undefined) return [(vote ? votes : promises)(box)];
    if (stage === undefined) return [];
    return [stores(box, stageName(numbers.get(box) ?? 1, stage)), ...done.map(isDone)];
  };
}
