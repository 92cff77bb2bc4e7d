package io.ibid.core.sync.shared;

/** What a receiver keeps of a download that broke off. */
public interface PartialBackfill {

    /** It is of no more use. */
    void discard(Scratch scratch);
}
