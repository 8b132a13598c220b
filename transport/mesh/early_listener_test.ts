import { assertEquals } from "@std/assert";
import { EarlyListener } from "./early_listener.ts";
import { MemoryNetwork } from "../memory.ts";

const textOf = async (connection) => new TextDecoder().decode(await connection.read());

Deno.test("EarlyListener hears hellos, and later hands over the connections that wait, whole", async () => {
  const network = new MemoryNetwork();
  const heard = [];
  const listener = new EarlyListener(await network.listen("box"), (hello) => {
    heard.push(hello);
    return hello.waits === true;
  });
  const dial = async (text) => {
    const connection = await network.dial("box", new AbortController().signal);
    if (text !== "") await connection.write(new TextEncoder().encode(text));
    return connection;
  };
  const first = await dial('hello {"waits":true}\nping me\n');
  const silent = await dial("");
  assertEquals(await (await dial('hello {"waits":false}\n')).read(), undefined);
  assertEquals(heard, [{ waits: true }, { waits: false }]);

  const accepted = await listener.accept();
  assertEquals(await textOf(accepted), 'hello {"waits":true}\nping me\n');
  await accepted.write(new TextEncoder().encode("welcome"));
  assertEquals(await textOf(first), "welcome");
  // From here on it is a listener like any other.
  await silent.write(new TextEncoder().encode('hello {"waits":false}\n'));
  assertEquals(await textOf(await listener.accept()), 'hello {"waits":false}\n');
  for (const text of ["one", "two"]) {
    const next = listener.accept();
    await dial(text);
    assertEquals(await textOf(await next), text);
  }
  assertEquals(heard.length, 2);
  listener.close();
  assertEquals(await listener.accept(), undefined);
});
