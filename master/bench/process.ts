// A process that a benchmark has started. It reads a line at a time, and may answer with one.

import { LineDecoder } from "../../transport/lines.ts";

export interface Invocation {
  readonly command: string;
  readonly args: readonly string[];
}

/** Builds the command that runs Ovid itself with other arguments. */
export type Self = (args: readonly string[]) => Invocation;

const lineBytesMax = 1 << 24;

/** A child process with piped input and output. It is killed when it is disposed of. */
export class Process implements AsyncDisposable {
  readonly #child: Deno.ChildProcess;
  readonly #input: WritableStreamDefaultWriter<Uint8Array>;
  readonly #lines: AsyncGenerator<string>;
  readonly #wrap: (line: string) => string;
  readonly #errors: Promise<string>;

  /** @param wrap Encodes each input line. Boxes take theirs as JSON. */
  constructor({ command, args }: Invocation, wrap: (line: string) => string = (line) => line) {
    const streams = { stdin: "piped", stdout: "piped", stderr: "piped" } as const;
    this.#child = new Deno.Command(command, { args: [...args], ...streams }).spawn();
    this.#input = this.#child.stdin.getWriter();
    this.#lines = linesOf(this.#child.stdout);
    this.#wrap = wrap;
    this.#errors = lastOutput(this.#child.stderr);
  }

  get pid(): number {
    return this.#child.pid;
  }

  async say(line: string): Promise<void> {
    // If the process has ended, the write fails, and hear() reports the end.
    await this.#input.write(new TextEncoder().encode(`${this.#wrap(line)}\n`)).catch(() => {});
  }

  /**
   * The next line that the process prints.
   *
   * @throws {Error} with the end of its standard error, if the process ends instead.
   */
  async hear(): Promise<string> {
    const { value, done } = await this.#lines.next();
    if (done === true) {
      throw new Error(`Cannot measure: a process has ended: ${await this.#errors}`);
    }
    return value;
  }

  async ask(line: string): Promise<string> {
    await this.say(line);
    return await this.hear();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    try {
      this.#child.kill("SIGKILL");
    } catch {
      // The process has already ended.
    }
    await this.#input.close().catch(() => {});
    await this.#lines.return(undefined);
    await this.#errors;
    await this.#child.status;
  }
}

/** The lines of a stream, as they come. */
export async function* linesOf(stream: ReadableStream<Uint8Array>): AsyncGenerator<string> {
  const decoder = new LineDecoder(lineBytesMax);
  for await (const bytes of stream) yield* decoder.push(bytes).lines;
}

async function lastOutput(stream: ReadableStream<Uint8Array>): Promise<string> {
  let text = "";
  const decoder = new TextDecoder();
  for await (const bytes of stream) {
    text = (text + decoder.decode(bytes, { stream: true })).slice(-2000);
  }
  return text.trim();
}
