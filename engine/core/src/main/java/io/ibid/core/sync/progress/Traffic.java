package io.ibid.core.sync.progress;

import io.ibid.core.env.Link;

/**
 * Counts the documents and bytes that all sessions have exchanged since the database was opened. The counts outlive
 * sessions and expired peers. Loop only.
 */
public final class Traffic {
    private long sentDocuments;
    private long receivedDocuments;
    private long closedSentBytes;
    private long closedReceivedBytes;

    public void countSentDocument() {
        sentDocuments++;
    }

    public void countReceivedDocuments(int documents) {
        receivedDocuments += documents;
    }

    void countClosed(Link link) {
        closedSentBytes += link.sentBytes();
        closedReceivedBytes += link.receivedBytes();
    }

    public long sentDocuments() {
        return sentDocuments;
    }

    /** Returns the changes from remote peers that were new here and were committed. */
    public long receivedDocuments() {
        return receivedDocuments;
    }

    /** Returns the bytes of the sessions that have ended. An open session's bytes are on its link. */
    public long closedSentBytes() {
        return closedSentBytes;
    }

    public long closedReceivedBytes() {
        return closedReceivedBytes;
    }
}
