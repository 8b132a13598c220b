// How a message names an option. A program that offers the options under other names, such as flags, has its own way.

/** The options that messages name. */
export type OptionName =
  | "acceptVersion"
  | "agents"
  | "client"
  | "config"
  | "deleteData"
  | "everyMs"
  | "fromSurvivor"
  | "gatewayHost"
  | "gobbyGatewayHost"
  | "dropLost"
  | "identity"
  | "insecure"
  | "isNew"
  | "keepMs"
  | "lab"
  | "lost"
  | "may"
  | "model"
  | "pluginFolders"
  | "rehearseMs"
  | "renew"
  | "runPlugins"
  | "sandbox"
  | "timeoutMs"
  | "verbose"
  | "waitMs";

/** Returns the text by which a message names an option, perhaps with a value for it. */
export type OptionNamer = (option: OptionName, value?: string) => string;

/** Names an option as a program writes it. */
export const asInCode: OptionNamer = (option, value) =>
  value === undefined ? `\`${option}\`` : `\`${option}: ${value}\``;
