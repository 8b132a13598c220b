// This only prints. Yours would call a mail provider.

import type { Activities } from "ovid";
import type account from "./account.ts";

export default {
  mail({ email, code }) {
    console.error(`To ${email}: your code is ${code}`);
    return null;
  },
} satisfies Activities<typeof account.activities>;
