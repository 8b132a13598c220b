// The log of a process: lines on standard error, coloured on a terminal, and optionally in a file;
// as text for people, or as JSON for programs.

import { blue, red, yellow } from "@std/fmt/colors";
import { BaseHandler, getLogger, type LevelName, type LogRecord, setup } from "@std/log";
import { dirname } from "@std/path";
import type { BoxLog } from "../../box/box_options.ts";
import { messageOf } from "../../core/error.ts";
import { printable, printableEntry } from "../../core/text/escape.ts";
import { badValue, type Flags, type ParsedArguments } from "./command.ts";
import { withoutSystemCalls } from "./files.ts";
import { printRaw } from "./output.ts";
import { writeOwnerOnly } from "../../box/owner_only.ts";
import { redact } from "../../transport/redaction.ts";

export interface LogOptions {
  readonly debug: boolean;
  /** A file to append the log to. Its folder is created if missing. */
  readonly file?: string | undefined;
  /** Default: text. */
  readonly format?: LogFormat;
  /** The name of the box, for JSON lines. Text lines get it from the parent process. */
  readonly name?: string;
}

export type LogFormat = "text" | "json";

export const logFormatFlag: Flags = {
  "--log-format FORMAT":
    "Format of the log: text, or json for one object per line; default: OVID_LOG_FORMAT, or text",
};

/** The format from the flag or the environment. */
export function readLogFormat(call: ParsedArguments): LogFormat {
  const given = call.value("log-format");
  const format = given ?? (Deno.env.get("OVID_LOG_FORMAT") || "text");
  if (format === "text" || format === "json") return format;
  throw badValue(given === undefined ? "OVID_LOG_FORMAT" : "--log-format", format, "text or json");
}

/** Whether to use colours: on a terminal, unless NO_COLOR is set. */
export function wantsColour(stream: { isTerminal(): boolean }): boolean {
  return stream.isTerminal() && (Deno.env.get("NO_COLOR") ?? "") === "";
}

const colours: Readonly<Record<string, (text: string) => string>> = {
  INFO: blue,
  WARN: yellow,
  ERROR: red,
};

/**
 * Hands each line to a function at once, so that a killed process leaves everything that it had
 * logged.
 */
class LineHandler extends BaseHandler {
  readonly #write: (line: string) => void;

  constructor(
    level: LevelName,
    formatter: (record: LogRecord) => string,
    write: (line: string) => void,
  ) {
    super(level, { formatter });
    this.#write = write;
  }

  override log(line: string): void {
    this.#write(line);
  }
}

export function openLog(options: LogOptions): BoxLog {
  const { debug, file: path, format = "text", name } = options;
  const level = debug ? "DEBUG" : "INFO";
  const useColours = format === "text" && wantsColour(Deno.stderr);
  // The file is opened for each line, since others may rotate it, or free space on its disk.
  const append = (text: string) => path && writeOwnerOnly(path, text, { append: true });
  if (path !== undefined) Deno.mkdirSync(dirname(path), { recursive: true });
  append("");

  const lineOf = ({ levelName, msg, datetime }: LogRecord) => {
    const level = levelName.toLowerCase();
    const text = withoutSystemCalls(msg);
    if (format === "text") return `${level} ${printableEntry(text)}`;
    const box = name === undefined ? {} : { box: name };
    return printable(JSON.stringify({ time: datetime.toISOString(), level, ...box, text }));
  };
  const coloured = (record: LogRecord) => {
    const colour = useColours ? colours[record.levelName] : undefined;
    return colour?.(lineOf(record)) ?? lineOf(record);
  };
  const stamped = (record: LogRecord) =>
    `${format === "text" ? `${record.datetime.toISOString()} ` : ""}${lineOf(record)}`;

  const log = getLogger("box");
  let isFailing = false;
  const keep = (line: string) => {
    try {
      // After a failed write, start a new line, since half of the previous one may have been
      // written.
      append(isFailing ? `\n${line}\n` : `${line}\n`);
      isFailing = false;
    } catch (error) {
      if (isFailing) return;
      isFailing = true;
      log.error(`Cannot write to log file ${JSON.stringify(path)}: ${messageOf(error)}`);
    }
  };
  setup({
    handlers: {
      console: new LineHandler(level, coloured, (line) => printRaw(line, "error")),
      file: new LineHandler(level, stamped, keep),
    },
    // The file first, so that it has every line that the console has shown.
    loggers: { box: { level, handlers: ["file", "console"] } },
  });
  return {
    debug: (text) => log.debug(text),
    info: (text) => log.info(text),
    warn: (text) => log.warn(redact(text)),
    error: (text) => log.error(redact(text)),
  };
}
