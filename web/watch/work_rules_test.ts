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

const withoutOffer = (fields) => workOf({ ...fields, offer: undefined });

Deno.test("on a box of 0.6.0, an activity that has succeeded is repeated only alone, after a dialog", () => {
  const error = "it has succeeded, but it returned what its schema refuses";
  for (const status of ["held", "ending"]) {
    const work = withoutOffer({ status, error });
    assertEquals(actionsOn(work, "failing").includes("retry"), false);
    assertMatch(confirmationOf(intentOf("retry", work), [work]).consequence, /already succeeded/);
  }
  for (const fields of [{ error }, { status: "ending", error: "its handler has thrown" }]) {
    const work = withoutOffer(fields);
    assertEquals(actionsOn(work, "failing").includes("retry"), true);
    assertEquals(asksFirst(intentOf("retry", work)), false);
  }
});

Deno.test("on a box of 0.6.0, a healthy alarm has no retry, and a request neither retry nor hold", () => {
  const actionsOf = (fields) => actionsOn(withoutOffer(fields));
  assertEquals(actionsOf({ kind: "alarm" }).toSorted(), ["cancel", "hold", "resolve"]);
  assertEquals(actionsOf({ kind: "alarm", error: "it has thrown" }).includes("retry"), true);
  assertEquals(actionsOf({ kind: "request", error: "abandoned" }), ["cancel", "resolve"]);
});
