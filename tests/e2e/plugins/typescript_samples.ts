// Small TypeScript projects, each in a folder of its own. The `main.ts` of each exports a function.

export interface Sample {
  /** What the function returns, as a string. */
  readonly says: string;
  readonly files: Readonly<Record<string, unknown>>;
  /** The ways of loading that lack what it needs, such as files in a sandbox. */
  readonly except?: readonly ("sandbox" | "node")[];
}

const main = (head: string, expression: string) =>
  `${head}\nexport default async () => ${expression};`;
const options = (compilerOptions: object) => ({ "tsconfig.json": { compilerOptions } });

function jsxLibrary(name: string): Record<string, unknown> {
  return {
    [`node_modules/${name}/package.json`]: { name, version: "1.0.0" },
    [`node_modules/${name}/jsx-runtime.js`]: `exports.jsx = (tag) => "${name}:" + tag;`,
  };
}

/** The packages that the samples share. */
export const packages = {
  "package.json": {},
  ...jsxLibrary("react"),
  ...jsxLibrary("preact"),
  "node_modules/settings/package.json": { exports: { "./web": "./lib/web.json" } },
  "node_modules/settings/lib/web.json": { compilerOptions: { jsx: "react-jsx" } },
  "node_modules/orm/package.json": { name: "orm", version: "1.0.0" },
  "node_modules/orm/index.js": 'module.exports = { ...require(".orm/client/default") };',
  "node_modules/.orm/client/schema.txt": "Item",
  "node_modules/.orm/client/default.js":
    'exports.Model = require("fs").readFileSync(__dirname + "/schema.txt", "utf8");',
  "node_modules/traces/package.json": { name: "traces", type: "module" },
  "node_modules/traces/index.js":
    `export const either = (_, about) => void (either.kind = typeof about === "object" ? about.kind : "key");`,
  "node_modules/modern/package.json": { name: "modern", type: "module" },
  "node_modules/modern/index.js": "/** Takes Options. */ export const Client = 'client';",
};

