import { assert, assertEquals } from "@std/assert";
import { fromFileUrl, join } from "@std/path";
import { describeProblem, type Problem } from "../../core/config/problem.ts";
import { taskProblems } from "./task_problems.ts";

const steps = `import { CancelledError, NonRetryableError, StepFailedError } from "ovid";
  export function* refund(f) { yield* f.shield(f.run("refund", null)); }
  export const isExpected = (e: unknown) =>
    e instanceof StepFailedError || e instanceof CancelledError || e instanceof NonRetryableError;
  export function isCancel(e) { return e instanceof CancelledError; }
  export const isError = (e) => e instanceof Error;
  export const isEndless = (e) => isEndless(e);
  export class Declined extends NonRetryableError {}`;

/** `UNDO` stands for a step, and `TRY` for a `try` block with a step. */
function problemsIn(files: Record<string, string>): Problem[] {
  return taskProblems(Object.keys(files).slice(0, 1), {
    read: (file) =>
      files[file].replaceAll("UNDO", 'yield* flow.run("refund", null)')
        .replaceAll("TRY", 'try { yield* flow.run("ship", x.id); }'),
    resolve: (specifier) => specifier in files ? specifier : undefined,
  });
}

/** The problems of a workflow whose `run` has `body` on line 5. */
const problemsOf = (body: string): Problem[] =>
  problemsIn({
    "main.ts":
      `import { CancelledError, defineWorkflow, NonRetryableError, StepFailedError } from "ovid";
    import { refund, isExpected, isCancel, isError, isEndless, Declined } from "steps.ts";
    import * as ovid from "ovid"; import chai, { expect, isKnown, compensate } from "package";
    export default defineWorkflow({ *run(flow, x) {\n${body}\n} });`,
    "steps.ts": steps,
  });

/** The programs that do not have exactly one problem with a `try`. */
const missed = (bodies: readonly string[]): string[] =>
  bodies.filter((body) => {
    const [problem, ...others] = problemsOf(body);
    return problem?.line !== 5 || !problem.found.includes("after a bug") || others.length > 0;
  });

const refused = (bodies: readonly string[]): string[] =>
  bodies.filter((body) => problemsOf(body).length > 0);

const inCatch = (body: string): string => `TRY catch (e) { ${body} }`;

Deno.test("taskProblems() refuses a try with a step whose catch has no guard", () => {
  assertEquals(
    missed([
      "let isShipped = true; TRY catch (e) { isShipped = false; } if (!isShipped) UNDO;",
      "function* ship() { TRY catch { return false; } return true; } if (!(yield* ship())) UNDO;",
      "TRY catch {} UNDO;",
      "TRY catch (e) {}",
      "TRY catch ({ code }) { if (code === 'declined') UNDO; }",
      inCatch("console.log(e); flow.expect(e);"),
      inCatch("UNDO; flow.expect(e);"),
      inCatch("throw new Declined('no');"),
      "try { yield* flow.sleep(x.a.b); } catch { return null; }",
      "try { yield* compensate(flow); } catch { return null; }",
      "try { TRY catch (e) { flow.expect(e); } x.a.b; } catch { UNDO; }",
      "try { TRY catch { UNDO; } } catch (e) { flow.expect(e); }",
      inCatch("flow.expect(e); try { UNDO; } catch {}"),
      "yield* flow.all(x.map(function* (x) { TRY catch { UNDO; } }));",
      "try { x = JSON.parse(x); } catch (e) { UNDO; throw e; }",
    ]),
    [],
  );
});

Deno.test("taskProblems() takes only the flow's expect of the caught error for a guard", () => {
  const bodies = [
    "chai.expect(e);",
    "expect(e);",
    "x.expect(e);",
    "flow.other.expect(e);",
    "flow.expect;",
    "flow.expect();",
    "flow.expect(x);",
    "flow.expect(e.cause);",
    "flow.expect(new Declined(e));",
    "flow.expect(e, Error);",
    "flow.expect(e, Declined, Object);",
    "yield* flow.expect(e);",
    "x.isStrict && flow.expect(e);",
    "if (x.isStrict) flow.expect(e);",
    "x.error ??= flow.expect(e);",
    "const check = () => flow.expect(e);",
  ].map(inCatch);
  bodies.push(
    inCatch("flow.expect(e); TRY catch (inner) { flow.expect(e); }"),
    inCatch("flow.expect(e); TRY catch { flow.expect(e); }"),
    "const f = flow; { const flow = { expect() {} }; try { yield* refund(f); } catch (e) { flow.expect(e); } }",
    "function* attempt(f, task) { try { yield* task; } catch (e) { f.expect(e); } } \
      yield* attempt(chai, refund(flow));",
  );
  assertEquals(missed(bodies), []);
});

