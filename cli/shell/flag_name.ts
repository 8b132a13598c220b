// Lets the messages of the library name flags in place of its options.

import type { OptionName, OptionNamer } from "../../core/text/option_name.ts";

/**
 * The options whose flags have other names. Every other flag is its option's name in kebab case,
 * without a unit.
 */
const renamed: { readonly [option in OptionName]?: string } = {
  isNew: "new",
  pluginFolders: "plugins",
};

export const asFlag: OptionNamer = (option, value) => {
  const flag = renamed[option] ?? option.replace(/Ms$/, "").replace(/[A-Z]/g, "-$&").toLowerCase();
  return value === undefined ? `--${flag}` : `--${flag} ${value}`;
};
