// Which nodes of a group acknowledge writes by design? The answers of a run without faults show it:
//
//   n1  ok  ok  ok  ok      n1  ok  409 ok  409      n1  ok  ok  ok  ok
//   n2  503 503 503 503     n2  409 ok  409 ok       n2  ok  ok  ok  ok
//       one                     per-key                  all
//
// A node that passes each write on to one other node is not its writer, so that is `one` too. Each value needs positive evidence, and
// evidence that conflicts leaves the fact unknown.
import type { Writers } from "../lab/checkers/facts.ts";
import { listWords } from "../text/words.ts";
import type { Answer } from "./answers.ts";
import type { Fact } from "./model.ts";

/** How clients word a request that got no answer in time. */
const TIMEOUT = /time(d ?)?out|no answer/i;

export interface WriterFacts {
  readonly writers: Fact<Writers>;
  /** True if standbys were seen to refuse or redirect writes. Any acknowledgement then shows a writer, even one that follows a call to a peer. */
  readonly doStandbysRefuse: boolean;
}

/** What shows a leader apart from the answers. */
export interface LeaderSigns {
  /** The only node with the role of a leader. */
  readonly claimant?: string | undefined;
  /** The only node that takes part in nearly all messages between the members. */
  readonly hub?: string | undefined;
}

/** @param answers  Those of a run without faults, in their order. */
export function inferWriters(answers: readonly Answer[], signs: LeaderSigns): WriterFacts {
  const writes = answers.filter(({ isWrite }) => isWrite);
  const settled = keepSettled(writes);
  const steps = listWords([...new Set(settled.filter(isAcknowledged).map(({ step }) => step))]);
  if (areOverloaded(settled)) {
    const reason = "most writes timed out without faults, also at the nodes that acknowledged some";
    return { writers: { source: "unknown", reason }, doStandbysRefuse: false };
  }
  const refusing = findRefusingStandbys(settled, steps) ?? findRivals(writes);
  if (refusing !== undefined) return { writers: measured("one", refusing), doStandbysRefuse: true };
  return { writers: inferWithoutRefusals(settled, steps, signs), doStandbysRefuse: false };
}

/** A declaration wins over a measurement. */
export function withDeclaredWriters<Facts extends WriterFacts>(facts: Facts, declared: Writers | undefined): Facts {
  if (declared === undefined) return facts;
  return {
    ...facts,
    writers: { source: "declared", value: declared, evidence: `the scenario has writers: ${declared}` },
  };
}

/** An accepted leader stays the design, so that a bug which lets all nodes write cannot redefine it. */
export function withAcceptedLeader<Facts extends WriterFacts>(facts: Facts): Facts {
  if (facts.writers.value === "one") return facts;
  return {
    ...facts,
    writers: { source: "accepted", value: "one", evidence: "the accepted results have writers: one" },
  };
}

/** Nodes may refuse writes while they start, or two may lead at first. So only the second half of the time with acknowledgements counts. */
function keepSettled(writes: readonly Answer[]): Answer[] {
  const first = writes.find(isAcknowledged);
  const last = writes.findLast(isAcknowledged);
  if (first === undefined || last === undefined) return [];
  return writes.filter(({ time }) => 2 * time >= first.time + last.time && time <= last.time);
}

/** The probes may overload a slow service. Nearly all writes then time out at each node, and the lucky ones show no leader. */
function areOverloaded(writes: readonly Answer[]): boolean {
  const servers = listServers(writes);
  const late = writes.filter(({ asked, isServed, text }) => servers.includes(asked) && !isServed && TIMEOUT.test(text));
  return late.length > writes.filter(isAcknowledged).length;
}

/** @returns the evidence that one node at a time acknowledges writes, while the others refuse or redirect them. */
function findRefusingStandbys(writes: readonly Answer[], steps: string): string | undefined {
  const servers = listServers(writes);
  const refusers = listRefusers(writes);
  const [leader] = servers;
  if (servers.length > 1) {
    const takeTurns = servers.every((node) => refusers.includes(node)) && !areInterleaved(writes);
    return takeTurns ? `${listWords(servers)} took turns to acknowledge ${steps}` : undefined;
  }
  const standbys = refusers.filter((node) => node !== leader);
  if (leader === undefined || standbys.length === 0) return undefined;
  return `only ${leader} acknowledged ${steps}, and ${listWords(standbys)} did not`;
}

/**
 * Two leaders without any fault must not pass for a design. They show as several nodes that each acknowledge writes for one term, beside
 * a node that refuses all. The owners of shards are no rivals, since each refuses the keys of the others between its own.
 */
function findRivals(writes: readonly Answer[]): string | undefined {
  const answered = writes.filter(({ asked, record }) => asked !== "" && record >= 0);
  const terms = [...Map.groupBy(answered, ({ asked }) => asked)].map(([node, own]) => {
    const count = own.filter((write, i) => isOwn(write) && !isOwn(own[i - 1])).length;
    return { node, count };
  });
  const standbys = terms.flatMap(({ node, count }) => (count === 0 ? node : []));
  const rivals = terms.filter(({ count }) => count === 1);
  if (standbys.length === 0 || rivals.length < 2 || terms.some(({ count }) => count > 1)) return undefined;
  return `${listWords(standbys)} refused every write, as a standby does`;
}

