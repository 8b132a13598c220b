// Starts the orders in PostgreSQL with its defaults, so it syncs before it answers. With standbys,
// a commit also waits for the sync of one of them.

import { execFileSync } from "node:child_process";
import { chownSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { loadPackage, whenReady } from "../../peers/program/clients.ts";
import {
  openShop,
  type Pool,
  poolSize,
  requireStandbys,
  urlOf,
} from "../../peers/program/postgres.ts";
import type { Plan } from "../plan.ts";
import type { Servers } from "./servers.ts";
import type { Service } from "./service.ts";

/** PostgreSQL refuses to run as root, so root runs it as an unprivileged user. */
const user = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : undefined;

const urlAt = (port: number): string => urlOf(`127.0.0.1:${port}`);

function connect({ packages }: Plan, port: number): Pool {
  const { Pool } = loadPackage(packages, "pg");
  const pool = new Pool({ connectionString: urlAt(port), max: poolSize, idleTimeoutMillis: 0 });
  // A crash breaks idle connections. A call that fails still rejects.
  return pool.on("error", () => {});
}

export async function startPostgres(plan: Plan, servers: Servers): Promise<Service> {
  const ports = plan.ports.slice(0, plan.copies);
  const [primary = 0, ...standbys] = ports;
  const createData = (program: string, port: number, flags: string[]): void => {
    const options = { cwd: plan.folder, env: { HOME: plan.folder }, ...user };
    execFileSync(join(plan.postgres, program), [`--pgdata=${port}`, ...flags], options);
  };
  const startServer = (port: number): void => {
    const args = ["-D", `${port}`, "-h", "127.0.0.1", "-p", `${port}`, "-k", ""];
    if (standbys.length > 0) args.push("--synchronous_standby_names=ANY 1 (*)");
    servers.start(join(plan.postgres, "postgres"), args, { crashSignal: "SIGQUIT", ...user });
  };

  if (user !== undefined) chownSync(plan.folder, user.uid, user.gid);
  createData("initdb", primary, [
    "--username=postgres",
    "--auth=trust",
    "--encoding=UTF8",
    "--no-locale",
  ]);
  startServer(primary);
  const pool = connect(plan, primary);
  await whenReady(() => pool.query("select"));
  for (const port of standbys) {
    createData("pg_basebackup", port, [
      `--dbname=${urlAt(primary)}`,
      "--write-recovery-conf",
      "--checkpoint=fast",
      "--create-slot",
      `--slot=port${port}`,
    ]);
    startServer(port);
  }
  await whenReady(() => requireStandbys(pool, standbys.length));
  return {
    shop: await openShop(pool),
    async settle() {
      await pool.query("vacuum analyze orders");
      await pool.query("checkpoint");
      for (const port of standbys) await connect(plan, port).query("checkpoint");
    },
    restart: () => ports.forEach(startServer),
  };
}
