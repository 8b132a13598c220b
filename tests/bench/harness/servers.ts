// Server processes, by name. They run in one folder, which also has their logs.

import assert from "node:assert";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";

type Environment = Readonly<Record<string, string>>;

export interface ServerOptions {
  /** Added to the environment. */
  readonly env?: Environment;
  /** The signal that ends the server and its children at once, as in a crash; default SIGKILL. */
  readonly crashSignal?: "SIGQUIT";
  readonly uid?: number;
  readonly gid?: number;
}

export class Servers {
  readonly folder: string;
  /** Rejects when a server ends by itself. */
  readonly failure: Promise<never>;
  readonly #env: Environment;
  readonly #running = new Map<string, { child: ChildProcess; options: ServerOptions }>();
  readonly #names = new Set<string>();
  #fail: (error: Error) => void = () => {};
  #isClosed = false;

  /** @param env Added to the environment of all servers. */
  constructor(folder: string, env: Environment = {}) {
    this.folder = folder;
    this.#env = env;
    this.failure = new Promise((_, reject) => this.#fail = reject);
    this.failure.catch(() => {});
  }

  /** Starts a server, and does not wait for it. */
  start(name: string, command: string, args: readonly string[], options: ServerOptions = {}): void {
    assert(!this.#isClosed && !this.isRunning(name), `the server ${name} can start`);
    const log = openSync(this.#logPath(name), "a");
    const child = spawn(command, args, {
      cwd: this.folder,
      env: { ...process.env, ...this.#env, ...options.env },
      stdio: ["ignore", log, log],
      uid: options.uid,
      gid: options.gid,
    });
    closeSync(log);
    this.#names.add(name);
    this.#running.set(name, { child, options });
    const ended = (cause: unknown): void => {
      if (this.#running.get(name)?.child !== child) return;
      this.#running.delete(name);
      this.#fail(new Error(`The server ${name} has ended by itself, with ${cause}`));
    };
    child.on("error", ended).on("exit", (code, signal) => ended(code ?? signal));
  }

  isRunning(name: string): boolean {
    return this.#running.has(name);
  }

  pidOf(name: string): number {
    return this.#running.get(name)?.child.pid ?? assert.fail(`the server ${name} is running`);
  }

  /** Signals a server, if it is running. */
  signal(name: string, signal: "SIGSTOP" | "SIGCONT"): void {
    const pid = this.#running.get(name)?.child.pid;
    if (pid !== undefined) process.kill(pid, signal);
  }

  /** Kills those of these servers that are running; by default, all. */
  crash(names: readonly string[] = [...this.#names]): Promise<void> {
    return this.#end(names);
  }

  /** Stops these servers gracefully; by default, all. */
  stop(names: readonly string[] = [...this.#names]): Promise<void> {
    return this.#end(names, "SIGTERM");
  }

  async #end(names: readonly string[], signal?: "SIGTERM"): Promise<void> {
    await Promise.all(names.map(async (name) => {
      const server = this.#running.get(name);
      if (server === undefined) return;
      this.#running.delete(name);
      server.child.kill(signal ?? server.options.crashSignal ?? "SIGKILL");
      await once(server.child, "exit");
    }));
  }

  /** Kills all servers, and lets no other start. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.crash();
  }

  /** What a server has printed, through all its starts. */
  logOf(name: string): string {
    return readFileSync(this.#logPath(name), "utf8");
  }

  /** The end of each log, to explain a failure. */
  lastLines(): string {
    return Array.from(this.#names, (name) => {
      const lines = this.logOf(name).trimEnd().split("\n").slice(-10);
      return [`The log of ${name} ends with:`, ...lines].join("\n  ");
    }).join("\n");
  }

  #logPath(name: string): string {
    return join(this.folder, `${name}.log`);
  }
}

const startMsMax = 120_000;

/** Repeats an attempt until the servers are ready for it. */
export async function whenReady<Result>(attempt: () => Promise<Result>): Promise<Result> {
  for (const endAt = performance.now() + startMsMax;; await sleep(10)) {
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() > endAt) throw error;
    }
  }
}

export const portOf = (address: string): number => Number(address.split(":")[1]);

/** Waits until a server accepts connections. */
export function whenListening(address: string): Promise<void> {
  return whenReady(async () => {
    const socket = connect({ host: "127.0.0.1", port: portOf(address) });
    await once(socket, "connect");
    socket.destroy();
  });
}
