// The events of a run as the author of its agents knows them: an agent with `boxes` has its own name and messages, and
// what its parts do among themselves is left out.

import type { BoxId } from "../../core/id.ts";
import { isInternalType, WholeAgents } from "../../core/host/whole_agents.ts";
import type { WorldEvent } from "../world/event.ts";

/** Translates the events of one run, which it must be given in order. */
export class OwnEvents {
  readonly wholes: WholeAgents;
  /** For each box, whether each record that awaits a sync is shown. */
  readonly #unsynced = new Map<BoxId, boolean[]>();

  constructor(agents: Iterable<{ readonly id: string; readonly box: string }>) {
    this.wholes = new WholeAgents(agents);
  }

  /** The event under the agents' own names; undefined if it is internal. */
  of(event: WorldEvent): WorldEvent | undefined {
    const { wholes } = this;
    const hasParts = wholes.names.size > 0;
    switch (event.kind) {
      case "mail": {
        const envelope = wholes.ownMail(event.envelope, "crossings");
        return envelope && { ...event, envelope };
      }
      case "wake": {
        const { timer } = event;
        const isInternal = timer === undefined
          ? hasParts
          : wholes.isPart(timer.agent) || isInternalType(timer.name);
        return isInternal ? undefined : event;
      }
      case "append": {
        const isShown = !wholes.isPart(event.append.agent);
        this.#unsynced.getOrInsertComputed(event.box, () => []).push(isShown);
        return isShown ? event : undefined;
      }
      case "sync": {
        const synced = this.#unsynced.get(event.box)?.splice(0, event.records) ?? [];
        const records = synced.filter(Boolean).length;
        return !hasParts ? event : records === 0 ? undefined : { ...event, records };
      }
      case "crash":
        this.#unsynced.delete(event.box);
        return event;
      case "snapshot":
        return hasParts ? undefined : event;
      case "note":
        return wholes.isPart(event.note.agent ?? "") ? undefined : event;
      case "input":
      case "end":
        return { ...event, agent: wholes.nameOf(event.agent) };
      case "output":
        return { ...event, output: { ...event.output, agent: wholes.nameOf(event.output.agent) } };
      case "fault":
        return { ...event, fault: { ...event.fault, agent: wholes.nameOf(event.fault.agent) } };
      default:
        return event;
    }
  }
}
