// Runs a_day.md: a shell gets its blocks, and must print what the page shows. If this machine can have network
// namespaces, each of the three hosts is one, and the shell runs on a fourth.

import { assertEquals, assertGreaterOrEqual, fail } from "@std/assert";
import { inRealTime, Lan } from "../shared/lan.ts";
import { latestRelease } from "../../releases/releases.ts";
import { skip } from "../../rigs/programs.ts";
import { hasCommit, sourcesOf } from "../shared/older.ts";
import { isShown } from "../shared/shown_output.ts";
import { freePorts, ovidCommand, projectPath, Running, Workspace } from "../shared/support.ts";
import { linuxTest } from "../../rigs/linux.ts";

const hosts = 3;
const daySecondsMax = 300;
/** Leaves the others to tests that run at the same time. */
const onOneCore = ["taskset", "--cpu-list", "0"];
const endOfBlock = "(end of block)\n";

const fault = Lan.fault();

// The day runs without either, and these say what it then leaves out.
if (fault !== undefined) skip(`a_day.md on hosts of their own (${fault})`);
if (!hasCommit(latestRelease)) skip("a_day.md with an upgrade (the older build is not here)");

/** The page with other addresses: those of the three hosts come first in it. */
function moved(page: string, lan: Lan | undefined): { page: string; addresses: string[] } {
  const written = [...new Set(page.match(/127\.0\.0\.1:\d+/g))];
  const addresses = freePorts(written.length).map((port, index) =>
    `${index < hosts && lan !== undefined ? lan.address(index) : "127.0.0.1"}:${port}`
  );
  const move = (_: string, sign: string, port: string) =>
    addresses[written.indexOf(`127.0.0.1:${port}`)]?.replace(":", sign) ?? "";
  return { page: page.replaceAll(/127\.0\.0\.1([:_])(\d+)/g, move), addresses };
}

/** The program `ovid`: it runs a box on its host, and the older build for the first start of a box. */
function program(addresses: readonly string[], lan: Lan | undefined, older: string): string {
  const words = (folder?: string) => {
    const { command, args } = ovidCommand([], folder);
    return [command, ...args].map((word) => `'${word}'`).join(" ");
  };
  const homes = addresses.slice(0, hosts).map((box, host) =>
    `*" box day.json ${box}"*) exec ${lan?.on(host).join(" ") ?? ""} "$@" ;;`
  );
  return [
    "#!/bin/sh",
    `case "$*" in *--new) set -- ${words(older)} "$@" ;; *) set -- ${words()} "$@" ;; esac`,
    `case "$*" in ${homes.join(" ")} *) exec "$@" ;; esac`,
    "",
  ].join("\n");
}

// Elsewhere there is no `timeout`, which ends all that the page has started.
linuxTest("a_day.md: a day with three hosts loses no acknowledged write", async () => {
  using stack = new DisposableStack();
  const workspace = stack.use(new Workspace());
  const lan = fault === undefined ? stack.use(new Lan(hosts + 1)) : undefined;
  const older = hasCommit(latestRelease) ? await sourcesOf(latestRelease) : projectPath();
  Deno.mkdirSync(workspace.file("bin"));
  const { page, addresses } = moved(
    Deno.readTextFileSync(projectPath("tests/e2e/manual/a_day.md")),
    lan,
  );
  const ovid = program(addresses, lan, older);
  Deno.writeTextFileSync(workspace.file("bin/ovid"), ovid, { mode: 0o755 });
  const blocks = [...page.matchAll(/^```sh\n(.*?)^```\n(?:\n```text\n(.*?)^```)?/gms)];
  const script = blocks.map(([, commands = ""]) => `${commands}printf '${endOfBlock}'\n`).join("");

  const first = lan === undefined ? [] : [...onOneCore, ...inRealTime, ...lan.on(hosts)];
  const shell = [...first, "bash", "-c", script];
  const line = ["--kill-after=15", `${daySecondsMax}`, ...shell];
  const env = { PATH: `${workspace.file("bin")}:${Deno.env.get("PATH")}` };
  await using day = new Running([], { command: "timeout", line, cwd: workspace.path, env });
  const { code } = await day.end();
  const read = (name: string) => Deno.readTextFileSync(workspace.file(`day/${name}`));
  const logs = () =>
    Array.from(Deno.readDirSync(workspace.file("day")), ({ name }) => name)
      .filter((name) => name.endsWith(".log")).map((name) => `${name}:\n${read(name)}`).join("");

  const printed = day.stdout.split(endOfBlock);
  for (const [index, [, commands = "", expected = ""]] of blocks.entries()) {
    // How many writes there are depends on the machine.
    if (isShown(printed[index] ?? "", expected.replaceAll(/^\d+$/gm, "..."))) continue;
    fail(`${commands}${printed[index]}\n${day.stderr}\n${logs()}`);
  }
  assertEquals(code, 0, day.stderr);
  const linesOf = (name: string) => read(name).trimEnd().split("\n");
  const keysOf = (name: string) => new Set(linesOf(name).map((line) => line.split(" ")[0]));
  const keysUpTo = (count: number) =>
    new Set(Array.from({ length: count }, (_, index) => `load/${index + 1}`));
  const acknowledged = linesOf("acknowledged");
  assertEquals(new Set(acknowledged), new Set(["stored"]), day.stderr);
  assertEquals(keysOf("found"), keysUpTo(acknowledged.length));
  const restored = keysOf("restored");
  assertEquals(restored, keysUpTo(restored.size));
  const before = Number(/(\d+)\ncopied the data/.exec(day.stdout)?.[1]);
  assertGreaterOrEqual(restored.size, before);
  console.log(`${acknowledged.length} writes, ${before} of them before the backup`);
});
