package io.ibid.cli.demo;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Waits until all members show the same documents. Reading every document of every member takes longer than most
 * conflicts last, and would slow sync down. So only the conflicting documents are compared until they agree, and then a
 * hash of all documents.
 */
final class Agreement {
    private static final long POLL_MS = 100;

    /**
     * The hash of each member's documents.
     *
     * @param afterMs the time until the conflicting documents agreed, which the hashes have then confirmed
     */
    record Reached(Map<String, String> hashes, long afterMs) {}

    private final List<Member> members;
    private final List<Conflict> conflicts;

    private Agreement(List<Member> members, List<Conflict> conflicts) {
        this.members = members;
        this.conflicts = conflicts;
    }

    /**
     * Waits until all members agree. After the limit it fails, and names the difference.
     */
    static Reached await(Network network, List<Conflict> conflicts, long limitMs) {
        Agreement agreement = new Agreement(network.members(), conflicts);
        long startedNs = System.nanoTime();
        while (true) {
            network.requireAlive();
            String difference = agreement.difference();
            long elapsedMs = (System.nanoTime() - startedNs) / 1_000_000;
            if (difference == null) {
                Map<String, String> hashes = agreement.hashes();
                if (new TreeSet<>(hashes.values()).size() == 1) {
                    return new Reached(hashes, elapsedMs);
                }
                difference = "the hashes of all documents are " + hashes;
            }
            if (elapsedMs > limitMs) {
                throw CommandFailure.failure(
                        "after " + Count.duration(limitMs) + " the peers still differ: " + difference);
            }
            pause();
        }
    }

    /** Describes the first conflicting document that two members show differently, or returns null. */
    private @Nullable String difference() {
        Member first = members.getFirst();
        for (Conflict conflict : conflicts) {
            String known = text(conflict.find(first));
            for (Member member : members.subList(1, members.size())) {
                String other = text(conflict.find(member));
                if (!known.equals(other)) {
                    return "for " + conflict.id() + ", " + first.name() + " shows " + known + " but " + member.name()
                            + " shows " + other;
                }
            }
        }
        return null;
    }

    private static String text(Value.@Nullable Struct document) {
        return document == null ? "nothing" : Json.write(document);
    }

    private Map<String, String> hashes() {
        Map<String, String> hashes = new LinkedHashMap<>();
        members.forEach(member -> hashes.put(member.name(), member.fingerprint()));
        return hashes;
    }

    private static void pause() {
        try {
            Thread.sleep(POLL_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw CommandFailure.failure("interrupted");
        }
    }
}
