package io.ibid.core.sync.status;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.Dictionary;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The rows of {@code system:authors}. An author is a hash of a peer's key, store id and epoch, so it is derived again
 * from these.
 */
final class Authors {
    private Authors() {}

    static List<Value.Struct> rows(Published now, List<PeerStatus> remotePeers) {
        List<Value.Struct> rows = new ArrayList<>();
        Metadata.Identity local = now.image().identity();
        Set<Actor> present = prefixes(now.image().names().actors);
        for (long epoch = 0; epoch <= local.epoch(); epoch++) {
            Author author = Author.derive(local.deviceKey(), local.storeId().bytes(), epoch);
            rows.add(row(author, PeerKey.of(local.deviceKey()), true));
            if (isAmong(present, author.connector())) {
                rows.add(row(author.connector(), PeerKey.of(local.deviceKey()), true));
            }
        }
        for (PeerStatus peer : remotePeers) {
            // A remote peer does not report its epoch. The list ends before the first later epoch that has written
            // nothing here.
            for (long epoch = 0; ; epoch++) {
                Author author = Author.derive(peer.key().bytes(), peer.storeId().bytes(), epoch);
                if (isAmong(present, author.connector())) {
                    rows.add(row(author.connector(), peer.key(), false));
                } else if (epoch > 0 && !isAmong(present, author)) {
                    break;
                }
                rows.add(row(author, peer.key(), false));
            }
        }
        return rows;
    }

    private static boolean isAmong(Set<Actor> prefixes, Author author) {
        return prefixes.contains(Author.prefixOf(author.name()));
    }

    private static Set<Actor> prefixes(Dictionary<Actor> actors) {
        Set<Actor> prefixes = new TreeSet<>();
        for (int number = actors.size(); number > 0; number--) {
            prefixes.add(Author.prefixOf(actors.name(number)));
        }
        return prefixes;
    }

    private static Value.Struct row(Author author, PeerKey peer, boolean isLocal) {
        return Value.Struct.builder()
                .put("_id", Value.of(Author.prefixOf(author.name()).toString()))
                .put("peerKey", Value.of(peer.toString()))
                .put("isLocal", Value.of(isLocal))
                .build();
    }
}
