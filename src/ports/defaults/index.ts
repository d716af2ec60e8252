// `faultline-components/defaults`: the ports that a component uses when it is given none.
export { ChannelObserver } from "./channel-observer.ts";
export { FsDisk } from "./fs-disk.ts";
export { SystemClock } from "./system-clock.ts";
export { SystemRandom } from "./system-random.ts";
export { SystemTimers } from "./system-timers.ts";
export { DiskError, type DiskErrorCode } from "../errors.ts";
