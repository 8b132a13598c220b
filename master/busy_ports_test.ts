import { assertEquals } from "@std/assert";
import { busyPorts, closingPorts, untilFree } from "./busy_ports.ts";

Deno.test({
  name: "busyPorts() finds a port in TIME_WAIT only if its socket lacked SO_REUSEADDR",
  ignore: Deno.build.os !== "linux",
}, async () => {
  const listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const { port } = listener.addr;
  // The end that closes first is left in TIME_WAIT. A listener has the option, and a client does
  // not.
  const leave = async (isServerFirst) => {
    const ends = await Promise.all([Deno.connect({ port }), listener.accept()]);
    const [first, second] = isServerFirst ? ends.toReversed() : ends;
    first.close();
    await second.read(new Uint8Array(1));
    second.close();
    return first.localAddr.port;
  };
  const [reusable, busy] = [await leave(true), await leave(false)];
  const among = async (ports) =>
    (await busyPorts(ports, { before: closingPorts(), wasRefused: false })).filter((each) =>
      ports.includes(each)
    );
  // Waiting would not end a program that listens.
  assertEquals(await among([port]), []);
  listener.close();
  assertEquals(await among([reusable, busy]), [busy]);
  assertEquals(await untilFree([reusable], new AbortController().signal), []);
  assertEquals(await untilFree([busy], AbortSignal.abort()), [busy]);
});
