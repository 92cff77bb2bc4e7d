package io.ibid.runtime.device;

import io.ibid.core.store.LocalState;
import io.ibid.core.value.Value;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps the metadata of the small peer info, a JSON object, across launches. */
public interface MetadataStore {
    /** Returns null if nothing is stored, or if it cannot be read, which the store logs. May block. */
    @Nullable
    String read();

    /**
     * Replaces the metadata. Loop only, and one write at a time.
     *
     * @param done is called on the loop, with null once the write is durable, or with the failure
     */
    void write(String json, Consumer<@Nullable Throwable> done);

    /** Returns a store that is an entry of the database's local state. */
    static MetadataStore in(LocalState state) {
        String namespace = "small_peer_info";
        String name = "metadata";
        return new MetadataStore() {
            @Override
            public @Nullable String read() {
                return state.get(namespace, name) instanceof Value.Text text ? text.value() : null;
            }

            @Override
            public void write(String json, Consumer<@Nullable Throwable> done) {
                state.update(new LocalState.Update().put(namespace, name, Value.of(json)), done);
            }
        };
    }
}
