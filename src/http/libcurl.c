/* Loads libcurl, and hides the differences between its versions. */
#include "http/libcurl.h"

#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

/* CURLOPT_CAINFO_BLOB, since libcurl 7.77: the library that is loaded may be newer than its header */
#define CAINFO_BLOB ((CURLoption)(CURLOPTTYPE_BLOB + 309))

struct libcurl libcurl;

int libcurl_load(struct err *err)
{
	void *library = dlopen("libcurl.so.4", RTLD_LAZY);

	if (!library)
		return err_set(err, -ELIBACC, "cannot load libcurl; install it (Debian package libcurl4): %s", dlerror());
#define FIND(name) \
	libcurl.name = dlsym(library, "curl_" #name); \
	if (!libcurl.name) \
		return err_set(err, -ELIBBAD, "libcurl lacks a function that sluice needs: %s", dlerror());
	LIBCURL_FUNCTIONS(FIND)
	return 0;
}

void libcurl_set_ca(CURL *easy, char *pem, size_t n, int *file)
{
	struct curl_blob blob = { pem, n, CURL_BLOB_COPY };
	char path[32];

	(void)libcurl.easy_setopt(easy, CURLOPT_CAINFO, NULL);
	(void)libcurl.easy_setopt(easy, CURLOPT_CAPATH, NULL);
	if (libcurl.easy_setopt(easy, CAINFO_BLOB, &blob) == CURLE_OK)
		return;
	/* The file keeps its name, because libcurl reuses only connections that were verified with the same one.
	 * After a failure here the request fails, and names the file. */
	if (*file < 0)
		*file = memfd_create("ca", MFD_CLOEXEC);
	if (ftruncate(*file, 0) < 0 || pwrite(*file, pem, n, 0) != (ssize_t)n)
		(void)snprintf(path, sizeof(path), "/dev/null");
	else
		(void)snprintf(path, sizeof(path), "/proc/self/fd/%d", *file);
	(void)libcurl.easy_setopt(easy, CURLOPT_CAINFO, path);
}
