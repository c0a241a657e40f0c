"""Certificates for a test server, and nginx in front of it, for TLS and HTTP/2."""
import ctypes
import os
import shutil
import signal
import socket
import subprocess
import time

PR_SET_PDEATHSIG = 1
UNPACKED = os.path.join(os.path.dirname(os.path.realpath(__file__)), "../../tools/unpacked")
CONFIG = """
daemon off; master_process off; pid nginx.pid; error_log nginx.log;
events {}
http {
    access_log off;
    client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
    server {
        %s
        ssl_certificate server.crt; ssl_certificate_key server.key;
        ssl_client_certificate client.crt; ssl_verify_client optional;
        location / {
            proxy_pass http://127.0.0.1:%d;
            proxy_http_version 1.1; proxy_buffering off; proxy_read_timeout 1h;
            proxy_set_header X-Protocol $server_protocol;
            proxy_set_header X-Certificate $ssl_client_verify;
        }
    }
}
"""


def make_certificates(folder):
    """server.crt, for 127.0.0.1 and kube.test, and client.crt. Both are self-signed, and have a .key."""
    for name, extension in ("server", "subjectAltName=IP:127.0.0.1,DNS:kube.test"), ("client", "extendedKeyUsage=clientAuth"):
        path = f"{folder}/{name}"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes",
                        "-days", "2", "-subj", "/CN=" + name, "-keyout", path + ".key", "-out", path + ".crt",
                        "-addext", extension], check=True, stderr=subprocess.DEVNULL)


def find_nginx():
    """None if it is missing."""
    unpacked = subprocess.check_output([UNPACKED], text=True).strip()
    return shutil.which("nginx", path=f"{unpacked}:{os.environ['PATH']}:/usr/sbin")


def connect(folder):
    """To the nginx of this folder."""
    client = socket.socket(socket.AF_UNIX)
    try:
        client.connect(folder + "/front")
    except OSError:
        client.close()
        raise
    return client


def start(folder, port, addresses=()):
    """Returns an nginx that passes requests to this port of 127.0.0.1, and ends with this thread at the latest.
    It listens for connect(), and at each "ADDRESS:PORT". The folder has the certificates."""
    listen = " ".join(f"listen {address} ssl http2;" for address in (*addresses, f"unix:{folder}/front"))
    with open(folder + "/nginx.conf", "w") as f:
        f.write(CONFIG % (listen, port))
    with open(folder + "/nginx.log", "a+") as log:
        nginx = subprocess.Popen([find_nginx(), "-p", folder, "-c", "nginx.conf"], stdin=subprocess.DEVNULL, stdout=log,
                                 stderr=log, preexec_fn=lambda: ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL))
        while not os.path.exists(folder + "/nginx.pid"):  # written after it listens
            if nginx.poll() is not None:
                log.seek(0)
                raise RuntimeError("nginx ended: " + log.read())
            time.sleep(0.01)
    return nginx
