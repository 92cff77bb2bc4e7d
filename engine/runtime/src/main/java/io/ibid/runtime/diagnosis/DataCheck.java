package io.ibid.runtime.diagnosis;

import static io.ibid.runtime.diagnosis.Sentences.capitalized;
import static io.ibid.runtime.diagnosis.Sentences.quoted;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.LoginSets;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Rules;
import io.ibid.core.auth.SetLimit;
import io.ibid.core.env.PeerKey;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.setaside.SetAsideList;
import io.ibid.core.sync.status.SyncFacts.Neighbour;
import io.ibid.core.sync.wire.SetAsideReason;
import io.ibid.core.threshold.StoreThreshold;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Explains why documents do not cross a connection that works: subscriptions, permissions and clocks. */
final class DataCheck {
    private final Facts facts;
    private final List<Finding> findings = new ArrayList<>();

    private DataCheck(Facts facts) {
        this.facts = facts;
    }

    static List<Finding> findings(Facts facts) {
        DataCheck check = new DataCheck(facts);
        check.checkOwnSubscriptions();
        check.checkOwnSets();
        check.checkOwnMemberships();
        check.checkAgeOfRights();
        for (Neighbour neighbour : facts.sync().neighbours()) {
            check.checkClock(neighbour);
            check.checkSubscriptions(neighbour);
            check.checkSetAside(neighbour, neighbour.setAside().outgoing(), "to");
            check.checkSetAside(neighbour, neighbour.setAside().incoming(), "from");
        }
        return check.findings;
    }

    private void checkOwnSubscriptions() {
        if (lacksSubscription(facts.sync().subscriptions(), facts.sync().grant()) && !facts.isServer()) {
            findings.add(
                    new Finding(Cause.NO_SUBSCRIPTION, "This peer has no subscription, so it receives no documents."));
        }
        unreadable(facts.sync().subscriptions(), facts.sync().grant())
                .forEach(collection -> findings.add(new Finding(
                                Cause.PERMISSION_DENIED,
                                "This peer subscribes to " + quoted(collection)
                                        + ", but its login has no permission to read that collection.")
                        .withCollection(collection)));
    }

    private void checkOwnSets() {
        LoginSets sets = facts.sync().sets();
        for (SetLimit limit : SetLimit.values()) {
            for (String set : sets == null ? List.<String>of() : sets.at(limit)) {
                findings.add(Finding.ofSet(limit, set, facts.sync().grant().userId(), null, null));
            }
        }
    }

    /** Only its own login counts, because some of a server's users may always be off duty. */
    private void checkOwnMemberships() {
        Rules read = facts.sync().ownPermissions().read();
        List<String> collections =
                collectionsOfUsers(facts.sync().subscriptions()).toList();
        if (!collections.isEmpty() && collections.stream().allMatch(read::needsEmptySet)) {
            findings.add(new Finding(
                    Cause.NO_MEMBERSHIP,
                    "This peer receives no documents, because its subscriptions need sets that are empty for the user "
                            + quoted(facts.sync().grant().userId()) + "."));
        }
    }

    /** Only a session with the server updates the sets. */
    private void checkAgeOfRights() {
        if (facts.sync().areRightsOutdated()) {
            findings.add(
                    new Finding(
                            Cause.RIGHTS_OUTDATED,
                            "The memberships of the user "
                                    + quoted(facts.sync().grant().userId())
                                    + " have changed at the server. That has no effect here, because this device reaches only other devices."));
        }
    }

    private void checkSubscriptions(Neighbour neighbour) {
        if (lacksSubscription(neighbour.subscriptions(), neighbour.peer().grant()) && !neighbour.actsAsServer()) {
            findings.add(about(
                    neighbour,
                    Cause.NO_SUBSCRIPTION,
                    capitalized(name(neighbour)) + " has no subscription, so it receives no documents."));
        }
        unreadable(neighbour.subscriptions(), neighbour.peer().grant())
                .forEach(collection -> findings.add(about(
                                neighbour,
                                Cause.PERMISSION_DENIED,
                                capitalized(name(neighbour)) + " subscribes to " + quoted(collection)
                                        + ", but its login has no permission to read that collection.")
                        .withCollection(collection)));
    }

