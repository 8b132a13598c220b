// Splits a server's output into answers. Most servers end an answer with a line feed. Since 2018,
// the chatroom's course has asked for a length prefix in bytes instead: `7-alive 0`. A server may
// do either.

const lineFeed = 10;
const minus = 45;
// Matches what may be the start of a length prefix. White space may precede it, since a server may
// end the previous answer with a line feed.
const lengthBegun = /^[ \t\n\v\f\r]*\d{0,9}$/;
const headMax = 100;

/** Splits a stream of bytes into answers, without their lengths and line feeds. */
export class AnswerDecoder {
  readonly #text: RawLines;
  /**
   * The first characters of an answer while they may be a length prefix, and then that prefix until
   * the answer is complete.
   */
  #head = "";
  /**
   * How many bytes of a length-prefixed answer are missing; undefined for an answer that ends with
   * a line feed.
   */
  #bytesLeft: number | undefined;
  #inLine = false;

  constructor(answerBytesMax?: number) {
    this.#text = new RawLines(answerBytesMax);
  }

  /**
   * Consumes `bytes`, and returns the answers that they complete. The caller may reuse the buffer
   * afterwards.
   *
   * @throws {RangeError} if an answer is too long.
   */
  push(bytes: Uint8Array): string[] {
    const answers: string[] = [];
    for (let rest = bytes; rest.length > 0;) {
      if (this.#bytesLeft !== undefined) rest = this.#takeCounted(rest, this.#bytesLeft, answers);
      else if (this.#inLine) rest = this.#takeLine(rest, answers);
      else rest = this.#takeHead(rest);
    }
    return answers;
  }

  /** Returns the incomplete answer, and forgets it. */
  rest(): string {
    const text = this.#head + this.#text.rest();
    this.#begin();
    return text;
  }

  #begin(): void {
    this.#head = "";
    this.#bytesLeft = undefined;
    this.#inLine = false;
  }

  #takeHead(bytes: Uint8Array): Uint8Array {
    const [byte = 0] = bytes;
    if (byte === minus && /\d$/.test(this.#head)) {
      this.#bytesLeft = Number(this.#head);
      this.#head += "-";
      return bytes.subarray(1);
    }
    const head = this.#head + String.fromCharCode(byte);
    if (head.length > headMax || !lengthBegun.test(head)) {
      this.#inLine = true;
      return bytes;
    }
    this.#head = head;
    return bytes.subarray(1);
  }

  #takeLine(bytes: Uint8Array, answers: string[]): Uint8Array {
    const length = bytes.indexOf(lineFeed) + 1 || bytes.length;
    for (const line of this.#text.push(bytes.subarray(0, length))) {
      answers.push(...`${this.#head}${line}`.split("\n"));
      this.#begin();
    }
    return bytes.subarray(length);
  }

  #takeCounted(bytes: Uint8Array, bytesLeft: number, answers: string[]): Uint8Array {
    const counted = bytes.subarray(0, bytesLeft);
    const end = counted.indexOf(lineFeed) + 1;
    // Answers have no line feed inside, so the number was not a length but the start of a line,
    // such as a date.
    if (end > 0 && end < bytesLeft) {
      this.#bytesLeft = undefined;
      this.#inLine = true;
      return bytes;
    }
    const [line] = this.#text.push(counted);
    this.#bytesLeft = bytesLeft - counted.length;
    if (this.#bytesLeft === 0) {
      answers.push(line ?? this.#text.rest());
      this.#begin();
    }
    return bytes.subarray(counted.length);
  }
}

/** The longest line that is accepted, in bytes: the log of a long chat is one line. */
export const rawLineBytesMax: number = 32 * 1024 * 1024;

/** Splits a stream of bytes into lines. */
export class RawLines {
  readonly #lineBytesMax: number;
  readonly #utf8 = new TextDecoder("utf-8", { ignoreBOM: true });
  #rest = "";
  #restBytes = 0;

  constructor(lineBytesMax: number = rawLineBytesMax) {
    this.#lineBytesMax = lineBytesMax;
  }

  /**
   * Consumes `bytes`, and returns the lines that they complete, without line feeds. The caller may
   * reuse the buffer afterwards.
   *
   * @throws {RangeError} if the unfinished line is too long.
   */
  push(bytes: Uint8Array): string[] {
    const [first = "", ...others] = this.#utf8.decode(bytes, { stream: true }).split("\n");
    const lines = [this.#rest + first, ...others];
    this.#rest = lines.pop() ?? "";
    const before = lines.length === 0 ? this.#restBytes : 0;
    this.#restBytes = before + bytes.length - 1 - bytes.lastIndexOf(lineFeed);
    if (this.#restBytes > this.#lineBytesMax) {
      throw new RangeError(`sent more than ${this.#lineBytesMax} bytes without a line end`);
    }
    return lines;
  }

  /** Returns the incomplete last line, and forgets it. */
  rest(): string {
    const line = this.#rest + this.#utf8.decode();
    this.#rest = "";
    this.#restBytes = 0;
    return line;
  }
}
