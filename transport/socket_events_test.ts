import { assertEquals } from "@std/assert";
import { socketsCaughtUp } from "./socket_events.ts";
import { tcp } from "./tcp.ts";

Deno.test("socketsCaughtUp() waits for more reads than one poll completes", async () => {
  using open = new DisposableStack();
  const closing = (each) => open.adopt(each, () => each.close());
  const listener = closing(await tcp.listen("127.0.0.1:0"));
  const clients = [];
  let ended = 0;
  while (clients.length < 300) {
    clients.push(closing(await tcp.dial(listener.address, new AbortController().signal)));
    void closing(await listener.accept()).read().then(() => ended++);
  }
  for (const client of clients) client.close();
  await socketsCaughtUp();
  assertEquals(ended, 300);
});
