import type { Socket } from "node:net";
import { Timeout } from "../clock/process-timers.ts";
import { SecureSocket } from "../tls/secure-socket.ts";
import { findTimeout, type NativeSocket } from "./native-socket.ts";
import { SocketHandle } from "./socket-handle.ts";

/**
 * True for an idle connection that an HTTP client must not use again: its time is over, or its peer has sent something. After a pause,
 * a request can precede the events that would have closed it.
 */
export function isStale(socket: Socket): boolean {
  const timeout = findTimeout(socket as NativeSocket);
  if (timeout instanceof Timeout && timeout.isOverdue) return true;
  const { _handle: handle } = (SecureSocket.findBelow(socket) ?? socket) as NativeSocket;
  return handle instanceof SocketHandle && handle.hasPendingRead();
}
