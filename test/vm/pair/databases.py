"""Cases of pair.py: examples/script-check with real Redis and PostgreSQL, through a promotion and a failover of the directors."""
import contextlib
import re
import shutil
import subprocess
import time
from pathlib import Path

from directors import Pair
from guide import block
from machines import HERE, NAT, until

FOLDER = Path(HERE, "../../../examples/script-check").resolve()
PRIMARY, REPLICA = "192.0.2.11", "192.0.2.12"
SYNC_S = 5


class Redis:
    heading, port = "Redis", 6379

    def __init__(self, client, first, second):
        self.client, self.first, self.second = client, first, second
        for machine in first, second:  # the name of this program decides whether it is the server
            machine.spawn("bash", "-c", f"cd $(mktemp -d); exec -a redis-server {shutil.which('redis-check-rdb')} "
                          "--protected-mode no --logfile log --repl-diskless-sync-delay 0")
        until(lambda: second.attempt(f"redis-cli replicaof {PRIMARY} 6379").returncode == 0, "Redis does not start")

    def write(self):
        """Returns the number of all writes, or an error."""
        return self.client.attempt(f"redis-cli -h {NAT} incr n").stdout.strip()

    def count_at_replica(self):
        return self.second.attempt("redis-cli get n").stdout.strip()

    def demote(self):
        self.first.sh(f"redis-cli replicaof {REPLICA} 6379")

    def promote(self):
        self.second.sh("redis-cli replicaof no one")


class PostgreSQL:
    heading, port = "PostgreSQL", 5432
    AS_USER = "cd /tmp; PATH=$(echo /mnt/lib/postgresql/*/bin):$PATH; setpriv --reuid 65534 --regid 65534 --clear-groups "

    def __init__(self, client, first, second):
        self.client, self.first, self.second = client, first, second
        packages = Path(subprocess.check_output([HERE + "/../../../tools/unpacked"], text=True).strip()).parent
        usr = next(packages.glob("postgresql-*/usr"), "/usr")
        for machine in first, second:
            machine.sh(f"mount --bind {usr} /mnt; mount -t tmpfs none /tmp")
        first.sh(self.AS_USER + "initdb -U sluice --no-sync data")
        first.sh("""printf 'host %s all 0.0.0.0/0 trust\\n' all replication >>/tmp/data/pg_hba.conf
            printf "listen_addresses='*'\\nunix_socket_directories=''\\nfsync=off\\n" >>/tmp/data/postgresql.conf""")
        self.control(first, "start")
        first.sh(self.query(PRIMARY, "create table writes ()"))
        second.sh(self.AS_USER + f"pg_basebackup -h {PRIMARY} -U sluice -c fast -RD data")
        self.control(second, "start")

    def control(self, machine, verb):
        machine.sh(self.AS_USER + f"pg_ctl -D data -l log {verb} >/dev/null")

    @staticmethod
    def query(address, text):
        return f"psql -h {address} -U sluice -d postgres -XqAtc '{text}'"

    def write(self):
        text = "insert into writes default values; select count(*) from writes"
        return self.client.attempt(self.query(NAT, text)).stdout.strip()

    def count_at_replica(self):
        return self.second.attempt(self.query(REPLICA, "select count(*) from writes")).stdout.strip()

    def demote(self):
        self.first.sh("touch /tmp/data/standby.signal")
        self.control(self.first, "restart")

    def promote(self):
        self.control(self.second, "promote")


def follow(database, edit=str):
    p = Pair()
    p.nat_servers()
    db = database(p.client, *(server.machine for server in p.servers))
    for director in p.both:
        director.sh(f"cd {FOLDER}\n" + block(db.heading, "sh", FOLDER / "README.md"))
    p.start("--bind-mode=vrrp --connection-sync=eth1", edit(block(db.heading, "yaml", FOLDER / "README.md")), NAT,
            "192.0.2.254/24 dev eth1")
    assert [db.write() for _ in range(4)] == ["1", "2", "3", "4"]
    until(lambda: db.count_at_replica() == "4", "the replica does not follow")
    for director in p.both:
        until(lambda d=director: "replica" in d.sh("sluice status"), "no replica is shown")
        director.sh("sluice status --brief")

    with p.client.socket() as writer:
        writer.settimeout(60)
        writer.connect((NAT, db.port))
        db.demote()
        with contextlib.suppress(ConnectionResetError):
            while writer.recv(999):
                pass
    until(lambda: "has no primary" in p.d1.attempt("sluice status --brief").stdout, "the demotion goes unnoticed")
    assert "refused" in db.write()
    db.promote()
    until(lambda: db.write() == "5", "the new primary gets no client")

    time.sleep(SYNC_S)
    p.d1.sh("systemctl stop keepalived")
    p.await_roles(p.d2, p.d1)
    assert [db.write() for _ in range(3)] == ["6", "7", "8"]
    p.d2.sh("sluice status --brief")


def redis_keeps_one_primary():
    follow(Redis)


def redis_needs_no_script():
    check = re.search(r"(?m)^    health-check: tcp:///INFO.*\n.*\n", (FOLDER / "../../docs/health-checks.md").read_text())[0]
    follow(Redis, lambda file: re.sub(".*script://.*\n", check, file))


def postgresql_keeps_one_primary():
    follow(PostgreSQL)


CASES = redis_keeps_one_primary, redis_needs_no_script, postgresql_keeps_one_primary
