// Gobby on three hosts that talk by mutual TLS, with programs on each, while the link between two of the hosts loses
// everything. OVID_SILENT_SECONDS says for how long.

import { assertEquals, assertLess } from "@std/assert";
import { join } from "@std/path";
import { assertInTime } from "../../rigs/real_time.ts";
import { eventually } from "../../eventually.ts";
import { Lan } from "../shared/lan.ts";
import { ovid, ovidCommand, programCommand, projectPath, type Running } from "../shared/support.ts";

const silentMs = 1000 * Number(Deno.env.get("OVID_SILENT_SECONDS") ?? 15);

/** How long after the break puts may still be slow. */
const firstMs = 2000;

/** What the clients do not report. */
const longMs = 50;

const steadyClient = projectPath("tests/e2e/network/steady_client.ts");

const fault = Lan.fault();
if (fault !== undefined) console.log(`Silent links between hosts are not tested here: ${fault}`);

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** The lines of JSON that a program has printed so far. */
const printed = ({ stdout }: Running) =>
  stdout.split("\n").slice(0, -1).map((line) => JSON.parse(line));

/** Whether both clients of a program have named the master. One may report slow puts before the other does. */
const isServed = (program: Running) =>
  printed(program).filter((line) => !("ms" in line)).length === 2;

const hasBothLinks = (box: Running) =>
  box.linksMade() - (box.stderr.split("lost the link").length - 1) === 2;

const linksOf = (boxes: readonly Running[]) => boxes.reduce((sum, box) => sum + box.linksMade(), 0);

Deno.test({
  name: "Gobby serves programs on all hosts while a link is silent, in both directions and in one",
  ignore: fault !== undefined,
}, async () => {
  await using stack = new AsyncDisposableStack();
  // In memory, since a busy disk would hold the boxes up.
  const folder = Deno.makeTempDirSync({ dir: "/dev/shm", prefix: "ovid-test-" });
  stack.defer(() => Deno.remove(folder, { recursive: true }));
  const lan = stack.use(new Lan(3));
  const addresses = [0, 1, 2].map((host) => `${lan.address(host)}:5041`);
  const grid = join(folder, "grid.json");
  const agents = { locks: { type: "gobby", boxes: addresses } };
  const security = { ca: "keys/ca.crt", cert: "keys/{name}.crt", key: "keys/{name}.key" };
  Deno.writeTextFileSync(grid, JSON.stringify({ agents, security }));
  assertEquals((await ovid(["keys", grid])).code, 0);
  const boxes = addresses.map((box, host) => {
    return stack.use(lan.run(host, ovidCommand(["box", grid, box, "--new", "--supervised"])));
  });
  const servers = Object.fromEntries(addresses.map((box, host) => [`locks/s${host + 1}`, box]));
  const programs = Object.entries(servers).map(([server, box], host) => {
    // One client reaches only the server beside it, the other may choose.
    const clients = [{ [server]: box }, servers].map((each) => JSON.stringify(each));
    return stack.use(
      lan.run(host, programCommand(steadyClient, [join(folder, "keys"), ...clients])),
    );
  });
  await eventually("all programs to be served", () => programs.every(isServed), 60_000);
  // A group serves before the link between its followers is up.
  await eventually("all boxes to be linked", () => boxes.every(hasBothLinks), 60_000);
  const master = Object.keys(servers).indexOf(printed(programs[0] as Running)[0].master);
  const other = (master + 1) % 3;

  const breaks: number[] = [];
  for (const ways of [[[master, other], [other, master]], [[master, other]]] as const) {
    const links = linksOf(boxes);
    breaks.push(Date.now());
    const ends = ways.map(([from, to]) => lan.silence(from, to));
    await pause(silentMs);
    for (const end of ends) end();
    await eventually("both to be linked again", () => linksOf(boxes) >= links + 2, 20_000);
    assertEquals(linksOf(boxes), links + 2, boxes.map(({ stderr }) => stderr).join("\n"));
    // A server that returns must not upset the others.
    await pause(1000);
  }
  for (const program of programs) await program.endInput();
  for (const program of programs) assertEquals((await program.end()).code, 0, program.stderr);
  const longest = { first: longMs, later: longMs };
  for (const { at, ms = 0 } of programs.flatMap(printed)) {
    const isFirst = breaks.some((since) => at + ms > since && at < since + firstMs);
    const when = isFirst ? "first" : "later";
    longest[when] = Math.max(longest[when], ms);
  }
  console.log(`Puts took at most ${longest.first} ms at first, and ${longest.later} ms later`);
  assertLess(Math.max(longest.first, longest.later), silentMs / 2, "a put waited for the link");
  assertInTime("A put after the break", longest.first, firstMs);
  assertInTime("A later put", longest.later, 500);
});
