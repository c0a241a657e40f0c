#!/usr/bin/python3 -B
"""`sluice roll` behind a real proxy, whose checks and pools hide the clients: a sound release, a broken one, and its repair.
$SLUICE is the program. SHOW=1 prints what it says."""
import contextlib
import http.client
import sys
import time

import rig
from lan import DIRECT, NAMES, SERVICE, World, get, site
from roll import DONE, FAILED, Roll
from roll_watch import address, clients, connects

PROXY = "198.51.100.2"
HAPROXY = f"""global
    maxconn 100
listen front
    bind 127.0.0.1:8080
    mode tcp
    timeout connect 1s
    timeout client 1m
    timeout server 1m
    server director {SERVICE}:80 check
"""
NGINX = """daemon off; master_process off; pid {folder}/proxy.pid; events {{}}
http {{
    access_log off; {paths}
    upstream director {{ server {service}; keepalive 16; }}
    server {{
        listen 127.0.0.1:8080;
        location / {{
            proxy_pass http://director; proxy_http_version 1.1; proxy_set_header Connection ""; proxy_connect_timeout 1s;
        }}
    }}
}}"""


def browse(world):
    """A response takes a second, so several of these need a connection each."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", 8080, timeout=5)) as connection:
        with contextlib.suppress(OSError, http.client.HTTPException), world.client.entered():
            get(connection, "/")


def roll_a_broken_release(world):
    roll, broken = Roll(world, "web --limit 30s"), []
    while server := roll.next_call():
        address(world, "delete", server)
        broken.append(server)
        roll.codes.write(b"0\n")
    print(f"{len(broken)} of {len(NAMES)} servers got the broken release", flush=True)
    assert len(broken) < len(NAMES), roll.command.said
    return roll.ends(FAILED, "lost the service address", "only the handshakes of " + PROXY, drained=broken), broken


def rolls_behind(world, *proxy):
    world.serve(site(DIRECT))
    with world.client.entered():
        world.launch(proxy)
    with contextlib.ExitStack() as stack:
        for _ in range(6):
            stack.enter_context(clients(world, browse))
        time.sleep(20)
        Roll(world, "web --limit 30s").runs(*NAMES).ends(DONE)
        roll, broken = roll_a_broken_release(world)
        assert all(connects(world) for _ in range(6))
        for server in broken:
            address(world, "add", server)
        roll.resume().runs(*NAMES).ends(DONE)


def haproxy_with_checks(world):
    world.write("haproxy.cfg", HAPROXY)
    rolls_behind(world, "haproxy", "-db", "-f", world.folder + "/haproxy.cfg")


def nginx_with_keepalive(world):
    paths = "".join(f"{kind}_temp_path {world.folder};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    world.write("proxy.conf", "user root; " + NGINX.format(folder=world.folder, paths=paths, service=SERVICE))
    rolls_behind(world, "nginx", "-e", "stderr", "-c", world.folder + "/proxy.conf")


CASES = rig.by_name(haproxy_with_checks, nginx_with_keepalive)
if __name__ == "__main__":
    sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name])))
