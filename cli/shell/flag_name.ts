// Lets the messages of the library name flags in place of its options.

import type { OptionName, OptionNamer } from "../../core/text/option_name.ts";

/** Each other flag is the name of its option, with hyphens and without a unit. */
const renamed: { readonly [option in OptionName]?: string } = {
  isNew: "new",
  pluginFolders: "plugins",
};

export const asFlag: OptionNamer = (option, value) => {
  const flag = renamed[option] ?? option.replace(/Ms$/, "").replace(/[A-Z]/g, "-$&").toLowerCase();
  return value === undefined ? `--${flag}` : `--${flag} ${value}`;
};
