import { HlcClock } from "faultline/components";

const hlc = await HlcClock.open();
setInterval(() => hlc.nowWhenDurable(), 100);
