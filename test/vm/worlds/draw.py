"""The world of a seed."""
import random

from world import ALWAYS, Clients, Fault, Service, World, node_of, pod

FIRST_S, LAST_S = 4, 30  # between which faults begin. Before, each member has found its backend.
VERDICTS = ("drop", "drop", "reset", "icmp")


class Draw(random.Random):
    def __init__(self, seed):
        super().__init__(seed)
        self.nodes, self.all_pods = self.randint(1, 5), []

    def chance(self, share):
        return self.random() < share

    def some(self, things):
        """One, or a row of them in any position, up to all."""
        count = self.choice((1, 1, self.randint(1, len(things))))
        first = self.randint(0, len(things) - count)
        return tuple(things[first:first + count])

    def new_pods(self, count):
        for _ in range(count):
            node = self.randint(0, self.nodes)
            self.all_pods.append(pod(node, sum(node_of(a) == node for a in self.all_pods)))
        return tuple(self.all_pods[-count:])

    def service(self, name, earlier):
        kind = self.choice(("web", "web", "web", "shop", "database", "names", "game", "metrics", "busy"))
        shared = [s.pods for s in earlier if not s.capacity and not s.backups]
        if kind in ("database", "busy"):
            pods = self.new_pods(self.randint(1, 2) + (kind == "busy"))
        else:
            pods = self.choice(shared) if shared and self.chance(0.4) else self.new_pods(self.choice((2, 2, 3, 3, 4, 6, 12)))
        service = Service(kind + name, pods, family=self.choice((4, 4, 6)))
        others = tuple(Clients(place, self.choice((1, 3)), self.choice((1, 5)))
                       for place in ("stranger", "node", "outside") if self.chance(0.3))
        if kind == "web":
            return service._replace(clients=(Clients(rate=self.choice((2, 4, 8)), patience=self.choice((1, 5, 5, 5))), *others),
                                    scheduler=self.choice(("rr", "rr", "rr", "wlc")))
        if kind == "shop":
            return service._replace(clients=(Clients(rate=4, members=8), *others), affinity=True)
        if kind == "database":
            return service._replace(clients=(Clients(rate=3), *others), backups=self.new_pods(1))
        if kind == "busy":
            return service._replace(clients=(Clients(rate=round(2.4 * len(pods), 1)),), capacity=3)
        return service._replace(protocol="UDP", clients=(
            Clients(rate=4, patience=1, members=8 * (kind == "game"), one_way=kind == "metrics"),))

    def policies(self, services):
        """Most are there from the start, and all stay."""
        def begin():
            return self.choice((0, 0, self.randint(FIRST_S, LAST_S)))

        for service in services:
            for kind in ("no-node", "no-stranger"):
                if self.chance(0.35):
                    pods = self.choice((service.backends(), self.some(service.pods)))
                    yield Fault(kind, begin(), ALWAYS, pods, how=self.choice(VERDICTS))
        if self.chance(0.35):
            yield Fault("closed-port", begin(), nodes=self.some(range(1, self.nodes + 1)), how=self.choice(VERDICTS))

    def trouble(self, service):
        kind = self.choice(("crash", "crash", "silence", "unreachable", "no-route", "pause", "pause", "pause", "loss"))
        begin, pods = self.randint(2 * FIRST_S, 2 * LAST_S) / 2, self.some(service.pods)
        end = begin + self.choice((1.5, 2.5, 4, 8, 15, 25))
        if service.capacity and self.chance(0.7):
            yield Fault("peak", begin, begin + self.choice((5, 15)), service.pods, how=self.choice((2, 3)))
        elif kind == "loss":
            yield Fault(kind, begin, begin + 15, pods, how=self.choice(("syn", 2, 10, 25)))
        elif kind == "pause":
            yield Fault(kind, begin, end, nodes=self.some(range(1, self.nodes + 1)), how=self.choice((None, "arp")))
        else:
            if kind == "no-route":
                local = tuple(a for a in service.pods if node_of(a) == 0)
                kind, pods = (kind, self.some(local)) if local else ("silence", pods)
            yield Fault(kind, begin, end, pods)
            if end - begin > 10 and self.chance(0.3):
                yield Fault("withdrawn", begin + 7, end + 1, pods)

    def with_habits(self, service):
        """Some get one more client, with a pool or a short timeout."""
        if not service.name.startswith("web") or self.chance(0.4):
            return service
        more = Clients(rate=3, patience=self.choice((0.25, 1, 5)), pool=self.choice((0, 1, 4)))
        return service._replace(clients=(*service.clients, more))

    def with_keep_alive(self, service):
        if not service.affinity or self.chance(0.5):
            return service
        return service._replace(clients=(service.clients[0]._replace(pool=1), *service.clients[1:]))

    def with_forgotten_connection(self, world):
        """At pods with so few clients that none soon speaks for them. A policy is for all of these pods, or for none."""
        pods, family, begin = self.new_pods(self.choice((2, 3))), self.choice((4, 6)), self.randint(2 * FIRST_S, LAST_S)
        pool, rate = Clients(rate=0.3, patience=self.choice((1, 5, 20)), pool=1), self.choice((0.05, 0.1, 0.3))
        services = (Service("quiet", pods, (Clients(rate=rate), pool), family=family),
                    Service("cart", pods, (Clients(rate=rate, members=2),), family=family, affinity=True))
        faults = [Fault("forgotten", begin, begin + 25, pods)]
        if self.chance(0.8):
            faults.append(Fault("no-node", pods=pods, how=self.choice(VERDICTS)))
        return World(world.nodes, world.services + services, (*world.faults, *faults))

    def with_other_scheduler(self, service):
        if not service.name.startswith("web") or service.scheduler != "rr" or self.chance(0.5):
            return service
        return service._replace(scheduler=self.choice(("sed", "lc")))

    def world(self):
        """Add new draws at the end, so that each seed keeps the rest of its world."""
        services = []
        for n in range(self.randint(1, 3)):
            services.append(self.service(str(n), services))
        faults = list(self.policies(services))
        for _ in range(self.randint(1, 3)):
            faults += self.trouble(self.choice(services))
        services = [self.with_habits(service) for service in services]
        world = World(self.nodes, tuple(map(self.with_keep_alive, services)), tuple(faults))
        if self.chance(0.4):
            world = self.with_forgotten_connection(world)
        world = world._replace(services=tuple(map(self.with_other_scheduler, world.services)))
        return world._replace(faults=tuple(sorted(world.faults, key=lambda fault: fault.begin)))
