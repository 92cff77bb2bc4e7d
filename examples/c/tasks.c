/* A to-do list that several terminals share. Each terminal stores the whole list, works offline too, and shows the
 * others' changes as soon as they arrive. A removed task is only marked, so it stays removed if another user ticks it
 * off at the same time. */
#define _POSIX_C_SOURCE 200809L
#include <ibid.h>
#include <jansson.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define HELP "add TEXT · done N · undo N · remove N · list · quit"

/* The ids of the three watches, and of the logins. */
enum { SUBSCRIPTION = 1, OBSERVER, LOGIN_HANDLER, FIRST_LOGIN };

typedef struct {
    const char *data, *shared_key, *listen, *connect, *server, *token;
} options;

static ibid_queue queue;

static pthread_mutex_t screen = PTHREAD_MUTEX_INITIALIZER;

/* The observer's last event, whose rows are the tasks as they are numbered on the screen. Guarded by `screen`. */
static json_t *shown;

static _Noreturn void fail(const char *what, const char *why) {
    (void)fprintf(stderr, "%s: %s\n", what, why);
    exit(1);
}

/* Prints an error, unless it only means that the program is ending. */
static void report(const char *what, ibid_bytes error) {
    if (strstr((const char *)error.data, "\"store/closed\"") == nullptr) {
        (void)fprintf(stderr, "%s: %s\n", what, (const char *)error.data);
    }
}

/* Frees a request, and returns its text, which the caller frees. Jansson builds no request from invalid UTF-8. */
static char *text_of(const char *method, json_t *request) {
    char *text = json_dumps(request, JSON_COMPACT);
    if (text == nullptr) {
        fail(method, "a text is not UTF-8, or there is no memory");
    }
    json_decref(request);
    return text;
}

/* Reports a failure, and returns whether the request has succeeded. */
static bool call(const char *method, json_t *request) {
    char *text = text_of(method, request);
    ibid_bytes answer;
    bool has_succeeded = ibid_call(queue, method, text, strlen(text), &answer) == IBID_REPLY;
    if (!has_succeeded) {
        report(method, answer);
    }
    ibid_free(answer.data);
    free(text);
    return has_succeeded;
}

static void require(const char *method, json_t *request) {
    if (!call(method, request)) {
        exit(1);
    }
}

static void watch(uint64_t id, const char *method, json_t *request) {
    char *text = text_of(method, request);
    ibid_bytes error;
    if (ibid_watch(queue, id, method, text, strlen(text), &error) == IBID_ERROR) {
        fail(method, (const char *)error.data);
    }
    free(text);
}

/* ---- the list */

static void list(void) {
    pthread_mutex_lock(&screen);
    const json_t *tasks = json_object_get(shown, "rows");
    for (size_t i = 0; i < json_array_size(tasks); i++) {
        const json_t *task = json_array_get(tasks, i);
        const char *title = json_string_value(json_object_get(task, "title"));
        printf("%zu [%c] %s\n", i + 1, json_is_true(json_object_get(task, "done")) ? 'x' : ' ',
               title == nullptr ? "" : title);
    }
    if (json_array_size(tasks) == 0) {
        puts("(nothing to do)");
    }
    (void)fflush(stdout);
    pthread_mutex_unlock(&screen);
}

static void execute(const char *query, json_t *arguments) {
    call("store.execute", json_pack("{s:s, s:o}", "query", query, "args", arguments));
}

static void add(const char *title) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    json_int_t now_ms = now.tv_sec * 1000LL + now.tv_nsec / 1000000;
    json_t *arguments = json_pack("{s:s, s:I}", "title", title, "now", now_ms);
    if (arguments == nullptr) {
        puts("the title is not UTF-8");
        return;
    }
    execute("INSERT INTO tasks DOCUMENTS ({'title': :title, 'done': false, 'deleted': false, 'createdAt': :now})",
            arguments);
}

static void change(const char *number, const char *query) {
    pthread_mutex_lock(&screen);
    const json_t *task = json_array_get(json_object_get(shown, "rows"), strtoul(number, nullptr, 10) - 1);
    json_t *id = json_deep_copy(json_object_get(task, "_id"));
    pthread_mutex_unlock(&screen);
    if (id == nullptr) {
        printf("there is no task %s\n", number);
        return;
    }
    execute(query, json_pack("{s:o}", "id", id));
}

static void perform(const char *command, const char *rest) {
    if (strcmp(command, "add") == 0 && *rest != '\0') {
        add(rest);
    } else if (strcmp(command, "done") == 0) {
        change(rest, "UPDATE tasks SET done = true WHERE _id = :id");
    } else if (strcmp(command, "undo") == 0) {
        change(rest, "UPDATE tasks SET done = false WHERE _id = :id");
    } else if (strcmp(command, "remove") == 0) {
        change(rest, "UPDATE tasks SET deleted = true WHERE _id = :id");
    } else if (strcmp(command, "list") == 0) {
        list();
    } else {
        puts(HELP);
    }
}

/* ---- the messages of the queue */

/* A login may take long, so it is sent, and its reply comes back here. Its id tells which question it answers. */
static void log_in(const char *token, const json_t *event) {
    char *text = text_of("auth.login", json_pack("{s:s, s:s}", "provider", "__playgroundProvider", "token", token));
    uint64_t question = (uint64_t)json_integer_value(json_object_get(event, "question"));
    ibid_send(queue, FIRST_LOGIN + question, "auth.login", text, strlen(text), nullptr);
    free(text);
}

