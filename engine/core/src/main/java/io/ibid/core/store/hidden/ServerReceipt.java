package io.ibid.core.store.hidden;

/**
 * How far a server is known to have one document of this store. Immutable.
 *
 * @param commit the server has stored the document's changes up to this commit, or has listed them as refused
 * @param wallMs when the server has last acknowledged anything while it could be sent the document
 */
public record ServerReceipt(long commit, long wallMs) {
    public static final ServerReceipt NONE = new ServerReceipt(0, 0);

    public ServerReceipt limitedTo(long lastCommit) {
        return new ServerReceipt(Math.min(commit, lastCommit), wallMs);
    }
}
