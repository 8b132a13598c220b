// The warnings of `ovid check` about the options of definitions. A box does not repeat them at each start.

import type { GridFile } from "../../box/admin/grid_file.ts";
import { agentOptions, unknownOptionsOf } from "../../core/config/agent_options.ts";
import { withOwners } from "../../core/config/check.ts";
import { collectProblems, type Finding, type Problem } from "../../core/config/problem.ts";
import type { AgentShape } from "../../core/config/shape.ts";
import { perhaps, quote } from "../../core/config/wording.ts";
import { exposedBy, isGateway } from "../../core/gateway.ts";

/** Warns of misspelt options, and of agents that a gateway exposes without `unknownFields`. */
export function checkDefinitions({ draft, lookUp, source: written }: GridFile): Problem[] {
  const source = withOwners(written, draft);
  const problems = collectProblems(source.file);
  const agents = [...draft.agents.values()].flatMap(({ id, type = "", attrs }) => {
    const shape = lookUp(type);
    return shape === undefined || "error" in shape ? [] : [{ id, type, attrs, shape }];
  });
  const exposed = new Set(
    agents.flatMap(({ shape, attrs }) =>
      isGateway(shape) && Array.isArray(attrs?.expose) ? attrs.expose.map(String) : []
    ),
  );
  const seen = new Set<string>();
  for (const { id, type, shape } of agents) {
    const findings = seen.has(type) ? [] : misspeltOptions(type, shape);
    seen.add(type);
    if (exposed.has(id) && shape.unknownFields === undefined && exposedBy(shape).length > 0) {
      findings.push({
        found: `is ${quote(type)}, which a gateway exposes, and which does not set unknownFields`,
        wanted: 'unknownFields: "drop" or "keep" in its definition',
        hint: "fields that its schemas do not name pass to and from HTTP callers",
      });
    }
    for (const finding of findings) {
      problems.warn(source.locate([...source.agentsPath, id, "type"]), finding);
    }
  }
  return problems.list();
}

function misspeltOptions(type: string, shape: AgentShape): Finding[] {
  return unknownOptionsOf(shape).map((name) => ({
    found: `is ${quote(type)}, whose definition has the unknown option ${
      quote(name)
    }, which is ignored`,
    wanted: "",
    hint: perhaps(name, agentOptions),
  }));
}
