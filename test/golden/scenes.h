/* Constructed views for tests of what commands and pages show. */
#pragma once
#include "core/status/history.h"
#include "core/status/trace.h"

struct metrics;

/* owned: view_free(); NULL if there is no such scene. */
struct view *scene_new(const char *name);
/* The totals of the view. */
void scene_measure(const char *name, struct metrics *ret);
/* Removes what does not belong to the Service, as the daemon does when it is asked for one. */
void scene_keep(struct view *view, const char *service);
struct view_history scene_history(const char *name); /* static */
/* Adds ways of packets, whatever was asked for. */
void scene_ways(struct view_traces *view, const char *service); /* default/wbe is a misspelt one */
/* Gives each drain its server: its address in all Services. */
void scene_servers(struct view *view);
/* Adds the clients that hold drains, as if the kernel had been asked for them. */
void scene_ask(struct view *view);
