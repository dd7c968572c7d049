// SPDX-License-Identifier: BSD-3-Clause

#include <setjmp.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/fault.h"
#include "daemon/blocking_job.h"
#include "daemon/loop.h"

/* A blocking job that finishes when it reads a byte. */
struct scene {
	struct loop *loop;
	int go[2], over[2];
	atomic_int ran, abandoned;
	int done;
};

static void run(void *data)
{
	struct scene *scene = data;
	char byte;

	(void)!read(scene->go[0], &byte, 1);
	atomic_fetch_add(&scene->ran, 1);
}

static void done(void *data)
{
	struct scene *scene = data;

	scene->done++;
	loop_stop(scene->loop);
}

static void abandon(void *data)
{
	struct scene *scene = data;

	atomic_fetch_add(&scene->abandoned, 1);
	(void)!write(scene->over[1], "", 1);
}

static const struct blocking_job_ops ops = {.run = run, .done = done, .free_if_abandoned = abandon};

static void open_scene(struct scene *scene)
{
	struct fault fault = FAULT_INIT;

	*scene = (struct scene){.done = 0};
	assert_int_equal(loop_new(&scene->loop, &fault), 0);
	assert_int_equal(pipe(scene->go), 0);
	assert_int_equal(pipe(scene->over), 0);
}

static void close_scene(struct scene *scene)
{
	loop_free(&scene->loop);
	for (int i = 0; i < 2; i++) {
		(void)close(scene->go[i]);
		(void)close(scene->over[i]);
	}
}

static struct blocking_job *begin(struct scene *scene)
{
	struct blocking_job *job = NULL;

	assert_int_equal(blocking_job_start(scene->loop, &ops, scene, &job), 0);
	assert_non_null(job);
	return job;
}

static void timer_lets_it_go(void *data)
{
	struct scene *scene = data;

	assert_int_equal(atomic_load(&scene->ran), 0);
	(void)!write(scene->go[1], "", 1);
}

static void test_event_loop_runs_while_worker_job_blocks(void **state)
{
	struct loop_timer timer;
	struct scene scene;

	open_scene(&scene);
	(void)begin(&scene);
	loop_timer_init(&timer, scene.loop, timer_lets_it_go, &scene);
	loop_timer_set(&timer, 10);
	loop_run(scene.loop);
	assert_int_equal(scene.done, 1);
	assert_int_equal(atomic_load(&scene.ran), 1);
	assert_int_equal(atomic_load(&scene.abandoned), 0);
	close_scene(&scene);
}

static void test_abandoned_worker_job_reports_no_result(void **state)
{
	struct blocking_job *job;
	struct scene scene;
	char byte;

	open_scene(&scene);
	job = begin(&scene);
	blocking_job_abandon(&job);
	assert_null(job);
	blocking_job_abandon(&job);
	assert_int_equal(atomic_load(&scene.abandoned), 0);
	(void)!write(scene.go[1], "", 1);
	assert_int_equal(read(scene.over[0], &byte, 1), 1);
	assert_int_equal(atomic_load(&scene.abandoned), 1);
	assert_int_equal(scene.done, 0);
	close_scene(&scene);
}

/* A job that is abandoned around its completion, before the loop is notified, is released once. */
static void test_job_abandoned_as_it_finishes_is_released_once_without_result(void **state)
{
	for (int i = 0; i < 200; i++) {
		struct blocking_job *job;
		struct scene scene;
		char byte;

		open_scene(&scene);
		job = begin(&scene);
		(void)!write(scene.go[1], "", 1);
		while (i % 2 && !atomic_load(&scene.ran))
			;
		blocking_job_abandon(&job);
		assert_int_equal(read(scene.over[0], &byte, 1), 1);
		assert_int_equal(atomic_load(&scene.abandoned), 1);
		assert_int_equal(scene.done, 0);
		close_scene(&scene);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_event_loop_runs_while_worker_job_blocks),
		cmocka_unit_test(test_abandoned_worker_job_reports_no_result),
		cmocka_unit_test(test_job_abandoned_as_it_finishes_is_released_once_without_result),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
