// Readers of PostgreSQL's rows. Each listens on its own connection, and selects what is new after each notification.

import type { TurnSite } from "../harness/benchmark.ts";
import { loadPackage } from "../harness/clients.ts";
import { startPostgres } from "../peers/postgres.ts";
import type { LiveProduct } from "./product.ts";

const schema = `
  create table messages (channel text, slot integer, serial integer, text text, primary key (channel, slot));
  create index on messages (channel, serial)`;

const statements = {
  post: `with stored as (
      insert into messages values ($1, $2, $3, $4)
      on conflict (channel, slot) do update set serial = $3, text = $4)
    select pg_notify($1, '')`,
  after:
    "select slot, serial, text from messages where channel = $1 and serial > $2 order by serial",
};

export async function postgresLive(site: TurnSite, readersMax: number): Promise<LiveProduct> {
  const { url, pool } = await startPostgres(site, 1, [`--max_connections=${readersMax + 100}`]);
  const { Client } = loadPackage(site, "pg");
  await pool.query(schema);
  return {
    post: (channel, { slot, serial, text }) =>
      pool.query({ name: "post", text: statements.post, values: [channel, slot, serial, text] }),
    async follow(channel, onMessage) {
      const client = new Client(url);
      await client.connect();
      await client.query(`listen ${client.escapeIdentifier(channel)}`);
      let last = 0;
      client.on("notification", async () => {
        const query = { name: "after", text: statements.after, values: [channel, last] };
        for (const { serial } of (await client.query(query)).rows) onMessage(last = serial);
      });
      return { stall: () => client.removeAllListeners("notification"), close: () => client.end() };
    },
  };
}
