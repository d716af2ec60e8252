// `faultline/components/proxy`: has every session of a replicated application see its own writes, at whichever node it asks.
export type { AnswerTime } from "./answer-time.ts";
export { markShown, standingOn, type ProxyNode, type Standing } from "./proxy-node.ts";
export type { OwnAnswer, ProxyAnswer, ProxyCode, RelayedAnswer } from "./proxy-answer.ts";
export type { OnReplicaWrite, ProxyConfig } from "./proxy-config.ts";
export {
  ReadYourWritesProxy,
  type ProxyRequest,
  type ReadYourWritesProxyOptions,
  type Upstream,
  type UpstreamResponse,
} from "./read-your-writes-proxy.ts";
export { formatMark, markOf, setCookieOf, type SessionMark } from "./session-mark.ts";
export type { Clock } from "../../ports/clock.ts";
export { FaultlineError, LiteFSConfigError } from "../../ports/errors.ts";
export { silentObserver, type Observer } from "../../ports/observer.ts";
export type { Timer, Timers } from "../../ports/timers.ts";
