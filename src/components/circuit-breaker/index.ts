// `faultline/components/circuit-breaker`: stops calling what fails, and tries it again carefully.
export { CircuitBreaker, type BreakerState, type BreakerStats, type CircuitBreakerOptions } from "./circuit-breaker.ts";
export type { BreakerConfig, SlidingWindow } from "./breaker-config.ts";
export { CallTimeoutError, CircuitOpenError } from "./breaker-errors.ts";
export type { Clock } from "../../ports/clock.ts";
export { FaultlineError } from "../../ports/errors.ts";
export { silentObserver, type Observer } from "../../ports/observer.ts";
export type { Timers } from "../../ports/timers.ts";
export { ChannelObserver, subscribeToEvents } from "../../ports/defaults/channel-observer.ts";
export { EVENT_CHANNEL, type ComponentEvent, type PointEvent, type StateEvent } from "../../ports/events.ts";
