// The commands and outcomes of the key-value store, and how both are written as text.

import { idLengthMax, isToken } from "../../../../core/id.ts";
import type { Received } from "../../../../core/contract/agent.ts";
import { oneLine } from "../../../../core/contract/text.ts";
import { splitWord } from "../../../words.ts";
import type { kvsProtocol } from "./protocol.ts";

/** A command. Its key is a word and its value a line of text, so that GoOvid's texts can carry both. */
export type KvsCommand =
  | { readonly type: "put"; readonly key: string; readonly value: string }
  | { readonly type: "get"; readonly key: string };

/** The outcome of a command. */
export type KvsOutcome = Received<typeof kvsProtocol, "answer">["outcome"];

/** The longest key, in characters. */
export const keyLengthMax = idLengthMax;

/** The longest value, in characters. */
export const valueLengthMax = 65_536;

/** The command that a line spells, `put KEY VALUE` or `get KEY`; undefined if it is neither. */
export function parseCommand(line: string): KvsCommand | undefined {
  const [type, rest] = splitWord(line);
  const [key, value] = splitWord(rest);
  if (type === "put" && value !== "") return { type, key, value };
  if (type === "get" && key !== "" && value === "") return { type, key };
  return undefined;
}

/** The line that {@linkcode parseCommand} reads. */
export function commandText(command: KvsCommand): string {
  return command.type === "put" ? `put ${command.key} ${command.value}` : `get ${command.key}`;
}

/** Why a command is not allowed; undefined if it is. */
export function validateCommand(command: KvsCommand): string | undefined {
  const { key } = command;
  if (key.length > keyLengthMax) {
    return `the key has ${key.length} characters, expected at most ${keyLengthMax}`;
  }
  if (!isToken(key) || !key.isWellFormed()) return "the key is not a word";
  if (command.type === "get") return undefined;
  const { value } = command;
  if (value.length > valueLengthMax) {
    return `the value has ${value.length} characters, expected at most ${valueLengthMax}`;
  }
  if (value === "" || value !== oneLine(value) || !value.isWellFormed()) {
    return "the value is not a line of text";
  }
  return undefined;
}

/** An outcome as a person reads it. */
export function outcomeText(outcome: KvsOutcome): string {
  switch (outcome.kind) {
    case "stored":
      return "ok";
    case "found":
      return outcome.value;
    case "absent":
      return "No such entry";
    case "refused":
      return `error: ${outcome.why}`;
    case "outlived":
      return `error: session ${outcome.session} has begun`;
  }
}

/** An outcome as a store of GoOvid writes it. `putok` answers only a put, and `getok` only a get. */
export function replyText(outcome: KvsOutcome): string {
  switch (outcome.kind) {
    case "stored":
      return "putok";
    case "found":
      return `getok ${outcome.value}`;
    case "absent":
      return "getbad";
    default:
      return outcomeText(outcome);
  }
}

/** The outcome in a store's text, for a command of type `type`; undefined if the text answers something else. */
export function parseReply(text: string, type: KvsCommand["type"]): KvsOutcome | undefined {
  const [word, rest] = splitWord(text);
  if (word === "putok" && type === "put") return { kind: "stored" };
  if (word === "getok" && type === "get") return { kind: "found", value: rest };
  if (word === "getbad" && type === "get") return { kind: "absent" };
  return word === "error:" ? { kind: "refused", why: rest } : undefined;
}
