// The flag `--metrics` of `ovid box`.

import { formatAddress, parseAddress, shiftPort } from "../../transport/address.ts";
import { badValue, type ParsedArguments } from "../shell/command.ts";

/**
 * The address at which a box serves its metrics; undefined without the flag.
 *
 * @param offset Is added to the port: --port-offset, or the position of the box among those that
 * one command starts.
 */
export function readMetricsAddress(call: ParsedArguments, offset = 0): string | undefined {
  const text = call.value("metrics");
  if (text === undefined) return undefined;
  try {
    const address = parseAddress(/^\d+$/.test(text) ? `127.0.0.1:${text}` : text);
    return formatAddress(shiftPort(address, offset));
  } catch {
    throw badValue("--metrics", text, "a port such as 9464, or an address such as 0.0.0.0:9464");
  }
}