Deno.test("taskProblems() refuses a rethrow that lets a bug through", () => {
  const bodies = [
    "if (e instanceof CancelledError) throw e;",
    "if (isCancel(e)) throw e;",
    "if (isExpected(e)) throw e;",
    "if (e instanceof TypeError) throw e;",
    "if (!(e instanceof Error)) throw e;",
    "if (!(e instanceof globalThis.Error)) throw e;",
    "if (!(e instanceof StepFailedError || e instanceof TypeError)) throw e;",
    "if (!isError(e)) throw e;",
    "if (!isEndless(e)) throw e;",
    "if (!isKnown(e)) throw e;",
    "if (!isExpected(x)) throw e;",
    "if (!(x instanceof StepFailedError)) throw e;",
    "if (!isExpected(e) && x.isStrict) throw e;",
    "if (!isExpected(e)) throw new Declined('no');",
    "if (!isExpected(e)) return false;",
    "if (!isExpected(e)) { UNDO; throw e; }",
    "if (!e.message.includes('address')) throw e;",
    "if (/declined/.test(e.message)) throw e;",
    "if (e.message !== 'StepFailedError') throw e;",
    "if (e.name === 'CancelledError') throw e;",
    "if (e.name !== 'TypeError') throw e;",
  ];
  assertEquals(missed(bodies.map((guard) => inCatch(`${guard} UNDO;`))), []);
});

Deno.test("taskProblems() refuses a finally that acts after a bug, or drops it", () => {
  const flagged = (test: string, cleanup: string): string =>
    `let isBug = false; TRY catch (e) { isBug = ${test}; throw e; } finally { ${cleanup} }`;
  assertEquals(
    missed([
      "TRY finally { UNDO; }",
      "TRY finally { yield* flow.sleep(1); }",
      "TRY finally { return null; }",
      "TRY finally { if (!x.isDone) throw new Declined('no'); }",
      "while (x) { TRY finally { continue; } }",
      "try { x.a.b; } finally { UNDO; }",
      "TRY catch (e) { throw e; } finally { UNDO; }",
      "TRY catch (e) { if (!isExpected(e)) throw e; } finally { UNDO; }",
      flagged("!isExpected(e)", "UNDO;"),
      flagged("!isExpected(e)", "if (isBug) UNDO;"),
      flagged("!isExpected(e)", "if (!isBug) UNDO; else UNDO;"),
      flagged("!isExpected(e)", "if (!isBug || x) UNDO;"),
      flagged("isCancel(e)", "if (!isBug) UNDO;"),
      flagged("e instanceof TypeError", "if (!isBug) UNDO;"),
      "let isBug = false; if (!isBug) { TRY catch (e) { isBug = !isExpected(e); throw e; } finally { UNDO; } }",
      "let isBug = false; TRY catch (e) { isBug = !isExpected(e); } finally { if (!isBug) UNDO; }",
    ]),
    [],
  );
});

Deno.test("taskProblems() accepts a catch that begins with flow.expect", () => {
  const bodies = [
    "flow.expect(e);",
    "flow.expect(e); UNDO; throw e;",
    "flow.expect(e as Error, StepFailedError, Declined); UNDO;",
    "const { message } = flow.expect(e, StepFailedError); yield* flow.run('sms', message);",
    "x = flow.expect(e).message;",
    "if (flow.expect(e) instanceof CancelledError) throw e; UNDO;",
    "throw flow.expect(e);",
  ].flatMap((body) => [inCatch(body), `${inCatch(body)} finally { UNDO; }`]);
  bodies.push(
    "yield* x.get(1)(flow); } }); function* up(job) { try { yield* up(job.parent); } catch (e) { job.flow.expect(e); } } ({ a() {",
    "const { expect } = flow; TRY catch (e) { expect(e); }",
    "function* attempt(f, task) { try { yield* task; } catch (e) { f.expect(e); } } \
      yield* attempt(flow, refund(flow));",
  );
  assertEquals(refused(bodies), []);
});

Deno.test("taskProblems() accepts a catch that begins by throwing again what it does not expect", () => {
  assertEquals(
    refused([
      ...[
        "if (!(e instanceof StepFailedError)) throw e;",
        "if (!(e instanceof ovid.StepFailedError)) { throw e; }",
        "if (!(e instanceof StepFailedError || e instanceof CancelledError)) throw e;",
        "if (!(e instanceof StepFailedError) && !(e instanceof Declined)) throw e;",
        "if (!(e instanceof StepFailedError) || e.code !== 'taken') throw e;",
        "if ((e as Error).name !== 'StepFailedError') throw e;",
        "if (!isExpected(e)) throw e;",
        "if (!isCancel(e)) throw e; else x++;",
      ].map((guard) => inCatch(`${guard} UNDO;`)),
      "TRY catch (e) { if (!isExpected(e)) throw e; UNDO; } finally { flow.progress(1); }",
      "let isBug = false; TRY catch (e) { isBug = !isExpected(e); throw e; } finally { if (!isBug) UNDO; }",
    ]),
    [],
  );
});

