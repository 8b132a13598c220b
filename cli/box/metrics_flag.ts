// The flag `--metrics` of `ovid box`.

import { formatAddress, parseAddress } from "../../transport/address.ts";
import { badValue, type Call } from "../shell/command.ts";

/**
 * The address at which a box serves its metrics; undefined without the flag.
 *
 * @param index The position of the box among those that one command starts. They get consecutive
 * ports.
 */
export function readMetricsAddress(call: Call, index = 0): string | undefined {
  const text = call.value("metrics");
  if (text === undefined) return undefined;
  try {
    const { hostname, port } = parseAddress(/^\d+$/.test(text) ? `127.0.0.1:${text}` : text);
    return formatAddress({ hostname, port: port === 0 ? 0 : port + index });
  } catch {
    throw badValue("--metrics", text, "a port such as 9464, or an address such as 0.0.0.0:9464");
  }
}
