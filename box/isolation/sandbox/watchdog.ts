// The process of a sandbox. This thread keeps the worker that runs the plugin, and passes requests in and answers out.
// It ends the process when a request takes too much time or memory, or when the box is gone. It never runs the plugin's
// code, so the plugin cannot stop it from doing so.

import { LineDecoder } from "../../../transport/lines.ts";
import { textLengthMax } from "./protocol.ts";

export interface WatchdogOptions {
  /** The module of the worker, `sandbox/worker.ts`. */
  readonly worker: URL;
  readonly input: ReadableStream<Uint8Array>;
  readonly output: { writeSync(bytes: Uint8Array): number };
  /** The memory limit of the process, in bytes. */
  readonly memoryBytesMax: number;
}

/** How long after its time limit a worker may take to report that it has interrupted a handler. */
export const graceMs = 500;

/** The longest request of the box: it may contain an agent's whole durable state. */
const requestBytesMax = 2 ** 30;
const lookEveryMs = 20;
const pingEveryMs = 2000;

/** The watchdog's own request to an idle worker, and the worker's answer: see {@linkcode Watchdog}. */
export const ping = "ping";
export const pong = "pong";

/** Runs a sandbox until its input ends or its worker must be stopped. The process then ends, and the worker with it. */
export async function watchSandbox(options: WatchdogOptions): Promise<void> {
  const watchdog = new Watchdog(options);
  const gone = readRequests(options.input, (line) => watchdog.ask(line)).then(() => undefined);
  const text = await Promise.race([watchdog.over, gone]);
  watchdog.close();
  if (text !== undefined) watchdog.say(JSON.stringify({ dead: text.slice(0, textLengthMax) }));
}

/** Watches one worker, also while it is idle: the plugin's code might keep running forever. */
class Watchdog {
  readonly #options: WatchdogOptions;
  readonly #worker: Worker;
  readonly #over = Promise.withResolvers<string>();
  /** Why the process must end. */
  readonly over: Promise<string> = this.#over.promise;
  readonly #timer: ReturnType<typeof setInterval>;
  /** The request that the worker has not answered yet; undefined while it is idle. */
  #asked: { readonly text: string; readonly until: number } | undefined;
  /** The box's next request, if the worker is still answering a ping. */
  #next: string | undefined;
  #ms = 0;
  #idleSince = performance.now();

  constructor(options: WatchdogOptions) {
    this.#options = options;
    this.#worker = new Worker(options.worker, { type: "module" });
    this.#worker.onerror = (event) => {
      event.preventDefault();
      this.#over.resolve(`Its code threw outside a handler: ${event.message}`);
    };
    this.#worker.onmessage = ({ data }) => this.#takeAnswer(data);
    this.#timer = setInterval(() => this.#checkLimits(), lookEveryMs);
  }

  /** Passes a request on. The line starts with the milliseconds that the request may take. */
  ask(line: string): void {
    const space = line.indexOf(" ");
    this.#ms = Number(line.slice(0, space));
    const text = line.slice(space + 1);
    if (this.#asked === undefined) this.#post(text);
    else this.#next = text;
  }

  say(line: string): void {
    const bytes = new TextEncoder().encode(`${line}\n`);
    for (let rest = bytes; rest.length > 0;) {
      rest = rest.subarray(this.#options.output.writeSync(rest));
    }
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #post(text: string): void {
    this.#asked = { text, until: performance.now() + this.#ms + graceMs };
    this.#worker.postMessage(text);
  }

  #takeAnswer(answer: unknown): void {
    const asked = this.#asked;
    const isAnswer = typeof answer === "string" && !/[\r\n]/.test(answer) &&
      asked !== undefined && (asked.text === ping) === (answer === pong);
    if (!isAnswer) return this.#over.resolve("It sent an unexpected message");
    this.#asked = undefined;
    this.#idleSince = performance.now();
    if (answer !== pong) this.say(answer);
    const next = this.#next;
    this.#next = undefined;
    if (next !== undefined) this.#post(next);
  }

  #checkLimits(): void {
    const now = performance.now();
    if (this.#asked === undefined) {
      // No code of the plugin runs before the first request.
      if (this.#ms > 0 && now > this.#idleSince + pingEveryMs) this.#post(ping);
      return;
    }
    const { memoryBytesMax } = this.#options;
    if (now > this.#asked.until) this.#over.resolve(`It did not return within ${this.#ms} ms`);
    else if (Deno.memoryUsage().rss > memoryBytesMax) {
      this.#over.resolve(`It took more than ${memoryBytesMax >> 20} MB`);
    }
  }
}

async function readRequests(
  input: ReadableStream<Uint8Array>,
  ask: (line: string) => void,
): Promise<void> {
  const decoder = new LineDecoder(requestBytesMax);
  for await (const bytes of input) {
    const { lines, problem } = decoder.push(bytes);
    for (const line of lines) ask(line);
    if (problem !== undefined) throw new SyntaxError(`Cannot read a request: ${problem}`);
  }
}
