package io.ibid.core.sync.status;

import io.ibid.core.crdt.Actor;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;

/** The rows of {@code system:authors}. An actor is a hash of a peer's key, store id and epoch, so it is derived again from these. */
final class Authors {
    private Authors() {}

    static List<Value.Struct> rows(Published now, List<PeerStatus> remotePeers) {
        List<Value.Struct> rows = new ArrayList<>();
        Metadata.Identity local = now.image().identity();
        for (long epoch = 0; epoch <= local.epoch(); epoch++) {
            Actor actor = Actor.derive(local.deviceKey(), local.storeId().bytes(), epoch);
            rows.add(row(actor, PeerKey.of(local.deviceKey()), true));
        }
        for (PeerStatus peer : remotePeers) {
            // A remote peer does not report its epoch. The list ends before the first later epoch that has written
            // nothing here.
            for (long epoch = 0; ; epoch++) {
                Actor actor = Actor.derive(peer.key().bytes(), peer.storeId().bytes(), epoch);
                if (epoch > 0 && now.image().names().actors.find(actor) == 0) {
                    break;
                }
                rows.add(row(actor, peer.key(), false));
            }
        }
        return rows;
    }

    private static Value.Struct row(Actor actor, PeerKey peer, boolean isLocal) {
        return Value.Struct.builder()
                .put("_id", Value.of(actor.toString()))
                .put("peerKey", Value.of(peer.toString()))
                .put("isLocal", Value.of(isLocal))
                .build();
    }
}
