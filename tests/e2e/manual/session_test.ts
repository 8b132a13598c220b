// Runs the session.txt of every example.

import { followSession } from "./session.ts";
import { projectPath, Workspace } from "../shared/support.ts";

const foldersIn = (parent: string) =>
  [...Deno.readDirSync(projectPath("examples", parent))].filter((entry) => entry.isDirectory)
    .map(({ name }) => parent + name);

for (const name of [...foldersIn(""), ...foldersIn("workflows/")]) {
  // The guide's chapters are sessions themselves: guide_test.ts. What a run in real time prints is never the same:
  // tests/maelstrom runs those nodes. tests/master grades the labs.
  // The embedded agent is a program of its own: embedded_test.ts.
  // tests/long/sim_compare_test.ts simulates the protocols that are only there to be measured.
  if (/^(caspaxos|embedded|gossip|guide|maelstrom|workflows|(agent_|raft_)?lab)$/.test(name)) {
    continue;
  }
  Deno.test(`examples/${name}/session.txt prints what it says`, async () => {
    using workspace = new Workspace().copy("examples", name);
    await followSession(name, workspace.path);
  });
}
