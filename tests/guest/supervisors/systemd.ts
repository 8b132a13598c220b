// The exported units under systemd: first as units of the operator, and in the end as units of the system.

import { assert, assertEquals, assertNotMatch, assertStringIncludes } from "@std/assert";
import { ports } from "./project.ts";
import type { Server, Supervisor } from "./server.ts";

const units = "~/.config/systemd/user";
const boxUnit = `${units}/shop@.service`;
const backupUnit = `${units}/shop-backup.service`;

const instanceOf = (port: number) => `shop@127.0.0.1:${port}.service`;
const instances = ports.map(instanceOf).join(" ");

const commands = {
  status: "ovid status grid.json",
  release: "ovid release grid.json",
  log: "journalctl --user --output=short-monotonic --no-hostname --unit='shop*'",
  points: "ovid points ~/backup",
  fetchBackup: "rclone copy ~/backup ~/saved --exclude '*.tmp' --exclude '*.tmp/**'",
};

/** The manual's lines that harden a unit: those for a unit of a user, and all of them. */
function readHardening(): { user: string; system: string } {
  const page = new URL("../../../docs/reference/deployment.md", import.meta.url);
  const [, system, user] =
    /```ini\n((\[Service][^#]+)#[^`]+)```/.exec(Deno.readTextFileSync(page)) ?? [];
  assert(system !== undefined && user !== undefined, "The manual says how to harden a unit");
  return { user, system };
}

/** A script that gives both units these lines. */
function harden(lines: string): string {
  return `mkdir -p ${boxUnit}.d ${backupUnit}.d
    echo '${lines}' | tee {${boxUnit},${backupUnit}}.d/hardening.conf`;
}

/** Checks that the kernel filters the system calls of each box, and lets it gain no privileges. */
async function assertHardened(server: Server): Promise<void> {
  for (const id of await server.boxProcesses()) {
    const status = await server.machine.run(`cat /proc/${id}/status`);
    assertStringIncludes(status, "NoNewPrivs:\t1\nSeccomp:\t2");
  }
}

export const systemd: Supervisor = {
  commands,

  async start(server) {
    await server.run(`${harden(readHardening().user)}
      printf '%s\\n' [Service] MemoryMax=512M CPUQuota=100% >${boxUnit}.d/limits.conf
      npx --no -- ovid export systemd grid.json --out ${boxUnit}`);
    await server.follow(boxUnit, ["systemctl --user enable", "sudo"]);
  },

  async addBackup(server) {
    await server.run(
      `ovid export systemd grid.json --backup-every 3s --backup-keep 7d --backup-folder ~/backup --out ${backupUnit}`,
    );
    await server.follow(backupUnit, ["systemctl --user enable"]);
  },

  async restart(server, port) {
    await server.run(`systemctl --user restart ${instanceOf(port)}
      ovid status grid.json 127.0.0.1:${port} --ready --wait 60000`);
    const log = await server.run(commands.log);
    assertNotMatch(log, /Failed with result|Killing process/);
    assertStringIncludes(log, `shop@127.0.0.1:${port}[`);
  },

  async replaceData(server, copy) {
    await server.run(`systemctl --user stop ${instances}
      mv .ovid/grid ~/old_data
      cp -a ${copy}/.ovid/grid .ovid
      systemctl --user start ${instances}`);
  },

  steps: {
    "the boxes run with the manual's hardening": assertHardened,

    async "a box with a wrong grid stays down"(server) {
      const unit = instanceOf(ports[0]);
      await server.run(
        `mv grid.json right.json; echo { >grid.json; systemctl --user restart ${unit}`,
      );
      await server.until(`systemctl --user is-failed ${unit}`);
      assertEquals(await server.run(`systemctl --user show -P ExecMainStatus ${unit}`), "3");
      await server.run("mv right.json grid.json");
    },

    async "the same files work as units of the system, also after a reboot"(server) {
      await server.run(`systemctl --user disable --now ${instances} shop-backup
        sed -i '/^\\[Service]/a User=ops' ${boxUnit} ${backupUnit}
        ${harden(readHardening().system)}
        sudo mv ${boxUnit}{,.d} ${backupUnit}{,.d} /etc/systemd/system
        sudo systemctl enable ${instances} shop-backup`);
      await server.machine.reboot();
      await server.charge("system");
      assertEquals(await server.totalOf("first"), 1);
      await assertHardened(server);
      await server.until("ovid dump shop --data ~/backup | grep '\"system\"'");
    },
  },
};
