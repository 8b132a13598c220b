// What somebody does to a run by hand, as text: `kill@12.5+50=b1,cut@30=b1~b2`. The page of `ovid play` writes it, so
// that a command repeats what was done there.

import type { FaultAct, FaultStep } from "./schedule.ts";
import { formatMs } from "../world/event.ts";

/** A step that a seed has not drawn. Without an end it lasts until all faults end. */
export type ScriptStep = Omit<FaultStep, "id">;

const boxActs = ["kill", "stop", "powerCut", "lostDisk", "hungDisk", "pause", "call"] as const;

/** What a script can do, for errors and help. */
export const scriptActs: readonly string[] = [...boxActs, "cut", "delay", "jump", "damagedStore"];

/** @throws {RangeError} if the text is not a script. */
export function parseScript(text: string): ScriptStep[] {
  if (text === "") return [];
  return text.split(",").map((part) => {
    const [, kind = "", at, length, box = "", other] =
      /^(\w+)@(\d{1,9}(?:\.\d{1,3})?)(?:\+(\d{1,9}(?:\.\d{1,3})?))?=([^~]+)(?:~(.+))?$/
        .exec(part) ?? [];
    const forUs = length === undefined ? Infinity : toUs(length);
    const act = kind === "damagedStore" && other === undefined && length === undefined
      ? { kind, box, seed: toUs(at ?? "") } as const
      : actOf(kind, forUs, box, other);
    if (act === undefined) {
      throw new RangeError(
        `Cannot use ${JSON.stringify(part)} in a script, expected ACT@MS=BOX, ACT@MS+MS=BOX, ` +
          `cut@MS=BOX~BOX or delay@MS+MS=BOX~BOX, with one of ${scriptActs.join(", ")}`,
      );
    }
    const isDelay = act.kind === "clog";
    return { atUs: toUs(at ?? ""), forUs: isDelay ? 1 : forUs, act };
  });
}

export function formatScript(steps: readonly ScriptStep[]): string {
  return steps.map(({ atUs, forUs, act }) => {
    const [kind, lengthUs, ...boxes] = act.kind === "partition"
      ? ["cut", forUs, ...act.boxes, ...act.from ?? []] as const
      : act.kind === "clog"
      ? ["delay", act.intervalUs, act.from, act.to] as const
      : act.kind === "jump"
      ? [act.kind, act.byUs, act.box] as const
      : [act.kind, forUs, "box" in act ? act.box : ""] as const;
    const length = lengthUs === Infinity ? "" : `+${formatMs(lengthUs)}`;
    return `${kind}@${formatMs(atUs)}${length}=${boxes.join("~")}`;
  }).join(",");
}

/** @param lengthUs How long it lasts; for a delay, and for the jump of a clock, how long that is. */
function actOf(
  kind: string,
  lengthUs: number,
  box: string,
  other: string | undefined,
): FaultAct | undefined {
  if (kind === "cut") {
    return { kind: "partition", boxes: [box], ...other === undefined ? {} : { from: [other] } };
  }
  if (kind === "delay" && other !== undefined && lengthUs < Infinity) {
    // The messages that one box sends the other at this very moment take so much longer.
    return { kind: "clog", from: box, to: other, intervalUs: lengthUs };
  }
  if (kind === "jump" && other === undefined && lengthUs < Infinity) {
    return { kind, box, byUs: lengthUs };
  }
  const known = boxActs.find((each) => each === kind);
  return known === undefined || other !== undefined ? undefined : { kind: known, box };
}

const toUs = (ms: string): number => Math.round(1000 * Number(ms));
