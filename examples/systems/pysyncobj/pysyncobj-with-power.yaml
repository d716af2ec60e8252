name: pysyncobj-with-power
about: The same store. No node loses power here, so the unsynced journal cannot hide other bugs.
nodes:
  - name: n
    count: 3
    status:
      [
        sh,
        -c,
        "syncobj_admin -conn {address}:7000 -status | grep -E '^(leader|raft_term|commit_idx|last_applied|log_len|has_quorum):'",
      ]
    command: [/usr/bin/python3, ./server.py, "{name}", "{peers}"]
    # The log is compacted at this length. The default is 5,000, which no run reaches.
    env: { LOG_ENTRIES: 100 }
    observe: { role: '^(?<role>leader|follower|candidate) in term (?<term>\d+)' }
workload: [{ kind: register, client: ./client.mjs, until: 10s }]
explore: { without: [power-loss] }
