name: pysyncobj
about: A store on PySyncObj, the Raft library of Patroni, with its journal in a file.
nodes:
  - name: n
    count: 3
    command: [/usr/bin/python3, ./server.py, "{name}", "{peers}"]
    # The log is compacted at this length. The default is 5,000, which no run reaches.
    env: { LOG_ENTRIES: 100 }
    observe: { role: '^(?<role>leader|follower|candidate) in term (?<term>\d+)' }
workload: [{ kind: register, client: ./client.mjs, until: 10s }]