Deno.test("taskProblems() needs no guard around a computation, or in a generator of data", () => {
  const parsing = (body: string): string => `try { x = JSON.parse(x); } catch (e) { ${body} }`;
  assertEquals(
    refused([
      parsing("throw e;"),
      parsing("UNDO;"),
      parsing("UNDO; throw new NonRetryableError(e.message);"),
      "TRY finally { flow.progress(1); }",
      "function* lines() { try { yield x.a; } finally { yield* x.rest(); } } yield* compensate(flow);",
      "function* lines() { try { yield* x.lines; } catch {} } UNDO;",
    ]),
    [],
  );
});

Deno.test("taskProblems() checks a helper however the workflow reaches it, also in JavaScript", () => {
  const define = (run: string) => `defineWorkflow({ *run(flow, x) { ${run} } })`;
  const imports = 'import { defineWorkflow } from "ovid"; import { ship } from "ship.js";';
  const mains = [
    `${imports} ${define("yield* ship(flow, x);")}`,
    `${imports} ${define("yield* new Map([[1, ship]]).get(x)(flow, x);")}`,
    `${imports} ${define("yield* flow.all([flow].map(ship));")}`,
    `${imports} import { logged } from "package"; defineWorkflow({ run: logged(ship) })`,
    `${imports} import { logged } from "package"; defineWorkflow(logged({ run: ship }))`,
    `const { defineWorkflow } = require("ovid"); const { ship } = require("ship.js");
      ${define("yield* ship(flow, x);")}`,
  ];
  for (const main of mains) {
    const hintsOf = (guard: string) =>
      problemsIn({
        "main.js": main,
        "ship.js":
          `export function* ship(f, x) { try { yield* f.run("ship", x); } catch (e) { ${guard} } }`,
      }).map(({ file, hint }) => `${file}: ${hint}`);
    const refusal = ['ship.js: Begin it with "f.expect(e);"'];
    assertEquals([hintsOf(""), hintsOf("console.expect(e);")], [refusal, refusal], main);
    assertEquals(hintsOf("f.expect(e);"), [], main);
  }
});

Deno.test("taskProblems() prints the code to write, with the user's names", () => {
  assertEquals(problemsOf(inCatch("UNDO;")).map(describeProblem), [
    'main.ts:5:40: this catch block may let the run take a step after a bug, such as a TypeError. Begin it with "flow.expect(e);"',
  ]);
  const hints = {
    "TRY catch {}": 'Write "catch (error) { flow.expect(error); ... }"',
    "let error; TRY catch { error = 1; }": 'Write "catch (error_) { flow.expect(error_); ... }"',
    "TRY catch ({ code, step: name }: any) {}":
      'Write "catch (error) { const { code, step: name } = flow.expect(error); ... }"',
    "yield* x.get(1)(flow); } }); function* walk(tree, f) { try { yield* tree.visit(); yield* f.sleep(1); yield* walk(tree.next, f); } catch (e) {} } ({ a() {":
      'Begin it with "f.expect(e);"',
    "TRY finally { UNDO; }":
      'Add "catch (error) { flow.expect(error); throw error; }" before finally',
    "function* ship(saga: ovid.FlowOf<X>) { try { yield* refund(saga); } catch (why: unknown) {} } yield* ship(flow);":
      'Begin it with "saga.expect(why);"',
    "class Saga { constructor(f) { this.f = f; } *ship() { try { yield* refund(this.f); } catch (e) {} } } yield* new Saga(flow).ship();":
      'Begin it with "this.f.expect(e);"',
    "yield* attempt(refund(flow)); } }); function* attempt(task) { try { yield* task; } catch (e) {} } ({ a() {":
      'Begin it with "flow.expect(e);", and give this generator the parameter flow',
    [inCatch("flow.expect(e, Error);")]: 'Begin it with "flow.expect(e);"',
  };
  for (const [body, hint] of Object.entries(hints)) {
    assertEquals(problemsOf(body).map((problem) => problem.hint), [hint]);
  }
});

Deno.test("taskProblems() finds nothing in the workflows of the examples", () => {
  const filesIn = (folder: string): string[] =>
    [...Deno.readDirSync(folder)].flatMap(({ name, isDirectory }) => {
      if (isDirectory && name !== "node_modules") return filesIn(join(folder, name));
      return name.endsWith(".ts") ? [join(folder, name)] : [];
    });
  const files = filesIn(fromFileUrl(new URL("../../examples", import.meta.url)));
  const workflows = files.filter((file) => Deno.readTextFileSync(file).includes("defineWorkflow("));
  assert(workflows.length > 0);
  const problems = taskProblems(workflows, {
    read: (file) => Deno.readTextFileSync(file),
    resolve: (specifier, importer) =>
      files.find((file) => file === join(importer, "..", specifier)),
  });
  assertEquals(problems.map(describeProblem), []);
});
