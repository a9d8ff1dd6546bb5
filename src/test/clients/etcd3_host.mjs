// npm's etcd3 behind the line protocol of src/test/go/bench/hosted.go.

import process from "node:process";
import { createInterface } from "node:readline";
import { Etcd3 } from "etcd3";

const TIMEOUT_MS = 5000;
const LEASE_SECONDS = 10;

/** @type {Map<string, Etcd3>} */
const clients = new Map();

/**
 * @param {string[]} hosts
 * @param {string | undefined} password
 */
function connect(hosts, password) {
  return new Etcd3({
    hosts,
    auth: password ? { username: "root", password } : undefined,
    defaultCallOptions: (call) => (call.isStream ? {} : { deadline: Date.now() + TIMEOUT_MS }),
    grpcOptions: { "grpc.use_local_subchannel_pool": 1 }, // else the clients of this process share connections
  });
}

/**
 * @param {string[]} words
 * @param {(value: string) => void} emit
 * @returns {Promise<unknown>}
 */
async function run([name, verb, argument, password], emit) {
  if (verb === "open") return clients.set(name, connect(argument.split(","), password));
  const client = clients.get(name);
  if (!client) throw new Error(`${name} is not open`);
  switch (verb) {
    case "put":
      return client.put(argument).value("value").exec();
    case "get":
      return client.get(argument).exec();
    case "watch": {
      const watcher = client.watch().key(argument).watcher();
      watcher.on("put", (event) => emit(event.value.toString()));
      return new Promise((resolve, reject) => watcher.on("end", () => resolve(null)).on("error", reject));
    }
    case "lease": {
      const lease = client.lease(LEASE_SECONDS);
      return Promise.all([new Promise((_, reject) => lease.on("lost", reject)), lease.grant().then(emit)]);
    }
    default:
      throw new Error(verb);
  }
}

// A failure in the background of one client must not end the others.
process.on("uncaughtException", (failure) => console.error(failure));

createInterface({ input: process.stdin }).on("line", (line) => {
  const [call, ...words] = line.split(" ");
  run(words, (value) => console.log(call, "value", value)).then(
    () => console.log(call, "ok"),
    (failure) => console.log(call, "failed", String(failure).replace(/\s+/g, " ")),
  );
});
