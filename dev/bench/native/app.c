/*
 * Usage: app FOLDER [SHARED_KEY]. With a shared key, the store and the links are encrypted.
 *
 * Reads commands from stdin, and answers each with one number:
 *   insert JSON    inserts an array of orders
 *   count          the number of orders
 *   first          1 if a query returns an order
 *   listen PORT    serves the orders
 *   connect PORT   subscribes to them
 *   await COUNT    polls until that many orders are there, and answers with their number
 *   write COUNT    inserts notes until that many orders are there, and answers with the longest time of an insert
 *   observe        from now on, also prints the time at which an observer sees each update
 *   update ID      changes one field, and answers with the time just before that
 * Times are microseconds of the monotonic clock, which all processes share.
 */
#define _GNU_SOURCE
#include <ibid.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { SUBSCRIPTION = 1, OBSERVER = 2, NEXT_PATCH = 3, POLL_MICROS = 5000 };

/* 32 bytes in base64. */
static const char STORE_KEY[] = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";

static ibid_queue queue;

/* The original stdout. Whatever the runtime prints goes to stderr. */
static int answers;

[[noreturn]] static void fail(const char *what, const void *why) {
    fprintf(stderr, "%s failed: %s\n", what, (const char *)why);
    exit(1);
}

static long long now_micros(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000000LL + now.tv_nsec / 1000;
}

static void answer(long long number) { dprintf(answers, "%lld\n", number); }

/* Returns the reply, which is valid until the next call. */
[[gnu::format(printf, 2, 3)]] static const char *call(const char *method, const char *format, ...) {
    static ibid_bytes reply;
    ibid_free(reply.data);
    char *request;
    va_list arguments;
    va_start(arguments, format);
    int length = vasprintf(&request, format, arguments);
    va_end(arguments);
    if (length < 0) {
        fail(method, "out of memory");
    }
    if (ibid_call(queue, method, request, (size_t)length, &reply) != IBID_REPLY) {
        fail(method, reply.data);
    }
    free(request);
    return (const char *)reply.data;
}

static void watch(uint64_t id, const char *method, const char *request) {
    ibid_bytes error;
    if (ibid_watch(queue, id, method, request, strlen(request), &error) != IBID_PENDING) {
        fail(method, error.data);
    }
}

static long long count(void) {
    const char *reply = call("store.execute", "{\"query\":\"SELECT COUNT(*) AS n FROM orders\"}");
    const char *field = strstr(reply, "\"n\":");
    if (field == nullptr) {
        fail("counting", reply);
    }
    return atoll(field + strlen("\"n\":"));
}

static long long await_count(long long wanted) {
    long long counted;
    while ((counted = count()) < wanted) {
        usleep(POLL_MICROS);
    }
    return counted;
}

static long long longest_write_until(long long wanted) {
    long long longest = 0;
    do {
        long long started = now_micros();
        call("store.execute", "{\"query\":\"INSERT INTO notes DOCUMENTS ({'text': 'local'})\"}");
        long long took = now_micros() - started;
        longest = took > longest ? took : longest;
        usleep(POLL_MICROS);
    } while (count() < wanted);
    return longest;
}

static void on_message(void *, uint64_t id, int32_t status, uint8_t *data, size_t) {
    if (id == OBSERVER && status == IBID_EVENT) {
        long long seen = now_micros();
        static const char next[] = "{\"observer\":2}";
        ibid_send(queue, NEXT_PATCH, "store.next", next, strlen(next), nullptr);
        answer(seen);
    }
    ibid_free(data);
}

static void run(const char *command, const char *argument) {
    long long result = 0;
    if (strcmp(command, "insert") == 0) {
        call("store.execute", "{\"query\":\"INSERT INTO orders DOCUMENTS (:orders)\",\"args\":{\"orders\":%s}}",
             argument);
    } else if (strcmp(command, "count") == 0) {
        result = count();
    } else if (strcmp(command, "first") == 0) {
        result = strstr(call("store.execute", "{\"query\":\"SELECT * FROM orders LIMIT 1\"}"), "\"_id\"") != nullptr;
    } else if (strcmp(command, "listen") == 0) {
        call("transports.set", "{\"listen\":{\"tcp\":{\"enabled\":true,\"interfaceIp\":\"127.0.0.1\",\"port\":%s}}}",
             argument);
        call("sync.start", "{}");
    } else if (strcmp(command, "connect") == 0) {
        watch(SUBSCRIPTION, "sync.subscribe", "{\"query\":\"SELECT * FROM orders\"}");
        call("transports.set", "{\"connect\":{\"tcpServers\":[\"127.0.0.1:%s\"]}}", argument);
        call("sync.start", "{}");
    } else if (strcmp(command, "await") == 0) {
        result = await_count(atoll(argument));
    } else if (strcmp(command, "write") == 0) {
        result = longest_write_until(atoll(argument));
    } else if (strcmp(command, "observe") == 0) {
        watch(OBSERVER, "store.observe",
              "{\"query\":\"SELECT _id, counter FROM orders WHERE counter > 0 ORDER BY counter DESC LIMIT 1\"}");
        if (ibid_listen(queue, on_message, nullptr) == IBID_ERROR) {
            fail("listening", "the queue is closed");
        }
        return; /* the observer's first result is the answer */
    } else if (strcmp(command, "update") == 0) {
        result = now_micros();
        call("store.execute",
             "{\"query\":\"UPDATE orders SET counter = :n WHERE _id = :id\",\"args\":{\"id\":\"%s\",\"n\":%lld}}",
             argument, result);
    } else {
        fail(command, "there is no such command");
    }
    answer(result);
}

int main(int count, char **arguments) {
    answers = dup(STDOUT_FILENO);
    dup2(STDERR_FILENO, STDOUT_FILENO);
    ibid_bytes error;
    if (ibid_queue_open(&queue, &error) != IBID_REPLY) {
        fail("starting", error.data);
    }
    if (count == 2) {
        call("database.open", "{\"callsVersion\":1,\"databaseID\":\"bench\",\"directory\":\"%s\"}", arguments[1]);
    } else if (count == 3) {
        call("database.open",
             "{\"callsVersion\":1,\"databaseID\":\"bench\",\"directory\":\"%s\",\"encryptionKey\":{\"$binary\":\"%s\"},"
             "\"connect\":{\"mode\":\"smallPeersOnly\",\"privateKey\":\"%s\"}}",
             arguments[1], STORE_KEY, arguments[2]);
    } else {
        fail("starting", "usage: app FOLDER [SHARED_KEY]");
    }
    char *line = nullptr;
    size_t capacity = 0;
    while (getline(&line, &capacity, stdin) > 0) {
        char *rest = line;
        const char *command = strsep(&rest, " \n");
        run(command, rest == nullptr ? "" : strsep(&rest, "\n"));
    }
    free(line);
    call("database.close", "{}");
    return 0;
}
