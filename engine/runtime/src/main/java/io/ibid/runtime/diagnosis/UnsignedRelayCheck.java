package io.ibid.runtime.diagnosis;

import static io.ibid.runtime.diagnosis.Sentences.quoted;

import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.status.SyncFacts.Neighbour;
import java.util.List;

/**
 * Finds the documents that this peer may only read and cannot pass on, to a read-only neighbour that has no other
 * source for them.
 */
final class UnsignedRelayCheck {
    private UnsignedRelayCheck() {}

    static List<Finding> findings(Facts facts) {
        return facts.sync().neighbours().stream()
                .flatMap(neighbour -> neighbour.unsigned().stream()
                        .filter(key -> !mayWrite(neighbour, key) && !hasOtherSource(facts, neighbour, key))
                        .filter(key -> !facts.sync().ownPermissions().mayWrite(key.collection(), key.id()))
                        .map(key -> finding(facts, neighbour, key)))
                .toList();
    }

    private static boolean mayWrite(Neighbour neighbour, DocumentKey key) {
        return neighbour.peer().grant().permissions().mayWrite(key.collection(), key.id());
    }

    /**
     * Returns whether the neighbour is connected to a server, or to a peer that is known to have the right to write the
     * document.
     */
    private static boolean hasOtherSource(Facts facts, Neighbour neighbour, DocumentKey key) {
        PresenceGraph.Member member = facts.graph().member(neighbour.peer().peerKey());
        if (member == null) {
            return false;
        }
        return member.hasServer()
                || facts.sync().neighbours().stream()
                        .filter(other -> mayWrite(other, key))
                        .anyMatch(writer -> member.connections().stream()
                                .anyMatch(
                                        link -> link.peer().equals(writer.peer().peerKey())));
    }

    private static Finding finding(Facts facts, Neighbour neighbour, DocumentKey key) {
        String obstacle = neighbour.peer().supportsPermits()
                ? "its version of document " + key.id()
                        + " has no valid signature: the writer's login has ended, or is from before 0.7.0"
                : "that peer needs an upgrade and a new login to accept what devices have signed";
        String message = "This peer cannot pass on documents of " + quoted(key.collection()) + " to "
                + facts.name(neighbour.peer().peerKey()) + ", because its login may not write them and " + obstacle
                + ".";
        return new Finding(Cause.RELAY_NOT_PERMITTED, message, neighbour.peer().peerKey(), null, key.collection());
    }
}
