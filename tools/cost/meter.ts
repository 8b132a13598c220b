// Keeps the time of one grid, and reads the probes in its processes. Activity processes may come and go at any time.

import { createServer, type Server, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { TestClock } from "../../tests/rigs/clock.ts";
import { type Clock, systemClock } from "../../transport/clock.ts";
import type { CostReading, ProbeCommand } from "./probe/protocol.ts";

const tickMs = 10;

export class CostMeter implements Disposable {
  readonly #time = new TestClock();
  readonly #server: Server;
  /** Each probe's socket, with the callbacks of its unanswered commands, oldest first. */
  readonly #probes = new Map<Socket, ((answer: CostReading | null) => void)[]>();
  #turnover = 0;

  /** The clock of the grid's clients. As in a probe, a timer of no length needs no tick. */
  readonly clock: Clock = {
    now: () => this.#time.now(),
    wallNow: () => this.#time.wallNow(),
    startTimer: (ms, act) => (ms > 0 ? this.#time : systemClock).startTimer(ms, act),
  };

  constructor(port: number) {
    this.#server = createServer({ noDelay: true }, (socket) => this.#accept(socket));
    this.#server.listen(port, "127.0.0.1");
  }

  /** How often a process has started or ended. */
  get turnover(): number {
    return this.#turnover;
  }

  /** Moves all clocks on, by 10 ms for each tick. */
  async tick(count = 1): Promise<void> {
    for (let tick = 0; tick < count; tick++) {
      this.#time.stall(tickMs);
      await Promise.all(this.#probes.keys().map((socket) => this.#tellTime(socket)));
      this.#time.fireOverdue();
    }
  }

  /** One reading for each process. A probe begins to measure at its first reading. */
  async read(): Promise<CostReading[]> {
    const answers = this.#probes.keys().map((socket) => this.#ask(socket, { type: "read" }));
    return (await Promise.all(answers)).filter((answer) => answer !== null);
  }

  /** Each probe then ends its process. */
  [Symbol.dispose](): void {
    this.#server.close();
    for (const socket of this.#probes.keys()) socket.destroy();
  }

  #accept(socket: Socket): void {
    const waiting = this.#probes.getOrInsert(socket, []);
    this.#turnover++;
    createInterface(socket)
      .on("line", (line) => waiting.shift()?.(JSON.parse(line)))
      .on("error", () => socket.destroy());
    socket.on("error", () => socket.destroy()).on("close", () => {
      this.#probes.delete(socket);
      this.#turnover++;
      for (const answer of waiting) answer(null);
    });
    void this.#tellTime(socket);
  }

  #tellTime(socket: Socket): Promise<unknown> {
    return this.#ask(socket, {
      type: "tick",
      now: this.clock.now(),
      wallNow: this.clock.wallNow(),
    });
  }

  #ask(socket: Socket, command: ProbeCommand): Promise<CostReading | null> {
    socket.write(`${JSON.stringify(command)}\n`);
    return new Promise((resolve) => this.#probes.get(socket)?.push(resolve));
  }
}
