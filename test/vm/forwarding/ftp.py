#!/usr/bin/env python3
"""FTP through Services, with the kernel's helper and the real vsftpd. $SLUICE is the program.

    client 198.51.100.2 -- this process -- server 192.0.2.2

vsftpd refuses a data connection from another address than its session's, so both have to be masqueraded alike."""
import ftplib
import os
import socket
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
import rig

PLAIN, EXTERNAL, OWN, STICKY, DIRECT = ("203.0.113.%d" % n for n in range(1, 6))  # OWN is on a device, as with VRRP
PLAIN6, EXTERNAL6 = "2001:db8:2::1", "2001:db8:2::2"
LARGE, HOST_PORT = 1 << 20, 2121
folder = tempfile.TemporaryDirectory()
results = []


def write(name, text):
    with open(f"{folder.name}/new", "w") as f:
        f.write(text)
    os.rename(f"{folder.name}/new", f"{folder.name}/{name}")


def serve(host):
    def service(name, address, **more):
        return rig.service(name, address, [("2001:db8:1::%d" if ":" in address else "192.0.2.%d") % host], 21, 21, **more)

    rig.write_manifest(folder.name + "/all.json", [
        *service("plain", PLAIN, externalIPs=[EXTERNAL, OWN]), *service("v6", PLAIN6, externalIPs=[EXTERNAL6]),
        *service("sticky", STICKY, sessionAffinity="ClientIP"),
        *service("direct", DIRECT, annotations={"sluice/forwarding": "route"}, sessionAffinity="ClientIP")])


def start(options=""):
    return rig.Daemon(folder.name, f"--manifests {folder.name}/all.json {options}").process


def log():
    with open(folder.name + "/log") as f:
        return f.read()


def counts(address):
    """Weight and active connections of the first server."""
    with open("/proc/net/ip_vs") as f:
        rows = f.read().split(socket.inet_aton(address).hex().upper() + ":0015")[1].split("C0000202:0015")[1].split()
    return int(rows[1]), int(rows[2])


def session(where, address, passive=True):
    with where.entered():
        ftp = ftplib.FTP(address, "anonymous", timeout=20)
    ftp.set_pasv(passive)
    return ftp


def begin(where, ftp, name):
    with where.entered():
        return ftp.transfercmd("RETR " + name)


def end(ftp, data):
    with data, data.makefile() as f:
        text = f.read()
    ftp.voidresp()
    return text


def downloads(where, address, passive=True):
    with session(where, address, passive) as ftp:
        return end(ftp, begin(where, ftp, "small")) == "hello"


def is_refused(function, *arguments):
    try:
        function(*arguments)
    except ConnectionRefusedError:
        return True
    return False


def connect(address, port):
    with client.entered():
        socket.create_connection((address, port), 20).close()


def check(name, function, *arguments):
    try:
        result = function(*arguments)
    except ftplib.all_errors as error:
        result = error
    results.append(result is True)
    print("ok   " + name if result is True else f"FAIL {name}: {result!r}", flush=True)


def a_drain():
    ftp = session(client, EXTERNAL)
    data = begin(client, ftp, "large")
    serve(3)
    rig.until(lambda: counts(EXTERNAL)[0] == 0, log, pause_s=0.3)
    check("a drain counts the session and its transfer", lambda: counts(EXTERNAL)[1] == 2 or counts(EXTERNAL))
    check("the transfer ends well", lambda: len(end(ftp, data)) == LARGE)
    check("IPVS refuses the next one, as docs/reference/forwarding.md says", is_refused, begin, client, ftp, "small")
    serve(2)


rig.run("modprobe -a ip_vs ip_vs_rr ip_vs_ftp veth")
client, server, node = rig.Namespace.new(), rig.Namespace.new(), rig.Namespace.new()
for space in (client, server, node):
    space.ip(["link set lo up"])
rig.link(node, "c", client, "198.51.100.", "2001:db8:3::")
rig.link(node, "s", server, "192.0.2.", "2001:db8:1::")
node.ip([f"addr add {OWN}/32 dev c"])
server.ip([f"addr add {DIRECT}/32 dev lo"])
for key in ("ipv4/ip_forward", "ipv6/conf/all/forwarding", "ipv4/conf/all/accept_local"):  # the last for replies from DIRECT
    rig.sysctl(key, 1)
os.chmod(folder.name, 0o755)
os.mkdir(folder.name + "/empty")
write("small", "hello")
write("large", "x" * LARGE)
write("conf", f"listen_ipv6=YES\nlisten=NO\nanonymous_enable=YES\nanon_root={folder.name}\nconnect_from_port_20=YES\n"
      f"secure_chroot_dir={folder.name}/empty\nseccomp_sandbox=NO\nisolate_network=NO\nftp_username=daemon\n")
with server.entered():
    rig.sysctl("ipv4/tcp_wmem", "4096 16384 16384")  # so that a transfer waits for its reader
    rig.sysctl("ipv4/conf/all/arp_announce", 2)
    children = [subprocess.Popen(["vsftpd", folder.name + "/conf"])]
    others = [socket.create_server(("", HOST_PORT))]
others.append(socket.create_server(("", HOST_PORT)))
try:
    serve(2)
    children.append(start())
    for address in (PLAIN, EXTERNAL, OWN, STICKY, DIRECT, PLAIN6, EXTERNAL6):
        check("passive, " + address, downloads, client, address)
    check("active", downloads, client, PLAIN, False)
    check("from the node", downloads, node, PLAIN)
    check("no other port of node or server opens", is_refused, connect, PLAIN, HOST_PORT)
    a_drain()
    check("the rules are intact", lambda: "drift" not in log() or log())
    check("a saved ruleset loads", lambda: rig.run("unshare -n nft -f -", rig.run("nft list ruleset")) == "")
    children[1].terminate()
    children[1].wait()
    rig.run("nft flush ruleset")
    children.append(start("--masquerade-all"))
    check("passive, all masqueraded", downloads, client, PLAIN)
finally:
    for child in children:
        child.kill()
sys.exit(rig.summary(results))
