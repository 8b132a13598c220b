// The chat in PostgreSQL. Each call is one prepared statement, and each field that Ovid indexes has an index.

import type { TurnSite } from "../harness/benchmark.ts";
import { startPostgres } from "../peers/postgres.ts";
import { type ChatMessage, pageLength } from "./messages.ts";
import type { ChatProduct } from "./product.ts";

// The free space in the pages of `channels` and `members` lets their updates leave the indexes alone. Times are doubles,
// as in Ovid, since the client would return a bigint as a string.
const schema = `
  create table channels (channel text primary key, last integer) with (fillfactor = 50);
  create table members (
    channel text, member text, read integer default 0, unread integer default 0,
    primary key (channel, member)) with (fillfactor = 50);
  create table messages (
    channel text, id integer, author text, text text, at float8, mentions text[], once text,
    words tsvector generated always as (to_tsvector('simple', text)) stored,
    primary key (channel, id));
  create index on messages (author);
  create index on messages (at);
  create index on messages using gin (mentions);
  create index on messages using gin (words);
  create unique index on messages (once) where once is not null`;

const post = `with numbered as (
    update channels set last = last + 1
    where channel = $1 and exists (select from members where channel = $1 and member = $2) returning last)`;
const insert =
  "insert into messages select $1, last, $2, $3, $4, $5, $6 from numbered returning id";

const statements = {
  join: `with channel as (insert into channels values ($1, 0) on conflict do nothing)
    insert into members select $1, unnest($2::text[])`,
  load: `with channel as (
      insert into channels values ($1, $3)
      on conflict (channel) do update set last = greatest(channels.last, $3))
    insert into messages select $1, *
    from json_to_recordset($2) as (id integer, author text, text text, at float8, mentions text[])
    on conflict (channel, id) do nothing`,
  post: `${post} ${insert}`,
  postAndRaise: `${post}, raised as (
    update members set unread = unread + 1 where channel = $1 and exists (select from numbered)) ${insert}`,
  history: `select id, author, text, at, mentions from messages
    where channel = $1 and id < $2 order by id desc limit ${pageLength}`,
  totals: `select (select count(*)::integer from messages where channel = $1) as messages,
    (select coalesce(sum(unread), 0)::integer from members where channel = $1) as unread`,
  bytes: "select pg_total_relation_size('messages')::float8 as bytes",
};

type Found = ChatMessage & Record<"id" | "messages" | "unread" | "bytes", number>;

export async function postgresChat(site: TurnSite): Promise<ChatProduct> {
  const { pool, pid, settle } = await startPostgres(site, 1);
  await pool.query(schema);
  const run = async (name: keyof typeof statements, ...values: unknown[]): Promise<Found[]> =>
    (await pool.query<Found>({ name, text: statements[name], values })).rows;
  return {
    pid: () => pid,
    finishWrites: () => pool.query("checkpoint"),
    analyze: settle,
    join: (channel, users) => run("join", channel, users),
    load(channel, messages) {
      const rows = JSON.stringify(messages.map(({ id, row }) => ({ id, ...row })));
      return run("load", channel, rows, messages.at(-1)?.id);
    },
    async post(channel, { author, text, at, mentions }, { idempotencyKey, raisesCounters }) {
      const name = raisesCounters ? "postAndRaise" : "post";
      return (await run(name, channel, author, text, at, mentions, idempotencyKey))[0]?.id ?? 0;
    },
    history: async (channel, before) =>
      (await run("history", channel, before)).map(({ id, ...row }) => ({ id, row })),
    totals: async (channel) => (await run("totals", channel))[0] ?? { messages: NaN, unread: NaN },
    diskBytes: async () => (await run("bytes"))[0]?.bytes ?? NaN,
  };
}