/** These say the same under tsx. */
export const likeTsx: Readonly<Record<string, Sample>> = {
  jsx: {
    says: "react:p,react:b,react:i",
    files: {
      "tsconfig.json": `\ufeff{ // A comment.
        "extends": "settings/web", "compilerOptions": { "paths": { "@/*": ["./parts/*"] } }, }`,
      "parts/card/index.tsx": "export default <p />;",
      "bold.tsx": "export default <b />;",
      "italic.tsx": "export default <i />;",
      "main.ts": main(
        'import p from "@/card"; import b from "./bold.js"; import i from "./italic";',
        "[p, b, i]",
      ),
    },
  },
  importSource: {
    says: "preact:p",
    files: {
      ...options({ jsx: "react-jsx", jsxImportSource: "preact" }),
      "card.tsx": "export const card = <p />;",
      "main.ts": main("", '(await import("./card")).card'),
    },
  },
  factory: {
    says: "h:p",
    files: {
      ...options({ jsx: "react", jsxFactory: "h" }),
      "card.tsx": 'const h = (tag: string) => "h:" + tag; export default <p />;',
      "main.ts": main('import card from "./card.tsx";', "card"),
    },
  },
  decorators: {
    says: "User.name,User.greet,User,0",
    files: {
      "tsconfig.json": {
        compilerOptions: { experimentalDecorators: true, target: "es2020" },
        include: ["**/*.ts"],
      },
      "main.ts": main(
        `const seen: string[] = [];
const note = (target: any, key: string) => void seen.push(target.constructor.name + "." + key);
class User { @note name!: string; static make = () => new User(); greet(@note to: string) {} }`,
        "[seen, User.name, Object.keys(User.make()).length]",
      ),
    },
  },
  parameterProperties: {
    says: "3",
    files: {
      ...options({ useDefineForClassFields: false }),
      "main.ts": main(
        `class Word {
  private readonly size: number = this.text.length;
  constructor(private readonly text: string) {}
}`,
        'new Word("abc")["size"]',
      ),
    },
  },
  declaredField: {
    says: "1200,",
    files: {
      "tsconfig.json": { compilerOptions: { target: "ES2021" }, exclude: ["defined.ts"] },
      "row.ts": "export class Row { constructor(fields: object) { Object.assign(this, fields); } }",
      "defined.ts":
        'import { Row } from "./row.ts"; export class Bill extends Row { cents!: number }',
      "main.ts": main(
        `import { Row } from "./row.ts"; import { Bill } from "./defined.ts";
class Invoice extends Row { cents!: number }`,
        "[Invoice, Bill].map((Kind) => new Kind({ cents: 1200 }).cents)",
      ),
    },
  },
  variables: {
    says: "variables,main.ts,old,false,2,true",
    except: ["sandbox"],
    files: {
      "old/place.js": "exports.folder = __dirname;",
      "data.json": { n: 2 },
      "main.ts": main(
        'import { folder } from "./old/place.js"; const { basename } = require("node:path");',
        `[[__dirname, __filename, folder].map((path) => basename(path)), require.main === module,
          require("./data.json").n, require.resolve("./data.json").startsWith(__dirname)]`,
      ),
    },
  },
  ownReact: {
    says: "react:p",
    files: {
      ...options({ jsx: "react-jsx" }),
      "a.tsx": 'const React = { createElement: () => "own" }; export default <p />;',
      "main.ts": main('import a from "./a.tsx";', "a"),
    },
  },
  ownVariables: {
    says: "mine,string",
    files: { "main.ts": main('const __dirname = "mine";', "[__dirname, typeof __filename]") },
  },
  assignedLater: {
    says: "open",
    files: {
      "pool.cjs": 'exports.pool = null; exports.open = () => { exports.pool = "open"; };',
      "main.ts": main('import { open, pool } from "./pool.cjs";', "(open(), pool)"),
    },
  },
  commonJs: {
    says: "1,2,3",
    files: {
      "a.cts": "const n: number = 1; module.exports = { n };",
      "b.ts": "const n: number = 2; export = n;",
      "c.ts": 'const n: number = require("./b"); module.exports = { n: n + 1 };',
      "main.ts": main(
        `import a from "./a.cts"; import b = require("./b");
import { n } from "./c";`,
        "[a.n, b, n]",
      ),
    },
  },
  json: {
    says: "1,1,2,modern",
    except: ["sandbox"],
    files: {
      "data.json": { n: 1 },
      "list.json": [2],
      "main.ts": main(
        'import all, { n } from "./data.json"; import { name } from "modern/package.json";',
        '[all.n, n, (await import("./list.json")).default, name]',
      ),
    },
  },
  types: {
    says: "1,client,Item",
    except: ["sandbox"],
    files: {
      "user.ts": "export interface User {}\nexport type Id = string; export const one = 1;",
      "all.ts": 'export * from "./user";',
      "index.ts": `export { User as Person, one } from "./all";
import { Id } from "./user"; export { Id };
export { Client, Options } from "modern"; export { Model, Row } from "orm";
export { PathLike } from "node:fs"; export { ZodTypeAny } from "zod";`,
      "outer.ts": 'export { Client, Id, Model, one, Person } from ".";',
      "main.ts": main(
        'import { Client, Model, one, Person } from "./outer";',
        "[one, Client, Model]",
      ),
    },
  },
  subpathImports: {
    says: "db",
    files: {
      "package.json": { imports: { "#*": "./*.js" } },
      "db.ts": 'export default "db";',
      "main.ts": main('import db from "#db";', "db"),
    },
  },
  folderWithMain: {
    says: "client",
    files: {
      "client/package.json": { main: "lib.js" },
      "client/lib.js": 'exports.name = "client";',
      "main.ts": main('import { name } from "./client";', "name"),
    },
  },
  generated: {
    says: "Item",
    except: ["sandbox"],
    files: { "main.ts": main("", 'require("orm").Model') },
  },
  stack: {
    says: "stack/fail.tsx:4",
    except: ["sandbox", "node"],
    files: {
      "fail.tsx":
        "interface A {\n}\n\nexport const fail = () => new Error(__dirname + import.meta.url);",
      "main.ts": main(
        'import { fail } from "./fail";',
        "/\\w+.\\w+\\.tsx:\\d+/.exec(fail().stack)",
      ),
    },
  },
};

/** These depend on no compiler option, or go against one. */
export const despiteOptions: Readonly<Record<string, Sample>> = {
  jsxPragma: {
    says: "pragma",
    files: {
      ...options({ jsx: "react-jsx" }),
      "b.tsx": '/** @jsx h */\nconst h = () => "pragma"; export default <p />;',
      "main.ts": main('import b from "./b.tsx";', "b"),
    },
  },
  meta: {
    says: "/card.tsx,/card.tsx,/card.tsx",
    files: {
      "card.tsx":
        'export default [import.meta.url, import.meta.filename, import.meta.resolve("./card.tsx")];',
      "main.ts": main('import paths from "./card.tsx";', "paths.map((path) => path.slice(-9))"),
    },
  },
  text: {
    says: "export default __dirname;",
    except: ["sandbox"],
    files: {
      "script.ts": "export default __dirname;",
      "main.ts": main('import text from "./script.ts" with { type: "text" };', "text"),
    },
  },
  liveExports: {
    says: "1",
    files: {
      ...options({ verbatimModuleSyntax: true }),
      "count.ts":
        "export type N = number; export let N = 0; export const set = () => N = 1; export type T = 1;",
      "index.ts": 'export { N, set } from "./count.ts";',
      "main.ts": main(
        'import { N, set } from "./index.ts"; import { T } from "./count.ts";',
        "(set(), N)",
      ),
    },
  },
};

