// What the releases stored opens whole. data_write.ts has made the data, and noted what the releases said of them.

import { assert, assertEquals, assertNotEquals, assertStringIncludes } from "@std/assert";
import { fromFileUrl, join } from "@std/path";
import { builtIns } from "../../agents/registry.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { Box } from "../../box/box.ts";
import { TextWriter } from "../../box/devices/devices.ts";
import { realFiles } from "../../box/journal/files.ts";
import { openJournal } from "../../box/journal/journal.ts";
import { readData } from "../../box/journal/recovery.ts";
import { dataFolder } from "../../box/admin/folders.ts";
import { checkData } from "../../cli/project/check_data.ts";
import * as library from "../../client/mod.ts";
import { finish } from "../../core/data/capture.ts";
import { AgentInstance } from "../../core/host/instance.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { builtInServices } from "../../core/config/service.ts";
import { MemoryNetwork } from "../../transport/memory.ts";
import { eventually } from "../eventually.ts";
import { readArchive, writeFiles } from "./data_archive.ts";
import { connect, digestOfDurable, gridOf, read, write } from "./data_grid.ts";
import scribe from "./data_scribe.ts";
import votes from "./data_votes.ts";

/** A grid file, and the data of an archive beside it. */
function unpack(name: string, into = ".ovid/grid") {
  const archive = readArchive(name);
  const folder = Deno.makeTempDirSync({ prefix: "ovid-releases-" });
  const [file, data] = [join(folder, "grid.json"), join(folder, into)];
  const text = JSON.stringify(gridOf(archive.site));
  Deno.writeTextFileSync(file, text);
  writeFiles(data, archive.files);
  const { grid, problems } = parseGrid(text, file, { services: builtInServices });
  assert(grid !== undefined, JSON.stringify(problems));
  const own = new Map([...builtIns, ["./data_scribe.ts", scribe], ["./data_votes.ts", votes]]);
  return {
    ...{ archive, folder, file, data, grid, definitions: withParts(own, grid) },
    journalOf: (box: typeof grid.boxes[number]) => join(dataFolder(file, box), "journal"),
    [Symbol.dispose]: () => Deno.removeSync(folder, { recursive: true }),
  };
}

type Unpacked = ReturnType<typeof unpack>;

async function start({ grid, definitions, journalOf }: Unpacked, transport: MemoryNetwork) {
  let printed = "";
  const out = new TextWriter((bytes) => {
    printed += new TextDecoder().decode(bytes);
    return Promise.resolve(bytes.length);
  });
  const errors: string[] = [];
  const log = { debug() {}, info() {}, warn() {}, error: (text: string) => void errors.push(text) };
  const boxes = await Promise.all(grid.boxes.map(async (box) => {
    const journal = await openJournal(journalOf(box));
    return await Box.start({
      box,
      grid,
      definitions,
      transport,
      journal,
      out,
      log,
      seed: 1n,
      interactive: false,
    });
  }));
  return {
    printed: () => eventually("a report", () => /report .*\n/.test(printed)).then(() => printed),
    async [Symbol.asyncDispose]() {
      await Promise.all(boxes.map((box) => box.close()));
      assertEquals(errors, []);
    },
  };
}

async function faultsOf(unpacked: Unpacked): Promise<string[]> {
  return (await checkData(unpacked.data, unpacked)).flatMap(({ fault }) => fault ?? []);
}

/** Reads the data, writes more, and reads again after a restart. */
async function goOn(unpacked: Unpacked, expected: Awaited<ReturnType<typeof read>>): Promise<void> {
  const transport = new MemoryNetwork();
  await using stack = new AsyncDisposableStack();
  const first = stack.use(await start(unpacked, transport));
  const clients = connect(library, unpacked.archive.site, { transport });
  try {
    assertEquals(await read(clients, first.printed), expected);
    for (const { key, value } of expected.gobby.locks > 0 ? expected.gobby.entries : []) {
      if (!key.startsWith("token/")) continue;
      const fence = { key: key.slice("token/".length), token: Number(value) };
      await clients.gobby.put("fenced", key, { fence });
    }
    await write(clients, 3);
    const written = await read(clients, first.printed);
    await first[Symbol.asyncDispose]();
    const second = stack.use(await start(unpacked, transport));
    assertEquals(await read(clients, second.printed), written);
  } finally {
    await clients.close();
  }
}

const whole = ["dc2de9db", "3777d019"].flatMap((
  release,
) => [`${release}_journal`, `${release}_snapshot`]);

for (const name of [...whole, "both_continued", "both_only_read"]) {
  Deno.test(`the data of ${name} open whole, take more writes, and open again`, async () => {
    using unpacked = unpack(name);
    const { expected, lost } = unpacked.archive;
    if (name === "both_only_read") assertNotEquals(lost.gobby, expected.gobby);
    assertEquals(await faultsOf(unpacked), []);
    await goOn(unpacked, expected);
  });
}

Deno.test("a backup of 3777d019 is restored whole, without its sessions", async () => {
  using unpacked = unpack("3777d019_backup", "backup");
  const { folder, file, data, archive: { expected } } = unpacked;
  assertEquals(await faultsOf(unpacked), []);
  const pathOf = (name: string) => fromFileUrl(new URL(name, import.meta.url));
  for (const name of ["data_scribe.ts", "data_votes.ts"]) {
    Deno.copyFileSync(pathOf(name), join(folder, name));
  }
  const { success, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "-A", "--no-check", pathOf("../../cli/main.ts"), "restore", file, data],
  }).output();
  assert(success, new TextDecoder().decode(stderr));
  await goOn(unpacked, { ...expected, gobby: { ...expected.gobby, sessions: 0, locks: 0 } });
});

Deno.test("ovid check --data refuses a Gobby in which 3777d019 has written over lost writes", async () => {
  using unpacked = unpack("both_forked");
  const faults = await faultsOf(unpacked);
  assertEquals(faults.length, 3);
  for (const fault of faults) {
    assertStringIncludes(fault, 'key "balance/1"');
    assertStringIncludes(fault, "ovid gobby GRID snapshot FILE");
  }
});

// If this fails, do not write the data again: raise the agent's version, and write its upgrade().
for (const name of whole) {
  Deno.test(`each built-in agent builds from ${name} the state that the release did`, async () => {
    using unpacked = unpack(name);
    const { grid, definitions, journalOf, archive: { replayed } } = unpacked;
    const types = new Set<string>();
    for (const box of grid.boxes) {
      for (const [id, image] of await readData(realFiles, journalOf(box))) {
        const entry = grid.agents.get(id);
        const definition = definitions.get(entry?.type ?? "");
        if (entry === undefined || definition === undefined || replayed[id] === undefined) continue;
        const instance = new AgentInstance(entry, definition, () => 0);
        finish(instance.rebuild(image));
        types.add(entry.type);
        if (definition.version !== replayed[id].version) continue;
        assertEquals(digestOfDurable(Object(instance.state).durable), replayed[id].digest, id);
      }
    }
    const durable = [...builtIns.values()].filter(({ durable }) => durable !== undefined);
    assertEquals(types, new Set(durable.map(({ type }) => type)));
  });
}
