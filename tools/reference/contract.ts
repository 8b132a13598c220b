// The generated parts of the contract's pages: the members of its interfaces, each with the first
// paragraph of its doc comment. A member that only services or only protocols need is on their page.

import { join } from "@std/path";
import ts from "typescript";
import { ROOT } from "../files.ts";
import { commentOf, statementsIn } from "./declarations.ts";
import { table } from "./markdown.ts";

/** The members of `Agent` and `Context` that only one kind of agent needs. */
const ownMembers = {
  service:
    /^(recover|requiredAlarms|calls|requests|queries|volatile|keyedBy|rows|index|sortable|search|unique|timeline|verify|activities|onResult|key|setAlarm|clearAlarm|run|cancel|delete|publish)$/,
  protocol:
    /^(strict|ports|routes|early|replica|record|devices|asks|apply|prepare|onDevice|onStop|targets|accepts|send|sendTo|reply|setTimer|clearTimer|append|output|stop|fail)$/,
};

type IsShown = (member: string) => boolean;

const blocksOf = (isShown: IsShown): Record<string, string> => ({
  definition: membersOf("core/contract/agent.ts", "Agent", isShown),
  context: membersOf("core/contract/context.ts", "Context", isShown),
});

export const contractBlocks = (): Record<string, string> => ({
  ...blocksOf((member) => !Object.values(ownMembers).some((own) => own.test(member))),
  ask: membersOf("core/contract/context.ts", "AskOptions"),
});

export const serviceBlocks = (): Record<string, string> =>
  blocksOf((member) => ownMembers.service.test(member));

export const protocolBlocks = (): Record<string, string> =>
  blocksOf((member) => ownMembers.protocol.test(member));

export const deviceBlocks = (): Record<string, string> => ({
  devices: membersOf("core/contract/devices.ts", "DeviceOutputs"),
});

function membersOf(path: string, name: string, isShown: IsShown = () => true): string {
  const found = statementsIn(join(ROOT, path)).filter(ts.isInterfaceDeclaration)
    .find((each) => each.name.text === name);
  if (found === undefined) throw new Error(`Cannot document ${name}: ${path} does not declare it`);
  const rows = found.members.filter((member) => isShown(member.name?.getText() ?? "")).map((
    member,
  ) => [`\`${signatureOf(member)}\``, summaryOf(member)]);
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
