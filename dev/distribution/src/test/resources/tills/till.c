/* Takes a server's URL and a token. Runs each line of its input as a statement, and prints "ok" with the reply.
 * None of these may contain a character that JSON escapes. */
#include <ibid.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { TEXT_BYTES = 1 << 16, SUBSCRIPTION = 1 };

static void check(int32_t status, const ibid_bytes *answer) {
    if (status == IBID_ERROR) {
        (void)fprintf(stderr, "%s\n", (const char *)answer->data);
        exit(EXIT_FAILURE);
    }
}

/* Makes the request that the format gives with one text. The caller frees the reply. */
static char *call(ibid_queue queue, const char *method, const char *format, const char *text) {
    static char request[2 * TEXT_BYTES];
    ibid_bytes answer;
    (void)snprintf(request, sizeof request, format, text);
    check(ibid_call(queue, method, request, strlen(request), &answer), &answer);
    return (char *)answer.data;
}

int main(int count, char **arguments) {
    static char statement[TEXT_BYTES];
    const char *opening = "{\"callsVersion\":1,\"databaseID\":\"notes\",\"directory\":\"data\","
                          "\"connect\":{\"mode\":\"server\",\"url\":\"%s\",\"serverCaFile\":\"ca.pem\"}}";
    const char *notes = "{\"query\":\"SELECT * FROM notes\"}";
    ibid_queue queue;
    ibid_bytes error;
    if (count != 3) {
        return EXIT_FAILURE;
    }
    check(ibid_queue_open(&queue, &error), &error);
    ibid_free(call(queue, "database.open", opening, arguments[1]));
    ibid_free(call(queue, "auth.login", "{\"provider\":\"staff\",\"token\":\"%s\"}", arguments[2]));
    check(ibid_watch(queue, SUBSCRIPTION, "sync.subscribe", notes, strlen(notes), &error), &error);
    ibid_free(call(queue, "sync.start", "{\"hasHandler\":%s}", "true"));
    while (fgets(statement, sizeof statement, stdin) != NULL) {
        statement[strcspn(statement, "\n")] = '\0';
        char *reply = call(queue, "store.execute", "{\"query\":\"%s\"}", statement);
        printf("ok %s\n", reply);
        (void)fflush(stdout);
        ibid_free(reply);
    }
}
