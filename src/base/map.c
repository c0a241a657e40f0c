/* A hash table with all places in one array, linked by index. Intrusive lists like uthash's would
 * need several pointers in each entry, which is much of what sluice stores for an endpoint. */
#include "base/map.h"

#include "base/hash.h"

struct map_place {
	void *entry;   /* NULL: it was removed */
	uint32_t hash;
	uint32_t next; /* index + 1 of the next place in the same row; 0: none */
};

void map_fini(struct map *map)
{
	free(map->places);
	free(map->rows);
	*map = (struct map){ 0 };
}

static uint32_t hash_of(const void *key, size_t n)
{
	const uint64_t hash = hash_bytes(HASH_START, key, n);

	return (uint32_t)(hash ^ hash >> 32);
}

static uint32_t *row_of(const struct map *map, uint32_t hash)
{
	return &map->rows[hash & (map->size - 1)];
}

static void append(struct map *map, uint32_t hash, void *entry)
{
	uint32_t *row = row_of(map, hash);

	map->places[map->used++] = (struct map_place){ entry, hash, *row };
	*row = map->used;
}

/* Called when all places are used. Drops those of removed entries, and doubles the size unless that
 * freed at least a quarter. */
static void renew(struct map *map)
{
	const struct map old = *map;

	map->size = !old.size ? 4 : old.n > old.size / 4 * 3 ? 2 * old.size : old.size;
	map->places = xreallocarray(map->places, map->size, sizeof(*map->places));
	map->rows = xzalloc(map->size * sizeof(*map->rows));
	map->used = 0;
	for (uint32_t i = 0; i < old.used; i++)
		if (map->places[i].entry)
			append(map, map->places[i].hash, map->places[i].entry);
	free(old.rows);
}

void map_add(struct map *map, const void *key, size_t n, void *entry)
{
	if (map->used == map->size)
		renew(map);
	append(map, hash_of(key, n), entry);
	map->n++;
}

void map_remove(struct map *map, const void *key, size_t n, const void *entry)
{
	uint32_t *place = row_of(map, hash_of(key, n));

	while (map->places[*place - 1].entry != entry)
		place = &map->places[*place - 1].next;
	map->places[*place - 1].entry = NULL;
	*place = map->places[*place - 1].next;
	if (--map->n == 0)
		map_fini(map);
}

void *map_find(const struct map *map, const void *key, size_t n, bool (*has)(const void *entry, const void *key))
{
	const uint32_t hash = hash_of(key, n);

	for (uint32_t place = map->n ? *row_of(map, hash) : 0; place; place = map->places[place - 1].next)
		if (map->places[place - 1].hash == hash && has(map->places[place - 1].entry, key))
			return map->places[place - 1].entry;
	return NULL;
}

void *map_next(const struct map *map, size_t *at)
{
	while (*at < map->used) {
		void *entry = map->places[(*at)++].entry;

		if (entry)
			return entry;
	}
	return NULL;
}