    /**
     * Returns whether a peer needs a subscription and has none. A device that may read nothing is meant only to write.
     */
    private static boolean lacksSubscription(List<SubscriptionQuery> subscriptions, Grant grant) {
        return subscriptions.isEmpty() && !grant.permissions().read().coversNothing();
    }

    private static Stream<String> unreadable(List<SubscriptionQuery> subscriptions, Grant grant) {
        return collectionsOfUsers(subscriptions)
                .filter(collection -> !grant.permissions().mayReadSome(collection));
    }

    private static Stream<String> collectionsOfUsers(List<SubscriptionQuery> subscriptions) {
        return subscriptions.stream()
                .filter(query -> !query.isSystem())
                .map(SubscriptionQuery::collection)
                .filter(collection -> !collection.equals(DocumentKey.SMALL_PEER_INFO));
    }

    private void checkClock(Neighbour neighbour) {
        long aheadMs = neighbour.clockAheadMs();
        if (StoreThreshold.CLOCK_ADOPTED_AHEAD_MS.isExceededBy(Math.abs(aheadMs))) {
            findings.add(about(
                    neighbour,
                    Cause.WRONG_CLOCK,
                    "The clock of " + name(neighbour) + " is " + Sentences.duration(Math.abs(aheadMs))
                            + (aheadMs > 0 ? " ahead of" : " behind")
                            + " this peer's, so older writes can win over newer ones."));
        }
    }

    /** @param direction {@code to} or {@code from} */
    private void checkSetAside(Neighbour neighbour, SetAsideList list, String direction) {
        Map<SetAsideReason, List<DocumentKey>> byReason = new EnumMap<>(SetAsideReason.class);
        list.documents()
                .forEach((key, entry) -> byReason.computeIfAbsent(entry.reason(), first -> new ArrayList<>())
                        .add(key));
        byReason.forEach((reason, documents) -> {
            String collection = documents.getFirst().collection();
            String subject = documents.size() == 1
                    ? "A document of " + quoted(collection) + " does not"
                    : documents.size() + " documents, some of them in " + quoted(collection) + ", do not";
            String start = subject + " sync " + direction + " " + name(neighbour) + ", because ";
            Finding finding = switch (reason) {
                case PERMISSION -> denied(neighbour, collection, start);
                case CLOCK ->
                    about(
                            neighbour,
                            Cause.WRONG_CLOCK,
                            start + "the time of writing is too far ahead of the receiver's clock.");
                case TOO_LARGE, BOUNDS, MEMORY, UNKNOWN ->
                    about(neighbour, Cause.DOCUMENTS_SET_ASIDE, start + "of a limit (" + reason.label() + ").");
            };
            findings.add(finding.withCollection(collection));
        });
    }

    private Finding denied(Neighbour neighbour, String collection, String start) {
        Finding finding = about(
                neighbour,
                Cause.PERMISSION_DENIED,
                start + "the sender has no permission to write there, or the receiver none to read.");
        Permissions deciding =
                facts.isServer() ? neighbour.peer().permissions() : facts.sync().ownPermissions();
        if (!deciding.write().namesSets(collection) && !deciding.read().namesSets(collection)) {
            return finding;
        }
        return finding.withRemedy("If the user should have access, add the membership; that needs no new login."
                + " ibid permissions USER --collection NAME --id ID shows the rules and sets that decide.");
    }

    private String name(Neighbour neighbour) {
        PeerKey key = neighbour.peer().peerKey();
        return neighbour.actsAsServer() ? "the server" : facts.name(key);
    }

    private static Finding about(Neighbour neighbour, Cause cause, String message) {
        return new Finding(cause, message).withPeer(neighbour.peer().peerKey());
    }
}
