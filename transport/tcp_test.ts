import { assertEquals, assertLess, assertRejects } from "@std/assert";
import { tcp } from "./tcp.ts";
import { testTransport } from "../tests/rigs/transport_contract.ts";
import { slow } from "../tests/rigs/slow.ts";

testTransport("tcp", () => ({ transport: tcp, address: "127.0.0.1:0" }));

function hasIpv6(): boolean {
  try {
    Deno.listen({ hostname: "::1", port: 0 }).close();
    return true;
  } catch {
    return false;
  }
}

Deno.test({ name: "tcp: speaks IPv6", ignore: !hasIpv6() }, async () => {
  const listener = await tcp.listen("[::1]:0");
  assertEquals(listener.address.startsWith("[::1]:"), true);
  const dialled = tcp.dial(listener.address, new AbortController().signal);
  const far = await listener.accept();
  const near = await dialled;
  assertEquals(near.remote, listener.address);
  for (const end of [near, far, listener]) end?.close();
});

/** Runs a command that has its own /etc/hosts; only Linux can do that. */
async function succeeds(hosts: string, ...command: string[]): Promise<boolean> {
  const file = await Deno.makeTempFile();
  await Deno.writeTextFile(file, hosts);
  const script = 'mount --bind "$0" /etc/hosts && exec "$@"';
  try {
    const args = ["-rm", "sh", "-c", script, file, ...command];
    return (await new Deno.Command("unshare", { args, stderr: "null" }).output()).success;
  } catch {
    return false;
  } finally {
    await Deno.remove(file);
  }
}

Deno.test({
  name: "tcp: tries all addresses of a name",
  ignore: Deno.build.os !== "linux" || !await succeeds("", "true"),
}, async () => {
  const listener = await tcp.listen("127.0.0.1:0");
  const address = listener.address.replace("127.0.0.1", "both");
  const program = `import { tcp } from ${JSON.stringify(import.meta.resolve("./tcp.ts"))};
    (await tcp.dial(${JSON.stringify(address)}, AbortSignal.timeout(60_000))).close();`;
  const dialled = succeeds("::1 both\n127.0.0.1 both\n", Deno.execPath(), "eval", program);
  assertEquals(await dialled, true);
  listener.close();
});

Deno.test("tcp: refuses invalid addresses", async () => {
  for (
    const address of [
      "127.0.0.1",
      "127.0.0.1:65536",
      "127.0.0.1:-1",
      "::1:80",
      "[::1]",
      "a b:1",
      "",
    ]
  ) {
    const wanted = `Cannot use address "${address}", expected "127.0.0.1:5000" or "[::1]:5000"`;
    await assertRejects(() => tcp.listen(address), SyntaxError, wanted);
    await assertRejects(() => tcp.dial(address, new AbortController().signal), SyntaxError, wanted);
  }
});

Deno.test("tcp: refuses an address of another machine", async () => {
  await assertRejects(
    // An address reserved for documentation, which has no host.
    () => tcp.listen("192.0.2.1:0"),
    Error,
    "Cannot listen on 192.0.2.1:0: this machine does not have this address",
  );
});

Deno.test("tcp: reads from its peers while many connections wait to be accepted", async () => {
  const listener = await tcp.listen("127.0.0.1:0");
  const dial = () => tcp.dial(listener.address, new AbortController().signal);
  const near = await dial();
  const far = await listener.accept();
  const waiting = 120;
  const ends = [near, far, ...await Promise.all(Array.from({ length: waiting }, dial))];
  const reading = far?.read().then(() => accepted);
  let accepted = 0;
  await near.write(new Uint8Array(1));
  for (; accepted < waiting; accepted++) ends.push(await listener.accept());
  assertLess(await reading ?? waiting, waiting);
  for (const end of [...ends, listener]) end?.close();
});

slow.test("tcp: a dial that is aborted just as it connects leaves no socket open", async () => {
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const address = `127.0.0.1:${listener.addr.port}`;
  // The timer and the dial are due in the same turn. A few rounds in 100 meet the race, and the sanitizer finds the socket.
  for (let round = 0; round < 200; round++) {
    const end = new AbortController();
    const dialled = tcp.dial(address, end.signal).then(
      (connection) => connection.close(),
      (error) => assertEquals(error.cause, end.signal.reason),
    );
    const aborted = new Promise((resolve) => setTimeout(() => resolve(end.abort())));
    for (const until = performance.now() + 2; performance.now() < until;);
    await Promise.all([dialled, aborted]);
  }
});
