name: galera-transactions
about: Transactions at all three members, with innodb-snapshot-isolation on. Without that setting, even a single MariaDB lacks snapshot isolation.
nodes:
  - name: g
    count: 3
    command: [mariadbd, --defaults-file=/etc/my.cnf]
    files:
      /etc/my.cnf:
        text: |
          [mariadbd]
          datadir=/simdata/db
          socket=/simdata/socket
          bind-address=0.0.0.0
          skip-grant-tables
          binlog-format=ROW
          innodb-autoinc-lock-mode=2
          innodb-log-file-size=8M
          innodb-snapshot-isolation=ON
          innodb-flush-log-at-trx-commit=1
          wsrep-on=ON
          wsrep-provider=/usr/lib/galera/libgalera_smm.so
          wsrep-provider-options=gcache.size=8M
          wsrep-cluster-address=gcomm://{members}
          wsrep-node-address={address}
          [client]
          socket=/simdata/socket
    status:
      [mariadb, -Ne, "SHOW STATUS WHERE Variable_name RLIKE 'wsrep_(cluster_s|last_committed|local_state_comment)'"]
    init: [[mariadb-install-db, --no-defaults, --datadir=/simdata/db, --skip-test-db, --innodb-log-file-size=8M]]
    first: { args: [--wsrep-new-cluster] }
    ready: Synchronized with group, ready for connections
    setup: [[mariadb, -e, "CREATE DATABASE app; CREATE TABLE app.lists (id int PRIMARY KEY, items text)"]]
    operator:
      recover:
        rank: [sh, -c, "mariadbd --defaults-file=/etc/my.cnf --wsrep-recover 2>&1 | grep 'Recovered position'"]
        # Without its position, the founder would count from 0 again, and lose the next ranking to a member with older data.
        exec:
          - sh
          - -c
          - |
            seqno=$(mariadbd --defaults-file=/etc/my.cnf --wsrep-recover 2>&1 | sed -n 's/.*Recovered position.*://p')
            sed -i "s/^seqno:.*/seqno: $seqno/; s/safe_to_bootstrap: 0/safe_to_bootstrap: 1/" db/grastate.dat
        args: [--wsrep-new-cluster]
workload: [{ kind: list-append, client: ./transactions.mjs, until: 10s }]
checks: [all, { isolation: { level: snapshot-isolation } }]
