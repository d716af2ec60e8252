import { promisify } from "node:util";
import grpc from "@grpc/grpc-js";

const codec = { serialize: (value) => Buffer.from(JSON.stringify(value)), deserialize: (bytes) => JSON.parse(bytes) };
const method = (name, responseStream) => ({
  path: `/shop/${name}`,
  requestStream: false,
  responseStream,
  requestSerialize: codec.serialize,
  requestDeserialize: codec.deserialize,
  responseSerialize: codec.serialize,
  responseDeserialize: codec.deserialize,
});
const service = { double: method("double", false), hang: method("hang", false), count: method("count", true) };

if (process.env.ID === "n1") {
  const server = new grpc.Server();
  server.addService(service, {
    double: ({ request }, done) => done(null, request * 2),
    hang: () => undefined,
    count(call) {
      for (let i = 1; i <= call.request; i++) call.write(i);
      call.end();
    },
  });
  server.bindAsync("0.0.0.0:50051", grpc.ServerCredentials.createInsecure(), () => undefined);
} else {
  const Client = grpc.makeGenericClientConstructor(service, "shop");
  const client = new Client("n1:50051", grpc.credentials.createInsecure(), { "grpc.keepalive_time_ms": 500 });
  console.log("unary", await promisify(client.double).call(client, 21));
  console.log("stream", await client.count(3).toArray());
  const hanging = promisify(client.hang).call(client, 1, { deadline: Date.now() + 2_000 });
  console.log("deadline", await hanging.catch(({ code }) => grpc.status[code]));
  // An idle channel does not keep the process alive.
  process.exitCode = 3;
}
