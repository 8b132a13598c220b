// Some mail fails while the file `outage` exists, so that each operation meets queues of pending activities.

import { existsSync } from "node:fs";

export default {
  mail(mark: string): string {
    if (Number(mark) % 3 === 0 && existsSync("../outage")) {
      throw new Error("The mail server is down");
    }
    return mark;
  },
};
