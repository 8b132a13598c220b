// A machine with one or two ports for outgoing connections, in its own network namespace: what takes up to an hour of
// dialling elsewhere happens at once. No dial may keep a box from starting.

import { eventually } from "../../eventually.ts";
import { ovidCommand, Running, Workspace } from "../shared/support.ts";

const canIsolate = Deno.build.os === "linux" && await isFine("unshare", ["-rn", "true"]) &&
  await isFine("ip", ["-V"]);

async function isFine(command: string, args: string[]): Promise<boolean> {
  try {
    return (await new Deno.Command(command, { args, stdout: "null", stderr: "null" }).output())
      .success;
  } catch {
    return false;
  }
}

/** Runs `script` with a function `box`, which runs a box of `grid`; outgoing connections use the ports `range`. */
function isolated(grid: string, range: string, script: string): Running {
  const { command, args } = ovidCommand(["box", grid]);
  const quoted = [command, ...args].map((word) => `'${word}'`).join(" ");
  const setUp = `ip link set lo up
    echo ${range} > /proc/sys/net/ipv4/ip_local_port_range
    box() { ${quoted} "$@" < /dev/null; }`;
  // Everything in a process namespace ends with it.
  const line = ["-rnpf", "--kill-child", "sh", "-c", `${setUp}\n${script}`];
  return new Running([], { command: "unshare", line });
}

const agent = (box: string) => ({ type: "dummy", box });
const upMs = 60_000;

Deno.test(
  { name: "a box starts though its peer dials from its port", ignore: !canIsolate },
  async () => {
    using workspace = new Workspace();
    const grid = workspace.file("grid.json");
    const [first, second] = ["127.0.0.1:21000", "127.0.0.1:21001"];
    Deno.writeTextFileSync(grid, JSON.stringify({ "1": agent(first), "2": agent(second) }));
    // The only port to dial from is the one that the first box needs.
    const script = `box ${second} --debug & read go; box ${first}`;
    await using run = isolated(grid, "21000 21000", script);
    await eventually("the second has dialled", () => run.stderr.includes("dial.failed"), upMs);
    await run.type("go\n");
    await eventually("both are up", () => run.stderr.split(" up, seed").length === 3, upMs);
  },
);

Deno.test({
  name: "a box starts though its port was that of a link between others",
  ignore: !canIsolate,
}, async () => {
  using workspace = new Workspace();
  const grid = workspace.file("grid.json");
  const [first, second, third] = ["127.0.0.1:20000", "127.0.0.1:21000", "127.0.0.1:30000"];
  const agents = { "1": agent(first), "2": agent(second), "3": agent(third) };
  Deno.writeTextFileSync(grid, JSON.stringify(agents));
  const script = `box ${first} & box ${third} & read go; box ${second}`;
  await using run = isolated(grid, "21000 21003", script);
  await eventually("two are linked", () => run.linksMade() === 2, upMs);
  await run.type("go\n");
  await eventually("all are linked", () => run.linksMade() === 6, upMs);
});
