// Small TypeScript projects, each in a folder of its own. The `main.ts` of each exports a function.

export interface Sample {
  /** What the function returns, as a string. */
  readonly says: string;
  readonly files: Readonly<Record<string, unknown>>;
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
  variables: {
    says: "variables,main.ts,old,false,2,true",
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
  generated: { says: "Item", files: { "main.ts": main("", 'require("orm").Model') } },
  stack: {
    says: "stack/fail.tsx:4",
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

/** These say the same in Ovid 0.3.0, which read no compiler options. */
export const likeBefore: Readonly<Record<string, Sample>> = {
  standardDecorators: {
    says: "method,4",
    files: {
      ...options({ experimentalDecorators: true }),
      "kind.ts": "export function kind(_: unknown, about: any) {\n  return () => about.kind;\n}",
      "twice.ts": `const twice = (method: any) => () => 2 * method();
export class B { @twice two() { return 2; } }`,
      "main.ts": main(
        'import { kind } from "./kind.ts"; import { B } from "./twice.ts"; class A { @kind run() {} }',
        "[new A().run(), new B().two()]",
      ),
    },
  },
  fields: {
    says: "name",
    files: {
      ...options({ useDefineForClassFields: false, experimentalDecorators: true }),
      "main.ts": main(
        "const mark = () => {}; @mark class A { /** @see it */ name?: string; static sql = `= @id` }",
        "Object.keys(new A())",
      ),
    },
  },
  classicJsx: {
    says: "own,pragma",
    files: {
      ...options({ jsx: "react-jsx" }),
      "a.tsx": 'const React = { createElement: () => "own" }; export default <p />;',
      "b.tsx": '/** @jsx h */\nconst h = () => "pragma"; export default <p />;',
      "main.ts": main('import a from "./a.tsx"; import b from "./b.tsx";', "[a, b]"),
    },
  },
  ownVariables: {
    says: "mine,module",
    files: {
      "main.ts": main(
        'const __dirname = "mine";',
        '[__dirname, typeof __filename === "undefined" ? "module" : __filename]',
      ),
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
