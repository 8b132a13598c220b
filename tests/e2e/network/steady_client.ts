// Uses Gobby all the time, until its standard input ends. The first argument is the folder of the certificates. Each other
// one is the JSON of the servers that one client may ask. Prints JSON: who is the master at first, and then each put that
// took long, when it began and how many ms it took.

import { join } from "@std/path";
import { GobbyClient } from "../../../client/gobby.ts";
import { tls } from "../../../transport/tls.ts";

const longMs = 50;
const pauseMs = 10;

const [folder = "", ...clients] = Deno.args;
const read = (name: string) => Deno.readTextFileSync(join(folder, name));
const keys = () => ({ ca: read("ca.crt"), cert: read("client.crt"), key: read("client.key") });
const transport = tls({ keys });
let ended = false;

async function use(servers: string, index: number): Promise<void> {
  await using gobby = new GobbyClient({
    servers: JSON.parse(servers),
    transport,
    deadlineMs: 120_000,
  });
  const key = `${servers} ${index}`;
  await gobby.put(key, "");
  console.log(JSON.stringify({ master: (await gobby.status()).master }));
  while (!ended) {
    const at = Date.now();
    await gobby.put(key, "");
    const ms = Date.now() - at;
    if (ms >= longMs) console.log(JSON.stringify({ at, ms }));
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}

const using = clients.map(use);
for await (const _ of Deno.stdin.readable);
ended = true;
await Promise.all(using);
