// A guest as the server of the project /srv/shop: what its operator and its callers can do there, under any supervisor.

import { assert, assertEquals } from "@std/assert";
import { shellLiteral } from "../../../core/text/wording.ts";
import type { Machine } from "../machine.ts";
import { operatorId } from "./project.ts";

/** The beginning of every secret value. */
export const secret = "very-secret";

/** By the guest's clock. */
const waitSecondsMax = 45;

/** Usage: call REQUEST BODY [CURL_FLAG ...] */
const callScript = `#!/bin/bash
cd /srv/shop/keys
exec curl -sS --max-time 40 --cacert ca.crt --cert app.crt --key app.key --oauth2-bearer ${secret}-token \\
  https://localhost:8080/shop/$1 --json "\${@:2}"`;

const setUp = `
echo '/dev/vdb /srv ext4 defaults' >>/etc/fstab
systemctl daemon-reload
mount /srv
ln -s /srv/node/bin/{node,npm,npx} /srv/rclone /usr/local/bin
useradd --uid ${operatorId} --create-home --shell /bin/bash --groups docker ops
echo 'ops ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ops
echo ${shellLiteral(callScript)} >/usr/local/bin/call
chmod +x /usr/local/bin/call`;

/** A claim, and the function that checks it. Each step begins where the one before has ended. */
export type Steps = Readonly<Record<string, (server: Server) => Promise<void>>>;

/** What differs between supervisors. Each does what the manual and the first lines of its export say. */
export interface Supervisor {
  /** Exports, and starts a new grid, with limits on memory and processor time. */
  start(server: Server): Promise<void>;
  /** Exports and starts the backup. */
  addBackup(server: Server): Promise<void>;
  /** Restarts a box with the latest export and `.env`, and waits until it is ready. */
  restart(server: Server, port: number): Promise<void>;
  /** Stops all boxes, gives them the data that were restored in the project `copy`, and starts them. */
  replaceData(server: Server, copy: string): Promise<void>;
  /** Commands for the operator. */
  readonly commands: {
    readonly status: string;
    readonly release: string;
    readonly log: string;
    readonly points: string;
    /** Copies the backup into the empty folder ~/saved. */
    readonly fetchBackup: string;
  };
  /** The steps that follow the common ones. */
  readonly steps: Steps;
}

export class Server {
  constructor(readonly machine: Machine) {}

  async setUp(): Promise<void> {
    await this.machine.run(setUp);
  }

  /** Logs in as the operator, who is not root, and runs a script in the project. */
  run(script: string): Promise<string> {
    const prelude = "set -euo pipefail; cd /srv/shop; PATH=$PWD/node_modules/.bin:$PATH";
    return this.machine.run(`runuser --login ops -c ${shellLiteral(`${prelude}\n${script}`)}`);
  }

  /** Repeats a command of the operator until it succeeds, and returns its last output. */
  until(command: string): Promise<string> {
    return this.run(repeated(command));
  }

  /** Runs the commands in the comments of an exported file that begin with one of `programs`. */
  async follow(file: string, programs: readonly string[]): Promise<void> {
    const pattern = new RegExp(`(?<=^# |: )(${programs.join("|")}) .*`, "gm");
    const commands = (await this.run(`grep '^#' ${file}`)).match(pattern);
    assert(commands !== null, `${file} has commands`);
    await this.run(commands.join("\n"));
  }

  async writeSecrets(version: number): Promise<void> {
    const lines = `GATEWAY_TOKEN=${secret}-token\nPAYMENT_KEY=${secret}-${version}`;
    await this.run(`umask 077; echo '${lines}' >.env`);
  }

  /** Adds one unit for a new customer, and waits until the activity has charged it. It needs no login. */
  async charge(customer: string): Promise<void> {
    await this.machine.run(addScript(customer, customer));
    await this.machine.run(repeated(`call get '{"customer":"${customer}"}' | grep '"charged":1'`));
    assertEquals(await this.totalOf(customer), 1);
  }

  async totalOf(customer: string): Promise<number> {
    const get = `call get '{"customer":"${customer}"}' --fail-with-body`;
    return JSON.parse(await this.machine.run(repeated(get))).total;
  }

  /** The process ids of the boxes, also of those in containers. */
  async boxProcesses(): Promise<string[]> {
    return (await this.machine.run("pgrep -f '/main[.]js box '")).split("\n");
  }
}

/** A script that adds one unit, and repeats that request until it is acknowledged. */
export function addScript(customer: string, idempotencyKey: string): string {
  const flags = `--fail-with-body -H "Idempotency-Key: ${idempotencyKey}"`;
  return repeated(`call add '{"customer":"${customer}","amount":1}' ${flags}`);
}

function repeated(command: string): string {
  return `SECONDS=0
    until output=$({ ${command}; } 2>&1); do
      ((SECONDS < ${waitSecondsMax})) || { echo "$output"; exit 1; }
      sleep 1
    done
    echo "$output"`;
}
