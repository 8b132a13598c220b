// Three real boxes with 80 ms each way between them, whose times change by `ovid apply` and by hand.

import { assertEquals, assertNotEquals, assertStringIncludes } from "@std/assert";
import { AgentClient } from "../../../client/agent_client.ts";
import { delayedBy, Proxy } from "../../rigs/proxy.ts";
import { RealBoxes } from "../shared/real_boxes.ts";

Deno.test("boxes that are far apart keep their leader and their data while their times change", async () => {
  await using three = new RealBoxes();
  three.workspace.copy("examples", "own_agent");
  const { addresses: boxes, grid } = three;
  const routes = boxes.map((box) => {
    const proxy = three.adopt(new Proxy(Number(box.split(":")[1]), { intercept: delayedBy(80) }));
    return `${box}=127.0.0.1:${proxy.port}`;
  });
  const start = (index: number, ...flags: string[]) =>
    three.startBox(boxes[index], `--at=${routes.toSpliced(index, 1)}`, ...flags);
  const write = (times: object) =>
    three.writeFile(grid, { counter: { type: "./my_counter.ts", boxes, ...times } });
  const client = three.adopt(new AgentClient({ agent: "counter", boxes, deadlineMs: 30_000 }));
  let total = 0;
  const add = async () =>
    assertEquals((await client.ask({ type: "add", amount: 1 })).total, ++total);

  write({ electionTimeoutMs: 1000 });
  for (const index of boxes.keys()) start(index, "--new");
  await three.whole();
  await add();
  const before = await three.views();
  write({ electionTimeoutMs: 1500, leaseMs: 0 });
  assertStringIncludes(await three.fine("apply", grid, "--yes"), "set leaseMs of counter to 0");
  while (total < 5) await add();
  assertEquals(await three.views(), before);

  write({ electionTimeoutMs: 1000 });
  for (const [index, box] of boxes.entries()) {
    await three.stop(box, "SIGKILL");
    await add();
    start(index);
    await three.whole();
  }
  assertNotEquals(await three.views(), before);
});
