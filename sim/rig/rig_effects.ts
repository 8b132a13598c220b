// What the agent in a rig has done, as its test sees it.

import { unstoredEvent, unstoredMeaning } from "../../core/messages/unstored.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import type { Json } from "../../core/data/data.ts";
import { readJson } from "../../core/data/json.ts";
import type { HttpOutput, ProcessOutput } from "../../core/contract/devices.ts";
import type { Batch, Note } from "../../core/messages/envelope.ts";
import type { Published } from "../../core/host/subscriber_table.ts";
import { isLedgerRecord } from "../../core/host/records/ledger.ts";
import { resultNote } from "../../core/host/work_rules.ts";

/** A message that left the agent. */
export interface Sent {
  /** The name of the receiver. */
  readonly to: string;
  /** The whole message, with its type. */
  readonly message: AnyMessage;
}

/** A text that the agent wrote to the device `file`. */
export interface Written {
  /** The path below the box's data folder. */
  readonly path: string;
  /** What was appended, or the lines of the whole file. */
  readonly text: string;
}

/** Everything that an agent did, oldest first. */
export interface Effects {
  /** Messages to other agents. Those to itself have been delivered. */
  readonly sent: Sent[];
  /** Lines that it printed to the terminal or the console. */
  readonly printed: string[];
  /** What it prompted for at the terminal. */
  readonly prompts: string[];
  /** What it wrote to files. */
  readonly written: Written[];
  /** What it asked the device `process` to do. */
  readonly processes: ProcessOutput[];
  /** What it sent over HTTP. */
  readonly http: HttpOutput[];
  /** Its own records, without those that its host keeps for it. */
  readonly appended: Json[];
  /** What it noted, and what its host noted about it. */
  readonly notes: Note[];
  /** The events that it published; missing if there were none. */
  published?: Published[];
}

export function noEffects(): Effects {
  return {
    sent: [],
    printed: [],
    prompts: [],
    written: [],
    processes: [],
    http: [],
    appended: [],
    notes: [],
  };
}

/** Adds what a batch has besides mail and attempts. */
export function addEffects(effects: Effects, { outputs, appends, notes }: Batch): void {
  for (const { record } of appends) {
    if (!isLedgerRecord(record)) effects.appended.push(readJson(record) as Json);
  }
  for (const { output: { device, output } } of outputs) {
    if (device === "process") effects.processes.push(output);
    else if (device === "http") effects.http.push(output);
    else if (device === "file") {
      const text = output.type === "write" ? output.lines.join("\n") : output.text;
      effects.written.push({ path: output.path, text });
    } else if (device !== "activity") {
      (output.type === "print" ? effects.printed : effects.prompts).push(output.text);
    }
  }
  for (const note of notes) {
    // The warning stays out of `notes`, where it would fail a test that compares them.
    if (note.event === unstoredEvent) {
      console.warn(
        `${note.agent} ${note.event} ${JSON.stringify(note.detail)}: ${unstoredMeaning}`,
      );
    } else if (note.event !== resultNote) effects.notes.push(note);
  }
}