function inferWithoutRefusals(writes: readonly Answer[], steps: string, { claimant, hub }: LeaderSigns): Fact<Writers> {
  const servers = listServers(writes);
  const [only] = servers;
  if (servers.length < 2) {
    if (claimant !== undefined) return measured("one", `only ${claimant} had the role of a leader`);
    const reason =
      only === undefined ? "no node was seen to acknowledge a write" : `clients sent writes only to ${only}`;
    return { source: "unknown", reason };
  }
  const acknowledged = writes.filter(isAcknowledged);
  const leader = findForwardingTarget(acknowledged, claimant);
  if (leader !== undefined) {
    const standbys = listWords(servers.filter((node) => node !== leader));
    return measured("one", `${standbys} passed ${steps} on to ${leader}`);
  }
  const names = listWords(servers);
  if (servers.every((node) => listRefusers(writes).includes(node)))
    return measured("per-key", `${names} each acknowledged some of ${steps}, and refused others`);
  if (claimant !== undefined)
    return {
      source: "unknown",
      reason: `${names} acknowledged ${steps}, although ${claimant} had the role of a leader`,
    };
  if (hub !== undefined)
    return {
      source: "unknown",
      reason: `${names} acknowledged ${steps}, although their messages suggest that ${hub} leads`,
    };
  if (passesOnByKey(acknowledged))
    return measured("per-key", `${names} each acknowledged some of ${steps}, and passed others on`);
  return measured("all", `${names} acknowledged ${steps}`);
}

/**
 * The node on which all others wait before they acknowledge a write. A heartbeat may fall into the time of one write, so a call counts
 * only if it comes with every write. The members of a quorum store wait for each other too, but each of them calls all the others.
 */
function findForwardingTarget(acknowledged: readonly Answer[], claimant: string | undefined): string | undefined {
  const byServer = [...Map.groupBy(acknowledged, ({ server }) => server)];
  const listConstant = (own: readonly Answer[], key: "called" | "consulted"): string[] =>
    own[0]?.[key].filter((peer) => own.every((write) => write[key].includes(peer))) ?? [];
  const targets = byServer.filter(([leader]) =>
    byServer.every(([node, own]) => {
      if (node === leader) return true;
      const callsNoOther = leader === claimant || listConstant(own, "called").length === 1;
      return callsNoOther && listConstant(own, "consulted").includes(leader);
    }),
  );
  const nodes = targets.map(([node]) => node);
  return nodes.length === 1 ? nodes[0] : nodes.find((node) => node === claimant);
}

/** True if these writes look like those of standbys that forward to one node. */
export function areForwarded(writes: readonly Answer[]): boolean {
  const acknowledged = writes.filter(isAcknowledged);
  return listServers(acknowledged).length > 1 && findForwardingTarget(acknowledged, undefined) !== undefined;
}

/** Of two or more owners, each passes on about half of its writes or more. A heartbeat meets far fewer. */
function passesOnByKey(acknowledged: readonly Answer[]): boolean {
  const keep = (writes: readonly Answer[], peers: number): Answer[] =>
    writes.filter(({ consulted }) => consulted.length === peers);
  // A prober may have a key of its own, which its node then owns.
  const shared = acknowledged.filter(({ isProbe }) => !isProbe);
  const passedOn = keep(shared, 1);
  const isUsual = listServers(passedOn).length > 1 && 2 * passedOn.length >= keep(shared, 0).length;
  return isUsual && listServers(keep(acknowledged, 0)).length > 1;
}

/** True if a node has acknowledged a write between two writes that another node has acknowledged in a row. */
export function areInterleaved(
  writes: readonly Answer[],
  isUndisturbed = (_: Answer, __: Answer): boolean => true,
): boolean {
  /** By node: its latest write, if it has acknowledged that, and whether another node has acknowledged a later one. */
  const spells = new Map<string, { readonly write: Answer; isOvertaken: boolean }>();
  for (const write of writes) {
    if (!isOwn(write)) spells.delete(write.asked);
    if (!write.isAcknowledged || write.server === "") continue;
    const own = spells.get(write.server);
    if (own?.isOvertaken === true && isUndisturbed(own.write, write)) return true;
    for (const spell of spells.values()) spell.isOvertaken ||= spell.write.time <= write.begunAt;
    spells.set(write.server, { write, isOvertaken: false });
  }
  return false;
}

function listServers(writes: readonly Answer[]): string[] {
  return [
    ...new Set(writes.flatMap((write) => (write.isAcknowledged && write.server !== "" ? write.server : []))),
  ].sort();
}

/** The nodes that have failed, refused or redirected a write. */
export function listRefusers(writes: readonly Answer[]): string[] {
  const refused = writes.filter(({ asked, server, isServed }) => asked !== "" && (!isServed || server !== asked));
  return [...new Set(refused.map(({ asked }) => asked))].sort();
}

function isAcknowledged(write: Answer): boolean {
  return write.isAcknowledged;
}

/** True if the node that was asked has acknowledged the write. */
function isOwn(write: Answer | undefined): boolean {
  return write?.isAcknowledged === true && write.server === write.asked;
}

function measured(value: Writers, evidence: string): Fact<Writers> {
  return { source: "measured", value, evidence };
}
