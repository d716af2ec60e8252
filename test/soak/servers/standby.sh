#!/bin/sh
# Starts PostgreSQL with the shop's tables. With PRIMARY it copies that server, and is its synchronous standby.
set -e
PATH=$(ls -d /usr/lib/postgresql/*/bin 2> /dev/null | tail -n 1):$PATH
export PGDATA=/simdata/pg PGUSER=postgres
# A power loss during a start can leave these files empty, and the server then refuses to start.
rm -f pg/postmaster.pid /tmp/.s.PGSQL.5432.lock

if [ ! -d pg ] && [ -n "$PRIMARY" ]; then
  pg_basebackup --host="$PRIMARY" --pgdata=pg --write-recovery-conf --checkpoint=fast --no-sync
  sync
elif [ ! -d pg ]; then
  initdb --username=postgres --auth=trust --no-locale --wal-segsize=1 --no-sync > /dev/null
  printf 'host all all all trust\nhost replication all all trust\n' >> pg/pg_hba.conf
  printf "listen_addresses = '*'\nunix_socket_directories = '/tmp'\nshared_buffers = 16MB\nwal_keep_size = 64MB\n" >> pg/postgresql.conf
  # One sync in place of a thousand after each crash, and no templates for the standby to copy, keep the runs cheap.
  echo 'recovery_init_sync_method = syncfs' >> pg/postgresql.conf
  postgres --single -F postgres > /dev/null << END
UPDATE pg_database SET datistemplate = false;
DROP DATABASE template0;
DROP DATABASE template1;
CREATE TABLE orders (id varchar(40) PRIMARY KEY);
CREATE TABLE stock (id int PRIMARY KEY, n int NOT NULL);
INSERT INTO stock VALUES (1, 1000);
END
  sync
fi
exec postgres -c synchronous_standby_names='*'
