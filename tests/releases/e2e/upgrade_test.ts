// Rolling upgrades that skip a release. A journey has the upgrade from the latest release.

import { testUpgradeFrom } from "../../e2e/upgrade_support.ts";
import { rollingReleases } from "../releases.ts";

for (const release of rollingReleases.slice(0, -1)) testUpgradeFrom(release);
