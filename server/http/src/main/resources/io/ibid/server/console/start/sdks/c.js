import { cppString as literal } from '../literals.js';

/** @type {import('../snippets.js').Sdk} */
export const c = {
  id: 'c',
  label: 'C',
  needs: 'a C compiler, pkg-config and Jansson (libjansson-dev on Debian) on Linux x64',
  install: (version) => `mkdir ibid-native
tar -xzf ~/ibid-release/ibid-native-${version}-linux-x64.tar.gz -C ibid-native --strip-components=1`,
  file: 'main.c',
  literal,
  program: ({ url, database, provider, needsToken }) => `#include <ibid.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { REQUEST, LOGINS, SUBSCRIPTION, NOTES };

static ibid_queue queue;
static ibid_bytes answer;

static void fail(const char *message) {
    fprintf(stderr, "%s\\n", message);
    exit(1);
}

/* Returns the answer of a function, and ends the program if that is an error. */
static json_t *take(int32_t status) {
    if (status == IBID_ERROR) fail((const char *)answer.data);
    json_t *value = json_loadb((const char *)answer.data, answer.length, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
    ibid_free(answer.data);
    return value;
}

/* Makes a request, or starts the watch with this id. Frees the arguments. */
static void call(uint64_t id, const char *method, json_t *arguments) {
    char *text = json_dumps(arguments, JSON_COMPACT);
    if (text == NULL) fail("a text of the request is not UTF-8");
    json_decref(take(id == REQUEST ? ibid_call(queue, method, text, strlen(text), &answer)
                                   : ibid_watch(queue, id, method, text, strlen(text), &answer)));
    free(text);
    json_decref(arguments);
}

int main(void) {
    const char *token = ${needsToken ? 'getenv("TOKEN") ? getenv("TOKEN") : ""' : '"any token"'};
    take(ibid_queue_open(&queue, &answer));
    json_t *server = json_pack("{s:s, s:s}", "mode", "server", "url", ${literal(url)});
    call(REQUEST, "database.open", json_pack("{s:i, s:s, s:o}", "callsVersion", 1, "databaseID", ${literal(database)}, "connect", server));

    call(LOGINS, "auth.handler", json_object());
    call(SUBSCRIPTION, "sync.subscribe", json_pack("{s:s}", "query", "SELECT * FROM notes"));
    call(REQUEST, "sync.start", json_object());
    call(NOTES, "store.observe", json_pack("{s:s}", "query", "SELECT * FROM notes"));
    json_t *note = json_pack("{s:s}", "text", "Hello from C");
    call(REQUEST, "store.execute", json_pack("{s:s, s:{s:o}}", "query", "INSERT INTO notes DOCUMENTS (:note)", "args", "note", note));

    for (;;) { // Ctrl-C ends the program.
        uint64_t id;
        json_t *event = take(ibid_next(queue, -1, &id, &answer));
        if (id == LOGINS) { // The app needs a login.
            call(REQUEST, "auth.login", json_pack("{s:s, s:s}", "token", token, "provider", ${literal(provider ?? '__playgroundProvider')}));
            call(REQUEST, "auth.handled", json_pack("{s:O}", "question", json_object_get(event, "question")));
        } else if (id == NOTES) { // The notes have changed, here or on another peer.
            json_dumpf(json_object_get(event, "rows"), stdout, JSON_COMPACT);
            puts("");
            fflush(stdout);
            call(REQUEST, "store.next", json_pack("{s:i}", "observer", NOTES));
        }
        json_decref(event);
    }
}`,
  run: `export PKG_CONFIG_PATH="$PWD/ibid-native/lib/pkgconfig"
cc main.c -o hello $(pkg-config --cflags --libs ibid jansson) && ./hello`,
  caOption: 'the option connect.serverCaFile',
};
