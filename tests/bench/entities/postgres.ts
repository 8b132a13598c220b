// The orders, accounts and threads in PostgreSQL. Each call is one prepared statement. A thread has
// its comments both as `jsonb` and as rows of a second table, and each row of the benchmark uses one of the two.

import type { TurnSite } from "../harness/benchmark.ts";
import { ordersSchema } from "../lists/postgres.ts";
import { startPostgres } from "../peers/postgres.ts";
import type { EntitiesProduct, ThreadComment } from "./product.ts";

const schema = `${ordersSchema};
  create table accounts (key text primary key, email text unique);
  create table threads (key text primary key, likes integer, comments jsonb);
  create table comments (
    thread text, number integer, author text, text text, primary key (thread, number))`;

const statements = {
  createOrder: "insert into orders values ($1, $2, $3, $4, $5, $6)",
  removeOrder: "delete from orders where key = $1",
  createAccount: "insert into accounts values ($1, $2)",
  orders: "select count(*) from orders",
  accounts: "select count(*) from accounts",
  createThread: `with thread as (insert into threads values ($1, 0, $2))
    insert into comments select $1, * from jsonb_to_recordset($2) as (number integer, author text, text text)`,
  addByUpdate: "update threads set comments = (comments - 0) || $2 where key = $1",
  addByRecord: "insert into comments values ($1, $2, $3, $4)",
  like: "update threads set likes = likes + 1 where key = $1",
  readThread: "select comments from threads where key = $1",
};

export async function postgresEntities(site: TurnSite): Promise<EntitiesProduct> {
  const { pool } = await startPostgres(site, 1);
  await pool.query(schema);
  const run = async (name: keyof typeof statements, ...values: unknown[]) => {
    const query = { name, text: statements[name], values };
    return (await pool.query<{ count: string; comments: ThreadComment[] }>(query)).rows[0];
  };
  return {
    createOrder: ({ key, customer, status, at, address, lines }) =>
      run("createOrder", key, customer, status, at, address, JSON.stringify(lines)),
    removeOrder: (key) => run("removeOrder", key),
    createAccount: (key, email) => run("createAccount", key, email),
    count: async (kind) => Number((await run(kind))?.count),
    createThread: (key, comments) => run("createThread", key, JSON.stringify(comments)),
    addByUpdate: (key, comment) => run("addByUpdate", key, JSON.stringify(comment)),
    addByRecord: (key, { number, author, text }) => run("addByRecord", key, number, author, text),
    like: (key) => run("like", key),
    readThread: async (key) => (await run("readThread", key))?.comments ?? [],
  };
}
