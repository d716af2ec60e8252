name: zookeeper
about: Three members of ZooKeeper, as Debian installs it. Each gets its configuration and its id as a text.
nodes:
  - name: zk
    count: 3
    # zkServer.sh status sends the same word, and shows only the mode.
    status: [bash, -c, "exec 3<>/dev/tcp/localhost/2181; echo srvr >&3; grep -E 'Zxid|Mode|count|serving' <&3"]
    command:
      - java
      - -Xmx128m
      - -XX:+UseSerialGC
      - -XX:TieredStopAtLevel=1
      - --class-path=/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar
      - org.apache.zookeeper.server.quorum.QuorumPeerMain
      - /etc/zoo.cfg
    files:
      data/myid: { text: "{index}" }
      /etc/zoo.cfg:
        text:
          - dataDir=/simdata/data
          - clientPort=2181
          - tickTime=500
          - initLimit=10
          - syncLimit=4
          - preAllocSize=1024
          # The default is 100,000 transactions, which no run reaches.
          - snapCount=100
          - admin.enableServer=false
          - eachMember: server.{index}={name}:2888:3888
workload: [{ kind: set, client: ./client.mjs, until: 10s }]
