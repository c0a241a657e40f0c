"""Cases of pair.py: `take-over` and `hand-back` read /etc/default/sluice as systemd and the daemon do."""
import base64
import shlex

from single import Site
from switch import BACK, TAKE, Keepalived

DEFAULTS = "/etc/default/sluice"
FORMS = [
    "", "SLUICE_OPTIONS=", "SLUICE_OPTIONS=-a -b", "SLUICE_OPTIONS='-a -b'\n", '  SLUICE_OPTIONS = "-a  -b"  \n',
    'SLUICE_OPTIONS="-a"\r\n', 'SLUICE_OPTIONS="-a \\\n\t-b"\n', 'SLUICE_OPTIONS="-a\n-b"\n', "SLUICE_OPTIONS=-a \\\n -b\n",
    'SLUICE_OPTIONS="-a \\\r\n -b"\r\n', "SLUICE_OPTIONS=-a \\\r\n -b\r\n", 'SLUICE_OPTIONS="-a" # remark\n',
    'SLUICE_OPTIONS="-a\n# -b\n-c"\n', 'SLUICE_OPTIONS="-a"\nSLUICE_OPTIONS="$SLUICE_OPTIONS -b"\n',
    'SLUICE_OPTIONS="-a"\n#SLUICE_OPTIONS="-b"\n;SLUICE_OPTIONS="-c"\nexport SLUICE_OPTIONS="-d"\nMY_SLUICE_OPTIONS=-e\n',
    '#SLUICE_OPTIONS="-a \\\n#  -b"\nSLUICE_OPTIONS=-c\n', '\ufeffSLUICE_OPTIONS="-a"\n',
    '\ufeff# remark\nSLUICE_OPTIONS="-a"\n',
    "SLUICE_OPTIONS=\"-a '/b c' -d='' ''\"\n", 'SLUICE_OPTIONS=-a "/b c" /d\\ e /f\\\\ g\n',
    'SLUICE_OPTIONS="-a \\"/b c\\" \\d"\n',
    "SLUICE_OPTIONS=\"-a\" '-b' \"-c\"\n", 'SLUICE_OPTIONS="-a -b\n', "SLUICE_OPTIONS=\"-a 'b\"\n",
    'OTHER="\nSLUICE_OPTIONS=-a\n"\n',
]
UNIT = f"""[Service]
Type=oneshot
EnvironmentFile={DEFAULTS}
ExecStart=/usr/bin/printf <%%s> first $SLUICE_OPTIONS
"""


def the_options_are_those_of_systemd():
    d = Site().director
    d.write("/run/systemd/system/words.service", UNIT.replace("[Service]", "[Unit]\nStartLimitIntervalSec=0\n[Service]"))
    d.sh("systemctl daemon-reload")
    for form in FORMS:
        theirs = d.sh(f"echo {base64.b64encode(form.encode()).decode()} | base64 -d >{DEFAULTS}; "
                      ": >/run/words.log; systemctl start words; cat /run/words.log")
        ours = d.sh(f"sluice switch-step options {DEFAULTS} | sed -n 1p | xargs printf '<%s>' first")
        assert ours == theirs.replace("\n", "?"), f"{form!r}: {ours} instead of {theirs}"


def hand_back_knows_each_spelling():
    s = Keepalived()
    s.sh(TAKE + "; ln -s /etc/sluice '/run/my sites'")
    s.director.write("/run/proxy.yaml", "apiVersion: kubeproxy.config.k8s.io/v1alpha1\nkind: KubeProxyConfiguration\n"
                     "iptables: {masqueradeAll: true}")

    def back_with(options):
        s.sh("echo %s >%s" % (shlex.quote(f'SLUICE_OPTIONS="{options}"'), DEFAULTS))
        return s.director.attempt(BACK + " --dry-run")

    for option in "--masquerade-all=1", "--masquerade-all=True", "--config /run/proxy.yaml":
        done = back_with("--manifests /etc/sluice " + option)
        assert done.returncode == 1 and "with --masquerade-all" in done.stdout, (option, done.stdout)
    for options in "--manifests /etc/sluice --masquerade-all --masquerade-all=0", "--manifests '/run/my sites'":
        done = back_with(options)
        assert done.returncode == 0, (options, done.stdout)
    done = back_with("--typo --manifests /etc/sluice")
    assert done.returncode == 1 and "--typo" in done.stdout, done.stdout
    s.harmless(BACK + " --force")


CASES = (the_options_are_those_of_systemd, hand_back_knows_each_spelling)
