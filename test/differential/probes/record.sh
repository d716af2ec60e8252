#!/bin/sh
# Writes linux.txt from the real Node.js. As root, in this folder: unshare -n sh record.sh [NAME…]
# The two ends run in two private network namespaces, which are joined only to each other.
set -e
ip link set lo up
unshare -n sleep 600 &
peer=$!
trap 'kill $peer; rm -rf data answers.txt' EXIT
until [ "$(readlink /proc/$peer/ns/net)" != "$(readlink /proc/$$/ns/net)" ]; do sleep 0.1; done
ip link add v0 type veth peer name v1 address 02:00:00:00:00:02 netns $peer
ip addr add 10.0.0.1/8 brd + dev v0
ip link set v0 up
ip route add default dev v0
nsenter -t $peer -n sh -c 'ip link set lo up; ip addr add 10.0.0.2/8 brd + dev v1; ip link set v1 up; ip route add default dev v1'

# Frames for a wrong hardware address are lost without an error, as on a cut link.
send_to() { ip neigh replace 10.0.0.2 lladdr "02:00:00:00:00:$1" dev v0 nud permanent; }

move_to() { nsenter -t $peer -n sh -c "ip addr flush dev v1; ip addr add 10.0.0.$1/8 brd + dev v1; ip route add default dev v1"; }

for name in ${@:-udp group tcp fs web time runtime clients cut moved}; do
  ROLE=server nsenter -t $peer -n node $name.cjs > /dev/null &
  server=$!
  sleep 1
  if [ $name = cut ]; then (sleep 0.9 && send_to 09 && sleep 14.4 && send_to 02) & fi
  if [ $name = moved ]; then ip neigh flush dev v0 nud all; (sleep 0.9 && move_to 3) & fi
  ROLE=client PEER=10.0.0.2 timeout 100 node $name.cjs | sed -n "s/^P /$name /p" > answers.txt
  kill $server || true
  sed -i "/^$name /d" linux.txt
  cat answers.txt >> linux.txt
done
