/* Opens the database in the working folder, prints the answer to the request in its argument, and ends at once. */
#include <ibid.h>
#include <stdio.h>
#include <string.h>

int main(int count, char **arguments) {
    const char *options = "{\"callsVersion\": 1, \"databaseID\": \"shop\"}";
    ibid_queue queue = 0;
    ibid_bytes answer;
    if (count != 2) {
        return 2;
    }
    bool has_answered = ibid_queue_open(&queue, &answer) == IBID_REPLY &&
                        ibid_call(queue, "database.open", options, strlen(options), &answer) == IBID_REPLY &&
                        ibid_call(queue, "store.execute", arguments[1], strlen(arguments[1]), &answer) == IBID_REPLY;
    (void)fprintf(has_answered ? stdout : stderr, "%s\n", (const char *)answer.data);
    return has_answered ? 0 : 1;
}
