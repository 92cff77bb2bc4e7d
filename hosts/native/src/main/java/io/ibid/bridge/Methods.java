package io.ibid.bridge;

import java.util.Set;

/** Classifies the methods of calls by how a queue must treat them. */
final class Methods {
    static final String OPEN = "database.open";
    static final String ATTACH = "database.attach";
    static final String CLOSE = "database.close";
    static final String EXECUTE = "store.execute";
    static final String OBSERVE = "store.observe";
    static final String BEGIN = "transaction.begin";
    static final String EXECUTE_IN_TRANSACTION = "transaction.execute";
    static final String COMMIT = "transaction.commit";
    static final String FETCH = "attachments.fetch";
    static final String READ_ATTACHMENT = "attachments.read";
    static final String OBSERVE_LOG = "log.observe";

    /** The watches in which every event describes the whole state. A queue keeps only the latest event. */
    static final Set<String> STATES = Set.of(
            "auth.observe",
            "disk.observe",
            "discovery.serve",
            "presence.observe",
            "smallPeerInfo.observe",
            "sync.arrival",
            "sync.completion",
            "sync.connection",
            "sync.observe");

    /** The other watches. */
    static final Set<String> STREAMS = Set.of(
            OBSERVE,
            FETCH,
            OBSERVE_LOG,
            "attachments.pin",
            "attachments.upload",
            "auth.handler",
            "page.logouts",
            "page.saving",
            "presence.connectionRequests",
            "radio.serve",
            "sync.subscribe",
            "transports.observe",
            "trust.serve");

    /**
     * The watches whose events are requests that need a response and expire. A full queue drops the event and keeps the
     * watch. Without the watch no login would be renewed, every peer could connect, and no server would be trusted.
     */
    static final Set<String> EXPIRING_REQUESTS = Set.of("auth.handler", "presence.connectionRequests", "trust.serve");

    /** The requests besides statements whose reply confirms something durable. Closing waits for their outcome. */
    static final Set<String> WRITES = Set.of(COMMIT, "auth.logout", "auth.lock", "auth.remember", "smallPeerInfo.set");

    /** The calls whose results the engine sends in parts. */
    static final Set<String> WITH_ROWS = Set.of(EXECUTE, EXECUTE_IN_TRANSACTION, OBSERVE);

    private Methods() {}

    static boolean isWatch(String method) {
        return STATES.contains(method) || STREAMS.contains(method);
    }

    /** Returns whether the call takes the loop only briefly, so that even a sender may run it on the idle loop. */
    static boolean isBrief(String method) {
        return method.startsWith("store.") || method.startsWith("transaction.");
    }
}
