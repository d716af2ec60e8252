// `faultline/components/hlc`: hybrid logical clocks and their stamps.
export { HlcClock, type DurableHlcClockOptions, type HlcClockOptions, type HlcStats } from "./hlc-clock.ts";
export {
  HlcBoundError,
  HlcOffsetError,
  HlcOverflowError,
  HlcStampError,
  compareStamps,
  decodeStamp,
  encodeStamp,
  type HlcStamp,
} from "./stamp.ts";
export type { Clock } from "../../ports/clock.ts";
export type { Disk } from "../../ports/disk.ts";
export { FaultlineError } from "../../ports/errors.ts";
export { nodeId, type NodeId } from "../../ports/node-id.ts";
export { silentObserver, type Observer } from "../../ports/observer.ts";
export type { Timers } from "../../ports/timers.ts";
export { ChannelObserver, subscribeToEvents } from "../../ports/defaults/channel-observer.ts";
export { EVENT_CHANNEL, type ComponentEvent, type PointEvent, type StateEvent } from "../../ports/events.ts";
