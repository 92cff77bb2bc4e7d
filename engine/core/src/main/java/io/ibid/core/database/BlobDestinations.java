package io.ibid.core.database;

import io.ibid.core.attachment.delivery.Destinations;
import io.ibid.core.auth.Login;
import io.ibid.core.auth.Permissions;
import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.Connection;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.store.decision.OwnChanges;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.hidden.Suspension;
import io.ibid.core.store.image.Absences;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.References;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.progress.Deliveries;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives the attachments the state of document delivery, as sync and presence know it. Confined to the loop. */
final class BlobDestinations implements Destinations {
    private final boolean isServer;
    private final Deliveries deliveries;
    private final Supplier<Login> login;
    private final Predicate<DocumentKey> mayReceive;
    private final Predicate<DocumentKey> mayWrite;
    private final Supplier<PresenceGraph> presence;
    private @Nullable PresenceGraph searched;
    private SortedMap<PeerKey, Integer> relays = new TreeMap<>();

    BlobDestinations(
            boolean isServer,
            Deliveries deliveries,
            Supplier<Login> login,
            Predicate<DocumentKey> mayReceive,
            Predicate<DocumentKey> mayWrite,
            Supplier<PresenceGraph> presence) {
        this.isServer = isServer;
        this.deliveries = deliveries;
        this.login = login;
        this.mayReceive = mayReceive;
        this.mayWrite = mayWrite;
        this.presence = presence;
    }

    @Override
    public boolean isServer() {
        return isServer;
    }

    @Override
    public boolean isExpected(String collection) {
        return deliveries.isExpected(collection);
    }

    @Override
    public boolean endsAtPeer(String collection) {
        return deliveries.endsAt(false, collection);
    }

    @Override
    public boolean isTokenDelivered(Published now, UndeliveredBlobTable.Entry entry) {
        DocumentKey key = entry.document();
        Record record = now.record(key);
        return now.retained().copies(key).stream().noneMatch(copy -> mayHaveAddedToken(now, copy, entry))
                && (record == null
                        || deliveries.isSettled(record, entry.commit() > 0 ? entry.commit() : record.commit()));
    }

    /**
     * Returns whether the copy's undelivered changes may include the token. It may also carry one that an earlier,
     * delivered change has added.
     */
    private boolean mayHaveAddedToken(Published now, HiddenCopies.Copy copy, UndeliveredBlobTable.Entry entry) {
        if (!References.of(copy.record()).contains(entry.id())) {
            return false;
        }
        if (entry.commit() == 0) {
            return true;
        }
        Suspension suspension = now.retained().suspension(copy.user(), entry.document());
        long deliveredUpTo = suspension == null ? deliveries.settledUpTo(entry.document()) : suspension.after();
        return entry.commit() > deliveredUpTo
                && !Absences.of(now.image(), copy.user()).contains(entry.commit());
    }

    @Override
    public boolean isDropDelivered(Published now, UndeliveredBlobTable.Entry entry) {
        Record record = now.record(entry.document());
        return record != null
                && entry.version().isDroppedBy(record, entry.id())
                && !new OwnChanges(now, deliveries).isUndelivered(record);
    }

    @Override
    public boolean mayRead(Published now, DocumentKey document) {
        LoginTable.User last = login.get().equals(Login.NONE) ? LoginTable.present(now.image()) : null;
        return last == null
                ? mayReceive.test(document)
                : LoginTable.permissionsOf(now.image(), last).mayRead(document.collection(), document.id());
    }

    @Override
    public boolean isUserPresent(Published now) {
        return isServer() || LoginTable.isPresent(now.image(), login.get().userId());
    }

    @Override
    public boolean mayWrite(DocumentKey document) {
        return mayWrite.test(document);
    }

    @Override
    public boolean isBeyondCredential(DocumentKey document) {
        Permissions credential = login.get().grant().permissions();
        return mayWrite(document) && !credential.mayWrite(document.collection(), document.id());
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // presence makes a new graph for each change
    public SortedMap<PeerKey, Integer> relaysToServer() {
        PresenceGraph graph = presence.get();
        if (graph != searched) {
            searched = graph;
            relays = search(graph);
        }
        return relays;
    }

    /**
     * Runs a breadth-first search from the peers that have a server. No path leads through this peer, which is no
     * member.
     */
    private static SortedMap<PeerKey, Integer> search(PresenceGraph graph) {
        SortedMap<PeerKey, Integer> found = new TreeMap<>();
        Queue<PresenceGraph.Member> frontier = new ArrayDeque<>();
        for (PresenceGraph.Member member : graph.others()) {
            if (member.hasServer()) {
                found.put(member.key(), 0);
                frontier.add(member);
            }
        }
        for (PresenceGraph.Member member = frontier.poll(); member != null; member = frontier.poll()) {
            int further = found.getOrDefault(member.key(), 0) + 1;
            for (Connection connection : member.connections()) {
                PresenceGraph.Member next = graph.member(connection.peer());
                if (next != null && found.putIfAbsent(next.key(), further) == null) {
                    frontier.add(next);
                }
            }
        }
        return found;
    }
}
