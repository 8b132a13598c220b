// Serves the requests, queries and events of other agents by HTTP. This file is the wiring: routes.ts reads a request,
// calls.ts asks the agent, streams.ts serves its events, and openapi.ts describes it all. ../http/ has what this gateway
// shares with Gobby's.

import type { HttpRequest } from "../../core/contract/devices.ts";
import { gatewayType, listeningEvent } from "../../core/grid/gateway.ts";
import {
  accessHeaders,
  mayHavePassed,
  metricsContentType,
  metricsPath,
} from "../../core/contract/http_rules.ts";
import {
  type GatewayAnswer,
  respond,
  stoppingAnswer,
  uncertain,
  wrongMethod,
} from "../http/answer.ts";
import { guardAnswerOf } from "../http/guard.ts";
import { listen } from "../http/port.ts";
import { isProbe } from "../http/probe.ts";
import {
  beginLife,
  dropCall,
  finishCalls,
  lookAtCalls,
  openCall,
  regridCalls,
  takeAnswer,
} from "./calls.ts";
import { askAgents, endProbes, noteAnswer, openProbe } from "./health.ts";
import { openApiOf } from "./openapi.ts";
import { isForEvents, openApiPath, questionOf, targetOf, unknownPath } from "./routes.ts";
import { type Gateway, type GatewayContext, parts } from "./state.ts";
import {
  changeStreamsOf,
  dropStream,
  endStreams,
  openStream,
  regridStreams,
  takeEvent,
  tickStreams,
  writeStreams,
} from "./streams.ts";
import { listQuestionOf, operationQuestionOf } from "./lists.ts";
import { defineSystemAgent } from "../../core/host/system_agent.ts";
import { changeSourceOf, refuseChanges } from "./change_routes.ts";

export const gateway = defineSystemAgent({
  ...parts,
  type: gatewayType,
  doc:
    "Serves the requests, queries and events of other agents by HTTP and JSON, with an OpenAPI document.",
  start(state, ctx) {
    beginLife(state, ctx);
    listen(ctx, { takesKeys: true, hasReserve: true, bodyBytesMax: ctx.attrs.bodyBytesMax });
  },
  on: {},
  onTimer: {
    look: lookAtCalls,
    health: askAgents,
    tick: tickStreams,
    write: (state, ctx) => writeStreams(state, ctx),
    writeChanges: (state, ctx) => changeStreamsOf(state, ctx).write(),
  },
  onStop(state, ctx) {
    endProbes(state, ctx, stoppingAnswer);
    changeStreamsOf(state, ctx).endAll(() => stoppingAnswer);
    endStreams(state, ctx);
    finishCalls(state, ctx);
  },
  onDevice: {
    http(state, event, ctx) {
      switch (event.type) {
        case "listening":
          return ctx.note(listeningEvent, { hostname: event.hostname, port: event.port });
        case "failed":
          return ctx.fail(event.reason);
        case "request": {
          const answer = serve(state, ctx, event);
          if (answer === undefined) return;
          const { id, headers } = event;
          // Only the agent knows whether an earlier call with this key has taken effect.
          const isUnknown = "idempotency-key" in headers && mayHavePassed(answer.status);
          return respond(ctx, id, isUnknown ? uncertain(answer) : answer, headers["origin"]);
        }
        case "closed":
          state.health.probes.delete(event.id);
          dropStream(state, ctx, event.id);
          changeStreamsOf(state, ctx).drop(event.id);
          return dropCall(state, ctx, event.id);
      }
    },
  },
}, {
  skipsTurns: true,
  isRelay: true,
  speaksForClients: true,
  hasHttpPort: true,
  // The agents send messages of their own protocols, which the gateway does not have.
  onOtherMessage(state, message, ctx) {
    if (takeEvent(state, ctx, message)) return;
    noteAnswer(state, ctx);
    takeAnswer(state, ctx, message);
  },
  // The gateway keeps its port and its connections when it exposes other agents.
  liveAttrs: ["expose", "list"],
  regrid(state, ctx) {
    regridCalls(state, ctx);
    changeStreamsOf(state, ctx).endAll((source) => refuseChanges(source, ctx));
    regridStreams(state, ctx);
  },
});

/** Routes an HTTP request. Returns its answer, or undefined if the answer is sent later. */
function serve(
  state: Gateway,
  ctx: GatewayContext,
  request: HttpRequest,
): GatewayAnswer | undefined {
  if (isProbe(request)) return openProbe(state, ctx, request);
  const refusal = guardAnswerOf(request, ctx.attrs);
  if (refusal !== undefined) return refusal;
  const target = targetOf(request.path, ctx);
  if (target && isForEvents(request, target)) return openStream(state, ctx, request, target.agent);
  const source = target === undefined ? changeSourceOf(request.path, ctx) : undefined;
  if (source !== undefined) {
    return refuseChanges(source, ctx) ?? changeStreamsOf(state, ctx).open(request, source);
  }
  if (state.isStopping) return stoppingAnswer;
  const { path, method } = request;
  const { token, metrics = token !== undefined } = ctx.attrs;
  if (path === openApiPath || (path === metricsPath && metrics)) {
    // Health checks of proxies send HEAD; the HTTP device leaves out the body.
    if (method !== "GET" && method !== "HEAD") return wrongMethod(method, "GET");
    return path === openApiPath ? describe(ctx) : serveMetrics(request, ctx);
  }
  const question = target === undefined
    ? operationQuestionOf(request, ctx) ?? unknownPath(request.path, ctx)
    : listQuestionOf(request, target, ctx) ?? questionOf(request, target);
  if ("status" in question) return question;
  openCall(state, ctx, request, question);
}

function serveMetrics({ id, headers }: HttpRequest, ctx: GatewayContext): undefined {
  ctx.output("http", {
    type: "respond",
    id,
    status: 200,
    contentType: metricsContentType,
    headers: accessHeaders(ctx.attrs, headers["origin"]),
    body: "",
    "~isMetrics": true,
  });
}

function describe(ctx: GatewayContext): GatewayAnswer {
  const agents = ctx.attrs.expose.flatMap((agent) => {
    const definition = ctx.system.declaredBy(agent);
    return definition === undefined ? [] : [[agent, definition] as const];
  });
  const options = {
    title: ctx.self,
    hasToken: ctx.attrs.token !== undefined,
    listed: ctx.attrs.list,
  };
  return { status: 200, body: JSON.stringify(openApiOf(new Map(agents), options)) };
}
