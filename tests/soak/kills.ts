// Kills the box that runs an agent, again and again, while clients count with it. No answer may contradict another, the
// next box must take over soon, and all replicas must be equal in the end.
//
//   deno run -A tests/soak/kills.ts                100 kills under 16 clients
//   deno run -A tests/soak/kills.ts 10 4           10 kills under 4 clients
//   deno run -A tests/soak/kills.ts 10 4 SIGTERM   the boxes are stopped, and may hand over
//
// Exit codes: 0 all was well, 1 something was not.

import { assert, assertEquals } from "@std/assert";
import { journalResult } from "../../agents/replicated/protocol.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { type AgentId, agentId } from "../../core/id.ts";
import { seededRandom } from "../../core/random.ts";
import { GroupClient } from "../../client/group_client.ts";
import { ClientLink } from "../../client/link.ts";
import { counterModel } from "../../sim/checker/model.ts";
import { tcp } from "../../transport/tcp.ts";
import { eventually } from "../eventually.ts";
import { Load } from "../e2e/shared/load.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";

const waitMs = 120_000;

/** The target for the median time without service. */
const medianMsMax = 300;

/** How long a client waits for an answer before it asks another box. */
const retryMs = 50;

/** A program that asks one question at a time, by whichever box it can reach, until it is answered. */
export class Client implements AsyncDisposable {
  readonly id: AgentId = agentId(`client-${crypto.randomUUID()}`);
  readonly #links: ClientLink[];
  readonly #up = new Set<ClientLink>();
  #take: (message: AnyMessage) => void = () => {};

  constructor(boxes: readonly string[]) {
    this.#links = boxes.map((address, number) => {
      const link: ClientLink = new ClientLink({
        ...{ transport: tcp, address, client: this.id, random: seededRandom(BigInt(number)) },
        receive: ({ message }) => this.#take(message),
        up: () => void this.#up.add(link),
        down: () => void this.#up.delete(link),
      });
      return link;
    });
  }

  /** Asks until `isAnswer` accepts an answer. */
  async ask(
    to: string,
    message: AnyMessage,
    isAnswer: (message: AnyMessage) => boolean,
  ): Promise<AnyMessage> {
    let tries = 0;
    const send = () => {
      const links = [...this.#up];
      links[tries++ % links.length]?.send({ from: this.id, to: agentId(to), message });
    };
    const { promise, resolve } = Promise.withResolvers<AnyMessage>();
    this.#take = (answer) => {
      if (isAnswer(answer)) resolve(answer);
    };
    send();
    const timer = setInterval(send, retryMs);
    const answer = await promise;
    clearInterval(timer);
    return answer;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#links.map((link) => link.close()));
  }
}

/** A load on the agent `counter`. */
export class Service extends Load {
  constructor() {
    super({ answersMin: 100, withinMs: waitMs });
  }

  /** Adds one amount after the other. */
  count(client: Client): Promise<void> {
    return this.addClient((turn) => {
      const id = turn + 1;
      const amount = 1 + id % 9;
      const message = { type: "add", id, amount };
      return {
        operation: { kind: "add", amount },
        async send() {
          const { total = null } = await client.ask("counter", message, (each) => each.id === id);
          return { kind: "total", total };
        },
      };
    });
  }
}

/** What became of the kills. */
export interface Report {
  readonly answers: number;
  /** The longest time without an answer around each kill. */
  readonly outagesMs: readonly number[];
  /** How long each box took to end. */
  readonly endsMs: readonly number[];
}

/** See {@linkcode surviveKills}. */
export interface KillOptions {
  readonly kills: number;
  readonly clients: number;
  /** Whether each box that is killed loses its disk, too; default false. */
  readonly disks?: boolean;
  /** How the boxes are ended; default `SIGKILL`. */
  readonly signal?: Deno.Signal;
  readonly onKill?: (kill: number) => void;
}

