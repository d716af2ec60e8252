name: zookeeper-unsynced-seed-1-set-complete
about: "With forceSync=no, ZooKeeper acknowledges a write without syncing its log."
nodes:
  - { name: zk, count: 3, command: [ java, -Xmx128m, -XX:+UseSerialGC, -XX:TieredStopAtLevel=1, --class-path=/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar, org.apache.zookeeper.server.quorum.QuorumPeerMain, /etc/zoo.cfg ], files: { data/myid: { text: "{index}" }, /etc/zoo.cfg: { text: [ dataDir=/simdata/data, clientPort=2181, tickTime=500, initLimit=10, syncLimit=4, preAllocSize=1024, admin.enableServer=false, forceSync=no, { eachMember: "server.{index}={name}:2888:3888" } ] } }, config: { folder: ../../examples/systems/zookeeper } }
faults:
  - { id: crash-2, kind: crash, nodes: [ zk3, zk1, zk2 ], at: 4s, for: 70ms }
explore: { writeBack: true }
workload:
  - { kind: set, client: ../../examples/systems/zookeeper/client.mjs, until: 5s }
found:
  seed: "1"
  fingerprint: set-complete:complete:delivered
  version: 0.14.0
