// An agent on three hosts that talk by mutual TLS, over a slow network. The host that runs the agent gets another
// address, and comes back under its old name.

import { assertEquals } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { Lan } from "../shared/lan.ts";
import { ovid, ovidCommand, Workspace } from "../shared/support.ts";

/** Little more than the boxes need to see that all are well. */
const kilobits = 500;

function findFault(): string | undefined {
  try {
    using lan = new Lan(1);
    lan.slow(0, kilobits);
  } catch (error) {
    return String(error);
  }
}

const fault = Lan.fault() ?? findFault();
if (fault !== undefined) console.log(`A slow network is not tested here: ${fault}`);

Deno.test({
  name:
    "an agent on three hosts counts on over a slow network, and when its host changes its address",
  ignore: fault !== undefined,
}, async () => {
  await using stack = new AsyncDisposableStack();
  const workspace = stack.use(new Workspace().copy("examples", "own_agent"));
  const grid = workspace.file("grid.json");
  const lan = stack.use(new Lan(4));
  const boxes = [0, 1, 2].map((host) => `${lan.address(host)}:5041`);
  const at = `--at=${boxes.map((box, host) => `${box}=host${host}:5041`).join(",")}`;
  const agents = { counter: { type: "./my_counter.ts", boxes } };
  const security = { ca: "keys/ca.crt", cert: "keys/{name}.crt", key: "keys/{name}.key" };
  Deno.writeTextFileSync(grid, JSON.stringify({ agents, security }));
  assertEquals((await ovid(["keys", grid])).code, 0);
  for (const host of [0, 1, 2, 3]) lan.slow(host, kilobits);

  const start = (host: number, ...flags: string[]) => {
    const args = ["box", grid, boxes[host] ?? "", at, "--supervised", ...flags];
    return stack.use(lan.run(host, ovidCommand(args)));
  };
  /** Asks until there is an answer: a request with the same key counts once. */
  const add = (id: number, amount: number) => {
    const message = JSON.stringify({ type: "add", amount });
    const args = ["send", grid, "counter", message, at, `--key=${id}`, "--timeout=5000"];
    return eventually("an answer", async () => {
      await using client = lan.run(3, ovidCommand(args));
      return (await client.end()).code === 0 && client.stdout;
    });
  };

  const [first] = [0, 1, 2].map((host) => start(host, "--new"));
  assertEquals(await add(1, 5), 'total {"total":5}\n');
  lan.move(0, "10.0.0.99");
  assertEquals(await add(2, 2), 'total {"total":7}\n');
  await first?.[Symbol.asyncDispose]();
  start(0);
  const ready = ["status", grid, boxes[0] ?? "", at, "--ready", "--wait=30000"];
  await using status = lan.run(3, ovidCommand(ready));
  assertEquals((await status.end()).code, 0, status.stdout + status.stderr);
  assertEquals(await add(3, 1), 'total {"total":8}\n');
});
