package io.ibid.runtime.calls;

/** Names a watch, so that later requests of its client can refer to it. */
public record WatchKey(String client, long id) {
    public static WatchKey of(Call watch) {
        return new WatchKey(watch.client(), watch.id());
    }

    public static WatchKey inArgument(Call request, String name) {
        return new WatchKey(request.client(), request.integer(name));
    }
}
