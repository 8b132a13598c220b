// `ovid consistency`: checks from dumped files whether replicas have decided the same values.

import { findDifference, hole } from "../../agents/course/goovid/paxos_chatroom/consistency.ts";
import { type Command, exitCodes } from "../shell/command.ts";
import { readText } from "../shell/files.ts";
import { print } from "../shell/output.ts";

const filesMax = 1000;

export const command: Command = {
  name: "consistency",
  synopsis: "FILE FILE...",
  doc:
    `Prints "All good :)" if the files agree, and otherwise the first line that differs, with exit code 1. A line with
${hole} agrees with every other line, and files may have different lengths. Exit code 2 if a file cannot be read.`,
  operands: [2, filesMax],
  flags: {},
  examples: {
    "ovid consistency .ovid/paxos/*/files/tmp/replica*.output":
      "The dumps of all replicas of paxos.json",
  },
  async run(call) {
    const dumps = [];
    for (const name of call.operands) dumps.push({ name, text: await readText("dump", name) });
    const difference = findDifference(dumps);
    if (difference === undefined) {
      print("All good :)");
      return exitCodes.fine;
    }
    const { line, first, second } = difference;
    print(`Line ${line} differs:`);
    for (const { name, text } of [first, second]) print(`  ${name}: ${text}`);
    return exitCodes.failure;
  },
};
