// The real devices: standard output and the terminal's lines. Files, other boxes and HTTP requests have modules of
// their own.

import { type DeviceEvent, type DeviceOutput, httpLimits } from "../../core/contract/devices.ts";
import { roughLength } from "../../core/data/lengths.ts";
import { bulkGrace } from "../../core/messages/bulk.ts";
import type { AgentId } from "../../core/id.ts";
import type { Clock } from "../../transport/clock.ts";
import { pause } from "../../transport/pause.ts";
import { ActivityRunner, type ActivityRunnerOptions } from "./activities.ts";
import { FileDevice } from "./file.ts";
import { HttpServers, type HttpServersOptions } from "./http.ts";
import { Processes, type ProcessesOptions } from "./processes.ts";

/** How many characters of output a box queues for a slow reader. */
export const outputCharactersMax: number = 4 << 20;

// The most bytes in one write. Small writes show whether a reader is slow or has stopped.
const pieceBytesMax = 1 << 16;

/** What {@linkcode TextWriter} does when its reader is too slow. */
export interface TextWriterOptions {
  /** Default: {@linkcode outputCharactersMax}. */
  readonly charactersMax?: number;
  /** Called when there is room again, with the number of characters that were dropped. */
  readonly leftOut?: (characters: number) => void;
}

/**
 * Writes text in order, one write at a time; text that arrives during a write goes into the next. When the queue is
 * full, new text is dropped, as on links: queued text stays in order, and the caller never waits.
 */
export class TextWriter {
  readonly #write: (bytes: Uint8Array) => Promise<number>;
  readonly #options: TextWriterOptions;
  #waiting = "";
  #writing: Promise<void> | undefined;
  #pieces = 0;
  #leftOut = 0;
  #broken = false;

  /**
   * Makes a writer with an empty queue.
   *
   * @param write Writes some of the bytes and returns how many, as `Deno.stdout.write` does.
   */
  constructor(write: (bytes: Uint8Array) => Promise<number>, options: TextWriterOptions = {}) {
    this.#write = write;
    this.#options = options;
  }

  /** Queues `text`. Once the reader has gone, output is discarded: a closed pipe must not end a box. */
  write(text: string): void {
    if (this.#broken) return;
    const { charactersMax = outputCharactersMax } = this.#options;
    // An empty queue takes a text of any length.
    if (this.#waiting !== "" && this.#waiting.length + text.length > charactersMax) {
      this.#leftOut += text.length;
      return;
    }
    this.#tellLeftOut();
    this.#waiting += text;
    this.#writing ??= this.#run();
  }

  /** Resolves when all text has been written, or when no write has finished for `idleMsMax`. */
  async flush(idleMsMax = Infinity, clock?: Clock): Promise<void> {
    if (idleMsMax === Infinity) return await this.#writing;
    for (let before = -1; this.#writing !== undefined && before !== this.#pieces;) {
      before = this.#pieces;
      const handedOver = new AbortController();
      const writing = this.#writing.then(() => handedOver.abort());
      await Promise.race([writing, pause(idleMsMax, handedOver.signal, clock)]);
    }
  }

  #tellLeftOut(): void {
    const characters = this.#leftOut;
    this.#leftOut = 0;
    if (characters > 0) this.#options.leftOut?.(characters);
  }

  async #run(): Promise<void> {
    const encoder = new TextEncoder();
    try {
      // Batch the texts of one turn into one write.
      await Promise.resolve();
      while (this.#waiting !== "") {
        let bytes = encoder.encode(this.#waiting);
        this.#waiting = "";
        while (bytes.length > 0) {
          bytes = bytes.subarray(await this.#write(bytes.subarray(0, pieceBytesMax)));
          this.#pieces++;
        }
      }
    } catch {
      this.#broken = true;
      this.#waiting = "";
    } finally {
      this.#writing = undefined;
      this.#tellLeftOut();
    }
  }
}

/** The standard output of this process. Dropped output is reported in `log`. */
export function standardOutput(log: { warn(text: string): void }): TextWriter {
  const leftOut = (characters: number) =>
    log.warn(`dropped ${characters} characters of output: stdout is not being read`);
  return new TextWriter((bytes) => Deno.stdout.write(bytes), { leftOut });
}

export interface DevicesOptions
  extends Omit<ProcessesOptions, "event">, Omit<HttpServersOptions, "event" | "limits"> {
  readonly activities: Omit<ActivityRunnerOptions, "event" | "clock">;
  readonly out: TextWriter;
  /** Whether a person reads the output, so that prompts are shown. */
  readonly interactive: boolean;
  /** The folder for files; undefined for a box without a data folder, whose file outputs fail. */
  readonly filesFolder: string | undefined;
  readonly event: (agent: AgentId, event: DeviceEvent) => void;
}

/** Carries out the agents' device outputs. */
export class Devices {
  readonly #options: DevicesOptions;
  readonly #files: FileDevice;
  readonly #processes: Processes;
  readonly #http: HttpServers;
  readonly activities: ActivityRunner;

  constructor(options: DevicesOptions) {
    this.#options = options;
    this.#files = new FileDevice({
      folder: options.filesFolder,
      date: () => new Date(options.clock.wallNow()),
      event: (agent, event) => options.event(agent, { device: "file", event }),
    });
    this.#processes = new Processes({
      ...options,
      event: (agent, event) => options.event(agent, { device: "process", event }),
    });
    this.#http = new HttpServers({
      ...options,
      limits: httpLimits,
      event: (agent, event) => options.event(agent, { device: "http", event }),
    });
    this.activities = new ActivityRunner({
      ...options.activities,
      clock: options.clock,
      event: (agent, event) => {
        if (roughLength(event) >= bulkGrace.length) options.warnOfBulk?.();
        options.event(agent, { device: "activity", event });
      },
    });
  }

  takeOutput(agent: AgentId, { device, output }: DeviceOutput): void {
    switch (device) {
      case "console":
      case "terminal":
        if (output.type === "print") this.#options.out.write(`${output.text}\n`);
        else if (this.#options.interactive) this.#options.out.write(output.text);
        return;
      case "file":
        return this.#files.takeOutput(agent, output);
      case "process":
        return this.#processes.takeOutput(agent, output);
      case "http":
        return this.#http.takeOutput(agent, output);
      case "activity":
        return this.activities.takeOutput(agent, output);
    }
  }

  /** Resolves when all output has been written, or when the reader has taken none for `idleMsMax`. */
  async flush(idleMsMax?: number): Promise<void> {
    await this.#files.flush();
    await this.#options.out.flush(idleMsMax, this.#options.clock);
  }

  /** Closes the port of an agent that has ended, and aborts its activities. */
  stop(agent: AgentId): void {
    void this.#http.stop(agent);
    this.activities.stop(agent);
  }

  /** Ends the boxes that agents have started, and closes all ports. */
  async close(): Promise<void> {
    await Promise.all([this.#processes.close(), this.#http.close()]);
  }
}
