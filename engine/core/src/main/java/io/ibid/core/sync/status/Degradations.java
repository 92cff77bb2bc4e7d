package io.ibid.core.sync.status;

import io.ibid.core.env.PeerKey;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.setaside.SetAsideIndex;
import io.ibid.core.sync.setaside.SetAsideList;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code system:sync_degradations}: the documents that do not sync, by remote peer. Any thread. */
final class Degradations implements SystemCollection {
    private static final String UNLISTED = "tooManyToList";
    private static final String UNLISTED_DETAIL =
            "more documents may not sync than are listed; they are retried as the listed ones are resolved, and at each reconnect";

    private final PeerKey self;
    private final SetAsideIndex index;

    Degradations(PeerKey self, SetAsideIndex index) {
        this.self = self;
        this.index = index;
    }

    @Override
    public String name() {
        return "sync_degradations";
    }

    @Override
    public Object stamp(Published now) {
        return index.byPeer();
    }

    @Override
    public List<Value.Struct> rows() {
        List<Value.Struct> rows = new ArrayList<>();
        index.byPeer().forEach((peer, setAside) -> {
            addRows(rows, setAside.outgoing(), true, peer);
            addRows(rows, setAside.incoming(), false, peer);
        });
        return rows;
    }

    private void addRows(List<Value.Struct> rows, SetAsideList list, boolean isOutgoing, PeerKey peer) {
        list.documents()
                .forEach((key, entry) ->
                        rows.add(row(key, entry.reason().label(), entry.reason().explanation(), isOutgoing, peer)));
        if (list.hasUnlisted()) {
            rows.add(row(null, UNLISTED, UNLISTED_DETAIL, isOutgoing, peer));
        }
    }

    private Value.Struct row(
            @Nullable DocumentKey key, String reason, String detail, boolean isOutgoing, PeerKey peer) {
        String direction = isOutgoing ? "outgoing" : "incoming";
        Value remote = Value.of(peer.toString());
        Value own = Value.of(self.toString());
        String id = direction + "/" + peer
                + (key == null
                        ? ""
                        : "/" + key.collection() + "/" + Json.write(key.id().value()));
        return Value.Struct.builder()
                .put("_id", Value.of(id))
                .put("collection", key == null ? Value.NULL : Value.of(key.collection()))
                .put("document_id", key == null ? Value.NULL : key.id().value())
                .put("reason", Value.of(reason))
                .put("detail", Value.of(detail))
                .put("direction", Value.of(direction))
                .put("peerKey", remote)
                .put("senderPeerKey", isOutgoing ? own : remote)
                .put("receiverPeerKey", isOutgoing ? remote : own)
                .build();
    }
}
