// `--watch` for the plugins that no box can reload by itself. The replicas of an agent must all run the same code, and
// gateways take their routes from it. So the parent of the boxes starts them all again, on their data.

import { activityModules } from "../../box/admin/activities.ts";
import type { LoadedGrid } from "../../box/admin/load.ts";
import { bundlePlugin } from "../../box/plugins/bundle.ts";
import { PluginWatch } from "../../box/plugins/watch.ts";
import { requireGrid } from "../grid/file.ts";
import type { Call } from "../shell/command.ts";
import type { Family } from "./family.ts";
import { bundlesOf } from "./plugin_reload.ts";

/** Restarts the boxes after each edit of such a plugin, if the grid still loads. */
export async function watchGrid(
  loaded: LoadedGrid,
  call: Call,
  family: Family,
  say: (line: string) => void,
): Promise<AsyncDisposable> {
  const { byRestart } = bundlesOf(loaded);
  const plugins = new Map(byRestart);
  // Once a plugin declares a new activity, its boxes cannot start until the module with that code is saved too.
  for (const { file } of byRestart.size === 0 ? [] : activityModules(loaded)) {
    plugins.set(`\n${file}`, await bundlePlugin(file));
  }
  const needsRestart = (type: string) => byRestart.has(type) || family.awaitsRestart;
  return new PluginWatch({
    plugins,
    bundle: (file) => bundlePlugin(file),
    async replace(type, { file }) {
      if (!needsRestart(type)) return;
      await requireGrid(loaded.path, call);
      say(`ovid: restarts the boxes with their data, since ${file} has changed`);
      await family.restart();
    },
    failed(type, reason) {
      if (needsRestart(type)) say(`ovid: the grid goes on as it was: ${reason}`);
    },
    lost: (reason) => say(`ovid: plugins are not watched any more: ${reason}`),
  });
}
