import { assertEquals } from "@std/assert";
import { describeProblem, type Problem } from "../../core/config/problem.ts";
import { taskProblems } from "./task_problems.ts";

const library: Record<string, string> = {
  "steps.ts": `export function* pay(f) { yield* f.run("charge", null); }
    export default function* (f) { yield* pay(f); }
    export const nap = (f) => f.sleep(1);
    export function* once(task) { return yield* task; }
    export function* numbers() { yield 1; }`,
  "all.ts": `export * from "steps.ts"; export * from "all.ts";
    export { pay as charge } from "steps.ts"; export * as inner from "steps.ts";`,
};

/** The problems of a workflow whose `run` has `body` on line 4. */
function problemsOf(body: string): Problem[] {
  const main = `import { defineWorkflow, type FlowOf } from "ovid"; import * as all from "all.ts";
    import bill, { pay, nap, once, numbers } from "steps.ts"; type Flow = FlowOf<{}>;
    export default defineWorkflow({ *run(flow, x) {\n${body}\n} });`;
  return taskProblems(["main.ts"], {
    read: (file) => library[file] ?? main,
    resolve: (specifier) => specifier in library ? specifier : undefined,
  });
}

/** The programs that do not have exactly one problem with this text. */
function missed(bodies: readonly string[], text: string): string[] {
  return bodies.filter((body) => {
    const [problem, ...others] = problemsOf(body);
    return problem?.line !== 4 || !problem.found.includes(text) || others.length > 0;
  });
}

Deno.test("taskProblems() finds tasks that never begin", () => {
  const bodies = [
    "pay(flow);",
    "flow.sleep(1);",
    "flow.restart(1);",
    "void pay(flow);",
    "async function f() { await pay(flow); }",
    "yield pay(flow);",
    "function* f() { yield pay(flow); } yield* f();",
    "x && pay(flow);",
    "x ? pay(flow) : null;",
    "if (!pay(flow)) return;",
    "const paid = pay(flow); if (paid.ok) return { paid };",
    "const { id } = pay(flow);",
    "yield* flow.run('ship', { receipt: pay(flow) });",
    "const paid = pay(flow) as unknown;",
    "let paid; paid = pay(flow);",
    "return pay(flow);",
    "function* f() { return pay(flow); } yield* f();",
    "x.forEach(() => pay(flow));",
    "x.forEach(function* () { yield* pay(flow); });",
    "x.map(() => pay(flow));",
    "yield* x.map(() => pay(flow));",
    "const list = []; list.push(pay(flow));",
    "flow.all([pay(flow)]);",
    "once(pay(flow));",
    "bill(flow);",
    "nap(flow);",
    "all.pay(flow);",
    "all.charge(flow);",
    "all.inner.pay?.(flow);",
    "pay.call(null, flow);",
    "const { sleep } = flow; sleep(1);",
    "function* f(other: Flow) { other.sleep(1); }",
    "function* f({ flow }) { yield* flow.sleep(1); } f({ flow });",
    "const o = { *a() { yield* pay(flow); }, *b() { this.a(); } };",
    "class A { constructor(private f) {} *a() { yield* this.f.sleep(1); } } new A(flow).a();",
    "const make = (f) => ({ a: () => pay(f) }); const { a } = make(flow); a();",
    "const undos = []; undos.push(() => pay(flow)); for (const undo of undos.reverse()) undo();",
    "const table = { pay, nap }; table[x](flow);",
  ];
  assertEquals(missed(bodies, "never begins"), []);
});

