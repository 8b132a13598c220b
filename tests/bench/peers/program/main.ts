// The program of a user: one Node process with one client object. It takes a command a line, and answers each with a line
// of JSON. A failed call or a wrong answer ends it.

import process from "node:process";
import { createInterface } from "node:readline";
import { Callers } from "./callers.ts";
import { type Client, loaders, whenReady } from "./clients.ts";
import { contentsOf } from "./orders.ts";

/** How much longer than planned a command may take. */
const patienceMs = 300_000;

const writeFirst = (client: Client): Promise<unknown> | undefined =>
  client.add?.("first") ?? client.put?.("first", "1") ?? client.workflow?.("first", 1) ??
    client.create?.("first", contentsOf(-1));

const [name, ovid = "", packages = ""] = process.argv.slice(2);
const connect = await loaders[name as keyof typeof loaders]({ ovid, packages });
// Node loads this on first use, which must not count as a server's start.
await fetch("data:,");
console.log('"loaded"');

let callers: Callers | undefined;
for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line);
  // Not every client has a deadline of its own.
  const limitMs = (command.ms ?? 0) + patienceMs;
  const watchdog = setTimeout(() => {
    throw new Error(`No end within ${limitMs} ms: ${line}`);
  }, limitMs);
  if (callers === undefined) {
    const client = await connect(command);
    await whenReady(async () => await writeFirst(client));
    callers = new Callers(client);
    console.log('"written"');
  } else console.log(JSON.stringify(await callers.measure(command)));
  clearTimeout(watchdog);
}
process.exit();
