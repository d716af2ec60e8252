name: galera-unsynced-seed-s3-set-complete
about: "Reduced manually from galera-unsynced, seed s3, to 1 fault: crash. With innodb-flush-log-at-trx-commit=0, each member syncs its log only once a second."
nodes:
  - {
      name: g,
      count: 3,
      command: [ mariadbd, --defaults-file=/etc/my.cnf ],
      files:
        {
          /etc/my.cnf:
            {
              text: "[mariadbd]

                datadir=/simdata/db

                socket=/simdata/socket

                bind-address=0.0.0.0

                skip-grant-tables

                binlog-format=ROW

                innodb-autoinc-lock-mode=2

                innodb-log-file-size=8M

                innodb-flush-log-at-trx-commit=0

                wsrep-on=ON

                wsrep-provider=/usr/lib/galera/libgalera_smm.so

                wsrep-provider-options=gcache.size=8M

                wsrep-cluster-address=gcomm://{members}

                wsrep-node-address={address}

                [client]

                socket=/simdata/socket\n"
            }
        },
      init: [ [ mariadb-install-db, --no-defaults, --datadir=/simdata/db, --skip-test-db, --innodb-log-file-size=8M ] ],
      first: { args: [ --wsrep-new-cluster ] },
      ready: "Synchronized with group, ready for connections",
      setup: [ [ mariadb, -e, CREATE DATABASE app; CREATE TABLE app.elements (e int PRIMARY KEY) ] ],
      operator: { recover: { rank: [ sh, -c, mariadbd --defaults-file=/etc/my.cnf --wsrep-recover 2>&1 | grep 'Recovered position' ], exec: [ sed, -i, "s/safe_to_bootstrap: 0/safe_to_bootstrap: 1/", db/grastate.dat ], args: [ --wsrep-new-cluster ] } },
      config: { folder: ../../examples/systems/galera },
      restart: and-report
    }
explore: { writeBack: true }
faults:
  - { id: crash-1, kind: crash, nodes: [ g3, g1, g2 ], at: { answered: c6 -> g3 INSERT INTO elements VALUES (*), nth: 19 }, for: 70ms }
workload:
  - { kind: set, client: ../../examples/systems/galera/client.mjs, until: 5s }
found:
  seed: s3
  fingerprint: set-complete:complete:delivered
  version: 0.14.0
