/* Which names servers may have, and how names and addresses find each other. */
#include "test/unit/support/objects.h"

#include "core/model/server_names.h"
#include "test/fake/tell.h"

static void a_name_is_no_address_and_needs_no_quotes(void **state)
{
	static const char *const bad[] = { "", "1st", "10.1.0.5", "fd00::5", "-f", "a b", "a\"b", "a/b", "a;b" };
	char longest[SERVER_NAME_MAX + 2] = "";

	assert_true(server_name_valid("Web_1-a.example.net"));
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		assert_false(server_name_valid(bad[i]));
	assert_true(server_name_valid(memset(longest, 'a', SERVER_NAME_MAX)));
	assert_false(server_name_valid(memset(longest, 'a', SERVER_NAME_MAX + 1)));
}

static void add(struct model *model, const char *slice_name, struct ip ip, const char *name)
{
	struct change change = slice_change(a_slice(slice_name, "web", ip.family));

	change.slice->endpoints[change.slice->n_endpoints++].ip = ip;
	change.slice->hostnames = arena_dup(change.slice->arena, &name, sizeof(name));
	tell_model(model, &change);
}

static void names_and_addresses_find_each_other(void **state)
{
	const struct ip v4 = ip_of("10.1.0.5"), v6 = ip_of("fd00::5"), shared = ip_of("10.1.0.6"), bare = ip_of("10.1.0.1");
	const struct ip twice = ip_of("10.1.0.9");
	struct change service = service_change(a_service("web", "10.96.0.10"));
	struct model *model = model_new();
	struct arena *arena = arena_new();
	const struct named_address *first;
	struct server_names names = { 0 };
	struct ip twin;

	assert_null(server_names_find(&names, &v4));
	tell_model(model, &service);
	add(model, "a", v6, "web1");
	add(model, "b", twice, "www");
	add(model, "h", twice, "mail");
	add(model, "c", v4, "web1");
	add(model, "d", v4, "web1");
	add(model, "e", shared, "db");
	add(model, "f", ip_of("10.1.0.7"), "db");
	add(model, "g", bare, NULL);
	names = server_names_of(model, arena);
	model_free(model);

	assert_string_equal(server_names_find(&names, &v4), "web1");
	assert_null(server_names_find(&names, &bare));
	assert_null(server_names_find(&names, &twice));
	assert_int_equal(server_names_resolve(&names, "www", &first), 1);
	assert_int_equal(server_names_resolve(&names, "web", &first), 0);
	assert_int_equal(server_names_resolve(&names, "web1", &first), 2);
	assert_true(ip_equal(&first[0].ip, &v4) && ip_equal(&first[1].ip, &v6));
	assert_true(server_names_find_twin(&names, &v4, &twin) && ip_equal(&twin, &v6));
	assert_true(server_names_find_twin(&names, &v6, &twin) && ip_equal(&twin, &v4));
	assert_true(!server_names_find_twin(&names, &shared, &twin) && !twin.family);
	arena_free(arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_name_is_no_address_and_needs_no_quotes),
		cmocka_unit_test(names_and_addresses_find_each_other),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
