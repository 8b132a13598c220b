// Formats HTTP answers for the wire, by RFC 9112.

import { Buffer } from "node:buffer";
import { STATUS_CODES } from "node:http";
import type { HttpAnswer } from "../../core/contract/devices.ts";
import { finalStatus, isAnswerHeader, isHeaderValue } from "../../core/contract/http_rules.ts";

/**
 * Formats the status line and the headers, except those that say where the answer ends.
 *
 * @param dropped Called with the name of each header that cannot be sent.
 */
export function formatHead(
  { status, contentType, headers, cookies }: HttpAnswer,
  dropped: (name: string) => void,
): string {
  const code = finalStatus(status);
  let head = `HTTP/1.1 ${code} ${STATUS_CODES[code] ?? ""}\r\nx-content-type-options: nosniff\r\n`;
  let date = `Date: ${currentDate()}\r\n`;
  // A proxy that compressed a stream would hold back its events until it has enough of them.
  let caching = "cache-control: no-store, no-transform\r\n";
  if (isHeaderValue(contentType)) head += `content-type: ${contentType}\r\n`;
  else dropped("content-type");
  for (const [given, value] of Object.entries(headers ?? {})) {
    const name = given.toLowerCase();
    if (!isAnswerHeader(given, value)) dropped(given);
    else if (name === "date") date = `Date: ${value}\r\n`;
    else if (name === "cache-control") caching = `${name}: ${value}\r\n`;
    else head += `${name}: ${value}\r\n`;
  }
  for (const cookie of cookies ?? []) {
    if (isHeaderValue(cookie)) head += `set-cookie: ${cookie}\r\n`;
    else dropped("set-cookie");
  }
  return head + date + caching;
}

let latestDate = { second: 0, text: "" };

function currentDate(): string {
  const second = Math.floor(Date.now() / 1000);
  if (second !== latestDate.second) latestDate = { second, text: new Date().toUTCString() };
  return latestDate.text;
}

let latestChunk = { text: "", bytes: Buffer.alloc(0) };

/** Encodes a text as a chunk. A text that goes to many streams in a row is encoded once, and they share its bytes. */
export function formatChunk(text: string): Uint8Array {
  if (text !== latestChunk.text) {
    const bytes = Buffer.from(`${Buffer.byteLength(text).toString(16)}\r\n${text}\r\n`);
    latestChunk = { text, bytes };
  }
  return latestChunk.bytes;
}

/** The empty chunk that ends an answer. */
export const lastChunk: Uint8Array = Buffer.from("0\r\n\r\n");