Deno.test("taskProblems() finds tasks that are begun twice", () => {
  const bodies = [
    "yield* t; yield* t;",
    "yield* t; if (x) yield* t;",
    "if (x) yield* t; yield* t;",
    "try { return yield* t; } catch (e) { flow.expect(e); if (x) throw e; yield* t; }",
    "try { yield* nap(flow); return yield* t; } catch (e) { flow.expect(e); yield* t; }",
    "for (const each of x) yield* t;",
    "while (x) { try { return yield* t; } catch (e) { flow.expect(e); if (x) throw e; } }",
    "while (x) { try { return yield* t; } catch (e) { flow.expect(e); if (x) continue; throw e; } }",
    "while (x) yield* flow.race([t, nap(flow)]);",
    "yield* flow.all([t, t]);",
    "yield* once(t); yield* flow.shield(t);",
    "const u = t; yield* u; yield* t;",
    "function* f(u) { try { yield* u; } catch (e) { flow.expect(e); yield* u; } } yield* f(t);",
    "function* f(u) { try { yield* u; } catch (e) { flow.expect(e); yield* f(u); } } yield* f(t);",
  ];
  assertEquals(missed(bodies.map((body) => `const t = pay(flow); ${body}`), "runs once"), []);
});

Deno.test("taskProblems() accepts right programs", () => {
  const bodies = [
    "yield* (x ? pay(flow) : nap(flow));",
    "flow.publish({}); flow.random(); const say = () => flow.publish({}); say();",
    "return x ? flow.restart(1) : 2;",
    "const again = () => flow.restart(1); return again();",
    "yield* flow.all([...x.map(() => pay(flow)), nap(flow)]);",
    "const list = []; x.forEach(() => list.push(pay(flow))); yield* flow.all(list);",
    "const list = []; const add = () => { const t = pay(flow); list.push(t); return t; }; add(); yield* flow.all(list);",
    "function* jobs() { yield pay(flow); } yield* flow.all([...jobs()]);",
    "for (const t of [pay(flow), nap(flow)]) yield* t;",
    "const [a, b] = [pay(flow), nap(flow)]; yield* a; yield* b;",
    "const o = { t: pay(flow) }; yield* o.t;",
    "for (const n of numbers()) numbers();",
    "function* f() { const n = numbers(); yield* n; yield* n; }",
    "yield* pay(flow); { const pay = () => 1; pay(flow); }",
    "x.forEach((flow) => flow.run());",
    "const call = (f) => f(); yield* call(() => pay(flow)); call(() => 1);",
    "const t = x ? pay(flow) : undefined; if (t) yield* t;",
    "function* f() { return pay(flow); } yield* (yield* f());",
    "const t = pay(flow); if (x) yield* t; else yield* flow.shield(t);",
    "const t = pay(flow); if (x) return yield* t; yield* t;",
    "const t = pay(flow); if (x) yield* t; if (!x) yield* t;",
    "const t = pay(flow); switch (x) { case 1: yield* t; break; default: yield* t; }",
    "const t = pay(flow); for (const n of x) if (n === 0) yield* t;",
    "const t = pay(flow); while (x) { yield* t; break; }",
    "const t = pay(flow); for (const n of yield* t) x++;",
    "const t = pay(flow); try { yield* nap(flow); } catch (e) { flow.expect(e); yield* t; throw e; } yield* t;",
    "let t = pay(flow); while (x) { yield* t; t = pay(flow); }",
    "while (x) { const t = pay(flow); yield* t; }",
    "function* f(make) { while (x) yield* make(); } yield* f(() => pay(flow));",
    "function* f(t) { yield* t; yield* t; } yield* f({ [Symbol.iterator]: () => pay(flow) });",
  ];
  assertEquals(bodies.filter((body) => problemsOf(body).length > 0), []);
});

Deno.test("taskProblems() gives the place and advice, and only warns of a file that it cannot parse", () => {
  assertEquals(problemsOf("  all.pay(flow);").map(describeProblem), [
    "main.ts:4:3: all.pay(...) makes a task that never begins. Write yield* before it",
  ]);
  assertEquals(problemsOf("((").map(({ found, stopsCode }) => [found, stopsCode]), [
    ["was not checked for a missing yield*", undefined],
  ]);
});
