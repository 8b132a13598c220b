// The acceptor: promises ballots, and accepts one lease at a time. Sections 3, 6 and 7.

import type { AgentId } from "../../core/id.ts";
import type { Lease, LeaseAnswer } from "./protocol.ts";
import type { AcceptedLease } from "./state.ts";
import type { LeaseStep } from "./step.ts";

/** Section 3: an acceptor that has just started sits out one maximum lease. */
export function startAcceptor({ state, ctx, options, rules }: LeaseStep): void {
  state.acceptor.votesAt = rules.firstVoteAt(ctx.now, options.maxLeaseMs);
}

/** The lease that the acceptor holds, if it is not over. */
export function acceptedLease({ state, ctx, rules }: LeaseStep): AcceptedLease | undefined {
  const { accepted } = state.acceptor;
  return accepted === undefined || rules.isOver(accepted, ctx.now) ? undefined : accepted;
}

/** Section 3, step 2. */
export function onPrepareRequest(
  step: LeaseStep,
  request: Lease<"prepareRequest">,
  from: AgentId = step.ctx.from,
): void {
  const { ballot } = request;
  const { proposer, rollCall } = step.state;
  if (rollCall !== undefined && ballot.node === from) rollCall.request = request;
  if (!takesPart(step, from, request)) return;
  // Even if this acceptor does not promise the ballot, the asker's own has: this node's next ballot must be higher.
  proposer.number = Math.max(proposer.number, ballot.number);
  step.ctx.sendTo(from, { type: "prepareResponse", ballot, answer: answerTo(step, request) });
}

function answerTo(step: LeaseStep, { ballot }: Lease<"prepareRequest">): LeaseAnswer {
  const { state: { acceptor }, ctx, rules } = step;
  const accepted = acceptedLease(step);
  // The paper's acceptor promises first. Ours promises nothing while it holds a lease, so that mere prepare requests
  // cannot keep the owner from renewing.
  const number = acceptor.promised?.number ?? 0;
  if (accepted !== undefined && !rules.isOpen(accepted.ballot, ballot)) {
    return { kind: "held", leftMs: accepted.until - ctx.now, number };
  }
  if (!rules.mayPromise(acceptor.promised, ballot)) return { kind: "refused", number };
  acceptor.promised = rules.promisedAfter(acceptor.promised, ballot);
  if (ballot.node !== ctx.self) acceptor.rivalAt = ctx.now;
  return { kind: "open" };
}

/** Section 3, step 4. */
export function onProposeRequest(step: LeaseStep, request: Lease<"proposeRequest">): void {
  if (!takesPart(step, step.ctx.from, request)) return;
  const { state: { acceptor }, ctx, rules } = step;
  const { ballot, leaseMs } = request;
  const before = acceptedLease(step);
  const accepted = rules.mayAccept(acceptor.promised, ballot) &&
    (before === undefined || rules.mayReplace(before.ballot, ballot));
  if (accepted) {
    acceptor.promised = rules.promisedAfter(acceptor.promised, ballot);
    acceptor.accepted = { ballot, until: rules.acceptedUntil(ctx.now, leaseMs, before) };
    if (before === undefined) ctx.note("lease.accepted", { ballot });
  }
  const number = acceptor.promised?.number ?? 0;
  ctx.sendTo(ctx.from, { type: "proposeResponse", ballot, accepted, number });
}

/** Section 7. */
export function onReleased(
  { state: { acceptor }, ctx: { from }, rules }: LeaseStep,
  { ballot }: Lease<"released">,
): void {
  if (ballot.node !== from || acceptor.accepted === undefined) return;
  if (rules.isReleased(acceptor.accepted.ballot, ballot)) acceptor.accepted = undefined;
}

/** Whether the acceptor answers a request at all. */
function takesPart(
  { state, ctx, options }: LeaseStep,
  from: AgentId,
  { ballot, leaseMs, era = 0 }: Omit<Lease<"prepareRequest">, "type">,
): boolean {
  if (options.abstains) return false;
  // Section 2: a longer lease might outlast the silence of an acceptor that has restarted and forgotten it.
  return ctx.now >= state.acceptor.votesAt && leaseMs <= options.maxLeaseMs &&
    ballot.node === from && options.nodes.includes(from) && era >= (options.era ?? 0);
}
