name: zookeeper-log-hole
about: "A member is killed before it syncs a transaction, and loses power after its restart."
nodes:
  - { name: zk, count: 3, command: [ java, -Xmx128m, -XX:+UseSerialGC, -XX:TieredStopAtLevel=1, --class-path=/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar, org.apache.zookeeper.server.quorum.QuorumPeerMain, /etc/zoo.cfg ], files: { data/myid: { text: "{index}" }, /etc/zoo.cfg: { text: [ dataDir=/simdata/data, clientPort=2181, tickTime=500, initLimit=10, syncLimit=4, preAllocSize=1024, admin.enableServer=false, { eachMember: "server.{index}={name}:2888:3888" } ] } }, config: { folder: ../../examples/systems/zookeeper } }
faults:
  - { kind: kill, node: zk1, at: { before: zk1 disk sync data/version-2/log.*, nth: 25 }, for: 90ms }
  - { kind: crash, node: zk1, at: 6s, for: 70ms }
explore: { writeBack: true }
workload:
  - { kind: set, client: ../../examples/systems/zookeeper/client.mjs, until: 7s }
found:
  seed: "1"
  fingerprint: replicas-agree:complete:delivered
  version: 0.14.0
