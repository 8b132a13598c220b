// Lets the messages of the library name flags in place of its options.

import type { OptionName, OptionNamer } from "../../core/text/option_name.ts";

const flags: Readonly<Record<OptionName, string>> = {
  agents: "--agents",
  client: "--client",
  config: "--config",
  deleteData: "--delete-data",
  everyMs: "--every",
  fromSurvivor: "--from-survivor",
  gatewayHost: "--gateway-host",
  dropLost: "--drop-lost",
  holdWork: "--hold-work",
  identity: "--identity",
  insecure: "--insecure",
  isNew: "--new",
  keepMs: "--keep",
  lab: "--lab",
  may: "--may",
  model: "--model",
  pluginFolders: "--plugins",
  rehearseMs: "--rehearse",
  renew: "--renew",
  sandbox: "--sandbox",
  timeoutMs: "--timeout",
  verbose: "--verbose",
  waitMs: "--wait",
};

export const asFlag: OptionNamer = (option, value) =>
  value === undefined ? flags[option] : `${flags[option]} ${value}`;
