// The part of `@std/log` that Ovid uses. The official package is not on npm.

/** The severities, the mildest first. */
const levels = ["DEBUG", "INFO", "WARN", "ERROR"] as const;

/** The name of a severity. */
export type LevelName = typeof levels[number];

/** One message on its way to the handlers. */
export interface LogRecord {
  readonly msg: string;
  readonly level: number;
  readonly levelName: string;
  readonly datetime: Date;
}

/** Formats a record as a line. */
export type FormatterFunction = (record: LogRecord) => string;

/**
 * Takes the records of its level and above, and gives each as a line to `log()`, which a subclass
 * defines.
 */
export abstract class BaseHandler {
  readonly level: number;
  readonly #formatter: FormatterFunction;

  constructor(levelName: LevelName, { formatter }: { formatter: FormatterFunction }) {
    this.level = levels.indexOf(levelName);
    this.#formatter = formatter;
  }

  /** Writes the record if it is severe enough for this handler. */
  handle(record: LogRecord): void {
    if (record.level >= this.level) this.log(this.#formatter(record));
  }

  /** Writes a line. */
  abstract log(msg: string): void;
}

/** All handlers and loggers, by their names. */
export interface LogConfig {
  readonly handlers: Readonly<Record<string, BaseHandler>>;
  readonly loggers: Readonly<
    Record<string, { readonly level: LevelName; readonly handlers: readonly string[] }>
  >;
}

let config: LogConfig = { handlers: {}, loggers: {} };

/** Replaces all handlers and loggers. */
export function setup(next: LogConfig): void {
  config = next;
}

/** A named source of records. */
export class Logger {
  readonly loggerName: string;

  constructor(loggerName: string) {
    this.loggerName = loggerName;
  }

  debug(msg: string): void {
    this.#log("DEBUG", msg);
  }

  info(msg: string): void {
    this.#log("INFO", msg);
  }

  warn(msg: string): void {
    this.#log("WARN", msg);
  }

  error(msg: string): void {
    this.#log("ERROR", msg);
  }

  #log(levelName: LevelName, msg: string): void {
    const logger = config.loggers[this.loggerName];
    const level = levels.indexOf(levelName);
    if (logger === undefined || level < levels.indexOf(logger.level)) return;
    const record = { msg, level, levelName, datetime: new Date() };
    for (const name of logger.handlers) config.handlers[name]?.handle(record);
  }
}

/** The logger called `name`. It logs nothing unless {@linkcode setup} has named it. */
export function getLogger(name: string): Logger {
  return new Logger(name);
}
