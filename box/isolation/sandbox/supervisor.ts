// The process of a sandbox. This thread keeps the worker that runs the plugin, and passes requests in and answers out.
// It ends the process when a request takes too much time or memory, or when the box is gone. It never runs the plugin's
// code, so the plugin cannot stop it from doing so.

import { textLengthMax } from "./protocol.ts";
import { readLines, writeAll } from "../../streams.ts";

/** How long after its time limit a worker may take to report that it has interrupted a handler. */
export const graceMs = 500;

/**
 * The extra time for a long request. The worker parses, copies and serializes its values, which is
 * not the handler's work. The cap keeps the deadline before the box's own, in sandbox.ts.
 */
const copyingMs = (request: string): number => Math.min(request.length / 1000, 8000);

/** The longest request of the box: it may contain an agent's whole durable state. */
const requestBytesMax = 2 ** 30;
const lookEveryMs = 20;
const pingEveryMs = 2000;

/** The supervisor's own request to an idle worker, and the worker's answer. */
export const ping = "ping";
export const pong = "pong";

/**
 * Runs a sandbox until its input ends or its worker must be stopped. The process then ends, and the worker with it. The
 * worker is watched also while it is idle: the plugin's code might keep running forever.
 */
export async function watchSandbox(module: URL, memoryBytesMax: number): Promise<void> {
  const worker = new Worker(module, { type: "module" });
  /** Resolves to why the process must end. */
  const over = Promise.withResolvers<string>();
  /** The request that the worker has not answered yet; undefined while it is idle. */
  let asked: { readonly text: string; readonly until: number } | undefined;
  /** The box's next request, if the worker is still answering a ping. */
  let next: string | undefined;
  let limitMs = 0;
  let isOfMemory: true | undefined;
  let idleSince = performance.now();

  /** Each line starts with the milliseconds that its request may take. */
  async function passRequests(): Promise<undefined> {
    for await (const line of readLines(Deno.stdin.readable, requestBytesMax)) {
      const space = line.indexOf(" ");
      limitMs = Number(line.slice(0, space));
      const text = line.slice(space + 1);
      if (asked === undefined) post(text);
      else next = text;
    }
  }

  function post(text: string): void {
    asked = { text, until: performance.now() + limitMs + graceMs + copyingMs(text) };
    worker.postMessage(text);
  }

  function takeAnswer(answer: unknown): void {
    const isAnswer = typeof answer === "string" && !/[\r\n]/.test(answer) &&
      asked !== undefined && (asked.text === ping) === (answer === pong);
    if (!isAnswer) return over.resolve("It sent an unexpected message");
    asked = undefined;
    idleSince = performance.now();
    if (answer !== pong) say(answer);
    if (next !== undefined) post(next);
    next = undefined;
  }

  function checkLimits(): void {
    const now = performance.now();
    if (asked === undefined) {
      // No code of the plugin runs before the first request.
      if (limitMs > 0 && now > idleSince + pingEveryMs) post(ping);
    } else if (now > asked.until) over.resolve(`It did not return within ${limitMs} ms`);
    else if (Deno.memoryUsage().rss > memoryBytesMax) {
      isOfMemory = true;
      over.resolve(`It took more than ${memoryBytesMax >> 20} MB`);
    }
  }

  worker.onmessage = ({ data }) => takeAnswer(data);
  worker.onerror = (event) => {
    event.preventDefault();
    over.resolve(`Its code threw outside a handler: ${event.message}`);
  };
  const timer = setInterval(checkLimits, lookEveryMs);
  const why = await Promise.race([over.promise, passRequests()]);
  clearInterval(timer);
  if (why !== undefined) say(JSON.stringify({ dead: why.slice(0, textLengthMax), isOfMemory }));
}

const say = (line: string): void => writeAll(Deno.stdout, `${line}\n`);
