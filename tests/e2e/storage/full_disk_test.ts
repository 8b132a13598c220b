// Real boxes on disks that fill: see full_disk_trial.ts and full_disk_overrun_trial.ts.

import { assert } from "@std/assert";
import { canMount } from "../../rigs/linux.ts";
import { programCommand, projectPath, Running, Workspace } from "../shared/support.ts";

function testTrial(name: string, trialFile: string, trialArgs: readonly string[]): void {
  Deno.test(name, { ignore: !canMount() }, async () => {
    using workspace = new Workspace();
    const file = projectPath(`tests/e2e/storage/${trialFile}`);
    const { command, args } = programCommand(file, [workspace.path, ...trialArgs]);
    await using trial = new Running([], { command: "unshare", line: ["-rm", command, ...args] });
    assert((await trial.end()).success, trial.stdout + trial.stderr);
  });
}

for (const [boxes, bytes] of [["1", "1000"], ["3", "100000"]]) {
  const name =
    `a full disk refuses new data, and recovers (boxes: ${boxes}, entities of ${bytes} bytes)`;
  testTrial(name, "full_disk_trial.ts", [boxes, bytes]);
}

testTrial("a box with a full disk outlives a handler that loops", "full_disk_overrun_trial.ts", []);
