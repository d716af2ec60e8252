"""Runs server.mjs and client.mjs in two private network namespaces, and relays their IP packets.

usage, as root: unshare --net python3 relay.py NODE CONGESTION_CONTROL OUTAGES_AS_JSON

It is written in Python because Node.js cannot open a TUN device, and not every kernel has netem.
"""
import ctypes, fcntl, heapq, itertools, json, math, os, random, select, struct, subprocess, sys, time

CLONE_NEWNET, TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x40000000, 0x400454CA, 0x0001, 0x1000
# A simulated segment has up to 16,384 bytes, and each is lost as a whole. The headers take 52 bytes.
MTU = 16_384 + 52
SERVER, CLIENT = "10.9.0.1", "10.9.0.2"
START_UP_S = 3

node, congestion_control, outages = sys.argv[1], sys.argv[2], json.loads(sys.argv[3])
origin = time.time() + START_UP_S
env = {"HOST": SERVER, "ORIGIN_MS": str(round(origin * 1000)), "HEAL_MS": str(outages[-1]["toMs"])}


def start(address, program):
    """Moves this process to a new namespace. Returns its TUN device, and the program that runs there."""
    assert ctypes.CDLL(None).unshare(CLONE_NEWNET) == 0
    tun = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(tun, TUNSETIFF, struct.pack("16sH", b"t0", IFF_TUN | IFF_NO_PI))
    for command in (
        f"addr add {address}/32 dev t0",
        f"link set t0 mtu {MTU} txqueuelen 10000 up",
        f"route add 10.9.0.0/24 dev t0 congctl {congestion_control}",
    ):
        subprocess.check_call(["ip", *command.split()])
    return tun, subprocess.Popen([node, os.path.join(os.path.dirname(__file__), program)], env=env)


def is_lost(now):
    ms = (now - origin) * 1000
    return any(one["fromMs"] <= ms < one["toMs"] and random.random() * 100 < one["lossPercent"] for one in outages)


def draw_latency():
    """The default of a scenario: log-normal, with a median of 2 ms and a 99th percentile of 12 ms."""
    return random.lognormvariate(math.log(0.002), math.log(6) / 2.326)


(server_tun, server), (client_tun, client) = start(SERVER, "server.mjs"), start(CLIENT, "client.mjs")
other = {server_tun: client_tun, client_tun: server_tun}
queue, order = [], itertools.count()
try:
    while client.poll() is None:
        wait = max(0, queue[0][0] - time.time()) if queue else 0.1
        for tun in select.select(other, [], [], wait)[0]:
            packet, now = os.read(tun, 65_536), time.time()
            if not is_lost(now):
                heapq.heappush(queue, (now + draw_latency(), next(order), other[tun], packet))
        while queue and queue[0][0] <= time.time():
            os.write(*heapq.heappop(queue)[2:])
finally:
    server.kill()
    client.kill()
sys.exit(client.returncode)
