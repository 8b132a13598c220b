// The machine that a paxos_chatroom replicates: all commands in the order in which they were decided.

import { z } from "zod";
import { defineMachine } from "../../../machine/machine.ts";
import { type ChatCommand, messageLengthMax } from "./texts.ts";

/** The most commands that a log may have. */
export const commandsMax = 1_000_000;

/** The most characters that all messages of a log may have together. */
export const logLengthMax = 64 * 1024 * 1024;

const command = z.object({
  client: z.string(),
  request: z.int().nonnegative(),
  message: z.string().max(messageLengthMax),
});

export interface CommandLog {
  readonly commands: ChatCommand[];
  /** The characters of all messages. */
  length: number;
}

export const commandLog = defineMachine({
  name: "command_log",
  doc: "The commands of clients, in the order in which they were decided.",
  operation: command,
  result: z.object({ kind: z.enum(["kept", "full"]) }),
  initial: (): CommandLog => ({ commands: [], length: 0 }),
  apply(state, added) {
    const length = state.length + added.message.length;
    if (state.commands.length >= commandsMax || length > logLengthMax) {
      return { kind: "full" as const };
    }
    state.commands.push(added);
    state.length = length;
    return { kind: "kept" as const };
  },
  isRead: () => false,
});
