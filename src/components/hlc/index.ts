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
export type { Clock } from "../../system/ports/clock.ts";
export type { Disk } from "../../system/ports/disk.ts";
export { FaultlineError } from "../../system/ports/errors.ts";
export { nodeId, type NodeId } from "../../system/ports/node-id.ts";
export { silentObserver, type Observer } from "../../system/ports/observer.ts";
export type { Timers } from "../../system/ports/timers.ts";
export { ChannelObserver, subscribeToEvents } from "../../system/defaults/channel-observer.ts";
export { EVENT_CHANNEL, type ComponentEvent, type PointEvent, type StateEvent } from "../../system/ports/events.ts";
