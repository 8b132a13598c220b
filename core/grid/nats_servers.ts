// Splits the `links.nats` of a grid, for the checks of a grid and for the transport.

/** The URLs in a list of NATS servers. A password may have a comma, but no slash. */
export function natsServers(list: string): string[] {
  return list.split(/, *(?=(?:nats|tls):\/\/)/);
}
