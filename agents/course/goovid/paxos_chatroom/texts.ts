// The text messages between clients, replicas and the controller of GoOvid's paxos_chatroom. Replicas send each other
// typed messages: those of agents/paxos.

import { idLengthMax, isToken } from "../../../../core/id.ts";
import { splitWord } from "../../../words.ts";

/** How long a message of a client may be, in characters. */
export const messageLengthMax = 10_000;

/** A command of a client, `CLIENT REQ M`. Requests of one client are numbered, and it awaits one at a time. */
export interface ChatCommand {
  readonly client: string;
  readonly request: number;
  readonly message: string;
}

/** The command as a client sends it. */
export function commandText({ client, request, message }: ChatCommand): string {
  return `${client} ${request} ${message}`;
}

/** Parses the command of a client; undefined if the text is not a command. */
export function parseCommand(text: string): ChatCommand | undefined {
  const [client, rest] = splitWord(text);
  const [number, message] = splitWord(rest);
  const request = parseCount(number);
  if (!isToken(client) || client.length > idLengthMax || request === undefined) return undefined;
  if (message === "" || message.length > messageLengthMax) return undefined;
  return { client, request, message };
}

/** The text that tells a client that its command was executed. */
export function committedText({ client, request }: Omit<ChatCommand, "message">): string {
  return `committed ${client} ${request}`;
}

/** The command that was executed; undefined if the text says something else. */
export function parseCommitted(text: string): Omit<ChatCommand, "message"> | undefined {
  const [, client, number = ""] = /^committed (\S+) (\d+)$/.exec(text) ?? [];
  const request = parseCount(number);
  return client === undefined || request === undefined ? undefined : { client, request };
}

/** The line of a command in a dump. */
export function dumpLine({ client, request, message }: ChatCommand): string {
  return `${client}, ${request} : '${message}'`;
}

/** A whole number from 0; undefined if `text` is not one. */
export function parseCount(text: string): number | undefined {
  return /^\d{1,15}$/.test(text) ? Number(text) : undefined;
}
