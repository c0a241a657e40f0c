"""Draws the README's picture: how many connections have failed since a node lost power."""
import bisect

WIDTH, HEIGHT = 760, 250
LEFT, RIGHT, TOP, BOTTOM = 50, 510, 62, 205  # of the plot
LINE = 17  # the height of a label
GREY = "#57606a"
STYLES = {"sluice": ("#0969da", "none"), "kube-proxy, nftables": ("#bc4c00", "none"), "kube-proxy, IPVS": ("#24292f", "3 5")}


def text(x, y, words, anchor="start", colour=GREY, weight="normal"):
    return f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}" fill="{colour}" font-weight="{weight}">{words}</text>'


def line(points, colour="#d0d7de", dashes="none", width=1):
    path = " ".join(f"{x:.0f},{y:.1f}" for x, y in points)
    return f'<polyline points="{path}" fill="none" stroke="{colour}" stroke-width="{width}" stroke-dasharray="{dashes}"/>'


def draw(outages):
    """outages: the figures of that event, by the proxy's title."""
    ranked = sorted(outages.items(), key=lambda item: -len(item[1]["failed_at"]))
    worst = ranked[0][1]
    most = (len(worst["failed_at"]) // 100 + 1) * 100

    def x(second):
        return LEFT + (RIGHT - LEFT) * second / worst["end"]

    def y(count):
        return BOTTOM - (BOTTOM - TOP) * count / most

    parts = [f'<rect width="{WIDTH}" height="{HEIGHT}" rx="6" fill="white"/>',
             text(16, 24, "Failed connections after a node with three of eight pods loses power", weight="bold"),
             line([(x(worst["withdrawn"]), TOP - 8), (x(worst["withdrawn"]), BOTTOM)], GREY),
             text(x(worst["withdrawn"]), TOP - 14, "Kubernetes notices", "middle"),
             text((LEFT + RIGHT) / 2, HEIGHT - 8, "seconds", "middle")]
    for count in range(0, most + 1, 100):
        parts += [line([(LEFT, y(count)), (RIGHT, y(count))]), text(LEFT - 8, y(count) + 4, count, "end")]
    parts += [text(x(second), BOTTOM + 19, second, "middle") for second in range(0, worst["end"] + 1, 10)]
    label_y = 0
    for title, outage in ranked:
        failed, (colour, dashes) = outage["failed_at"], STYLES[title]
        label_y = max(y(len(failed)) + 4, label_y + LINE)
        points = [(x(second), y(bisect.bisect(failed, second))) for second in range(outage["end"] + 1)]
        parts += [line(points, colour, dashes, 2.5),
                  text(RIGHT + 8, label_y, f"{title}: {len(failed)} of {outage['attempts']:,}", colour=colour)]
    return "\n".join([f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" viewBox="0 0 {WIDTH} {HEIGHT}" '
                      'font-family="sans-serif" font-size="13">', *parts, "</svg>\n"])