const flag = options({ experimentalDecorators: true });

/** The compiler, or the way of loading, has once changed the meaning of these. */
export const byMeaning: Readonly<Record<string, Sample>> = {
  misleadingNames: {
    says: "amount,size,total",
    files: {
      ...flag,
      "main.ts": main(
        `const keys: string[] = [];
function Check(_rule: (value: number, ctx: object) => boolean) {
  return (_: object, field: string) => void keys.push(field);
}
const Sized = (_value: any, ctx: any) => void keys.push(ctx);
/** It needs no addInitializer. */
const Logged = (on: object, context: string) => note(on, context);
const note = (_on: object, key: string) => void keys.push(key);
class Order { @Check((n, ctx) => n > 0) amount = 1; @Sized size = 2; @Logged total() {} }`,
        "keys",
      ),
    },
  },
  decoratorOfEitherKind: {
    says: "key",
    files: {
      ...flag,
      "main.ts": main(
        'import { either } from "traces"; class C { @either size = 1; }',
        "either.kind",
      ),
    },
  },
  fieldInitializer: {
    says: "7",
    files: {
      "main.ts": main(
        `let seen: unknown;
function note(_: undefined, about: ClassFieldDecoratorContext) {
  about.addInitializer(function (this: any) { seen = this.size; });
}
class A { @note size = 7; }`,
        "(new A(), seen)",
      ),
    },
  },
  fieldReadsParameter: {
    says: "42,42,42",
    files: {
      "direct.ts": "export class A { gross = this.net * 2; constructor(private net: number) {} }",
      "method.ts": `export class B {
  gross = this.twice();
  constructor(readonly net: number) {}
  twice() { return this.net * 2; }
}`,
      "new/tsconfig.json": { compilerOptions: { target: "es2022" } },
      "new/c.ts": "export class C { gross = this.net * 2; constructor(private net: number) {} }",
      "main.ts": main(
        'import { A } from "./direct.ts"; import { B } from "./method.ts"; import { C } from "./new/c.ts";',
        "[A, B, C].map((Price) => new Price(21).gross)",
      ),
    },
  },
  classNames: {
    says: "Invoice,Bill,Plain,NotFound,NotFound,own",
    files: {
      "users.ts": "export class NotFound extends Error {}",
      "orders.ts": "export class NotFound extends Error {}",
      "plain.ts": "export class Plain { static blank() { return new Plain(); } }",
      "main.ts": main(
        `import * as users from "./users.ts"; import * as orders from "./orders.ts";
import { Plain } from "./plain.ts";
const traced = (method: any, _: ClassMethodDecoratorContext) => method;
class Invoice { static blank() { return new Invoice(); } @traced total() {} }
const Bill = class { @traced total() {} };
class Named { static name = "own"; @traced total() {} }`,
        "[Invoice.blank().constructor, Bill, Plain, users.NotFound, orders.NotFound, Named].map((it) => it.name)",
      ),
    },
  },
  jsxComment: {
    says: "preact:p",
    files: {
      "card.tsx": "/** @jsxImportSource preact */\nexport default <p />;",
      "main.ts": main('import card from "./card.tsx";', "card"),
    },
  },
  globalReact: {
    says: "preact:p",
    files: {
      ...options({ jsx: "react-jsx", jsxImportSource: "preact" }),
      "card.tsx": `Object.assign(globalThis, { React: { createElement: () => "global" } });
export default <p />;`,
      "main.ts": main('import card from "./card.tsx";', "card"),
    },
  },
  cycle: {
    says: "order",
    files: {
      "order.ts": `import "./index.ts";
export const { Order } = { Order: "order" }; export type Order = string; export type Id = number;`,
      "index.ts": 'export { Id, Order } from "./order.ts";',
      "main.ts": main('import "./order.ts"; import { Order } from "./index.ts";', "Order"),
    },
  },
  functionText: {
    says: "3",
    except: ["sandbox"],
    files: {
      "sum.tsx": "export const sum = () => { const add = (a: number) => a + 2; return add(1); };",
      "main.ts": main('import { sum } from "./sum.tsx";', "new Function(`return (${sum})()`)()"),
    },
  },
  sharedOnce: {
    says: "1,a,b",
    files: {
      "log.ts": "export const log: unknown[] = [1];",
      "a.ts": 'import { log } from "./log.ts"; log.push("a");',
      "b.ts": 'require("./log.ts").log.push("b"); export const done = true;',
      "main.ts": main('import "./a.ts"; import "./b.ts"; import { log } from "./log.ts";', "log"),
    },
  },
};
