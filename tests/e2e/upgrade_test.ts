// Upgrades that skip releases. tests/journeys/upgrade_test.ts begins at the latest one.

import { testUpgradeFrom } from "./upgrade_support.ts";

testUpgradeFrom("3777d019");
testUpgradeFrom("8cd9f530");
