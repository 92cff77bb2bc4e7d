package io.ibid.core.mesh;

import io.ibid.core.auth.IdSet;
import io.ibid.core.auth.Rights;
import java.util.ArrayList;
import java.util.List;

/**
 * Documents that should travel between two peers: those of one collection that a topic of each selects, and that their
 * rights allow.
 *
 * @param isFromServer whether they are entries that a server has signed, which both peers read
 */
record Flow(Topic one, Topic other, IdSet ids, boolean isFromServer) {

    /** How much the two peers need a path for a flow, in ascending order. */
    enum Need {
        /** The two peers may or may not have documents for each other. */
        POSSIBLE,
        /**
         * Their rights overlap, but such peers do not relay for each other: their filters differ, or the receiver may
         * only read. So one peer can have more of these flows than links.
         */
        PAIRWISE,
        CERTAIN
    }

    record Wanted(Flow flow, Need need) {}

    /** The subscriptions and the rights of one peer. */
    record End(SubscriptionSummary subscriptions, KnownRights rights) {

        /**
         * Returns whether this peer relays the flow. A document that both topics select passes through a peer that
         * subscribes to either.
         */
        boolean relays(Flow flow) {
            return (subscriptions.relays(flow.one) || subscriptions.relays(flow.other))
                    && rights.relays(flow.collection(), flow.ids, flow.isFromServer);
        }
    }

    int collection() {
        return one.collection();
    }

    /** Returns the flows between two peers, in both directions. */
    static List<Wanted> between(End a, End b) {
        List<Wanted> flows = new ArrayList<>(0);
        for (Topic one : a.subscriptions.topics()) {
            for (Topic other : b.subscriptions.topics()) {
                if (one.collection() == other.collection() && (one.isSubscription() || other.isSubscription())) {
                    addAllowed(flows, new Flow(one, other, IdSet.ALL, false), a.rights, b.rights);
                }
            }
        }
        return flows;
    }

    /** Adds the parts of a selected flow that one peer may send and the other may read. */
    private static void addAllowed(List<Wanted> flows, Flow selected, KnownRights a, KnownRights b) {
        int collection = selected.collection();
        Rights ofA = a.credible();
        Rights ofB = b.credible();
        if (ofA == null || ofB == null) {
            Rights known = ofA != null ? ofA : ofB != null ? ofB : Rights.ALL;
            known.read().of(collection).forEach(ids -> flows.add(new Wanted(selected.with(ids, false), Need.POSSIBLE)));
            return;
        }
        if (ofA.mayRelay(collection, IdSet.ALL) && ofB.mayRelay(collection, IdSet.ALL)) {
            flows.add(new Wanted(selected, selected.hasDifferentFilters() ? Need.POSSIBLE : Need.CERTAIN));
            return;
        }
        if (selected.other.isSubscription()) {
            addCommon(flows, selected, ofA.write().of(collection), ofB);
        }
        if (selected.one.isSubscription()) {
            addCommon(flows, selected, ofB.write().of(collection), ofA);
        }
        if (selected.one.isSubscription() && selected.other.isSubscription() && a.isAnnounced() && b.isAnnounced()) {
            addCommon(flows, selected.with(IdSet.ALL, true), ofA.read().of(collection), ofB);
        }
    }

    private static void addCommon(List<Wanted> flows, Flow selected, List<IdSet> offered, Rights receiver) {
        for (IdSet sent : offered) {
            for (IdSet read : receiver.read().of(selected.collection())) {
                if (!sent.isDisjointFrom(read)) {
                    Flow flow = selected.with(sent.intersection(read), selected.isFromServer);
                    boolean areNested = sent.contains(read) || read.contains(sent);
                    flows.add(new Wanted(flow, areNested ? flow.needOf(receiver) : Need.POSSIBLE));
                }
            }
        }
    }

    private Need needOf(Rights receiver) {
        boolean isPassedOn = isFromServer || receiver.write().covers(collection(), ids);
        return isPassedOn && !hasDifferentFilters() ? Need.CERTAIN : Need.PAIRWISE;
    }

    private boolean hasDifferentFilters() {
        return one.isFiltered() && other.isFiltered() && !(one.isExact() && one.equals(other));
    }

    private Flow with(IdSet someIds, boolean fromServer) {
        return new Flow(one, other, someIds, fromServer);
    }

    /**
     * Returns the part of the flow that relays with the first topic carry. The searches for all remote topics can share
     * it.
     */
    Flow withoutOtherTopic() {
        return new Flow(one, one, ids, isFromServer);
    }
}
