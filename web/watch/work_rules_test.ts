import { assertEquals, assertMatch } from "@std/assert";
import { workActions } from "../../core/messages/inspection.ts";
import { actionsOn, asksFirst, confirmationOf } from "./work_rules.ts";

const workOf = (fields = {}, offer = {}) => ({
  id: "1",
  kind: "activity",
  name: "charge",
  status: "waiting",
  attempts: 1,
  since: 0,
  offer: { actions: workActions, ...offer },
  ...fields,
});

const intentOf = (action, work) => ({ agent: "orders", isWorkflow: false, action, work });

Deno.test("only a hold and a plain retry act without asking", () => {
  const unasked = (work) => workActions.filter((action) => !asksFirst(intentOf(action, work)));
  assertEquals(unasked(workOf()), ["retry", "hold"]);
  for (
    const work of [
      workOf({ status: "running" }),
      workOf({ status: "givenUp" }),
      workOf({ status: "held" }, { hasOwnHold: true }),
      workOf({ status: "ending" }, { wouldRepeat: true }),
    ]
  ) assertEquals(unasked(work), ["hold"]);
});

Deno.test("work that has succeeded is repeated or cancelled only alone, and the dialog says so", () => {
  const offer = { actions: ["retry", "cancel", "resolve"], hasOutcome: true, wouldRepeat: true };
  const work = workOf({ status: "ending" }, offer);
  assertEquals(actionsOn(work, "failing"), []);
  for (const action of ["retry", "cancel"]) {
    assertMatch(confirmationOf(intentOf(action, work), [work]).consequence, /has.* succeeded/);
  }
});
