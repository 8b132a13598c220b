// `ovid lab`: runs one server of a lab. It is a box whose agent uses the master's connection as its
// terminal.

import { join } from "@std/path";
import { ignoreBoxData } from "../../admin/git/ignore_data.ts";
import type { Box } from "../../box/box.ts";
import { TextWriter } from "../../box/devices/devices.ts";
import { openJournal } from "../../box/journal/journal.ts";
import { memoryJournal } from "../../box/journal/memory.ts";
import type { AgentId } from "../../core/id.ts";
import { addressError } from "../../transport/address.ts";
import { tcp } from "../../transport/tcp.ts";
import { type Command, givenByUser, wholeNumber } from "../shell/command.ts";
import { labServer, ownLabs } from "./lab_servers.ts";
import { logFormatFlag, openLog, readLogFormat } from "../shell/log.ts";
import { runBox } from "../box/one_box.ts";
import { parentOf } from "../box/parent_input.ts";
import { nameService } from "../box/telemetry.ts";
import { readLines, standardInput } from "../shell/terminal.ts";

export const command: Command = {
  name: "lab",
  synopsis: "LAB SERVER... PORT",
  doc:
    `ovid grade can run the scripts of these labs, and this server passes them. It takes the commands of a master on PORT of
this machine. The labs, and the arguments of their servers:

${Object.entries(ownLabs).map(([name, { synopsis }]) => `  ${name} ${synopsis}`).join("\n")}`,
  operands: [2, 10],
  words: Object.keys(ownLabs),
  flags: {
    "--base-port PORT": "Port of the first server for links between servers; default 20000",
    "--data FOLDER": "Folder for what must survive a crash; without it, a server starts anew",
    "--debug": "Log debug notes",
    ...logFormatFlag,
    // Hidden: ends the server when standard input closes.
    "--supervised": "",
  },
  examples: {
    "ovid lab chat 0 3 10000": {
      doc: "The first of three servers of a replicated chat",
      serves: "up, seed",
    },
  },
  async run(call) {
    const port = wholeNumber("PORT", call.operands.at(-1) ?? "", 1, 65535);
    const basePort = call.integer("base-port", 1, 65535) ?? 20_000;
    const words = call.operands.slice(0, -1);
    const { agent, args, ...server } = givenByUser(() => labServer(words, basePort));
    nameService(agent);
    const log = openLog({ debug: call.has("debug"), format: readLogFormat(call), name: agent });
    const folder = call.value("data");
    const master = new MasterTerminal(port, agent);
    const journal = folder === undefined
      ? memoryJournal()
      : await openJournal(join(folder, "journal"));
    if (folder !== undefined) ignoreBoxData(folder);
    return await runBox({
      ...server,
      transport: tcp,
      journal,
      out: new TextWriter((bytes) => master.write(bytes)),
      log,
      debug: call.has("debug"),
    }, {
      parent: parentOf(call),
      about: `masters on port ${port}`,
      beside(box) {
        box.deviceEvent(agent, { device: "terminal", event: { type: "line", text: args } });
        return master.serve(box);
      },
    });
  },
};

/**
 * The port through which a master sends commands to an agent and reads its output. Output goes to
 * the latest connection.
 */
class MasterTerminal {
  readonly #port: number;
  readonly #agent: AgentId;
  /** The masters' connections, oldest first. A half-closed one stays, since it may still read. */
  readonly #masters = new Set<Deno.TcpConn>();

  constructor(port: number, agent: AgentId) {
    this.#port = port;
    this.#agent = agent;
  }

  /** Writes some of the bytes, and returns how many. Without a master, they are dropped. */
  async write(bytes: Uint8Array): Promise<number> {
    return await [...this.#masters].at(-1)?.write(bytes).catch(() => undefined) ?? bytes.length;
  }

  serve(box: Box): AsyncDisposable {
    const hostname = "127.0.0.1";
    let listener: Deno.TcpListener;
    try {
      listener = Deno.listen({ hostname, port: this.#port });
    } catch (error) {
      throw addressError("listen on", `${hostname}:${this.#port}`, error);
    }
    const served = this.#accept(listener, box);
    return {
      [Symbol.asyncDispose]: async () => {
        listener.close();
        for (const master of this.#masters) this.#end(master);
        await served;
      },
    };
  }

  async #accept(listener: Deno.TcpListener, box: Box): Promise<void> {
    const reading: Promise<void>[] = [];
    for await (const connection of listener) {
      connection.setNoDelay();
      this.#masters.add(connection);
      reading.push(this.#read(connection, box));
    }
    await Promise.all(reading);
  }

  async #read(connection: Deno.TcpConn, box: Box): Promise<void> {
    try {
      for await (const text of readLines(standardInput(connection))) {
        box.deviceEvent(this.#agent, { device: "terminal", event: { type: "line", text } });
      }
    } catch {
      // The master has disconnected, or has sent invalid text.
      this.#end(connection);
    }
  }

  #end(master: Deno.TcpConn): void {
    if (this.#masters.delete(master)) master.close();
  }
}
