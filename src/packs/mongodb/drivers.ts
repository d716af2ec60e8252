// mongoose, TypeORM and MikroORM all send their commands through the package mongodb.
import { readPath, wrapMethod, type Driver } from "../../sim/drivers.ts";

/** Each operation passes this function, and may then wait for a server, for a connection, and for its repetition. */
const operations: Driver = {
  file: /\/mongodb\/lib\/operations\/execute_operation\.js$/,
  libraries:
    /^(mongodb(-.*)?|mongoose(-.*)?|kareem|mquery|bson|monk|papr|connect-mongo|agenda|@(typegoose|mongodb-js)\/.*)$/,
  adapt(exports, tracer) {
    wrapMethod(exports, "executeOperation", (call, args) => tracer.defer(call)(args.map((arg) => tracer.bind(arg))));
  },
};

/** Before version 6, the pool calls a waiting callback from the check-in of another request. */
const pool: Driver = {
  file: /\/mongodb\/lib\/cmap\/connection_pool\.js$/,
  adapt(exports, tracer) {
    wrapMethod(readPath(exports, "ConnectionPool", "prototype"), "checkOut", (call, args) =>
      call(args.map((arg) => tracer.defer(arg))),
    );
  },
};

/** A connection carries one command at a time. Before version 6 a symbol names its socket. */
const connection: Driver = {
  file: /\/mongodb\/lib\/cmap\/connection\.js$/,
  adapt(exports, tracer) {
    wrapMethod(readPath(exports, "Connection", "prototype"), "command", (call, args, self) => {
      const key = Object.getOwnPropertySymbols(self).find(({ description }) => description === "stream") ?? "socket";
      const socket: unknown = Reflect.get(self, key);
      if (typeof socket === "object" && socket !== null) tracer.assign(socket, tracer.mark());
      // The fourth argument is a callback before version 6, and a class since then.
      return call(key === "socket" ? args : args.map((arg) => tracer.bind(arg)));
    });
  },
};

export const MONGODB_DRIVERS = [operations, pool, connection];
