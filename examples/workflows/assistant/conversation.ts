// The messages of a chat, and how much of them the model and the page get.

import { z } from "zod";

export const call = z.object({ tool: z.enum(["read_log", "send_email"]), argument: z.string() });

export const message = z.object({
  /** Counts the messages of a chat, from 1. */
  number: z.number(),
  role: z.enum(["user", "assistant", "tool", "note"]),
  text: z.string(),
  /** The tool that the assistant wants to call next. */
  call: call.optional(),
});

export type Call = z.infer<typeof call>;
export type Message = z.infer<typeof message>;

export const lastNumber = (messages: readonly Message[]): number => messages.at(-1)?.number ?? 0;

/** The model's context window. At three bytes a character, it fits into an input of 4 MiB. */
export const forModel = (messages: readonly Message[]): Message[] => latest(messages, 1_000_000);

/** The transcript, with pasted texts and tool results cut short. It fits into a progress value. */
export function forPage(messages: readonly Message[]): Message[] {
  const shortened = messages.map((each) => {
    const lengthMax = each.role === "assistant" ? 50_000 : 1000;
    const rest = each.text.length - lengthMax;
    if (rest <= 0) return each;
    return { ...each, text: `${each.text.slice(0, lengthMax)}\n… and ${rest} more characters` };
  });
  return latest(shortened, 80_000);
}

/** The latest messages, with at most so many characters of JSON. */
function latest(messages: readonly Message[], lengthMax: number): Message[] {
  let length = 0;
  const cut = messages.findLastIndex((each) => (length += JSON.stringify(each).length) > lengthMax);
  return messages.slice(cut + 1);
}
