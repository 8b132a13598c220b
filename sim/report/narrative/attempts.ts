// Records the story entries for the attempts of activities, and for their effects on stand-ins.

import type { ActivityEvent, ActivityOutput } from "../../../core/contract/activity.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import type { Note } from "../../../core/messages/envelope.ts";
import type { WorldEvent } from "../../world/event.ts";
import { attemptNotes, shortId } from "../../world/service_words.ts";
import { isGeneratedName, type StandIns } from "../../world/devices/stand_in.ts";
import type { NarratedEntity, StoryEntry } from "./entry.ts";
import type { Life, Lives } from "./lives.ts";
import type { Log } from "./log.ts";
import { describeChange, snapshotOf, type StateCopy } from "./state_change.ts";

/** Notes that get no entry, since the attempt's error says the same. */
const impliedNotes = ["fault.failBefore", "fault.failAfter"];

interface Activity {
  readonly name: string;
  readonly entity: NarratedEntity;
  readonly step: StoryEntry;
  /** The run of the agent that started the current attempt; undefined if no attempt is running. */
  life?: Life | undefined;
  isOver?: boolean;
}

export class AttemptNarrator {
  readonly #log: Log;
  readonly #lives: Lives;
  readonly #standIns: StandIns;
  readonly #activities = new Map<string, Activity>();
  /**
   * The stand-in that is acting. It acts after its note, so its effect is read at the next event.
   */
  #acting: { entry: StoryEntry; name: string; before: StateCopy } | undefined;

  constructor(log: Log, lives: Lives, standIns: StandIns) {
    this.#log = log;
    this.#lives = lives;
    this.#standIns = standIns;
    log.world.observe((event) => this.#onEvent(event));
  }

  begin(id: string, activity: Activity): void {
    this.#activities.set(id, activity);
  }

  /** Called when a handler receives the result. Returns the step that began the activity. */
  end(id: string): StoryEntry | undefined {
    const activity = this.#activities.get(id);
    if (activity !== undefined) activity.isOver = true;
    return activity?.step;
  }

  /** Adds to the latest `activity.acts` entry how the stand-in's state has changed. */
  settle(): void {
    if (this.#acting === undefined) return;
    const { entry, name, before } = this.#acting;
    this.#acting = undefined;
    const change = describeChange(
      before,
      this.#snapshotOf(name),
      (key) => this.#activities.has(key) ? shortId(key) : key,
    );
    entry.changes = change !== undefined;
    const effect = `${name} ${change ? `now has ${change}` : "changes nothing"}`;
    entry.effects.push(isGeneratedName(name) ? "an attempt reaches the other system" : effect);
  }

  #snapshotOf(standIn: string): StateCopy {
    return snapshotOf(this.#log.world.activities.states.get(standIn));
  }

  #onEvent(event: WorldEvent): void {
    this.settle();
    if (event.kind === "note") this.#onNote(event.note);
    else if (event.kind === "input" && event.event.device === "activity") {
      this.#onAttempt(event.box, event.event.event);
    } else if (event.kind === "output" && event.output.output.device === "activity") {
      this.#onAttempt(event.box, event.output.output.output);
    }
  }

  #onAttempt(box: string, told: ActivityEvent | ActivityOutput): void {
    if (told.type === "cancelAll" || told.type === "call" || told.type === "reply") return;
    if (told.type === "started") return;
    const activity = this.#activities.get(told.id);
    if (activity === undefined) return;
    const { entity, name } = activity;
    activity.life?.volatile.delete(told.id);
    if (told.type === "start") {
      activity.isOver = false;
      activity.life = this.#lives.on(box).find(({ agent }) => agent === entity.agent);
      const what = `an attempt of ${name} ${shortId(told.id)}`;
      activity.life?.volatile.set(told.id, { entity, what, isRepeated: true });
    } else if (activity.isOver) return;
    else if (told.type === "failed") {
      this.#add(
        told.id,
        activity,
        `an attempt ${told.isTimeout ? "times out" : `fails: ${told.error}`}`,
      );
    } else if (told.type === "interrupted") {
      this.#add(told.id, activity, "an attempt is interrupted");
    }
  }

  #onNote(note: Note): void {
    const id = String(fieldsOf(note.detail).id);
    const activity = this.#activities.get(id);
    if (activity === undefined || impliedNotes.includes(note.event)) return;
    if (note.event === "activity.acts") {
      const name = this.#standIns[activity.entity.agent]?.name ?? "the other system";
      this.#acting = { entry: this.#add(id, activity), name, before: this.#snapshotOf(name) };
      return;
    }
    const words = attemptNotes.get(note.event);
    if (words !== undefined) this.#add(id, activity, `an attempt ${words}`);
  }

  #add(id: string, { name, entity, step }: Activity, ...effects: string[]): StoryEntry {
    return this.#log.add("attempt", `${name} ${shortId(id)}`, { entity, effects, cause: step });
  }
}
