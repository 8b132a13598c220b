// The server processes of one contender.

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { openSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import type { Plan } from "../plan.ts";
import { hasSyncDelay } from "../rows.ts";

export interface ServerOptions {
  /** The signal that ends the server and its children at once, as in a crash. */
  readonly crashSignal: "SIGKILL" | "SIGQUIT";
  readonly uid?: number;
  readonly gid?: number;
}

export class Servers {
  readonly #plan: Plan;
  readonly #logPath: string;
  readonly #log: number;
  readonly #delayPath: string;
  readonly #running = new Map<ChildProcess, ServerOptions>();

  constructor(plan: Plan) {
    this.#plan = plan;
    this.#logPath = join(plan.folder, "servers.log");
    this.#log = openSync(this.#logPath, "a");
    this.#delayPath = join(plan.folder, "sync_delay");
    writeFileSync(this.#delayPath, "");
  }

  get pids(): number[] {
    return [...this.#running.keys()].flatMap(({ pid }) => pid ?? []);
  }

  /** The last lines that the servers have printed. */
  get logTail(): string {
    return readFileSync(this.#logPath, "utf8").split("\n").slice(-20).join("\n");
  }

  /** Starts a server. If it ends by itself, that is an uncaught error. */
  start(command: string, args: readonly string[], options: ServerOptions): void {
    const { folder, programs, rows } = this.#plan;
    const delay = { LD_PRELOAD: join(programs, "slow_sync.so"), SLOW_SYNC_FILE: this.#delayPath };
    const server = spawn(command, args, {
      cwd: folder,
      env: { ...process.env, ...rows.some(hasSyncDelay) && delay },
      stdio: ["ignore", this.#log, this.#log],
      uid: options.uid,
      gid: options.gid,
    });
    if (server.pid !== undefined) this.#running.set(server, options);
    server.on("exit", (code, signal) => {
      this.#running.delete(server);
      if (!server.killed) throw new Error(`${command} ended with ${code ?? signal}`);
    });
  }

  /** Adds `ms` to each sync from now on: see slow_sync.c. */
  delaySyncs(ms: number): void {
    truncateSync(this.#delayPath, Math.round(1000 * ms));
  }

  async crash(): Promise<void> {
    await Promise.all([...this.#running].map(([server, { crashSignal }]) => {
      server.kill(crashSignal);
      return once(server, "exit");
    }));
  }
}
