// The agent of wallets.ts without `keyedBy`, so that its state is in the snapshot and not in a store.

import { walletAgent } from "./wallets.ts";

export default walletAgent(false);
