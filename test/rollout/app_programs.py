"""app_programs.py serve ADDRESS...: a gRPC server. app_programs.py ask KIND=ADDRESS...: real clients, with their defaults.

A client asks twice a second. Each request prints the address, when it began, how long it took, and the answer or "failed"."""
import concurrent.futures
import sys
import threading
import time

import grpc

DEADLINE = 5
SHORT_CONNECT = 0.25


def serve(address):
    method = grpc.unary_unary_rpc_method_handler(lambda request, context: address.encode())
    server = grpc.server(concurrent.futures.ThreadPoolExecutor(1), [grpc.method_handlers_generic_handler("app", {"who": method})])
    server.add_insecure_port(address + ":8080")
    server.start()
    return server


def client(kind, address):
    """A function that makes one request, and returns the pod's address."""
    if kind == "grpc":
        call = grpc.insecure_channel(address + ":80", [("grpc.enable_http_proxy", 0)]).unary_unary("/app/who")
        return lambda: call(b"", timeout=DEADLINE).decode()
    if kind == "redis":
        import redis
        database = redis.Redis(address, 80)
        return lambda: database.config_get("bind")["bind"]
    import urllib3
    pooled = kind == "http"
    pool = urllib3.HTTPConnectionPool(address, 80, maxsize=4, retries=False, headers={} if pooled else {"Connection": "close"},
                                      timeout=urllib3.Timeout(connect=DEADLINE if pooled else SHORT_CONNECT, read=DEADLINE))
    return lambda: pool.request("GET", "/").data.decode()


def ask(kind, address):
    def once():
        began = time.monotonic()
        try:
            answer = request()
        except Exception:  # each library has its own
            answer = "failed"
        sys.stdout.write("%s %.3f %.3f %s\n" % (address, began, time.monotonic() - began, answer))
        sys.stdout.flush()

    request = client(kind, address)
    while True:
        if kind == "redis":  # a worker with one connection
            once()
        else:
            threading.Thread(target=once, daemon=True).start()
        time.sleep(0.5)


if __name__ == "__main__":
    if sys.argv[1] == "serve":
        servers = [serve(address) for address in sys.argv[2:]]
    else:
        for word in sys.argv[2:]:
            threading.Thread(target=ask, args=word.split("="), daemon=True).start()
    threading.Event().wait()
