// The replicated store on real processes: go-vsr's commands, and the client library on Node.

import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { OperationError } from "../../../core/messages/operation_error.ts";
import { eventually } from "../../eventually.ts";
import { bundleClient, runOnNode } from "../shared/node_support.ts";
import { ovid } from "../shared/support.ts";
import { Servers } from "./vr_support.ts";

Deno.test("ovid vr server and client serve go-vsr's commands, over a kill -9 of the primary", async () => {
  await using servers = new Servers(3);
  for (let id = 0; id < 3; id++) servers.start(id);
  const ask = (stdin: string, ...flags: string[]) =>
    ovid(["vr", "client", "-members", servers.members, ...flags], { stdin });
  const commands = [
    "GET abc",
    "SET abc 123",
    "GET abc",
    'SET q "a" \\b',
    "GET q",
    "DEL q",
    "DEL q",
  ];
  const first = await ask(
    [...commands, "CAS abc 1 2", "CAS abc 123 2", "CAS abc 2 123"].join("\n"),
  );
  assertEquals(
    first.stdout,
    [
      ...['""', '"123"', '"123"', '"\\"a\\" \\\\b"', '"\\"a\\" \\\\b"', '""', '""'],
      ...['"123"', '"2"', '"123"'],
    ].map((value) => `{"result": ${value}}\n`).join(""),
    first.stderr,
  );
  await servers.kill(0);
  const second = await ask("GET abc\nSET abc 4\n", "--full");
  assertEquals([second.stdout, second.code], [
    '{"kind":"value","value":"123"}\n{"kind":"stored"}\n',
    0,
  ]);
  servers.start(0);
  await servers.kill(1);
  const third = await ask("GET abc\n");
  assertEquals([third.stdout, third.code], ['{"result": "4"}\n', 0]);
  const anyHost = servers.members.replaceAll("127.0.0.1", "0.0.0.0");
  const fourth = await ovid(["vr", "client", "-members", anyHost], { stdin: "GET abc\n" });
  assertEquals(fourth.stdout, third.stdout);
  assertStringIncludes(fourth.stderr, "using 127.0.0.1 for 0.0.0.0");
  const bad = await ask("SING\n");
  assertEquals(bad.code, 1);
  assertStringIncludes(bad.stdout, '{"error": "expected GET KEY');
});

Deno.test("ovid vr server waits without its disk, and refuses flags that contradict", async () => {
  await using servers = new Servers(1);
  const server = servers.start(0);
  await eventually("its start", () => server.stderr.includes("up, seed"));
  await servers.kill(0);
  const [group = ""] = Array.from(
    Deno.readDirSync(servers.workspace.file(".ovid/vr")),
    ({ name }) => name,
  );
  await Deno.remove(servers.workspace.file(`.ovid/vr/${group}/0`), { recursive: true });
  const again = servers.start(0);
  await eventually("its warning", () => again.stderr.includes("has no data, and waits"));
  for (
    const args of [
      ["server", "--id", "0"],
      ["server", "--members", servers.members, "--id", "1"],
      ["server", "--members", servers.members, "--id", "0", "--port", "1"],
      ["server", "--members", "10.0.0.1:5000", "--id", "0"],
      ["server", "--members", servers.members, "--id", "0", "--at", "127.0.0.1:1=127.0.0.1:2"],
      ["server", "--members", servers.members, "--id", "0", "--at", servers.members],
      ["client", "--members", "nonsense"],
      ["sing", "--members", servers.members],
    ]
  ) {
    assertEquals((await ovid(["vr", ...args])).code, 2, args.join(" "));
  }
});

Deno.test("ovid vr server founds no second group in another folder, and rejoins on an empty one", async () => {
  await using servers = new Servers(3);
  for (let id = 0; id < 3; id++) servers.start(id);
  const ask = async (stdin: string) =>
    (await ovid(["vr", "client", "-members", servers.members], { stdin })).stdout;
  const value = '{"result": "1"}\n';
  assertEquals(await ask("SET a 1\n"), value);
  for (let id = 0; id < 3; id++) await servers.running[id].up();
  for (let id = 0; id < 3; id++) await servers.kill(id);
  const elsewhere = servers.workspace.file("elsewhere");
  for (const id of [0, 1]) servers.start(id, "--data", `${elsewhere}-new${id}`, "--new");
  await eventually("the wait", () => servers.running[0].stderr.includes("a new grid begins once"));

  // The two groups of an operator who insists stay apart.
  servers.start(2, "--data", `${elsewhere}-new2`);
  assertEquals(await ask("SET a 2\n"), '{"result": "2"}\n');
  await servers.kill(2);
  const third = servers.start(2);
  await eventually("the objection", () => third.stderr.includes("ignores all mail from"));
  await servers.kill(0);
  await servers.kill(1);

  Deno.mkdirSync(elsewhere);
  servers.start(0, "--data", elsewhere);
  servers.start(1);
  await eventually("a member", async () => (await servers.look(0))?.log?.commit > 0);
  await servers.kill(1);
  assertEquals(await ask("GET a\n"), value);

  // The server that has rejoined knows its group, too.
  await servers.kill(2);
  const other = servers.start(1, "--data", `${elsewhere}-new1`);
  await eventually("the objection", () => other.stderr.includes("ignores all mail from"));
});

Deno.test("cut links are cut: a group without any does nothing, and goes on when they are whole again", async () => {
  await using servers = new Servers(3);
  for (let id = 0; id < 3; id++) servers.start(id);
  await using client = servers.client();
  const put = { kind: "put", key: "a", value: "1" };
  assertEquals(await client.invoke(put), { kind: "stored" });
  const heal = [servers.cut(0, 1), servers.cut(0, 2), servers.cut(1, 2)];
  await using hasty = servers.client(1000);
  await assertRejects(() => hasty.invoke(put), OperationError);
  for (const mend of heal) mend();
  assertEquals(await client.invoke(put), { kind: "stored" });
});

Deno.test("the client library, bundled, works from Node", async () => {
  await using servers = new Servers(3);
  for (let id = 0; id < 3; id++) servers.start(id);
  await bundleClient(servers.workspace);
  const replicas = JSON.stringify(
    Object.fromEntries(servers.ports.map((port, id) => [`r${id}`, `127.0.0.1:${port}`])),
  );
  const { code, stdout, stderr } = await runOnNode(
    servers.workspace,
    `
    import { GroupClient, KvClient } from "./client.mjs";
    const group = new GroupClient({ replicas: ${replicas} });
    const store = new KvClient(group);
    await store.put("from", "node");
    console.log(await store.get("from"), await store.compareAndSwap("from", "x", "y"));
    await group.close();
  `,
  );
  assertEquals([stdout, code], ["node false\n", 0], stderr);
});

Deno.test("ovid vr server begins empty again with --new, and refuses that on its data", async () => {
  await using servers = new Servers(1);
  const ask = async (stdin: string) =>
    (await ovid(["vr", "client", "-members", servers.members], { stdin })).stdout;
  await servers.start(0).up();
  await ask("SET a 1\n");
  await servers.kill(0);
  assertEquals((await servers.start(0, "--new").end()).code, 2);
  Deno.removeSync(servers.workspace.file(".ovid"), { recursive: true });
  await servers.start(0, "--new").up();
  assertEquals(await ask("CAS a 1 2\nGET a\n").then((text) => text.includes("2")), false);
});
