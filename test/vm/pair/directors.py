"""Two directors and a client, for the cases of pair.py."""
from guide import CONF
from machines import NAT, Director, Machine, Network, Server, service, until


class Pair:
    def __init__(self):
        self.network = Network()
        self.servers = []
        self.client = self.network.plug(Machine("client"), "lan", 2)
        self.both = self.d1, self.d2 = Director(self.network, 1), Director(self.network, 2)

    def start_keepalived(self, conf, address):
        for director, priority in zip(self.both, ("150", "100")):
            director.write(CONF, conf.replace("priority 150", "advert_int 2\n priority " + priority))  # for a busy machine
            director.sh("systemctl start keepalived")
            until(lambda: self.d1.has(address), "the first director does not get the address")

    def start(self, options, manifests, address, *more_addresses):
        for director in self.both:
            director.start_sluice(options, manifests)
        self.start_keepalived("vrrp_instance lb {\n interface eth0\n virtual_router_id 51\n priority 150\n virtual_ipaddress {\n"
                              " %s\n }\n virtual_ipaddress_excluded {\n %s\n }\n}\n"
                              % (address, "\n ".join(more_addresses)), address)
        self.await_roles(self.d1, self.d2)

    def await_roles(self, active, standby):
        until(lambda: active.states() == {"serving"} and standby.states() == {"standby"}, active.name + " is not the active one")

    def nat_servers(self):
        for n in (1, 2):
            self.servers.append(Server(machine := self.network.plug(Machine("n%d" % n), "back", 10 + n)))
            machine.sh("ip route add default via 192.0.2.254")
        return service("nat", NAT, ["192.0.2.11", "192.0.2.12"])
