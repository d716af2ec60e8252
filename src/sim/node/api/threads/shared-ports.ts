import type { Machine } from "../../../../ports/machine.ts";
import type { TcpListenOptions } from "../../../../ports/tcp.ts";
import type { Listener } from "../../../tcp/listener.ts";
import { tcp, type TcpStack } from "../../../tcp/tcp-stack.ts";

interface SharedPort {
  readonly listener: Listener;
  /** The workers' callbacks. The first one gets the next connection. */
  readonly turns: (() => void)[];
}

/** Returns the machine as cluster workers see it. They can listen on the same port, and get its connections in turn. */
export function sharePorts(machine: Machine): Machine {
  /** By the requested number or path, so that all workers get the same free port for 0. */
  const ports = new Map<number | string, SharedPort>();
  const listen = (stack: TcpStack, options: TcpListenOptions): object | string => {
    const key = options.path ?? options.port;
    const port = ports.get(key) ?? open(stack, options);
    if (typeof port === "string") return port;
    ports.set(key, port);
    const { listener, turns } = port;
    turns.push(options.onReady);
    const close = (): void => {
      turns.splice(turns.indexOf(options.onReady), 1);
      if (turns.length > 0) return;
      ports.delete(key);
      listener.close();
    };
    return withMembers(listener, { close });
  };
  const service = (definition: Parameters<Machine["service"]>[0]): unknown => {
    if (definition !== tcp) return machine.service(definition);
    const stack = machine.service(tcp);
    return withMembers(stack, { listen: (options: TcpListenOptions) => listen(stack, options) });
  };
  return withMembers(machine, { service });
}

function open(stack: TcpStack, options: TcpListenOptions): SharedPort | string {
  const turns: (() => void)[] = [];
  const onReady = (): void => {
    const next = turns.shift();
    if (next === undefined) return;
    turns.push(next);
    next();
  };
  const listener = stack.listen({ ...options, onReady });
  return typeof listener === "string" ? listener : { listener, turns };
}

/** A view of an object in which some members are replaced. The others keep the object as `this`. */
function withMembers<T extends object>(object: T, members: object): T {
  return new Proxy(object, {
    get(target, key) {
      const member: unknown = Reflect.get(Object.hasOwn(members, key) ? members : target, key);
      return typeof member === "function" ? (member.bind(target) as unknown) : member;
    },
  });
}
