package io.ibid.web.device;

import io.ibid.web.engine.Call;

/** Names a watch, so that later requests of its client can refer to it. */
record WatchKey(String client, long id) {
    static WatchKey of(Call watch) {
        return new WatchKey(watch.client(), watch.id());
    }

    static WatchKey inArgument(Call request, String name) {
        return new WatchKey(request.client(), request.integer(name));
    }
}
