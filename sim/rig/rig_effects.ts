// What the agent in a rig has done, as its test sees it.

import { unstoredEvent, unstoredMeaning } from "../../core/messages/unstored.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import type { Json } from "../../core/data/data.ts";
import { readJson } from "../../core/data/json.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { HttpOutput, ProcessOutput } from "../../core/contract/devices.ts";
import type { Batch, Note } from "../../core/messages/envelope.ts";
import type { Published } from "../../core/host/subscriber_table.ts";
import { isLedgerRecord } from "../../core/host/records/ledger.ts";
import { isCheckNote } from "../../core/host/work_rules.ts";
import { stuckNote } from "../../core/workflow/runner.ts";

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
  /** Messages to other agents. The agent's messages to itself are delivered, and not listed. */
  readonly sent: Sent[];
  /** Lines that the agent printed to the terminal or the console. */
  readonly printed: string[];
  /** The prompts that the agent showed at the terminal. */
  readonly prompts: string[];
  /** What the agent wrote to files. */
  readonly written: Written[];
  /** The agent's commands to the device `process`. */
  readonly processes: ProcessOutput[];
  /** What the agent sent over HTTP. */
  readonly http: HttpOutput[];
  /** The agent's own records, without the host's records for its ledger. */
  readonly appended: Json[];
  /** The agent's notes, and its host's notes about it. */
  readonly notes: Note[];
  /** The events that the agent published; missing if there were none. */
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

/**
 * Adds a batch's records, outputs and notes to `effects`. The rig handles messages and attempts
 * itself.
 */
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
    } else if (!isCheckNote(note.event)) effects.notes.push(note);
  }
}

/** The end of an error about a missing step: why a workflow's run is stuck. Empty if none is. */
export function stuckHint(notes: readonly Note[]): string {
  const stuck = notes.findLast(({ event }) => event === stuckNote);
  if (stuck === undefined) return "";
  const { key, error } = fieldsOf(stuck.detail);
  return `. The run ${JSON.stringify(key)} got stuck: ${error}`;
}
