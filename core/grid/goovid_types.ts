// Tells a grid that GoOvid could run too.

import type { Grid } from "./grid.ts";

/** The types that GoOvid has. */
const goOvidType = /^(chat|dummy|kvs_(client|replica|tty)|paxos_(client|controller|replica))$/;

/** Whether some boxes of a grid may be GoOvid's. These know no clients, so they are not asked. */
export const mayHaveGoOvid = ({ agents }: Grid): boolean =>
  agents.values().every(({ type }) => goOvidType.test(type));
