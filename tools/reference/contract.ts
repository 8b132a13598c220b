// The generated parts of docs/reference/contract.md: the members of the contract's interfaces, each with the
// first paragraph of its doc comment.

import { join } from "@std/path";
import ts from "typescript";
import { ROOT } from "../files.ts";
import { commentOf, statementsIn } from "./declarations.ts";
import { table } from "./markdown.ts";

export function contractBlocks(): Record<string, string> {
  return {
    definition: membersOf("core/contract/agent.ts", "Agent"),
    context: membersOf("core/contract/context.ts", "Context"),
    ask: membersOf("core/contract/context.ts", "AskOptions"),
    devices: membersOf("core/contract/devices.ts", "DeviceOutputs"),
  };
}

function membersOf(path: string, name: string): string {
  const found = statementsIn(join(ROOT, path)).filter(ts.isInterfaceDeclaration)
    .find((each) => each.name.text === name);
  if (found === undefined) throw new Error(`Cannot document ${name}: ${path} does not declare it`);
  const rows = found.members.map((member) => [`\`${signatureOf(member)}\``, summaryOf(member)]);
  return table(["name", "meaning"], rows);
}

/** The first paragraph of a member's comment, and what it returns. The rest is left to the editor. */
function summaryOf(member: ts.TypeElement): string {
  return commentOf(member).split(/\n{2,}/)
    .filter((paragraph, index) => index === 0 || paragraph.startsWith("Returns "))
    .join(" ");
}

/** Such as `setTimer(timer, ms, key?)`. The types are left to the editor. */
function signatureOf(member: ts.TypeElement): string {
  const name = member.name?.getText() ?? "";
  if (!ts.isMethodSignature(member)) return name;
  const parameters = member.parameters.map((each) =>
    each.name.getText() + (each.questionToken ? "?" : "")
  );
  return `${name}(${parameters.join(", ")})`;
}
