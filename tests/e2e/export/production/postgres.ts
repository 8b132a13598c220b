// A real PostgreSQL on a free port, which asks for a password.

import { dirname, join } from "@std/path";
import { findProgram } from "../../../rigs/programs.ts";
import { freePorts, type Running } from "../../shared/support.ts";
import { fine, start } from "./processes.ts";

const server = findProgram("postgres");
export const hasPostgres: boolean = server !== undefined;
export const password = "password-of-the-database";

const program = (name: string) => join(dirname(Deno.realPathSync(server ?? "")), name);

export class Postgres implements AsyncDisposable {
  readonly #port = `${freePorts(1)}`;
  readonly url: string = `postgres://shop:${password}@127.0.0.1:${this.#port}/postgres`;
  readonly #place: { cwd: string };
  #process: Running | undefined;

  constructor(folder: string) {
    this.#place = { cwd: folder };
  }

  async create(): Promise<void> {
    Deno.writeTextFileSync(join(this.#place.cwd, "password"), password);
    const flags = ["--username=shop", "--pwfile=password", "--auth=scram-sha-256", "--no-locale"];
    await fine([program("initdb"), "--no-sync", ...flags, "data"], this.#place);
  }

  async start(): Promise<void> {
    const flags = ["-D", "data", "-F", "-h", "127.0.0.1", "-p", this.#port, "-k", ""];
    const process = this.#process = start([program("postgres"), ...flags], this.#place);
    await process.until("PostgreSQL is up", () => process.stderr.includes("ready to accept"));
  }

  async query(sql: string): Promise<string> {
    return (await fine([program("psql"), "-XAtc", sql, this.url], this.#place)).trim();
  }

  /** Cuts the connections of its clients. */
  async stop(): Promise<void> {
    this.#process?.kill("SIGINT");
    await this.#process?.end();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}
