// Ties the version of the wire to the list of releases, so that a release cannot forget to raise it.

import { assertEquals } from "@std/assert";
import { version } from "../../cli/shell/self.ts";
import { previousRelease, wireVersion } from "../../transport/wire_version.ts";
import { latestRelease, releases, releasesSince } from "./releases.ts";

Deno.test("the version of the wire has risen with each release since 0.6.0, which says 1", () => {
  assertEquals(
    { wireVersion, previousRelease },
    { wireVersion: 1 + releasesSince("0.6.0").length, previousRelease: latestRelease },
    'Update transport/wire_version.ts, as "Release" in CONTRIBUTING.md says',
  );
});

Deno.test("each release in the changelog is listed, except the one in preparation", async () => {
  const changelog = await Deno.readTextFile(new URL("../../CHANGELOG.md", import.meta.url));
  const named = changelog.match(/(?<=^## )\d+\.\d+\.\d+$/gm) ?? [];
  const earlier = named.slice(named.indexOf(version) + 1);
  assertEquals(earlier.filter((each) => !releases.includes(each)), [], "Add them to releases.ts");
});
