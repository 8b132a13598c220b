// `deno task site`: writes dist/site, a page to play with the built-in scenarios and the guide's broken programs. Any
// web server can host it, and it opens from a file as well.

import { join } from "@std/path";
import { parseCall } from "../cli/shell/command.ts";
import type { ExhibitRequest } from "../cli/sim/play.ts";
import { ROOT } from "./files.ts";

const guide = (
  chapter: string,
  title: string,
  hint: string,
  answer: string,
  seed = 1,
): ExhibitRequest => {
  const name = `examples/guide/${chapter}/broken.json`;
  return { name, title, hint, answer, group: "Broken on purpose", start: `${name}/${seed}` };
};

/** What the site shows. Each answer makes its program fail, or shows how a protocol survives. */
export const shown: readonly ExhibitRequest[] = [
  ...["vr", "paxos", "gobby", "lease", "kvs", "chat", "paxos_chatroom"].map((name) => ({
    name,
    group: "Made to survive",
  })),
  guide(
    "03_counter",
    "A counter in a variable",
    "It adds what is typed, and keeps the total in its memory. Kill it, restart it, and look at the next answer.",
    "kill@202.384+100=127.0.0.1:5120",
  ),
  guide(
    "05_two_copies",
    "Two copies of a register",
    "The desk writes to both copies, and reads from the one that answers first. Kill the desk in the middle of a write, and restart it.",
    "kill@16.434+200=127.0.0.1:5140",
  ),
  guide(
    "06_majorities",
    "Two of three copies",
    "Any two majorities meet, so every read sees the last write. Kill the desk in the middle of a write, and see time run backwards.",
    "kill@16.976+200=127.0.0.1:5150",
  ),
  guide(
    "01_echo",
    "An echo that shouts",
    "Whatever ann says, bob hears it too. Cut bob off while he waits for his echo, and he takes hers for his own.",
    "cut@12.842+200=127.0.0.1:5101",
  ),
  guide(
    "02_ping",
    "Who is down?",
    "A watch suspects its two peers once neither of them has answered for a while. Kill only one.",
    "kill@500=127.0.0.1:5112",
  ),
  guide(
    "04_small_world",
    "A counter that is asked twice",
    "A client that gets no answer asks again. Pause the counter for a while: it adds the same amount twice.",
    "pause@15.934+200=127.0.0.1:5130",
  ),
  guide(
    "08_two_phase_commit",
    "Two-Phase Commit",
    "A coordinator decides, and writes nothing down. Kill it after a decision: when it is back, it decides again.",
    "kill@300+50=127.0.0.1:5170",
    11,
  ),
  guide(
    "09_three_phase_commit",
    "Three-Phase Commit",
    "If the coordinator is silent, the others decide without it. Cut it off instead of killing it, and they decide differently.",
    "cut@3.260+200=127.0.0.1:5180",
  ),
  guide(
    "10_one_word",
    "A counter on one disk",
    "Everything is on its disk before it answers. Then take the disk.",
    "lostDisk@17.793+200=127.0.0.1:5190",
  ),
  {
    name: "examples/guide/10_one_word/repaired.json",
    title: "The same counter on three disks",
    hint: "Its code is the same, and its grid file names three boxes. Take any one of the disks.",
    answer: "lostDisk@300+200=127.0.0.1:5190",
    group: "Made to survive",
  },
];

/** The whole site, as one page. */
export async function sitePage(): Promise<string> {
  // An older Deno would reject these modules' imports of text before its version is checked.
  const { command, playProgram } = await import("../cli/sim/play.ts");
  const { htmlPage } = await import("../web/viewer/page.ts");
  const call = parseCall(command, ["vr"]);
  if (call === undefined) throw new Error("Cannot read the arguments of ovid play");
  return htmlPage({
    title: "Break a distributed system",
    without: "It simulates distributed systems in your browser.",
    script: await playProgram(shown, call),
  });
}

if (import.meta.main) {
  Deno.chdir(ROOT);
  const folder = join(ROOT, "dist", "site");
  await Deno.mkdir(folder, { recursive: true });
  const path = join(folder, "index.html");
  const page = await sitePage();
  await Deno.writeTextFile(path, page);
  console.log(`${path}: ${Math.round(page.length / 1000)} kB`);
}
