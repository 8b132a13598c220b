// The descriptions of fault steps that are too long for an entry of fault_table.ts.

import { plural } from "../../core/text/wording.ts";
import type { ChurnAct } from "./churn_steps.ts";
import type { ActOf } from "./fault.ts";

export function describeAmbush(act: ActOf<"ambush">): string {
  const { at, delayUs, victims, chasedFrom, boxes } = act;
  if (victims) return `the power of ${victims.join(", ")} fails ${delayUs} us after ${at}`;
  const but = boxes?.length ? ` but ${boxes.join(", ")}` : "";
  const cut = `is cut off from ${chasedFrom?.join(", ") ?? `everyone${but}`}`;
  return chasedFrom
    ? `each box to reach "${at}" ${cut} ${delayUs} us later, until the next one does`
    : `the next box to reach "${at}" ${boxes ? cut : "loses its power"} ${delayUs} us later`;
}

export function describeChurn({ move, box, side, hopsMax, isOneWay, blocked }: ChurnAct): string {
  if (move === "restart") return `${box} restarts`;
  const what = {
    timeout: `a timer of ${box} fires`,
    campaign: `${box} tries to lead`,
    request: `a client asks ${box}`,
    broadcast: `a client asks ${side.join(", ")}`,
    release: `delayed messages reach ${box}`,
    wait: "time passes",
  }[move];
  const peers = side.filter((each) => each !== box);
  const limit = hopsMax === Infinity ? "" : ` for ${plural(hopsMax, "hop")}`;
  const link = isOneWay ? "hears" : "is linked to";
  const links = peers.length === 0 ? "no server" : peers.join(", ") + limit;
  return `${what}; ${box} ${link} ${links}${blocked ? `; ${blocked} are blocked` : ""}`;
}

export function describeBusyCrash({ awaits }: ActOf<"busyCrash">): string {
  if (awaits === "activity") return "a box is killed while an activity there is pending";
  const when = awaits === "late work" ? "after the other faults, " : "";
  return `${when}a box is killed while an agent there has work pending`;
}
