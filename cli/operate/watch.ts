// `ovid watch`: a page that shows a running grid. Its address has a secret, so that no other user of this machine and no
// other page can read the messages of the grid, or kill its boxes.

import { isSame } from "../../agents/http/guard.ts";
import { processSpace } from "../../box/tracing.ts";
import type { BoxId } from "../../core/id.ts";
import { bundleForBrowser, htmlPage, programs } from "../../sim/viewer/page.ts";
import type { Told } from "../../sim/viewer/live.ts";
import { homesOf } from "../../sim/viewer/trace.ts";
import type { Transport } from "../../transport/transport.ts";
import { clientFlags, readAddresses } from "../grid/addresses.ts";
import { type Call, type Command, UsageError } from "../shell/command.ts";
import { gridFlags, refused } from "../grid/file.ts";
import { readRunningFile } from "../grid/later.ts";
import { answerPage, pageFlag, servePages } from "../shell/page_server.ts";
import { provingSecret } from "../grid/secret.ts";
import { openClientTransport } from "../grid/security.ts";
import { passSandbox, sandboxFlags } from "../grid/sandbox.ts";
import { readTraced, traceBox } from "./trace.ts";
import type { StartedBox } from "../../box/devices/processes.ts";
import { messageOf } from "../../core/error.ts";
import { starterOf } from "../box/child_box.ts";

/** How much may wait for a page, in bytes. A page that reads too slowly is disconnected, and begins anew. */
const waitingBytesMax = 16 << 20;

export const command: Command = {
  name: "watch",
  synopsis: "GRID",
  doc:
    `Prints the address of a page on this machine. It shows the boxes of the grid, their messages as they are delivered, and
the state of each agent. An agent with "boxes" has its own name, state and messages; "Show internals" adds its replicas
and their heartbeats. Boxes may start later, end and return. Boxes on other machines are shown if the grid has
"security".

With --control the page can also kill, pause and start boxes on this machine. It starts a box as ovid box GRID BOX does,
with the flags of this command. Such a box ends together with this command.`,
  operands: [1, 1],
  flags: {
    "--control": "Let the page kill, pause and start boxes",
    ...pageFlag,
    ...clientFlags,
    ...gridFlags,
    ...sandboxFlags,
  },
  examples: {
    "ovid watch examples/survivor/grid.json --control": {
      doc: "Kill the leader of a replicated counter",
      serves: "http://",
      beside: ["ovid box examples/survivor/grid.json --new"],
    },
  },
  async run(call) {
    const [path = ""] = call.operands;
    const mayControl = call.has("control");
    if (!mayControl && passSandbox(call).length > 0) {
      throw new UsageError("Cannot use --sandbox without --control, which starts boxes");
    }
    const { grid, problems } = await readRunningFile(path, call, false);
    if (grid === undefined) throw refused("watch", path, problems);
    const addresses = readAddresses(call, grid);
    const homes = homesOf(grid);
    // The state of a service says more than that of the gateway in front of it.
    const subject = Object.keys(homes.actors ?? {})[0] ??
      grid.agents.values().find(({ type }) => type !== "gateway")?.id ?? "";
    const program = await bundleForBrowser(`import ${JSON.stringify(programs.watch.href)}`);
    const page = htmlPage({
      title: `${path} - ovid watch`,
      without: `\`ovid trace ${path}\` prints the messages of the grid as text.`,
      script: `const ovidWatch = ${
        JSON.stringify({ grid: path, homes, subject, mayControl })
      };\n${program}`,
    });
    const transport = provingSecret(await openClientTransport(grid, call), grid, call);
    await using supervisor = new BoxSupervisor(path, call);
    const token = crypto.randomUUID();
    return await servePages(call, `/${token}/`, async ({ method, url }) => {
      const [, given = "", what, act = "", name = ""] = new URL(url).pathname.split("/");
      if (!isSame(given, token)) return new Response("The address is incomplete", { status: 403 });
      if (what === "") return await answerPage(Promise.resolve(page));
      if (what === "events") {
        const headers = {
          "content-type": "text/event-stream",
          // An editor that forwards the port to another machine may compress, and so hold back events.
          "cache-control": "no-store, no-transform",
        };
        return new Response(follow({ transport, addresses }, supervisor), { headers });
      }
      const box = grid.boxes.find((each) => encodeURIComponent(each) === name);
      if (what !== "act" || method !== "POST" || !mayControl || box === undefined) {
        return new Response(null, { status: 404 });
      }
      const problem = supervisor.act(act, box);
      return new Response(problem ?? null, { status: problem === undefined ? 204 : 409 });
    });
  },
};

