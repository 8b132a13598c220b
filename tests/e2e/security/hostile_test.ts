// Hostile input on a box's port and on its master port: the box stays up, other links are undisturbed, and
// afterwards it holds no more memory and no more descriptors than before.

import { assertEquals, assertLess } from "@std/assert";
import { seededRandom } from "../../../core/random.ts";
import {
  freePorts,
  LineClient,
  projectPath,
  Running,
  wasStarved,
  Workspace,
} from "../shared/support.ts";
import { descriptors, linuxTest, residentBytes } from "../../rigs/linux.ts";
import { eventually } from "../../eventually.ts";

/** How many connections are opened to each port. */
const opens = 10_000;
const opensAtOnce = 50;
const megabyte = 1024 * 1024;

/** The value of `look` once it has stayed the same for twenty calls in a row. */
async function settled(look: () => number): Promise<number> {
  let last = look();
  let same = 0;
  return await eventually("something settled", () => {
    const next = look();
    same = next === last ? same + 1 : 0;
    last = next;
    return same >= 20 ? next : undefined;
  });
}

async function openMany(port: number, count: number): Promise<void> {
  let left = count;
  const worker = async () => {
    while (left-- > 0) {
      const connection = await Deno.connect({ hostname: "127.0.0.1", port });
      connection.close();
    }
  };
  await Promise.all(Array.from({ length: opensAtOnce }, worker));
}

/** Sends bytes and waits until the box has closed the connection. */
async function attack(port: number, chunks: Iterable<Uint8Array | string>): Promise<void> {
  using client = await LineClient.connect(port);
  try {
    for (const chunk of chunks) await client.send(chunk);
  } catch {
    // The box closed the connection early, as it should.
  }
  await eventually("the box to close the connection", () => client.closed);
}

function* randomBytes(seed: bigint, chunks: number): Generator<Uint8Array> {
  const random = seededRandom(seed);
  for (let i = 0; i < chunks; i++) {
    yield Uint8Array.from({ length: 1000 }, () => Math.floor(random() * 256));
  }
}

function* endlessLine(): Generator<Uint8Array> {
  const chunk = new Uint8Array(65536).fill(97);
  for (let i = 0; i < 512; i++) yield chunk;
}

linuxTest("a box outlives hostile input on both of its ports", async () => {
  using workspace = new Workspace().copy("tests", "conformance", "goovid", "grid");
  const grid = workspace.file("test.json");
  const agents = Object.values<{ box: string }>(JSON.parse(Deno.readTextFileSync(grid)));
  const [first = "", second = "", third = ""] = agents.map((agent) => agent.box).sort();
  const [masterPort = 0, otherPort = 0] = freePorts(2).map((port) => Math.max(port, 10_000));
  // From the sources: the bundled program lets its heap grow by some 20 MB before it collects garbage.
  const args = ["box", grid, second, "--master", String(masterPort)];
  await using target = Running.program(projectPath("cli/main.ts"), args);
  await using lower = new Running(["box", grid, first, "--master", String(otherPort)]);
  await using higher = new Running(["box", grid, third]);
  const alive = async (port: number) => {
    using master = await LineClient.connect(port);
    return await master.ask("alive");
  };
  const all = `alive ${[first, second, third].join(",")}`;
  await eventually(
    "all alive",
    () => target.stderr.includes("up, seed") && lower.stderr.includes("up, seed"),
  );
  await eventually("all linked", async () => await alive(masterPort) === all);
  const linkPort = Number(second.split(":")[1]);
  const pid = target.process.pid;

  const quiet = await settled(() => descriptors(pid));
  const isQuiet = () => descriptors(pid) === quiet;
  // A warm-up of the same kind, so that the test measures growth and not the first use.
  for (const port of [linkPort, masterPort]) await openMany(port, opens / 10);
  await eventually("quiet before the attack", isQuiet);
  const memory = residentBytes(pid);
  const linksLost = () => target.stderr.split("lost the link").length;
  const lostBefore = linksLost();

  for (const port of [linkPort, masterPort]) {
    await attack(port, randomBytes(BigInt(port), 300));
    await attack(port, endlessLine());
    await attack(port, [
      "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: text/plain\r\n\r\ncrash\n",
    ]);
    await openMany(port, opens);
  }
  await eventually("all linked after the flood", async () => await alive(masterPort) === all);
  // Half a line, then silence: a link must identify itself within a second; a master may take its time.
  await attack(linkPort, ["ping 127.0"]);
  await attack(linkPort, [`hello {"box":"${first}"}\nping ${first}\n`]);
  await attack(linkPort, [`hello {"box":"${third}"}\nping ${third}\nmsg 0 1 1 forged\n`]);
  await attack(linkPort, ["hello {\n"]);
  using half = await LineClient.connect(masterPort);
  await half.send("ali");
  assertEquals(await alive(masterPort), all);
  await half.send("ve\n");
  assertEquals(await half.line(), all);

  // transport/tcp_test.ts shows without a clock that a flood of connections does not silence a box.
  if (!wasStarved(target, lower, higher)) {
    assertEquals(linksLost(), lostBefore, `other links were disturbed\n${target.stderr}`);
  }
  assertEquals(await alive(otherPort), all);
  half[Symbol.dispose]();
  await eventually("as many descriptors as before", isQuiet);
  assertLess(residentBytes(pid) - memory, 20 * megabyte);
});

linuxTest("two lines typed into a box's port do not make an agent hear another box's", async () => {
  using workspace = new Workspace();
  const grid = workspace.file("grid.json");
  const [first = "", second = ""] = freePorts(2).map((port) => `127.0.0.1:${port}`).sort();
  const agent = (box: string) => ({ type: "dummy", box });
  Deno.writeTextFileSync(grid, JSON.stringify({ "1": agent(first), "2": agent(second) }));
  await using boxes = new Running(["box", grid]);
  await eventually("both are linked", () => boxes.linksMade() === 2, 60_000);
  // The second box dies, and another client claims to be it.
  const pids = await new Deno.Command("pgrep", { args: ["-P", `${boxes.process.pid}`] }).output();
  const children = new TextDecoder().decode(pids.stdout).trim().split("\n").map(Number);
  const isSecond = (pid: number) =>
    Deno.readTextFileSync(`/proc/${pid}/cmdline`).includes(`${second}\0`);
  Deno.kill(children.find(isSecond) ?? 0, "SIGKILL");
  await eventually("its end is noticed", () => boxes.stderr.includes("lost the link"));
  const port = Number(first.split(":")[1]);
  await attack(port, [`ping ${second}\nmsg 2 1 1 promote me\n`]);
  await attack(port, [`hello {"box":"${second}"}\nmsg 2 1 1 promote me\n`]);
  // The real box comes back, and is recognized.
  await using _again = new Running(["box", grid, second]);
  await eventually("both are linked again", () => boxes.linksMade() === 3, 60_000);
  assertEquals(boxes.stdout, "");
});
