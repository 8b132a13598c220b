// Takes a new service through docs/operations/production.md under a real supervisor, and then through faults.

import {
  assert,
  assertEquals,
  assertMatch,
  assertNotMatch,
  assertStringIncludes,
} from "@std/assert";
import { join } from "@std/path";
import { messageOf } from "../../../core/error.ts";
import { buildImage } from "../image.ts";
import { Machine, slowClock } from "../machine.ts";
import { makeProjectDisk, ports } from "./project.ts";
import { addScript, secret, Server, type Supervisor } from "./server.ts";

/** Emulated code is many times slower, so without this the timeouts of Ovid and of its exports would expire. */
const clockFactor = 10;

const commonSteps: Readonly<
  Record<string, (server: Server, supervisor: Supervisor) => Promise<void>>
> = {
  async "three boxes start as the export says"(server, supervisor) {
    await server.writeSecrets(1);
    await supervisor.start(server);
  },

  async "the gateway and the activity have their secrets"(server, { commands }) {
    await server.charge("first");
    assertMatch(await server.run("call get {} --include --oauth2-bearer wrong"), /^HTTP\S+ 401/);
    await server.until(`${commands.log} | grep 'charging first with a key that ends in 1'`);
  },

  async "the backup runs"(server, supervisor) {
    await supervisor.addBackup(server);
    await server.until(`${supervisor.commands.points} --json | grep '^{'`);
  },

  async "a rolling restart loses no write, and brings a new secret"(server, supervisor) {
    const before = await server.boxProcesses();
    await server.writeSecrets(2);
    await server.machine.run(`cd /run; {
      for ((count = 0; ; count++)); do
        test ! -e stop || break
        ${addScript("steady", "$count")}
        sleep 1
      done
      echo $count >acknowledged
    } &>writer.log &`);
    for (const port of ports) await supervisor.restart(server, port);
    await server.machine.run("touch /run/stop");
    const acknowledged = Number(await server.until("grep . /run/acknowledged"));
    assert(acknowledged >= ports.length, `Only ${acknowledged} writes were acknowledged`);
    assertEquals(await server.totalOf("steady"), acknowledged);
    assertEquals((await server.boxProcesses()).filter((id) => before.includes(id)), []);
    await server.charge("second");
    await server.until(
      `${supervisor.commands.log} | grep 'charging second with a key that ends in 2'`,
    );
  },

  async "a looping handler is interrupted, and ends no box"(server, { commands }) {
    const before = await server.boxProcesses();
    // The box replaces its program, but keeps its process id. If it has the gateway, the caller gets no answer.
    await server.run(`! call add '{"customer":"looping","amount":1}' --fail`);
    await server.until(`${commands.log} | grep 'was interrupted.*looping'`);
    await server.charge("after-loop");
    assertEquals(await server.boxProcesses(), before);
  },

  async "an activity that fills the memory is retried, and ends no box"(server, { commands }) {
    const before = await server.boxProcesses();
    await server.charge("greedy");
    assertEquals(await server.boxProcesses(), before);
    // The activity grows so fast that the kernel may kill it before the box does.
    assertMatch(await server.run(commands.log), /(SIGKILL|took \d{3} MB of memory).*"greedy"/);
  },

  async "an activity's orphan does not stay as a zombie"(server) {
    await server.charge("forking");
    await server.until("! pgrep --runstates Z sleep");
  },

  async "killed boxes are restarted"(server) {
    await server.machine.run(`kill -KILL ${(await server.boxProcesses()).join(" ")}`);
    await server.charge("after-kill");
    assertEquals((await server.boxProcesses()).length, ports.length);
  },

  async "the boxes return after a reboot, without a login"(server, { commands }) {
    await server.machine.reboot();
    await server.charge("after-reboot");
    assertEquals(await server.totalOf("after-kill"), 1);
    await server.run(`${commands.status} --wait 60000`);
  },

  async "the backup has gone on, and restores"(server, supervisor) {
    const { fetchBackup, status, release } = supervisor.commands;
    await server.until(
      `rm -rf ~/saved && mkdir -m 700 ~/saved && ${fetchBackup} && ovid dump shop --data ~/saved | grep after-reboot`,
    );
    await server.charge("too-late");
    await server.run(`mkdir ~/copy
      cp *.ts *.json ~/copy
      ln -s "$PWD/node_modules" ~/copy
      cd ~/copy
      ovid restore grid.json ~/saved`);
    await supervisor.replaceData(server, "~/copy");
    assertEquals(await server.totalOf("first"), 1);
    assertEquals(await server.totalOf("after-reboot"), 1);
    assertEquals(await server.totalOf("too-late"), 0);
    await server.run(`${status} --wait 60000`);
    await server.run(release);
  },

  async "running boxes refuse a revoked certificate"(server) {
    const get = `call get '{"customer":"first"}' --fail --cert ~/leaked.crt --key ~/leaked.key`;
    await server.run(`ovid keys grid.json --client leaked --may write; cp keys/leaked.* ~; ${get}`);
    await server.run(`ovid keys grid.json --revoke leaked; ! ${get}`);
    assertEquals(await server.totalOf("first"), 1);
  },

  async "no log, export or backup has a secret"(server, { commands }) {
    const log = await server.run(commands.log);
    assertStringIncludes(log, "listens at");
    assertNotMatch(log, new RegExp(secret));
    const search = `grep -rl --exclude-dir=node_modules --exclude=reserve ${secret} /srv/shop ~ops`;
    assertEquals(await server.machine.run(search), "/srv/shop/.env");
  },
};

export async function runScenario(
  supervisor: Supervisor,
  { folder, program, print }: { folder: string; program: string; print: (line: string) => void },
): Promise<void> {
  print("preparing the guest");
  await using machine = await Machine.boot(await buildImage(), {
    consoleFile: join(folder, "console.log"),
    disks: [{ file: await makeProjectDisk(folder, program), options: "cache=unsafe" }],
    kernelArguments: slowClock(clockFactor),
  });
  const server = new Server(machine);
  await server.setUp();
  try {
    for (const [claim, check] of Object.entries({ ...commonSteps, ...supervisor.steps })) {
      print(claim);
      await check(server, supervisor);
    }
  } catch (error) {
    const log = await server.run(supervisor.commands.log).catch(messageOf);
    Deno.writeTextFileSync(join(folder, "boxes.log"), log);
    throw error;
  }
}
