// Finds the code that gives one option of a plugin's definition its value, such as `index`. It
// follows constants, imports, spreads and factories, and leaves out the other options. What it
// cannot follow, it keeps whole.

import { type FunctionNode, isFunction, nameOf, type Node } from "../compile/syntax.ts";
import type { LoadEffects } from "./effects.ts";
import type { Module, ModuleCode, Modules, ModuleVariable } from "./modules.ts";
import { withoutCasts } from "./outline.ts";

export interface OptionCode {
  readonly codes: readonly ModuleCode[];
  /** The variables that were followed to reach the option. Other code may change their values. */
  readonly variables: readonly ModuleVariable[];
}

export interface OptionQuery {
  /** The option's path in the definition, such as `["activities", "mail", "queue", "by"]`. */
  readonly path: readonly string[];
  /** Removes what is not needed of the option's function. */
  readonly narrow?: (code: FunctionNode) => FunctionNode;
}

/** A placeholder for a value whose code has been collected separately. */
const followed = { type: "Super" } as Node;

/** The code of an option of the default export; undefined if the first module has no such export. */
export function findOption(
  modules: Modules,
  effects: LoadEffects,
  query: OptionQuery,
): OptionCode | undefined {
  const codes: ModuleCode[] = [];
  const variables: ModuleVariable[] = [];

  /** Adds the needed part of a constant, and returns whether it could. */
  function follow(variable: ModuleVariable, narrow: (code: ModuleCode) => Node): boolean {
    const [code] = variable.declarations;
    if (code === undefined || !variable.isConstant || variables.includes(variable)) return false;
    variables.push(variable);
    codes.push({ ...code, node: narrow(code) });
    return true;
  }

  /** @param isLocal Whether the node is in a factory, whose own variables are not followed. */
  function narrowed(written: Node, module: Module, path: readonly string[], isLocal = false): Node {
    const node = withoutCasts(written);
    const [name, ...rest] = path;
    if (isFunction(node)) return name === undefined ? query.narrow?.(node) ?? node : node;
    if (node.type === "ObjectExpression" && name !== undefined) {
      const properties = node.properties.flatMap((property): Node[] => {
        const inner = (value: Node, path: readonly string[]) =>
          narrowed(value, module, path, isLocal);
        if (property.type === "SpreadElement") {
          return [{ ...property, argument: inner(property.argument, path) } as Node];
        }
        const own = nameOf(property);
        if (own === name && property.type === "ObjectProperty") {
          return [{ ...property, value: inner(property.value, rest) } as Node];
        }
        if (own === name && Reflect.get(property, "kind") === "method") {
          return [inner(property, rest)];
        }
        // Another option may change a variable of the factory.
        const isActive = isLocal && effects.within({ node: property, module }).length > 0;
        return isActive || [name, undefined, "__proto__"].includes(own) ? [property] : [];
      });
      return { ...node, properties } as Node;
    }
    if (node.type === "CallExpression" && effects.isDefinition({ node, module })) {
      return narrowed(node.arguments[0] ?? followed, module, path, isLocal);
    }
    const isFactory = node.type === "CallExpression";
    const referent = modules.referentOf({ node: isFactory ? node.callee : node, module });
    if (isLocal || referent.kind !== "variable") return node;
    if (isFactory) {
      return follow(referent, (code) => narrowedResult(code, path))
        ? { ...node, callee: followed } as Node
        : node;
    }
    return follow(referent, (code) => narrowed(code.node, code.module, path)) ? followed : node;
  }

  function narrowedResult({ node, module }: ModuleCode, path: readonly string[]): Node {
    if (!isFunction(node) || (node.type === "FunctionExpression" && node.id)) return node;
    const { body } = node;
    if (body.type !== "BlockStatement") {
      return { ...node, body: narrowed(body, module, path, true) } as Node;
    }
    const statements = body.body.map((each) =>
      each.type === "ReturnStatement" && each.argument
        ? { ...each, argument: narrowed(each.argument, module, path, true) }
        : each
    );
    return { ...node, body: { ...body, body: statements } } as Node;
  }

  const [first] = modules.all;
  const root = first && modules.exportOf(first, "default");
  const isFound = root?.kind === "variable" &&
    follow(root, ({ node, module }) => narrowed(node, module, query.path));
  return isFound ? { codes, variables } : undefined;
}
