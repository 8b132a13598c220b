// A script of the original chatroom, whose servers are boxes on three hosts that talk by mutual TLS.

import { assertEquals } from "@std/assert";
import { foreignLauncher } from "../../../master/foreign.ts";
import { gradeFolder } from "../../../master/grader.ts";
import { inRealTime, Lan } from "../shared/lan.ts";
import { ovid, programCommand, projectPath, Workspace } from "../shared/support.ts";

/** It starts, asks and crashes servers, and starts one again. */
const script = "restart";

function findFault(): string | undefined {
  try {
    new Deno.Command("openssl", { args: ["version"] }).outputSync();
  } catch (error) {
    return String(error);
  }
  return Lan.fault();
}

const fault = findFault();
if (fault !== undefined) console.log(`The chatroom is not tested on several hosts: ${fault}`);

Deno.test({
  name: "the original chatroom's servers crash and return on three hosts with certificates",
  ignore: fault !== undefined,
}, async () => {
  using stack = new DisposableStack();
  const workspace = stack.use(new Workspace());
  const lan = stack.use(new Lan(3));
  const hosts = [0, 1, 2];
  const agentOn = (host: number) => ({ type: "dummy", box: `${lan.address(host)}:5000` });
  const agents = Object.fromEntries(hosts.map((host) => [`a${host}`, agentOn(host)]));
  const security = { ca: "keys/ca.crt", cert: "keys/{name}.crt", key: "keys/{name}.key" };
  const grid = workspace.file("grid.json");
  Deno.writeTextFileSync(grid, JSON.stringify({ agents, security }));
  assertEquals((await ovid(["keys", grid])).stdout, "4 certificates written, 0 kept\n");

  const { command, args } = programCommand(projectPath("tests/e2e/course/remote_server.ts"), []);
  const run = [...inRealTime, command, ...args].map((word) => `'${word}'`).join(" ");
  const starts = hosts.map((host) => `${host}) exec ${run} "$1" "$3" ${lan.on(host).join(" ")} ;;`);
  const process = `#!/bin/sh\ncase $1 in ${starts.join(" ")} esac\n`;
  Deno.writeTextFileSync(workspace.file("process"), process, { mode: 0o755 });
  Deno.mkdirSync(workspace.file("scripts"));
  for (const file of [`${script}.input`, `${script}.output`]) {
    const original = projectPath("tests", "conformance", "goovid", "chatroom", file);
    Deno.copyFileSync(original, workspace.file(`scripts/${file}`));
  }
  const launcher = foreignLauncher(workspace.file("process"));
  const { tests } = await gradeFolder(workspace.file("scripts"), { launcher, timeoutMs: 60_000 });
  assertEquals(tests.map(({ verdict, notes }) => [verdict, notes]), [["correct", []]]);
});
