package io.ibid.legacy;

/** Receives the list of collections. */
@FunctionalInterface
public interface DittoCollectionsCallback {

    void update(DittoCollectionsEvent event) throws Exception;
}