/** What happens in a grid, as server-sent events, until the page is closed. */
function follow(
  { transport, addresses }: {
    readonly transport: Transport;
    readonly addresses: ReadonlyMap<BoxId, string>;
  },
  supervisor: BoxSupervisor,
): ReadableStream<Uint8Array> {
  const encoder = new TextEncoder();
  const closing = new AsyncDisposableStack();
  const begin = (controller: ReadableStreamDefaultController<Uint8Array>) => {
    const tell = (told: Told) => {
      if (closing.disposed) return;
      controller.enqueue(encoder.encode(`data: ${JSON.stringify(told)}\n\n`));
      // Writing to a page that is gone cancels the stream at once.
      if (closing.disposed || (controller.desiredSize ?? 0) > 0) return;
      controller.close();
      closing.disposeAsync();
    };
    closing.use(supervisor.follow(tell));
    for (const [box, address] of addresses) {
      const link = traceBox({ transport, address, boxes: addresses.values() }, {
        trace: {},
        states: true,
      }, {
        up: () => tell({ kind: "up", box, at: Date.now() }),
        down(why) {
          // The page is gone, not the box, which other pages may still control.
          if (closing.disposed) return;
          supervisor.gone(box);
          tell({ kind: "down", box, at: Date.now(), why });
        },
        receive(message) {
          const { type, agent, state, own, process, space } = message;
          const traced = readTraced(message);
          if (traced !== undefined) return tell({ at: Date.now(), ...traced, box });
          if (type === "trace_box" && typeof process === "number" && space === processSpace()) {
            supervisor.came(box, process);
          }
          if (type !== "trace_state" || typeof agent !== "string") return;
          const states = { state: String(state), own: typeof own === "string" ? own : undefined };
          tell({ kind: "state", box, at: Date.now(), agent, ...states });
        },
      });
      closing.defer(() => link.close());
    }
  };
  return new ReadableStream({
    start: begin,
    cancel: () => closing.disposeAsync(),
  }, new ByteLengthQueuingStrategy({ highWaterMark: waitingBytesMax }));
}

const signals = { kill: "SIGKILL", pause: "SIGSTOP", resume: "SIGCONT" } as const;

/** Kills, pauses and starts the boxes of a grid on this machine, for the page of `ovid watch`. */
export class BoxSupervisor implements AsyncDisposable {
  readonly #starter: ReturnType<typeof starterOf>;
  /** The processes of the boxes that are linked or paused. */
  readonly #processes = new Map<BoxId, number>();
  readonly #paused = new Set<BoxId>();
  readonly #started = new Map<BoxId, StartedBox>();
  readonly #followers = new Set<(told: Told) => void>();

  constructor(path: string, call: Call) {
    this.#starter = starterOf(path, call);
  }

  /** A box has said which process it is. */
  came(box: BoxId, process: number): void {
    this.#processes.set(box, process);
  }

  /** A box does not answer. */
  gone(box: BoxId): void {
    // The number may soon be that of another process; but one that stands still keeps it.
    if (!this.#paused.has(box)) this.#processes.delete(box);
  }

  /** Tells which boxes stand still, now and later. */
  follow(tell: (told: Told) => void): Disposable {
    this.#followers.add(tell);
    for (const box of this.#paused) tell({ kind: "pause", box, at: Date.now() });
    return { [Symbol.dispose]: () => this.#followers.delete(tell) };
  }

  /** Does something to a box. Returns the reason if it cannot. */
  act(act: string, box: BoxId): string | undefined {
    try {
      if (act === "start") return this.#start(box);
      if (act !== "kill" && act !== "pause" && act !== "resume") return `Cannot ${act} a box`;
      const process = this.#processes.get(box);
      if (process === undefined) {
        return `Cannot ${act} ${box}: it does not answer, or runs elsewhere`;
      }
      Deno.kill(process, signals[act]);
      // The system may give its number to another process.
      if (act === "kill") this.#processes.delete(box);
    } catch (error) {
      return `Cannot ${act} ${box}: ${messageOf(error)}`;
    }
    if (act === "pause") this.#paused.add(box);
    else if (!this.#paused.delete(box)) return undefined;
    const kind = act === "pause" ? "pause" : "resume";
    for (const tell of this.#followers) tell({ kind, box, at: Date.now() });
    return undefined;
  }

  #start(box: BoxId): string | undefined {
    if (this.#started.has(box)) return `${box} is starting`;
    const started = this.#starter.start(box, { loss: 0 });
    this.#started.set(box, started);
    started.ended.then(() => this.#started.delete(box));
    return undefined;
  }

  /** Lets paused boxes go on, and ends those that it has started. */
  async [Symbol.asyncDispose](): Promise<void> {
    for (const box of this.#paused) this.act("resume", box);
    await Promise.all(Array.from(this.#started.values(), (started) => started.stop()));
  }
}