/** Kills the box that runs the counter so many times. Throws if anything is not as it should be. */
export async function surviveKills(
  { kills, clients: clientCount, disks = false, signal = "SIGKILL", onKill }: KillOptions,
): Promise<Report> {
  await using site = new RealBoxes({ grid: "three.json", supervised: true });
  const boxes = site.addresses;
  site.workspace.copy("examples", "own_agent");
  site.writeFile(site.grid, { agents: { counter: { type: "./my_counter.ts", boxes } } });
  const homes = Object.fromEntries(boxes.map((box, index) => [`counter/r${index + 1}of3`, box]));

  site.startBoxes("--new");
  const group = site.adopt(new GroupClient({ replicas: homes }));
  const clients = Array.from({ length: clientCount }, () => site.adopt(new Client(boxes)));
  const service = new Service();
  for (const client of clients) service.count(client);
  await service.goesOn("at first");

  const outagesMs: number[] = [];
  const endsMs: number[] = [];
  for (let kill = 1; kill <= kills; kill++) {
    onKill?.(kill);
    const { primary } = await group.members();
    const box = homes[primary];
    assert(box !== undefined);
    service.longestMs = 0;
    const begunAt = performance.now();
    await site.stop(box, signal);
    endsMs.push(Math.round(performance.now() - begunAt));
    if (disks) await site.loseDisk(box);
    await service.goesOn(`after kill ${kill}`);
    outagesMs.push(Math.round(service.longestMs));
    // The others know that this box is not new, even if its user says so.
    site.startBox(box, ...disks ? ["--new"] : []);
    const areThere = async () =>
      (await group.members()).replicas.every(({ state }) => state === "present");
    await eventually(`${box} to be back`, areThere, waitMs);
    await service.goesOn(`with ${box} again`);
  }

  await service.end();
  service.assertLinearizable(counterModel);
  await requireEqualJournals(Object.entries(homes));
  return { answers: service.answers, outagesMs, endsMs };
}

/** The state of a replica, as text. */
async function readJournal([replica, box]: readonly [string, string]): Promise<string> {
  await using client = new Client([box]);
  const question = { type: "look", id: 1, operation: { kind: "read" } };
  const answer = await client.ask(replica, question, (each) => (each.id ?? each.asked) === 1);
  assertEquals(answer.type, "looked", JSON.stringify(answer.why));
  const { term, snapshot } = journalResult.parse(answer.result);
  // The name of a replica that has no state yet equals no other text.
  return snapshot === undefined ? replica : JSON.stringify([term, snapshot]);
}

/** Waits until the replicas of an agent, each given with its box, hold the same state. */
export async function requireEqualJournals(homes: readonly [string, string][]): Promise<void> {
  const areEqual = async () => new Set(await Promise.all(homes.map(readJournal))).size === 1;
  await eventually("equal replicas", areEqual, waitMs);
}

/** The middle of some numbers. */
export function medianOf(numbers: readonly number[]): number {
  return numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)] ?? 0;
}

if (import.meta.main) {
  const [kills = "100", clients = "16", signal = "SIGKILL"] = Deno.args;
  const { answers, outagesMs, endsMs } = await surviveKills({
    ...{ kills: Number(kills), clients: Number(clients) },
    onKill: (kill) => console.error(`kill ${kill} of ${kills}`),
    signal: signal === "SIGTERM" ? signal : "SIGKILL",
  });
  const medianMs = medianOf(outagesMs);
  console.log(`${answers} answers, linearizable; ${kills} kills; all replicas are equal`);
  const verdict = medianMs <= medianMsMax ? "met" : "missed";
  console.log(
    `without service: median ${medianMs} ms, wanted at most ${medianMsMax} ms: ${verdict}; ` +
      `longest ${Math.max(...outagesMs)} ms`,
  );
  console.log(`  ${outagesMs.join(" ")}`);
  console.log(`the boxes ended within ${Math.max(...endsMs)} ms`);
  if (medianMs > medianMsMax) Deno.exit(1);
}
