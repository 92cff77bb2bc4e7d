import { cppString as literal } from '../literals.js';

/** @type {import('../snippets.js').Sdk} */
export const c = {
  id: 'c',
  label: 'C',
  needs: 'a C compiler, pkg-config and cJSON (libcjson-dev on Debian) on Linux x64',
  install: (version) => `mkdir ibid-native
tar -xzf ~/ibid-release/ibid-native-${version}-linux-x64.tar.gz -C ibid-native --strip-components=1`,
  file: 'main.c',
  literal,
  program: ({ url, database, provider, needsToken }) => `#include <cJSON.h>
#include <ibid.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { CALL, LOGINS, SUBSCRIPTION, NOTES };

static ibid_queue queue;

/* Returns the answer of a function as a tree, and ends the program if that is an error. */
static cJSON *checked(int32_t status, ibid_bytes *answer) {
    if (status == IBID_ERROR) {
        fprintf(stderr, "%s\\n", answer->data);
        exit(1);
    }
    cJSON *tree = cJSON_Parse((const char *)answer->data);
    ibid_free(answer->data);
    return tree;
}

/* Makes a call, or starts the watch with this id, and frees the request. */
static void ask(uint64_t id, const char *method, cJSON *request) {
    char *json = cJSON_PrintUnformatted(request);
    ibid_bytes answer;
    int32_t status = id == CALL ? ibid_call(queue, method, json, strlen(json), &answer)
                                : ibid_watch(queue, id, method, json, strlen(json), &answer);
    cJSON_Delete(checked(status, &answer));
    cJSON_free(json);
    cJSON_Delete(request);
}

static cJSON *with(cJSON *object, const char *name, cJSON *value) {
    cJSON_AddItemToObject(object, name, value);
    return object;
}

static cJSON *object(const char *name, cJSON *value) { return with(cJSON_CreateObject(), name, value); }
static cJSON *text(const char *value) { return cJSON_CreateString(value); }

int main(void) {
    const char *token = ${needsToken ? 'getenv("TOKEN") ? getenv("TOKEN") : ""' : '"any token"'};
    ibid_bytes answer;
    cJSON_Delete(checked(ibid_queue_open(&queue, &answer), &answer));
    cJSON *options = with(object("callsVersion", cJSON_CreateNumber(1)), "databaseID", text(${literal(database)}));
    ask(CALL, "database.open", with(options, "connect", with(object("mode", text("server")), "url", text(${literal(url)}))));

    ask(LOGINS, "auth.handler", cJSON_CreateObject());
    ask(SUBSCRIPTION, "sync.subscribe", object("query", text("SELECT * FROM notes")));
    ask(CALL, "sync.start", cJSON_CreateObject());
    ask(NOTES, "store.observe", object("query", text("SELECT * FROM notes")));
    cJSON *insert = object("query", text("INSERT INTO notes DOCUMENTS (:note)"));
    ask(CALL, "store.execute", with(insert, "args", object("note", object("text", text("Hello from C")))));

    for (;;) { // Ctrl-C ends the program.
        uint64_t id;
        cJSON *event = checked(ibid_next(queue, -1, &id, &answer), &answer);
        if (id == LOGINS) { // The app needs a login.
            ask(CALL, "auth.login", with(object("token", text(token)), "provider", text(${literal(provider ?? '__playgroundProvider')})));
            ask(CALL, "auth.handled", object("question", cJSON_DetachItemFromObject(event, "question")));
        } else if (id == NOTES) { // The notes have changed, here or on another peer.
            char *rows = cJSON_PrintUnformatted(cJSON_GetObjectItem(event, "rows"));
            puts(rows);
            fflush(stdout);
            cJSON_free(rows);
            ask(CALL, "store.next", object("observer", cJSON_CreateNumber(NOTES)));
        }
        cJSON_Delete(event);
    }
}`,
  run: `export PKG_CONFIG_PATH="$PWD/ibid-native/lib/pkgconfig"
cc main.c -o hello $(pkg-config --cflags --libs ibid libcjson) && ./hello`,
  caOption: 'the option connect.serverCaFile',
};
