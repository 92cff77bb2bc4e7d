/* Reads by id through ibid.h in CBOR, and through SQLite's C API. C has no generic map, so a document pass searches. */
#define _GNU_SOURCE
#include <ibid.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { IDS_MAX = 1 << 20, CBOR_SMALL_MAX = 23 };

typedef long (*reader)(const char *id, bool wants_quantity);

static ibid_queue queue;
static sqlite3_stmt *select_order;

[[noreturn]] static void fail(const char *what, const void *why) {
    fprintf(stderr, "%s failed: %s\n", what, (const char *)why);
    exit(1);
}

/* Returns the bytes after the first occurrence of a text. */
static const uint8_t *after(const void *bytes, size_t length, const char *text) {
    const uint8_t *found = memmem(bytes, length, text, strlen(text));
    if (found == nullptr) {
        fail("finding a field", text);
    }
    return found + strlen(text);
}

static void call_with_json(const char *method, const char *request) {
    ibid_bytes reply;
    if (ibid_call(queue, method, request, strlen(request), &reply) != IBID_REPLY) {
        fail(method, reply.data);
    }
    ibid_free(reply.data);
}

static long read_ibid(const char *id, bool wants_quantity) {
    /* The CBOR of {"query": ..., "args": {"id": ...}}, up to the length of the id. */
    static const char start[] = "\xa2\x65query\x78\x24SELECT * FROM orders WHERE _id = :id\x64"
                                "args\xa1\x62id\x78";
    uint8_t request[sizeof start + UINT8_MAX];
    uint8_t id_length = (uint8_t)strlen(id);
    memcpy(request, start, sizeof start - 1);
    request[sizeof start - 1] = id_length;
    memcpy(request + sizeof start, id, id_length);
    ibid_bytes reply;
    if (ibid_call(queue, "store.execute", request, sizeof start + id_length, &reply) != IBID_REPLY) {
        fail("reading", reply.data);
    }
    if (reply.length < id_length) {
        fail("reading", "the result is empty");
    }
    long quantity = wants_quantity ? *after(reply.data, reply.length, "\x68quantity") : 0;
    if (quantity > CBOR_SMALL_MAX) {
        fail("decoding", "the quantity takes more than one byte");
    }
    ibid_free(reply.data);
    return quantity;
}

static long read_sqlite(const char *id, bool wants_quantity) {
    sqlite3_bind_text(select_order, 1, id, -1, SQLITE_STATIC);
    if (sqlite3_step(select_order) != SQLITE_ROW) {
        fail("reading", id);
    }
    const unsigned char *json = sqlite3_column_text(select_order, 0);
    size_t length = (size_t)sqlite3_column_bytes(select_order, 0);
    long quantity = wants_quantity ? atol((const char *)after(json, length, "\"quantity\":")) : 0;
    sqlite3_reset(select_order);
    return quantity;
}

static void open_ibid(const char *folder) {
    ibid_bytes error;
    if (ibid_queue_open(&queue, &error) != IBID_REPLY) {
        fail("starting", error.data);
    }
    char options[4200];
    snprintf(options, sizeof options, "{\"callsVersion\":1,\"databaseID\":\"bench\",\"directory\":\"%s\"}", folder);
    call_with_json("database.open", options);
}

static void open_sqlite(const char *file) {
    sqlite3 *database;
    if (sqlite3_open_v2(file, &database, SQLITE_OPEN_READWRITE, nullptr) != SQLITE_OK ||
        sqlite3_prepare_v2(database, "SELECT doc FROM orders WHERE id = ?", -1, &select_order, nullptr) != SQLITE_OK) {
        fail("opening", sqlite3_errmsg(database));
    }
}

static double now_nanos(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)now.tv_sec * 1e9 + (double)now.tv_nsec;
}

/* Returns the mean nanoseconds of a read. */
static double pass(reader read, char **ids, size_t count, bool wants_quantity, long *sum) {
    *sum = 0;
    double started = now_nanos();
    for (size_t i = 0; i < count; i++) {
        *sum += read(ids[i], wants_quantity);
    }
    return (now_nanos() - started) / (double)count;
}

int main(int argument_count, char **arguments) {
    FILE *file = argument_count == 4 ? fopen(arguments[3], "r") : nullptr;
    if (file == nullptr) {
        fail("starting", "usage: reads ibid|sqlite PATH IDS");
    }
    static char *ids[IDS_MAX];
    size_t count = 0;
    while (count < IDS_MAX && fscanf(file, "%255ms", &ids[count]) == 1) {
        count++;
    }
    fclose(file);

    bool is_ibid = strcmp(arguments[1], "ibid") == 0;
    (is_ibid ? open_ibid : open_sqlite)(arguments[2]);
    reader read = is_ibid ? read_ibid : read_sqlite;
    long sum;
    pass(read, ids, count, true, &sum);
    printf("row %.0f\n", pass(read, ids, count, false, &sum));
    printf("document %.0f\n", pass(read, ids, count, true, &sum));
    printf("sum %ld\n", sum);
    if (is_ibid) {
        call_with_json("database.close", "{}");
    }
    return 0;
}
