// Every text within one limit of core/data/lengths.ts also fits the next, up to the line that a box reads, even with the
// longest possible names and with characters that take the most bytes.

import { assert, assertEquals } from "@std/assert";
import { clientNameMax } from "../../agents/gobby/service_operation.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import type { Json } from "../../core/data/data.ts";
import { type AgentId, idLengthMax } from "../../core/id.ts";
import { jsonLength, lengths, shortLineBytesMax } from "../../core/data/lengths.ts";
import { formatFrame } from "../../transport/wire.ts";

const most = Number.MAX_SAFE_INTEGER;
// Control characters are not white space, and take six bytes each.
const name = "\u0001".repeat(idLengthMax) as AgentId;
const client = "\u0001".repeat(clientNameMax);

const texts: Record<string, string> = {
  "three bytes each": "\u6f22",
  "escaped": "\u0001",
  "halves of pairs": "\ud83d",
  "quotes": '"',
};

function lineBytes(message: AnyMessage): number {
  const line = formatFrame({ kind: "mail", envelope: { from: name, to: name, message } }, "grid");
  return new TextEncoder().encode(line).length;
}

for (const [what, character] of Object.entries(texts)) {
  /** A string with this length as JSON, or slightly less. */
  const textOf = (length: number) =>
    character.repeat(Math.floor((length - 2) / (jsonLength(character) - 2)));

  Deno.test(`lengths: a line carries a part and an operation, ${what}`, () => {
    const stamp = { epoch: most, view: most, lastNormal: most, op: most, commit: most };
    const command = { kind: "apply", operation: textOf(lengths.operation) };
    const mark = { client: name, session: most, request: most };
    const entry = { ...mark, view: most, command };
    assert(jsonLength(entry) <= lengths.part);
    const asked = { leader: name, round: most };
    const messages: AnyMessage[] = [
      { type: "newState", want: "epoch", ...stamp, after: most, entries: [textOf(lengths.part)] },
      { type: "p1b", ballot: asked, asked, pvalues: [textOf(lengths.part)], ...stamp },
      {
        type: "reply",
        ...mark,
        ...stamp,
        outcome: { kind: "applied", result: textOf(lengths.part) },
      },
    ];
    for (const message of messages) assert(lineBytes(message) <= shortLineBytesMax, message.type);
  });

  Deno.test(`lengths: a line carries a piece of a snapshot, ${what}`, () => {
    // A snapshot is JSON, and is sent in pieces.
    const text = JSON.stringify(textOf(2 * lengths.part)).slice(0, lengths.part);
    assertEquals(text.length, lengths.part);
    const part = { op: most, offset: most, length: most, text };
    assert(lineBytes({ type: "newState", epoch: most, view: most, part }) <= shortLineBytesMax);
  });

  Deno.test(`lengths: an operation has room for a call, a line for its answer and news, ${what}`, () => {
    const call = { kind: "request", client, seat: most, request: most };
    const room = lengths.answer - jsonLength({ ...call, operation: "" });
    const calls: Json = [{ ...call, operation: textOf(room) }];
    const command = { kind: "apply", operation: { kind: "batch", term: most, calls } };
    assert(jsonLength(command) <= lengths.operation);
    const events = [textOf(lengths.operation)];
    assert(lineBytes({ type: "news", client, watch: most, events }) <= shortLineBytesMax);
  });
}
