/* For ThreadSanitizer. Passes a variable to a listener by means of a call, and with an argument also races on it. */
#define _GNU_SOURCE
#include <semaphore.h>

#include "../cases.h"

static int handed_over;
static sem_t has_read;

static void read_variable(void *, uint64_t, int32_t status, uint8_t *data, size_t) {
    CHECK(status != IBID_ERROR && handed_over > 0);
    ibid_free(data);
    sem_post(&has_read);
}

int main(int count, char **) {
    open_database();
    CHECK(sem_init(&has_read, 0, 0) == 0 && ibid_listen(queue, read_variable, NULL) == IBID_REPLY);
    for (int id = 1; id <= 50; id++) {
        handed_over = id;
        CHECK(send_request((uint64_t)id, "store.execute", INSERT) == IBID_PENDING);
        if (count > 1) {
            handed_over++;
        }
        CHECK(sem_wait(&has_read) == 0);
        EXPECT(execute(COUNT), IBID_REPLY, "rows");
    }
    close_database();
    CHECK(sem_wait(&has_read) == 0);
    return 0;
}
