// The ways in which an agent moves, for tests/sim/move_test.ts and for the night.

import { a, b, c, counterOn, d } from "../rigs/change.ts";

const gridsOf = (...places: object[]) => places.map((place) => ({ counter: counterOn(place) }));

export const moves = {
  "from one box to another": gridsOf({ box: a }, { box: b }),
  "from one box to three that include it": gridsOf({ box: a }, { boxes: [a, b, c] }),
  "from one box to three others": gridsOf({ box: a }, { boxes: [b, c, d], consensus: "paxos" }),
  "from three boxes to one of them": gridsOf({ boxes: [a, b, c] }, { box: b }),
  "from three boxes to another": gridsOf({ boxes: [a, b, c], consensus: "paxos" }, { box: d }),
  "to three boxes, back, and there again": gridsOf(
    { box: a },
    { boxes: [a, b, c] },
    { box: a },
    { boxes: [a, b, c], consensus: "paxos" },
  ),
  'to "box" beside "boxes", and on without it': gridsOf(
    { box: a },
    { box: a, boxes: [b, c, d] },
    { boxes: [b, c, d] },
  ),
};
