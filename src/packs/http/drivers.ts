import { readPath, wrapMethod, type Driver } from "../../sim/drivers.ts";

const ws: Driver = {
  file: /\/ws\/lib\/websocket\.js$/,
  adapt(exports, tracer) {
    wrapMethod(readPath(exports, "prototype"), "emit", (call, [event]) =>
      event === "message" ? tracer.begin("message", "WebSocket message", call) : call(),
    );
  },
};

export const HTTP_DRIVERS = [ws];
