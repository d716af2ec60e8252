"""Sends a report every five seconds. Two replicas run, and a lock in Redis lets only one of them work at a time."""
import os
import socket
import time
import urllib.request
import uuid

RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end"
# The bug: without a lifetime, the lock of a worker that dies is never released.
LIFETIME = ["PX", os.environ["LOCK_MS"]] if "LOCK_MS" in os.environ else []


def redis(*words):
    """Sends one command and returns the first line of its answer, so that the example needs no package."""
    with socket.create_connection(("redis", 6379), timeout=2) as connection:
        connection.sendall((f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)).encode())
        return connection.makefile().readline().strip()


while True:
    token = str(uuid.uuid4())
    try:
        if redis("SET", "lock:report", token, "NX", *LIFETIME) == "+OK":
            try:
                time.sleep(1)  # Stands for building the report.
                urllib.request.urlopen("http://archive/reports", data=b"{}", timeout=2).close()
            finally:
                redis("EVAL", RELEASE, "1", "lock:report", token)
    except Exception as error:
        print("The report failed:", error)
    time.sleep(5)
