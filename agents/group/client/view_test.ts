import { assertEquals } from "@std/assert";
import { agentId } from "../../../core/id.ts";
import type { GroupMessage } from "../protocol.ts";
import { learnView, newGroupView } from "./view.ts";

Deno.test("learnView() takes a later view of the same epoch, and asks about a later epoch alone", () => {
  const group = { ...newGroupView([agentId("r0")]), epoch: 2, view: 3 };
  const learn = (epoch: number, view: number) => [
    learnView(group, { epoch, view } as GroupMessage<"reply">),
    group.view,
  ];
  assertEquals([learn(2, 2), learn(2, 5)], [[false, 3], [false, 5]]);
  assertEquals([learn(1, 9), learn(3, 9)], [[false, 5], [true, 5]]);
});