static void *receive(void *token) {
    uint64_t id = 0;
    ibid_bytes bytes;
    for (int32_t status; (status = ibid_next(queue, -1, &id, &bytes)) != IBID_CLOSED; ibid_free(bytes.data)) {
        json_t *message = json_loads((const char *)bytes.data, JSON_DECODE_ANY | JSON_ALLOW_NUL, nullptr);
        if (status == IBID_ERROR || message == nullptr || json_is_object(json_object_get(message, "error"))) {
            report("error", bytes);
        } else if (id == OBSERVER) {
            pthread_mutex_lock(&screen);
            json_t *earlier = shown;
            shown = message;
            message = earlier;
            pthread_mutex_unlock(&screen);
            list();
            call("store.next", json_pack("{s:i}", "observer", OBSERVER));
        } else if (id == LOGIN_HANDLER) {
            log_in(token, message);
        }
        if (id >= FIRST_LOGIN && status == IBID_REPLY) {
            call("auth.handled", json_pack("{s:I}", "question", (json_int_t)(id - FIRST_LOGIN)));
        }
        json_decref(message);
    }
    return nullptr;
}

/* ---- starting */

static options parse(int count, char **words) {
    options chosen = {.data = "./tasks", .token = "PASTE_TOKEN"};
    const char *names[] = {"--data", "--shared-key", "--listen", "--connect", "--server", "--token"};
    const char **values[] = {&chosen.data,    &chosen.shared_key, &chosen.listen,
                             &chosen.connect, &chosen.server,     &chosen.token};
    for (int i = 1; i < count; i += 2) {
        size_t known = 0;
        while (known < sizeof names / sizeof *names && strcmp(words[i], names[known]) != 0) {
            known++;
        }
        if (known == sizeof names / sizeof *names || i + 1 == count) {
            fail("Options",
                 "--data FOLDER, --shared-key FILE, --listen PORT, --connect PORT, --server URL, --token TOKEN");
        }
        *values[known] = words[i + 1];
    }
    return chosen;
}

static json_t *connect_options(const options *chosen) {
    if (chosen->server != nullptr) {
        return json_pack("{s:s, s:s}", "mode", "server", "url", chosen->server);
    }
    if (chosen->shared_key == nullptr) {
        return json_pack("{s:s}", "mode", "smallPeersOnly");
    }
    /* With a shared key, the terminals find each other on the local network. */
    char key[4096] = "";
    FILE *file = fopen(chosen->shared_key, "r");
    if (file == nullptr || fread(key, 1, sizeof key - 1, file) == 0 || fclose(file) != 0) {
        fail(chosen->shared_key, "cannot read the key");
    }
    return json_pack("{s:s, s:s}", "mode", "smallPeersOnly", "privateKey", key);
}

/* Replaces the default transports, which are the local network and the radios, with ports on this machine. */
static void use_ports(const options *chosen) {
    json_t *transports = json_object();
    if (chosen->listen != nullptr) {
        json_int_t port = strtoll(chosen->listen, nullptr, 10);
        json_t *tcp = json_pack("{s:b, s:s, s:I}", "enabled", true, "interfaceIp", "127.0.0.1", "port", port);
        json_object_set_new(transports, "listen", json_pack("{s:o}", "tcp", tcp));
    }
    if (chosen->connect != nullptr) {
        json_object_set_new(transports, "connect", json_pack("{s:[s+]}", "tcpServers", "127.0.0.1:", chosen->connect));
    }
    require("transports.set", transports);
}

int main(int count, char **words) {
    options chosen = parse(count, words);
    ibid_bytes error;
    if (ibid_queue_open(&queue, &error) != IBID_REPLY) {
        fail("ibid_queue_open", (const char *)error.data);
    }
    require("database.open", json_pack("{s:i, s:s, s:s, s:o}", "callsVersion", 1, "databaseID", "tasks", "directory",
                                       chosen.data, "connect", connect_options(&chosen)));
    if (chosen.listen != nullptr || chosen.connect != nullptr) {
        use_ports(&chosen);
    }
    if (chosen.server != nullptr) {
        watch(LOGIN_HANDLER, "auth.handler", json_object());
    }
    watch(SUBSCRIPTION, "sync.subscribe", json_pack("{s:s}", "query", "SELECT * FROM tasks"));
    require("sync.start", json_object());
    puts(HELP);
    watch(OBSERVER, "store.observe",
          json_pack("{s:s}", "query",
                    "SELECT * FROM tasks WHERE coalesce(deleted, false) = false ORDER BY createdAt, _id"));
    pthread_t receiver;
    if (pthread_create(&receiver, nullptr, receive, (void *)chosen.token) != 0) {
        fail("pthread_create", "cannot start a thread");
    }

    char line[1024];
    while (fgets(line, sizeof line, stdin) != nullptr) {
        char *rest = line;
        const char *command = strtok_r(line, " \r\n", &rest);
        if (command != nullptr && strcmp(command, "quit") == 0) {
            break;
        }
        if (command != nullptr) {
            rest[strcspn(rest, "\r\n")] = '\0';
            perform(command, rest);
        }
    }
    require("database.close", json_object());
    ibid_queue_close(queue);
    pthread_join(receiver, nullptr);
    json_decref(shown);
    return 0;
}
