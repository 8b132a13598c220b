import { assertEquals, assertRejects } from "@std/assert";
import { MemoryNetwork } from "./memory.ts";
import { type Forwarding, withSecret } from "./secret.ts";
import type { Transport } from "./transport.ts";

/** Whether a listener at a:1 trusts a peer that dials the tunnel b:1. */
async function throughTunnel(forwarding?: Forwarding): Promise<boolean | undefined> {
  const network = new MemoryNetwork();
  const tunnel: Transport = {
    listen: (address) => network.listen(address),
    dial: (_, signal) => network.dial("a:1", signal),
  };
  const listener = await withSecret(network, "secret").listen("a:1");
  const { signal } = new AbortController();
  const dialled = await withSecret(tunnel, "secret", forwarding).dial("b:1", signal);
  const accepted = await listener.accept();
  try {
    await dialled.write(Uint8Array.of(1));
    await accepted?.read();
    return accepted?.trusted;
  } finally {
    for (const each of [dialled, accepted, listener]) each?.close();
  }
}

Deno.test("withSecret() passes a tunnel to the expected box, and to no other", async () => {
  assertEquals(await throughTunnel(() => "a:1"), true);
  await assertRejects(() => throughTunnel(() => "c:1"), Error, "does not know the secret");
  await assertRejects(() => throughTunnel(), Error, "does not know the secret");
});
