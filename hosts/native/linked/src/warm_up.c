/* Makes the usual calls once, so that the build learns which classes HotSpot should keep in its archive. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "ibid.h"

static ibid_queue queue;
static uint64_t last_id;

static void check(int32_t status, ibid_bytes *answer) {
    if (status == IBID_ERROR) {
        (void)fprintf(stderr, "%s\n", (const char *)answer->data);
        exit(1);
    }
    ibid_free(answer->data);
}

static void call(const char *method, const char *request) {
    ibid_bytes answer;
    check(ibid_call(queue, method, request, strlen(request), &answer), &answer);
}

static void send_and_await(const char *method, const char *request) {
    ibid_bytes answer;
    ibid_send(queue, ++last_id, method, request, strlen(request), NULL);
    check(ibid_next(queue, -1, NULL, &answer), &answer);
}

int main(void) {
    ibid_bytes error;
    check(ibid_queue_open(&queue, &error), &error);
    for (int i = 0; i < 2; i++) {
        call("database.open", "{\"callsVersion\": 1, \"databaseID\": \"shop\", \"directory\": \"shop\"}");
        call("store.execute", "{\"query\": \"INSERT INTO cars DOCUMENTS (:car)\", \"args\": {\"car\": {\"n\": 1.5}}}");
        call("store.execute", "{\"query\": \"SELECT * FROM cars WHERE _id = 'a'\"}");
        send_and_await("store.execute", "{\"query\": \"UPDATE cars SET n = 2 WHERE n > 1\"}");
        send_and_await("store.execute", "{\"query\": \"SELECT COUNT(*) AS n FROM cars\"}");
        send_and_await("transaction.begin", "{\"isReadOnly\": true}");
        send_and_await("store.observe", "{\"query\": \"SELECT * FROM cars ORDER BY n\"}");
        ibid_cancel(queue, last_id);
        call("database.close", "{}");
    }
    return 0;
}
