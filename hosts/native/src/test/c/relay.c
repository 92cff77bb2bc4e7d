/* Lets a Java test use ibid.h. Each command on stdin is a line "VERB QUEUE ID METHOD LENGTH" and then LENGTH bytes. The
 * test numbers its queues from 0, and each opens on its first use. Each message on stdout is a line "QUEUE ID STATUS
 * LENGTH" and then its bytes. */
#define _POSIX_C_SOURCE 200809L
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "ibid.h"

#ifdef _WIN32
#include <fcntl.h>
#define flockfile _lock_file
#define funlockfile _unlock_file

__attribute__((constructor)) static void use_binary_streams(void) {
    _setmode(_fileno(stdin), _O_BINARY);
    _setmode(_fileno(stdout), _O_BINARY);
}
#endif

enum { QUEUES_MAX = 1000 };

static ibid_queue queues[QUEUES_MAX];

static void print(void *context, uint64_t id, int32_t status, uint8_t *data, size_t length) {
    if (status != IBID_CLOSED && status != IBID_PENDING) {
        flockfile(stdout);
        printf("%td %" PRIu64 " %" PRId32 " %zu\n", (ibid_queue *)context - queues, id, status, length);
        if (fwrite(data, 1, length, stdout) != length || fflush(stdout) != 0) {
            abort();
        }
        funlockfile(stdout);
    }
    ibid_free(data);
}

static void perform(const char *verb, ibid_queue *queue, uint64_t id, const char *method, const void *request,
                    size_t length) {
    ibid_bytes answer = {NULL, 0};
    int32_t status = IBID_PENDING;
    if (strcmp(verb, "call") == 0) {
        status = ibid_call(*queue, method, request, length, &answer);
    } else if (strcmp(verb, "send") == 0) {
        status = ibid_send(*queue, id, method, request, length, &answer);
    } else if (strcmp(verb, "cancel") == 0) {
        ibid_cancel(*queue, id);
    } else {
        ibid_queue_close(*queue);
    }
    print(queue, id, status, answer.data, answer.length);
}

int main(void) {
    char verb[16];
    char method[64];
    size_t number = 0;
    size_t length = 0;
    uint64_t id = 0;
    while (scanf("%15s %zu %" SCNu64 " %63s %zu", verb, &number, &id, method, &length) == 5) {
        void *request = malloc(length + 1);
        if (request == NULL || number >= QUEUES_MAX || getchar() != '\n' ||
            fread(request, 1, length, stdin) != length) {
            abort();
        }
        if (queues[number] == 0 && (ibid_queue_open(&queues[number], NULL) != IBID_REPLY ||
                                    ibid_listen(queues[number], print, &queues[number]) != IBID_REPLY)) {
            abort();
        }
        perform(verb, &queues[number], id, method, request, length);
        free(request);
    }
    return 0;
}
