// Starts PostgreSQL with its defaults, so it syncs before it answers. With standbys, a commit also
// waits until a majority of all copies has synced it, as in a group.

import { execFileSync } from "node:child_process";
import { chownSync } from "node:fs";
import process from "node:process";
import type { TurnSite } from "../harness/benchmark.ts";
import { loadPackage } from "../harness/clients.ts";
import type { Needs } from "../harness/needs.ts";
import { portOf, whenReady } from "../harness/servers.ts";

export const postgresNeeds = { programs: ["pg_basebackup"], packages: ["pg"] } satisfies Needs;

export const poolSize = 32;

/** What is used of a pool of the package `pg`. */
interface Pool {
  query<Row>(query: string | object): Promise<{ rows: Row[] }>;
}

export interface Postgres {
  /** The URL of the primary. */
  readonly url: string;
  /** The process with which the primary has started. */
  readonly pid: number;
  /** Connections to the primary. */
  readonly pool: Pool;
  /** Does now what the servers would do by themselves within minutes of their first load. */
  settle(): Promise<void>;
  /** Starts all servers again, after a crash. */
  restart(): void;
}

const urlOf = (address: string): string => `postgresql://postgres@${address}/postgres`;

function connect(site: TurnSite, address: string): Pool {
  const { Pool } = loadPackage(site, "pg");
  const pool = new Pool({ connectionString: urlOf(address), max: poolSize, idleTimeoutMillis: 0 });
  // A crash breaks idle connections. A call that fails still rejects.
  return pool.on("error", () => {});
}

/** @param settings Further flags of each server. */
export async function startPostgres(
  site: TurnSite,
  copies: number,
  settings: readonly string[] = [],
): Promise<Postgres> {
  const { folder, servers } = site;
  const addresses = site.takeAddresses(copies);
  const [primary = "", ...standbys] = addresses;
  // PostgreSQL refuses to run as root, so root runs it as an unprivileged user.
  const user = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : undefined;
  const createData = (program: string, address: string, flags: string[]): void => {
    const options = { cwd: folder, env: { PATH: process.env.PATH, HOME: folder }, ...user };
    execFileSync(program, [`--pgdata=${portOf(address)}`, ...flags], options);
  };
  const startServer = (address: string): void => {
    const port = `${portOf(address)}`;
    const args = ["-D", port, "-h", "127.0.0.1", "-p", port, "-k", "", ...settings];
    if (copies > 1) args.push(`--synchronous_standby_names=ANY ${Math.floor(copies / 2)} (*)`);
    servers.start(address, "postgres", args, { crashSignal: "SIGQUIT", ...user });
  };

  if (user !== undefined) chownSync(folder, user.uid, user.gid);
  createData("initdb", primary, [
    "--username=postgres",
    "--auth=trust",
    "--encoding=UTF8",
    "--no-locale",
  ]);
  startServer(primary);
  const pool = connect(site, primary);
  await whenReady(() => pool.query("select"));
  for (const address of standbys) {
    createData("pg_basebackup", address, [
      `--dbname=${urlOf(primary)}`,
      "--write-recovery-conf",
      "--checkpoint=fast",
      "--create-slot",
      `--slot=port${portOf(address)}`,
    ]);
    startServer(address);
  }
  await whenReady(() => requireStandbys(pool, standbys.length));
  return {
    url: urlOf(primary),
    pid: servers.pidOf(primary),
    pool,
    async settle() {
      await pool.query("vacuum analyze");
      await pool.query("checkpoint");
      for (const address of standbys) await connect(site, address).query("checkpoint");
    },
    restart: () => addresses.forEach(startServer),
  };
}

/** @throws {Error} unless the primary waits for a quorum of so many standbys. */
async function requireStandbys(pool: Pool, count: number): Promise<void> {
  const { rows } = await pool.query("select from pg_stat_replication where sync_state = 'quorum'");
  if (rows.length !== count) throw new Error(`${rows.length} standbys follow, expected ${count}`);
}
