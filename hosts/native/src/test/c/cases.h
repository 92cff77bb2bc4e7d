/* What the test programs share. Each is one file, with one queue in use at a time. */
#ifndef IBID_CASES_H
#define IBID_CASES_H

#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "ibid.h"

#define CHECK(condition) check((condition), #condition, __LINE__)

/* Checks the status of a function that has filled `answer`, and that the answer contains a text. */
#define EXPECT(actual, status, text) expect((actual), (status), (text), __LINE__)

#define OPTIONS "{\"callsVersion\": 1, \"databaseID\": \"shop\"}"
#define QUERY(statement) "{\"query\": \"" statement "\"}"
#define INSERT QUERY("INSERT INTO cars DOCUMENTS ({})")
#define COUNT QUERY("SELECT COUNT(*) AS n FROM cars")

static ibid_queue queue;
static _Thread_local ibid_bytes answer;

static inline void check(bool holds, const char *condition, int line) {
    if (!holds) {
        (void)fprintf(stderr, "line %d: %s\n", line, condition);
        _exit(1);
    }
}

static inline void expect(int32_t actual, int32_t status, const char *text, int line) {
    const char *data = answer.data == NULL ? "" : (const char *)answer.data;
    if (actual != status || strstr(data, text) == NULL || data[answer.length] != '\0') {
        (void)fprintf(stderr, "line %d: status %d, answer %.500s\n", line, actual, data);
        _exit(1);
    }
    ibid_free(answer.data);
    answer = (ibid_bytes){NULL, 0};
}

static inline int32_t call(const char *method, const char *request) {
    return ibid_call(queue, method, request, strlen(request), &answer);
}

static inline int32_t execute(const char *request) { return call("store.execute", request); }

static inline int32_t send_request(uint64_t id, const char *method, const char *request) {
    return ibid_send(queue, id, method, request, strlen(request), NULL);
}

static inline void open_database(void) {
    EXPECT(ibid_queue_open(&queue, &answer), IBID_REPLY, "");
    EXPECT(call("database.open", OPTIONS), IBID_REPLY, "ditto-shop");
}

static inline void close_database(void) {
    EXPECT(call("database.close", "{}"), IBID_REPLY, "null");
    ibid_queue_close(queue);
}

static inline pthread_t start(void *(*work)(void *), size_t stack_bytes) {
    pthread_t thread;
    pthread_attr_t attributes;
    CHECK(pthread_attr_init(&attributes) == 0 && pthread_attr_setstacksize(&attributes, stack_bytes) == 0);
    CHECK(pthread_create(&thread, &attributes, work, NULL) == 0);
    pthread_attr_destroy(&attributes);
    return thread;
}

typedef struct {
    const char *name;
    void (*run)(void);
} test_case;

#define CASE(function) ((test_case){#function, function})

/* Returns the status with which the program ends. */
static inline int run_case(const test_case *cases, size_t count, const char *name) {
    for (size_t i = 0; i < count; i++) {
        if (strcmp(name, cases[i].name) == 0) {
            cases[i].run();
            return 0;
        }
    }
    return 2;
}

#endif
