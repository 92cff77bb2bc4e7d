/* Makes the requests of stdin, one on each line with its method, a blank and JSON, and prints each answer. An
 * ampersand before the method starts a watch, which prints nothing. */
#define _GNU_SOURCE
#include <ibid.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int main(void) {
    ibid_queue queue;
    ibid_bytes answer;
    if (ibid_queue_open(&queue, &answer) != IBID_REPLY) {
        puts((char *)answer.data);
        return 1;
    }
    char *line = NULL;
    size_t capacity = 0;
    uint64_t watches = 0;
    while (getline(&line, &capacity, stdin) > 0) {
        char *rest = line;
        const char *method = strsep(&rest, " ");
        char *request = strsep(&rest, "\n");
        if (*method == '&') {
            ibid_send(queue, ++watches, method + 1, request, strlen(request), NULL);
            continue;
        }
        ibid_call(queue, method, request, strlen(request), &answer);
        puts((char *)answer.data);
        fflush(stdout);
        ibid_free(answer.data);
    }
    free(line);
    return 0;
}
