package io.ibid.core.sync.status;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.PeerKey;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of one configured address at one moment, for {@code system:sync_peers}. Immutable.
 *
 * @param peer the remote peer that last answered there; null when none has
 * @param isConnected whether a session runs over this address
 * @param isPending whether the outcome of connecting is open: a handshake is in flight, or no attempt has failed since the
 *     last session, the login or a change of the network
 * @param failure why the last attempt to connect failed; null after a success, and before the first attempt has ended
 */
public record AddressStatus(
        String address,
        @Nullable PeerKey peer,
        boolean isConnected,
        boolean isPending,
        @Nullable ConnectionFailure failure) {

    /**
     * Adds the addresses to the rows of the remote peers. An address shares the row of the peer that answered there. It
     * gets a row of its own when no peer has, or when another address leads to the same peer.
     */
    static List<Value.Struct> merge(List<Value.Struct> peerRows, List<AddressStatus> addresses) {
        List<AddressStatus> unmatched = new ArrayList<>(addresses);
        unmatched.sort(Comparator.comparing(status -> !status.isConnected()));
        List<Value.Struct> rows = new ArrayList<>();
        for (Value.Struct row : peerRows) {
            AddressStatus shared = unmatched.stream()
                    .filter(status -> status.leadsTo(row))
                    .findFirst()
                    .orElse(null);
            unmatched.remove(shared);
            rows.add(shared == null ? row : shared.addTo(row));
        }
        unmatched.forEach(status -> rows.add(status.ownRow()));
        return rows;
    }

    private boolean leadsTo(Value.Struct peerRow) {
        return peer != null && peerRow.get("_id").equals(Value.of(peer.toString()));
    }

    private Value.Struct addTo(Value.Struct peerRow) {
        Value.Struct.Builder row = Value.Struct.builder();
        for (int i = 0; i < peerRow.size(); i++) {
            row.put(peerRow.name(i), peerRow.value(i));
        }
        if (failure != null) {
            row.put("last_error", Value.of(failure.text()));
        }
        return row.put("address", Value.of(address)).build();
    }

    private Value.Struct ownRow() {
        return Value.Struct.builder()
                .put("_id", Value.of(address))
                .put("role", Value.NULL)
                .put("status", Value.of("Not Connected"))
                .put("last_commit_acked", Value.of(0))
                .put("sent", Value.of(0))
                .put("received", Value.of(0))
                .put("last_error", failure == null ? Value.NULL : Value.of(failure.text()))
                .put("address", Value.of(address))
                .build();
    }
}
