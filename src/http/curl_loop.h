/* Runs requests of libcurl on a libuv loop. */
#pragma once
#include "base/mem.h"

#define CURL_DISABLE_DEPRECATION /* nothing replaces curl_multi_socket_all() */
#include <curl/curl.h>

struct curl_loop;
struct uv_loop_s;

/* A request has ended. It still has to be removed; ended() may also add and remove others, and stop the loop. */
typedef void curl_ended_fn(CURL *easy, CURLcode code);

/* owned: curl_loop_stop(), then curl_loop_free(). */
struct curl_loop *curl_loop_new(struct uv_loop_s *loop, curl_ended_fn *ended);
/* Call it before requests share a connection. From then on, all sockets are read once more after libcurl's urgent work. */
void curl_loop_expect_http2(struct curl_loop *loop);
void curl_loop_add(struct curl_loop *loop, CURL *easy);
void curl_loop_remove(struct curl_loop *loop, CURL *easy);
void curl_loop_run_all(struct curl_loop *loop); /* soon, whether or not libcurl asks; also inside its callbacks */
int curl_loop_socket(const struct curl_loop *loop, CURL *easy); /* of a running request; borrowed. -1: it has none */
/* Closes the handles in libuv's loop. May be called inside a callback of libcurl, so requests stay until they are removed. */
void curl_loop_stop(struct curl_loop *loop);
bool curl_loop_stopped(const struct curl_loop *loop);
void curl_loop_free(struct curl_loop *loop); /* after the handles have closed, and all requests were removed; NULL is fine */
