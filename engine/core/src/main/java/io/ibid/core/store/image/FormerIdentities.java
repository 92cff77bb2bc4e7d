package io.ibid.core.store.image;

import io.ibid.core.crdt.Actor;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The identities that a device's store had before it was restored, copied or salvaged. They identify the values that
 * its users wrote before that. Stateless.
 */
public final class FormerIdentities {
    private static final int COUNT_MAX = 16;
    private static final String NAMESPACE = "store";
    private static final String NAME = "former identities";

    private FormerIdentities() {}

    /** Records the stored identity in the batch that replaces it, if the store has had a login. */
    public static void addPresent(Snapshot snapshot, Batch batch) {
        if (LoginTable.present(snapshot) == null) {
            return;
        }
        List<Value> all = new ArrayList<>(stored(snapshot));
        all.add(new Value.Binary(Metadata.identity(snapshot).encode()));
        LocalStateTable.put(
                        NAMESPACE, NAME, new Value.Array(all.subList(Math.max(0, all.size() - COUNT_MAX), all.size())))
                .writeTo(batch, 0);
    }

    /** Returns a test for the actors of the present identity and of the former ones. */
    public static Predicate<Actor> actors(Image image) {
        Predicate<Actor> actors = image.identity().actors();
        for (Value former : stored(image.snapshot())) {
            actors = actors.or(Metadata.Identity.decode(new ByteReader(((Value.Binary) former).bytes()))
                    .actors());
        }
        return actors;
    }

    private static List<Value> stored(Snapshot snapshot) {
        return LocalStateTable.get(snapshot, NAMESPACE, NAME) instanceof Value.Array(List<Value> all) ? all : List.of();
    }
}
