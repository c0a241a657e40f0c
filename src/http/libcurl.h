/* libcurl, loaded only when it is needed: with its 25 dependencies it takes 3 MB and 15 ms. */
#pragma once
#include "base/err.h"

#define CURL_DISABLE_DEPRECATION /* nothing replaces curl_multi_socket_all() */
#include <curl/curl.h>

#define LIBCURL_FUNCTIONS(X) \
	X(global_init) X(global_cleanup) X(slist_append) X(slist_free_all) \
	X(easy_init) X(easy_cleanup) X(easy_setopt) X(easy_getinfo) X(easy_perform) X(easy_strerror) \
	X(multi_init) X(multi_cleanup) X(multi_setopt) X(multi_add_handle) X(multi_remove_handle) \
	X(multi_assign) X(multi_socket_action) X(multi_socket_all) X(multi_info_read)
#define LIBCURL_POINTER(name) __typeof__(curl_##name) *name;

/* Write libcurl.easy_init() for curl_easy_init(), and so on. The pointers are NULL before libcurl_load(). */
extern struct libcurl { LIBCURL_FUNCTIONS(LIBCURL_POINTER) } libcurl;

/* May be called again. libcurl is never unloaded. */
MUST_CHECK int libcurl_load(struct err *err);

/* Makes the request trust these certificates, and not the system's. libcurl before 7.77 reads them only from a file:
 * *file, at first -1, then becomes one in memory. Close it after the last request. */
void libcurl_set_ca(CURL *easy, char *pem, size_t n, int *file);
