// Parses and formats scripts: faults that a user injects by hand, such as
// `kill@12.5+50=b1,cut@30=b1~b2`. The page of `ovid play` writes a script, so that a command can
// replay what the user did there.

import type { FaultAct, FaultStep } from "./schedule.ts";
import { formatMs } from "../world/event.ts";

/** A fault step from a script. Without a duration, it lasts until all faults end. */
export type ScriptStep = Omit<FaultStep, "id">;

const boxActs = ["kill", "stop", "powerCut", "lostDisk", "hungDisk", "pause", "call"] as const;

/** The names of the actions that a script may use, for error messages and help. */
export const scriptActs: readonly string[] = [...boxActs, "cut", "delay", "jump", "damagedStore"];

/**
 * Parses a comma-separated script into fault steps.
 *
 * @throws {RangeError} if the text is not a script.
 */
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

/** A script with each name of a box replaced by what `boxOf` gives for it. */
export function withBoxes(
  steps: readonly ScriptStep[],
  boxOf: (name: string) => string,
): ScriptStep[] {
  const renamed = (act: FaultAct): FaultAct => {
    if (act.kind === "clog") return { ...act, from: boxOf(act.from), to: boxOf(act.to) };
    if (act.kind !== "partition") return "box" in act ? { ...act, box: boxOf(act.box) } : act;
    return { ...act, boxes: act.boxes.map(boxOf), ...act.from && { from: act.from.map(boxOf) } };
  };
  return steps.map((step) => ({ ...step, act: renamed(step.act) }));
}

/**
 * Returns the fault for one item of a script, or undefined if the item is invalid.
 *
 * @param lengthUs The time after `+`: the added latency for `delay`, and the clock's advance for
 *   `jump`.
 */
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
    // A delay is a clog that lasts an instant: only messages that `box` sends to `other` at that
    // moment take `lengthUs` longer.
    return { kind: "clog", from: box, to: other, intervalUs: lengthUs };
  }
  if (kind === "jump" && other === undefined && lengthUs < Infinity) {
    return { kind, box, byUs: lengthUs };
  }
  const known = boxActs.find((each) => each === kind);
  return known === undefined || other !== undefined ? undefined : { kind: known, box };
}

const toUs = (ms: string): number => Math.round(1000 * Number(ms));
