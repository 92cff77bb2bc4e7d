package io.ibid.core.replication;

/** The protocol's connection to the log. No method blocks. */
public interface LogClient {

    /** Sends a record. It may arrive never, late or twice; only reading the log shows which. */
    void append(byte[] record);

    /**
     * Whether every record that was appended has failed, or lies before this offset. Until then a resent copy would
     * only wait behind its original, and delay the records after it.
     */
    boolean isSettledBefore(long offset);

    /** Drops the records that wait to be sent. */
    void discardUnsent();

    /** Replaces the connections for reading and for writing, and drops the records that wait to be sent. */
    void reconnect(String reason);
}
