/* The address of the API server, and the credentials for it. */
#pragma once
#include "base/err.h"

struct api_server;
struct text;

#define KUBE_FILE_MAX (1u << 20) /* bytes of a kubeconfig, a certificate, a token */

/* A certificate, a key or a token. If it comes from a file, that is read again for each request,
 * because it may be renewed. */
struct kube_secret {
	char *path; /* owned; NULL: it does not come from a file */
	char *data; /* owned; as last read, NUL-terminated; NULL: none */
	size_t n;
};

struct kube_access {
	char *server;              /* "https://10.0.0.1:6443", without a slash at the end */
	char *tls_name;            /* the name in the server's certificate; NULL: the one in server */
	char *proxy;               /* URL; NULL: use the environment's */
	const char *direct;        /* "HOST[:PORT],…": connect to one of these in place of server's host; borrowed. NULL: none */
	bool insecure;             /* accept any certificate */
	struct kube_secret ca;     /* PEM; none: use the system's */
	struct kube_secret cert, key; /* PEM */
	struct kube_secret token;
};
void kube_access_fini(struct kube_access *access);

/* Reads the files again. After an error, the data of the last successful read stays. */
MUST_CHECK int kube_access_refresh(struct kube_access *access, struct err *err);

/* "https://host[:port][/prefix]" or http://…; https is the default. owned: free() */
MUST_CHECK int kube_server_parse(const char *text, char **ret_server, struct err *err);

/* The length of HOST in "HOST[:PORT]…", with the brackets of an IPv6 address. */
size_t kube_host_length(const char *text);
/* Sets the port, and with access->direct the front. That may block to resolve a name. */
MUST_CHECK int kube_server_locate(const struct kube_access *access, struct api_server *ret, struct err *err);

/* Appends a whole file of at most KUBE_FILE_MAX bytes. */
MUST_CHECK int kube_file_read(const char *path, struct text *text, struct err *err);
