"""Cases of pair.py in which a file has a mistake when sluice starts."""
from machines import NAT, Server, calls, until
from single import FILE, Site
from users import give_up_root

STATE = "/var/lib/sluice"
GOOD = f"""apiVersion: sluice/v1
servers: {{n1: 192.0.2.11, n2: 192.0.2.12}}
maintenance: []
services:
  web: {{address: {NAT}, ports: 80, servers: [n1, n2], health-check: /, health-check-interval: 1s, scheduler: sh}}
"""
IN_THE_HEAD, IN_THE_SERVICE = GOOD.replace("[]", "[m2]"), GOOD.replace("ports", "prots")


class Serving(Site):
    def __init__(self):
        super().__init__()
        self.servers = {machine.name: Server(machine) for machine in self.machines}
        self.director.start_sluice("", GOOD)
        self.table = self.director.table()

    def boot(self, meanwhile=":"):
        self.director.sh(f"systemctl stop sluice; ipvsadm -C; rm -r /run/sluice; {meanwhile}; systemctl start sluice")

    def await_status(self, words):
        until(lambda: words in " ".join(self.director.attempt("sluice status").stdout.split()), self.problems)

    def assert_unchanged(self):
        until(lambda: self.director.table() == self.table, self.director.table)


def a_slip_survives_a_boot():
    """A second machine gets the disk of the first. This case also runs with the installed package, so it needs no ipvsadm."""
    first = Site().director
    first.start_sluice("", GOOD)
    first.write(FILE, IN_THE_HEAD)
    first.sh("systemctl stop sluice")
    assert first.sh(f"stat -c %a {STATE} {STATE}/*").split() == ["700", "600", "600"]
    disk = first.sh(f"tar -C / -cz etc/sluice etc/default/sluice .{STATE} | base64")

    site = Site()
    servers = {machine.name: Server(machine) for machine in site.machines}
    site.director.sh(f"echo '{disk}' | base64 -d | tar -C / -xz; systemctl start sluice")
    until(lambda: "NotCheckedYet" not in site.problems(), site.problems)
    name, = calls(site.client, NAT, 4)
    assert name in servers and "last good version" in site.problems(), site.problems()
    for command in "probe complete", "reload", "check":
        assert site.director.attempt("sluice " + command).returncode == 1, command
    servers.pop(name).well = False
    until(lambda: set(calls(site.client, NAT, 2)) == set(servers), "nothing checks the servers")
    site.director.write(FILE, GOOD)
    site.director.sh("sluice check; sluice reload; sluice probe complete --timeout 20s")


def slips_survive_without_root():
    site = Serving()
    site.director.write(FILE, IN_THE_SERVICE)
    give_up_root(site.director)
    site.boot()
    site.assert_unchanged()
    site.director.write(FILE, GOOD.replace(": sh", ": leastconn"))
    site.boot()
    site.assert_unchanged()
    site.boot("rm -r /etc/systemd/system/sluice.service.d; systemctl daemon-reload")
    site.assert_unchanged()


def a_drain_survives_a_boot_but_no_cleanup():
    site = Serving()
    site.director.sh("sluice drain n1")
    give_up_root(site.director)
    site.boot()
    site.await_status("OK")
    assert "drained by an operator: n1" in site.director.sh("sluice status --brief")
    site.director.sh(f"systemctl stop sluice; STATE_DIRECTORY= sluice cleanup; ls {STATE}/last-good-*")
    site.director.sh("systemctl start sluice")
    site.assert_unchanged()


def status_tells_what_an_unseen_slip_does():
    site = Serving()
    for slip, part in (IN_THE_HEAD, "what this hides"), (IN_THE_SERVICE, "the Service"):
        site.director.sh(f"systemctl stop sluice; rm {STATE}/*")
        site.director.write(FILE, slip)
        site.director.sh("systemctl start sluice")
        site.await_status(part + " is kept in the kernel without health checks")
        site.assert_unchanged()
        site.boot()
        site.await_status(part + " is not served")
        assert not site.director.table()
        site.director.write(FILE, GOOD)
        site.assert_unchanged()


def a_bad_disk_blocks_no_start():
    site = Serving()
    for setup, error in ((f"mount -t tmpfs -o size=4k none {STATE}; echo >{STATE}/filler", "No space left"),
                         ("mount -t tmpfs -o ro none /var/lib", "No such file")):
        site.director.write(FILE, GOOD)
        site.boot(setup)
        until(lambda: not site.problems(), site.problems)
        site.director.write(FILE, IN_THE_SERVICE)
        site.await_status(error)
        site.assert_unchanged()


def a_retired_or_cloned_director_serves_nothing():
    """ramfs stands for a disk, because an id on tmpfs does not count."""
    site = Serving()
    site.boot("touch /etc/machine-id; mount -t ramfs none /mnt; printf %032d 1 >/mnt/id; mount --bind /mnt/id /etc/machine-id")
    for retire in "sluice cleanup", "printf %032d 2 >/mnt/id":
        site.director.write(FILE, GOOD)
        site.assert_unchanged()
        site.director.sh(f": >{FILE}")
        site.boot()
        site.assert_unchanged()
        site.director.sh(f"systemctl stop sluice; {retire}; mkdir -p /run/sluice")
        site.boot()
        site.await_status("if it had Services before")
        assert not site.director.table()


def a_deploy_user_keeps_the_folder():
    site = Serving()
    site.director.write(FILE, IN_THE_SERVICE)
    for meanwhile in f"chown -R 1234:1234 {STATE}", ":":
        site.boot(meanwhile)
        site.assert_unchanged()
        assert site.director.sh(f"stat -c %u:%g {STATE}") == "1234:1234\n"


def status_names_the_winning_file():
    site = Serving()
    site.director.sh(f"mv {FILE} /etc/sluice/all_old.yaml; sluice reload; cp /etc/sluice/all_old.yaml {FILE}")
    site.await_status("all_old.yaml wins over all.yaml")
    said = site.director.attempt("sluice plan").stdout
    assert "also defined" in said and "is used" not in said, said


CASES = (a_slip_survives_a_boot, slips_survive_without_root, status_tells_what_an_unseen_slip_does, a_bad_disk_blocks_no_start,
         a_retired_or_cloned_director_serves_nothing, a_deploy_user_keeps_the_folder, status_names_the_winning_file,
         a_drain_survives_a_boot_but_no_cleanup)
