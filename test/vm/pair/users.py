"""Cases of pair.py in which the daemon or its operator is not root."""
import re
from pathlib import Path

from guide import block
from machines import HERE, NAT, Held, Server, calls, service, until
from single import Site

ROOT = Path(HERE, "../../..")
DROP_INS = "/etc/systemd/system/sluice.service.d"
BACKENDS = ["192.0.2.11", "192.0.2.12"]
DEPLOYER = "setpriv --reuid 4242 --regid deploy --clear-groups "


def give_up_root(director):
    director.sh("mount -t tmpfs none /usr/share/doc; mkdir -p /usr/share/doc/sluice/examples")
    director.write("/usr/share/doc/sluice/examples/non-root.conf", (ROOT / "deploy/non-root.conf").read_text())
    director.sh("set +e\n" + block("Run without root", "sh", ROOT / "SECURITY.md"))  # another case may have added the user
    status = director.sh("cat /proc/$(systemctl show --value -p MainPID sluice)/status")
    assert "Uid:\t0" not in status and "CapEff:\t0000000010003400" in status, status


def exposure(director):
    return re.search(r"Overall exposure level.*: (\S+)", director.sh("systemd-analyze security sluice"))[1]


def admit_a_group(director):
    drop_in = re.search(r"```\n(.*?)```", (ROOT / "docs/man/sluice-roll.8.scd").read_text(), re.S)[1]
    director.sh("groupadd --force deploy; mkdir -p " + DROP_INS)
    assert director.attempt(DEPLOYER + "sluice status").returncode == 1
    director.write(DROP_INS + "/override.conf", drop_in)
    director.sh("systemctl daemon-reload; systemctl restart sluice")


def the_daemon_needs_no_root():
    """With the drop-ins of SECURITY.md and sluice-roll(8)."""
    site = Site()
    director = site.director
    first, _ = (Server(machine) for machine in site.machines)
    director.start_sluice("--connection-sync=eth1", service("nat", NAT, BACKENDS, "sluice/health-check: /"))
    admit_a_group(director)
    held = Held(site.client, [NAT] * 2)
    director.sh(DEPLOYER + "sluice drain " + BACKENDS[0])
    as_root = exposure(director)
    give_up_root(director)
    print(f"     exposure: {as_root} as root, and {exposure(director)} without", flush=True)
    director.sh("""systemctl stop sluice; . /etc/default/sluice; timeout --preserve-status 3 sluice run $SLUICE_OPTIONS
        systemctl start sluice""")
    held.use("without root")
    assert calls(site.client, NAT, 4) == {"n2": 4}
    second = director.attempt("timeout 20 sluice run --manifests /etc/sluice --run-dir /run/second")
    assert "another sluice is running" in second.stdout, second.stdout
    assert director.attempt("setpriv --reuid sluice --regid sluice --clear-groups systemd-run true").returncode
    for connection in held.conns:
        connection.close()
    director.sh(f"sluice wait drained {BACKENDS[0]} --here --timeout 30s; sluice undrain {BACKENDS[0]} --wait")
    director.sh(DEPLOYER + "sluice roll nat --here --timeout 30s -- true {}")

    # As after a boot, it has to set up the kernel itself.
    director.sh(f"""systemctl stop sluice; sluice cleanup; sysctl -w net.ipv4.ip_forward=0; rm {DROP_INS}/override.conf
        : >/run/sluice.log; systemctl daemon-reload; systemctl start sluice; systemctl reload sluice; sluice status --brief""")
    for line in re.findall(".*(?:denied|not permitted).*", director.log("sluice")):
        assert re.search("nf_conntrack_(max|buckets)", line), line  # in a network namespace, root cannot write them either
    assert calls(site.client, NAT, 4) == {"n1": 2, "n2": 2}
    site.machines[0].sh("iptables -A INPUT -p tcp -j REJECT --reject-with tcp-reset")
    assert calls(site.client, NAT, 4) == {"n2": 4}, "no second try"
    first.well = False
    site.machines[0].sh("iptables -F")
    until(lambda: "ChecksFail" in site.problems(), site.problems)
    director.sh("iptables-legacy -A INPUT -p tcp --dport 80 -j DROP")
    until(lambda: "iptables-legacy" in director.log("sluice"), "the daemon does not see the firewall")


CASES = (the_daemon_needs_no_root,)
