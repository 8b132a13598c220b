// `ovid entity --set`: shows the state of an entity before and after a correction, and writes it.

import type { Json } from "../../core/data/data.ts";
import { messageOf } from "../../core/error.ts";
import { type CorrectionPreview, correctionTexts } from "../../core/messages/inspection.ts";
import { printable, printableLines } from "../../core/text/escape.ts";
import { pastable } from "../grid/next_command.ts";
import { parseFields, previewCorrection, writeCorrection } from "../operate/correction.ts";
import { exitCodes, type ParsedArguments, UsageError } from "../shell/command.ts";
import { print } from "../shell/output.ts";
import { askYesOrNo } from "../shell/terminal.ts";
import { userName } from "../shell/user_name.ts";
import { openInspector } from "./inspector.ts";

/** Runs `--set`, and returns the exit code. */
export async function setFields(call: ParsedArguments, key: string, text: string): Promise<number> {
  const set = readFields(text);
  await using inspector = await openInspector(call, "correct an entity of");
  const { stamp, ...preview } = await previewCorrection(inspector.ask, key, set);
  const { fields } = preview;
  const isJson = call.has("json");
  // At a terminal, show the states before asking for confirmation. For a script, print them only
  // after the write has succeeded.
  const asks = !isJson && fields.length > 0 && Deno.stdin.isTerminal() && Deno.stdout.isTerminal();
  const names = printable(fields.join(", "));
  if (asks) {
    print(describeStates(key, preview));
    if (!await askYesOrNo(`Correct ${names}?`)) {
      print("Nothing was written");
      return exitCodes.failure;
    }
  }
  if (fields.length > 0) await writeCorrection(inspector.ask, { key, set, stamp, by: userName() });
  if (isJson) {
    print(JSON.stringify({ key, ...preview }));
    return exitCodes.fine;
  }
  if (!asks) print(describeStates(key, preview));
  if (fields.length === 0) print(correctionTexts.unchanged);
  else {
    print(`Corrected ${names}. ${correctionTexts.consequence}`);
    print(`To see that work: ${inspector.lineOf("entity", [key])}`);
  }
  return exitCodes.fine;
}

function readFields(text: string): Json {
  try {
    return parseFields(text);
  } catch (error) {
    throw new UsageError(`Cannot read --set, ${printable(messageOf(error))}`);
  }
}

function describeStates(
  key: string,
  { before, after, isPartial }: Omit<CorrectionPreview, "stamp">,
): string {
  const show = (state: Json): string => printableLines(JSON.stringify(state, undefined, 2));
  return [
    `key     ${pastable(key)}`,
    `before  ${show(before)}`,
    `after   ${show(after)}`,
    ...isPartial ? [correctionTexts.partial] : [],
    "",
  ].join("\n");
}
