package io.ibid.core.store.decision;

import io.ibid.core.store.hidden.DeliveryStatus;

/**
 * Which evicted documents are retained until a remote peer has their changes.
 *
 * @param documentsMax {@code evict_unsynced_documents_max}: an eviction that would retain more is rejected; 0 retains
 *     nothing
 */
public record Retention(long documentsMax, DeliveryStatus delivery) {
    public static final Retention NONE = new Retention(0, DeliveryStatus.NONE);
}
