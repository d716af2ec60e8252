name: postgres-synchronous
about: The primary confirms a row only once the standby has it, so a promotion loses none.
nodes:
  - name: db1
    command: [../../commands/postgres/start.sh]
    env: { STANDBY: db2, SYNCHRONOUS: "*" }
    ready: ready to accept connections
    status:
      [
        psql,
        -h,
        /tmp,
        -U,
        postgres,
        -xAtc,
        "SELECT pg_is_in_recovery(), timeline_id, redo_lsn, pg_last_wal_replay_lsn() FROM pg_control_checkpoint()",
      ]
  - name: db2
    command: [../../commands/postgres/start.sh]
    env: { PRIMARY: db1 }
    after: db1
    ready: started streaming WAL
    status:
      [
        psql,
        -h,
        /tmp,
        -U,
        postgres,
        -xAtc,
        "SELECT pg_is_in_recovery(), timeline_id, redo_lsn, pg_last_wal_replay_lsn() FROM pg_control_checkpoint()",
      ]
workload: [{ kind: set, client: ../../workloads/postgres-set.js, after: db2, rate: 20/s }]
